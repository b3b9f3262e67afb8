#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Turns a new lab server into what a company hands to its DBAs. It follows hardening guides such as CIS and ANSSI BP-028, and the habits
# of administrators. Never adapt it to what the collection tolerates.
#
# Left out: whatever belongs to the kernel, which a container shares (auditd, AppArmor, modules, sysctl outside net.*), and a firewall
# that denies by default, whose ports the operator has to open. It needs the sudo user dba.
set -eu
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends libpam-tmpdir locales >/dev/null

# File systems. In a container a unit stands in for /etc/fstab.
cat >/etc/systemd/system/company-mounts.service <<'END'
[Unit]
DefaultDependencies=no
After=local-fs.target
Before=sysinit.target systemd-tmpfiles-setup.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=mount -o remount,hidepid=2 /proc
ExecStart=sh -ec 'for place in /tmp /var/tmp /dev/shm /var/log /home; do \
	mountpoint -q $$place || mount --rbind $$place $$place; mount -o remount,bind,nodev,nosuid,noexec $$place; done'

[Install]
WantedBy=sysinit.target
END
systemctl --quiet enable --now company-mounts.service

# The network.
for setting in accept_redirects=0 secure_redirects=0 send_redirects=0 accept_source_route=0 rp_filter=1; do
	printf 'net.ipv4.conf.%s.%s\n' all "$setting" default "$setting"
done >/etc/sysctl.d/60-company.conf
printf 'net.ipv4.%s\n' ip_forward=0 tcp_syncookies=1 icmp_echo_ignore_broadcasts=1 >>/etc/sysctl.d/60-company.conf
/usr/lib/systemd/systemd-sysctl /etc/sysctl.d/60-company.conf

# Accounts. The company creates postgres itself, and no service account has a shell.
sed -Ei '/^(UMASK|HOME_MODE|USERGROUPS_ENAB|PASS_(MAX|MIN)_DAYS)\b/d' /etc/login.defs
printf '%s\n' 'UMASK 077' 'HOME_MODE 0700' 'USERGROUPS_ENAB no' 'PASS_MAX_DAYS 365' 'PASS_MIN_DAYS 1' >>/etc/login.defs
useradd --defaults --inactive 30
id postgres >/dev/null 2>&1 || useradd --system --user-group postgres
install -d -o postgres -g postgres -m 700 /home/postgres
usermod --home /home/postgres postgres
awk -F: '$3 > 0 && $3 < 1000 { print $1 }' /etc/passwd | while read -r user; do
	usermod --shell /usr/sbin/nologin --lock "$user" >/dev/null
done
chmod 700 /root /home/*
groupadd --system sugroup
sed -i '/pam_rootok/a auth required pam_wheel.so use_uid group=sugroup' /etc/pam.d/su
echo '* hard core 0' >/etc/security/limits.d/60-company.conf
echo root | tee /etc/cron.allow >/etc/at.allow
chmod -R go= /etc/cron.* /etc/at.allow

# Sessions.
echo 'session optional pam_umask.so umask=077' | tee -a /etc/pam.d/common-session >>/etc/pam.d/common-session-noninteractive
printf '%s\n' 'umask 077' 'readonly TMOUT=900' >/etc/profile.d/company.sh
echo 'Authorised use only. All activity is recorded.' | tee /etc/issue /etc/issue.net >/etc/motd

# sudo. Only the account for automation needs no terminal, and may run programs that start others.
cat >/etc/sudoers.d/00-company <<'END'
Defaults use_pty, logfile=/var/log/sudo.log, umask=0077, timestamp_timeout=5, requiretty, noexec, ignore_dot
Defaults:dba !requiretty, !noexec
END
chmod 440 /etc/sudoers.d/*
chmod 750 /etc/sudoers.d
printf 'session required pam_env.so %s\n' readenv=1 envfile=/etc/default/locale >>/etc/pam.d/sudo

# SSH. root is for the tests alone.
cat >/etc/ssh/sshd_config.d/00-company.conf <<'END'
AllowUsers dba root
PermitRootLogin prohibit-password
PasswordAuthentication no
PermitUserEnvironment no
DisableForwarding yes
Banner /etc/issue.net
LogLevel VERBOSE
LoginGraceTime 60
MaxAuthTries 4
MaxSessions 10
MaxStartups 10:30:60
ClientAliveInterval 15
ClientAliveCountMax 3
Ciphers aes256-gcm@openssh.com,aes128-gcm@openssh.com,aes256-ctr
MACs hmac-sha2-512-etm@openssh.com,hmac-sha2-256-etm@openssh.com
END
chmod 600 /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*
systemctl reload ssh

# Habits: German, a proxy that reaches no internal host, and defaults for another database.
echo 'de_DE.UTF-8 UTF-8' >>/etc/locale.gen
locale-gen >/dev/null
update-locale LANG=de_DE.UTF-8 LANGUAGE=de
systemctl set-environment LANG=de_DE.UTF-8 LANGUAGE=de
echo 'Acquire::http::Proxy "DIRECT"; Acquire::https::Proxy "DIRECT";' >/etc/apt/apt.conf.d/00company
cat >/etc/environment <<'END'
LANG=de_DE.UTF-8
http_proxy=http://127.0.0.1:3128
https_proxy=http://127.0.0.1:3128
HTTPS_PROXY=http://127.0.0.1:3128
PGHOST=/run/reports
PGPORT=6543
PGUSER=reports
PGDATABASE=reports
PGDATA=/srv/reports
PGSERVICE=reports
PGCLIENTENCODING=LATIN1
PGOPTIONS="-c default_transaction_read_only=on"
END
printf '%s\n' '\timing on' '\x on' '\set AUTOCOMMIT off' '\echo Mind the production data' | tee /root/.psqlrc >/home/postgres/.psqlrc
chown postgres: /home/postgres/.psqlrc

# The tests' own commands, which do not go through sudo, keep Debian's defaults.
cat >/root/.bashrc <<'END'
unset $(cut -d= -f1 /etc/environment) LANGUAGE TMP TMPDIR TEMP TEMPDIR
umask 022
END
