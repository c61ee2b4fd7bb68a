name: Feature request
description: Something that Paceline should do. CONTRIBUTING.md lists what it will not do.
labels: [enhancement]
body:
  - type: textarea
    attributes:
      label: What do you want to achieve?
      description: Describe the situation, and what you do about it today.
    validations:
      required: true
  - type: textarea
    attributes:
      label: What should Paceline do?
      description: If Serf, Consul or an RFC already defines this behavior, link to it.
