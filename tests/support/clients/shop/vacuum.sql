-- SPDX-License-Identifier: GPL-3.0-or-later
-- Between two runs of autovacuum, the old documents would double the database's size.
VACUUM (SKIP_LOCKED, TRUNCATE false) documents;
