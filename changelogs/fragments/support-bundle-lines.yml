---
security_fixes:
  - support_bundle - a password on the line after ``PASSWORD`` in a logged statement is now masked. Only passwords that are in neither the inventory nor
    the secrets file were affected.
bugfixes:
  - support_bundle - each line of a journal message with several lines now has its time, host and source in ``timeline.log``.
