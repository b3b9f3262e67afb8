---
removed_features:
  - >-
    The playbook and the role ``lab`` are no longer installed, nor are the lab's inventories and the role's variables ``lab_name``, ``lab_state``,
    ``lab_release``, ``lab_root``, ``lab_networks``, ``lab_routed``, ``lab_servers``, ``lab_drop``, ``lab_space``, ``lab_boot_seconds``,
    ``lab_shares``, ``lab_image_packages``, ``lab_preinstalled`` and ``lab_machine_packages``. In a clone, run ``make demo`` as before, or
    ``tests/lab.yml`` in place of ``pgha.cluster.lab``, with the same variables. It also repairs and removes existing labs.
  - The collection no longer depends on ``containers.podman``. If your own playbooks use it, add it to your requirements.
