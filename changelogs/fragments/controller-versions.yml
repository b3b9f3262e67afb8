---
breaking_changes:
  - >-
    The controller needs Python 3.15 and ansible-core 2.22, the versions that the tests use. Before the next deploy,
    create the controller's virtual environment again with Python 3.15, and run
    ``pip install 'ansible==15.*' -r meta/requirements.txt``. The servers keep their own Python.
removed_features:
  - >-
    ``make test-newest-ansible`` is gone. ``make test`` uses the newest Ansible.
bugfixes:
  - >-
    With ansible-core 2.22, ``--diff`` shows the new content of a configuration file. It was masked as a secret.
  - >-
    crm_config - with ansible-core 2.22, a password in the configuration is masked wherever the output quotes it.
