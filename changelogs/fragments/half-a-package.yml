---
bugfixes:
  - host - a deploy completes an installation that a power cut has ended whichever packages it was of, such as the fence agents. It did so
    only where one of the first ones was still missing.
