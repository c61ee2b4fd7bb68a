version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # The adapters are built for Spring Boot 3, and tested with 4.
      - dependency-name: org.springframework*
        update-types: [version-update:semver-major]
  - package-ecosystem: pip
    directory: /tools/site
    schedule:
      interval: monthly
    groups:
      site:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
