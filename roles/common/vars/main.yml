---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_tested_platforms: [Debian 12, Debian 13]
