name: Bug report
description: Sepiola does something other than its manual describes. Report a vulnerability privately instead, as SECURITY.md explains.
body:
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: Give the commands or requests, what you expected, and what you got. Remove keys and passwords first.
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: The doctor's report
      description: >-
        Run `sepiola doctor --dir DIR --report report.json` on the affected machine, and paste the file.
        It has no keys, names, paths or addresses. If the command does not run, give the versions of Sepiola and Node.
      render: json
    validations:
      required: true
