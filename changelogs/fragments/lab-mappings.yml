---
bugfixes:
  - >-
    lab - on a node with its own kernel, a process that used more than 256 MB could end with a segmentation fault. The role now
    raises ``vm.max_map_count`` on the host until its next boot.
