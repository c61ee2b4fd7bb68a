name: Bug report
description: Paceline gives a wrong answer, fails, or does not do what its documentation says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Do not report a vulnerability here; SECURITY.md says how. Remove keys and tokens from everything that you paste.
  - type: textarea
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    attributes:
      label: How can we reproduce it?
      description: The commands, options or code. If a randomized test failed, include the seed that it printed.
    validations:
      required: true
  - type: textarea
    attributes:
      label: Environment
      description: The versions of Paceline, the JDK and the operating system; library or agent; the size of the cluster; any Serf or Consul in it.
    validations:
      required: true
  - type: textarea
    attributes:
      label: Logs
      description: If a member was wrongly declared dead, add the output of `paceline why NAME`.
      render: text
