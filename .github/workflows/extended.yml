name: Extended tests

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  extended:
    strategy:
      fail-fast: false
      matrix:
        part: [portability, randomized, faults, applications, deploy, upgrade, benchmarks]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The programs are Debian's packages, and the tests create namespaces and containers. Kubernetes needs the machine's root cgroup.
    container:
      image: debian:12 # .ci/install-peers relies on its packages, such as serf 0.9.4
      options: --privileged --init --cgroupns=host
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates git procps
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the part "upgrade" builds an older commit
      - run: git config --global --add safe.directory "$PWD" # the container's user does not own the checkout
      - uses: ./.github/actions/setup-peers
        with:
          suite: ${{ matrix.part }}
      - run: .ci/extended ${{ matrix.part }}
      # Each night has new seeds, so a rerun would not produce these files again.
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}
          path: |
            **/target/test-output
            **/target/fuzz/crash-*
            tests/faults/target/runs

  # The part "applications" runs these tests with our own build of Consul. They have never been tried with the official image.
  consul-docker:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-build
      - run: mvn -B verify -Pconsul-docker -pl consul-agentless/ecwid -am

  # Not a part of .ci/extended, because its result depends on an online database.
  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-build
      - uses: mamba-org/setup-micromamba@v3
      - run: micromamba create -qy -p "$RUNNER_TEMP/osv" --override-channels -c conda-forge osv-scanner=2.2.2
      # The agent and each published module get a bill of materials. The root's would add the examples and the test tools.
      - run: mvn -B -T1 verify -Prelease -Dmaven.test.skip -Dmaven.javadoc.skip -Dgpg.skip
      - run: find . -path './*/target/bom.json' -printf '--lockfile=%p\n' | xargs "$RUNNER_TEMP/osv/bin/osv-scanner" scan source
