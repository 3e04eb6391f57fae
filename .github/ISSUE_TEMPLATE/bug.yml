name: Bug report
description: Nasgate does not behave as the manual says
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Report vulnerabilities privately, as SECURITY.md describes.
        Remove passwords, tokens, console links and private file names from everything that you paste.
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: The steps to reproduce it, the exact error message, and what you expected.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `nasgate --version`, and how you installed it (package, container or checkout).
    validations:
      required: true
  - type: textarea
    id: check
    attributes:
      label: Output of nasgate check
      description: Run it on the gateway's machine.
      render: text
    validations:
      required: true
  - type: textarea
    id: status
    attributes:
      label: Output of nasgate status
      description: Leave this empty if the gateway does not start.
      render: text
  - type: input
    id: client
    attributes:
      label: Client
      description: Operating system and version (on Linux, `uname -r`), or the browser.
      placeholder: Debian 12, Linux 6.1, NFS
  - type: textarea
    id: mount
    attributes:
      label: Mount line
      description: The mount command or fstab line. On Linux, add the line from `/proc/mounts`.
      render: text
  - type: textarea
    id: log
    attributes:
      label: Log
      description: The lines around the failure, from `journalctl -u nasgate` or from `logs/` in the data directory.
      render: text
