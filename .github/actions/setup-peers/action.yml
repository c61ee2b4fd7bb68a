name: Set up peers
description: Installs the tools that .ci/install-peers needs, and caches the programs that it builds with Go.

inputs:
  suite:
    description: Names the cache, because each suite builds different programs.
    required: true

runs:
  using: composite
  steps:
    # In a job's container, HOME is not the home directory that Java uses.
    - shell: bash
      run: printf '%s\n' "XDG_CACHE_HOME=$HOME/.cache" "MAVEN_REPOSITORY=$(echo ~root)/.m2/repository" >>"$GITHUB_ENV"
    - uses: actions/setup-go@v7
      with:
        go-version: "1.27"
        cache: false # the finished programs are cached instead
    # Debian's versions of these are too old.
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    - uses: mamba-org/setup-micromamba@v3
    - shell: bash
      run: |
        micromamba create -qy -p /opt/tools -c conda-forge python=3.15 pip nodejs=26
        micromamba create -qy -p /opt/maven -c conda-forge --no-deps maven=3.10
        printf '%s\n' /opt/tools/bin /opt/maven/bin >>"$GITHUB_PATH"
    - uses: actions/cache@v6
      with:
        key: go-programs-${{ inputs.suite }}-${{ hashFiles('.ci/install-peers', 'tests/peers/*/go.*', 'tests/peers/*/*.go') }}
        path: |
          ~/.cache/paceline/consul-*
          ~/.cache/paceline/coredns-*
          ~/.cache/paceline/go_api-*
          ~/.cache/paceline/grpc-go-*
          ~/.cache/paceline/memberlist-*
          ~/.cache/paceline/serf-*
