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
        part: [slow, faults, regions, hosts, kubernetes, frameworks, applications, release, benchmarks, consumers, spring, versions, clients, platforms, jdk25, offline, locale, fuzz]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The programs are Debian's packages, and the tests create namespaces and containers. Kubernetes needs the machine's root cgroup.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host
    steps:
      - run: apt-get update && apt-get install -y bzip2 git maven openjdk-17-jdk-headless procps
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/extended ${{ matrix.part }}

  # Not a part of .ci/extended, because .ci/install-peers has no source for GraalVM.
  native:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y build-essential bzip2 git maven openjdk-17-jdk-headless procps zlib1g-dev
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v2
      - uses: graalvm/setup-graalvm@v1
        with:
          distribution: graalvm-community
          java-version: 21
          set-java-home: false
      - run: mvn -B install -DskipTests -Pimage
      - run: mvn -B verify -Pnative -pl sidecar -Dtest=none
      - run: .ci/interop -Pnative -DskipNativeBuild -pl sidecar,tests/system -Dtest=none

  # Not a part of .ci/extended, because its result depends on an online database.
  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
      - run: micromamba create -qy -p "$RUNNER_TEMP/osv" --override-channels -c conda-forge osv-scanner=2.2.2
      - run: mvn -B install -DskipTests -pl sidecar -am
      - run: mvn -B cyclonedx:makeBom -Prelease -pl sidecar,sidecar/kubernetes
      - run: '"$RUNNER_TEMP/osv/bin/osv-scanner" scan source --lockfile sidecar/target/bom.json --lockfile sidecar/kubernetes/target/bom.json'
