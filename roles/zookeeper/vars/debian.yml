---
# SPDX-License-Identifier: GPL-3.0-or-later
# Not the package zookeeper, which needs a graphical Java runtime.
__zookeeper_packages: [default-jre-headless, libzookeeper-java, openssl, python3-cryptography]
# The manifest of zookeeper.jar lacks netty-codec, which TLS needs.
__zookeeper_classpath: /usr/share/java/zookeeper.jar:/usr/share/java/netty-codec.jar:/usr/share/java/slf4j-simple.jar
