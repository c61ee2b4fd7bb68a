name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  default:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest] # Linux is part of .ci/run
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-build
      - run: mvn -B verify

  coverage:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-build
      - run: .ci/coverage

  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The programs are Debian's packages, and the tests create namespaces and containers.
    container:
      image: debian:12 # .ci/install-peers relies on its packages, such as serf 0.9.4
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates git procps
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-peers
        with:
          suite: interop
      - run: .ci/run
