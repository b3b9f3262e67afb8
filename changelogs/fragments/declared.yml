---
bugfixes:
  - >-
    A deploy no longer fails on an extension whose library has just been added to ``shared_preload_libraries``. It names the restart that the extension
    waits for.
