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
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: mvn -B verify

  coverage:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/coverage

  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The programs are Debian's packages, and the tests create namespaces and containers.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates git procps
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup-peers
        with:
          suite: interop
      - run: .ci/run
