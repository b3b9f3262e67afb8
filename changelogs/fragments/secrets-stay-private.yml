---
security_fixes:
  - >-
    A new secrets file is encrypted if the run has a vault password. A plain one and its copy ``.<name>.previous`` are listed in a
    ``.gitignore`` beside them. Before, ``git add -A`` in a copied inventory added the key of the certificate authority and the backup key.
breaking_changes:
  - >-
    Check with ``git log --all -- '*secrets.yml*'`` whether a plain secrets file was committed. Git goes on tracking such a file, and its
    keys are known to whoever can read the repository. In a script, drop an ``ansible-vault encrypt`` of the secrets file that follows a
    deploy with a vault password: it fails, because the file is encrypted already.
