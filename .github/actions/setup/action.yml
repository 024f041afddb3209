name: Set up test tools
description: Installs the tools that the ci and extended test tiers require.

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: actions/setup-go@v6
      with:
        go-version: '1.27'
        cache-dependency-path: test-cluster/**/go.sum
    # The framework tests need 3.11, and the pytest plugin 3.15. The last version that is set up
    # becomes `python3`.
    - uses: actions/setup-python@v6
      with:
        python-version: |
          3.11
          3.15
    - uses: actions/setup-python@v6
      with:
        python-version-file: .python-version
    - uses: azure/setup-helm@v4
      with:
        version: v4.2.0
    - uses: actions/cache@v4
      with:
        path: ~/.m2/repository
        key: maven-${{ github.workflow }}-${{ hashFiles('**/pom.xml') }}
    # The hashed files determine the directory names of the builds. Each job has its own entry,
    # because it builds only the releases that its tests need. Entries are immutable and tests move
    # between shards, so each commit saves a new one.
    - id: releases
      shell: bash
      env:
        JOB: ${{ github.workflow }}-${{ strategy.job-index }}
        INPUTS: ${{ hashFiles('pnpm-workspace.yaml', 'test-cluster/release/upgrade/release.ts') }}
      run: echo "prefix=releases-$JOB-$INPUTS-" >>"$GITHUB_OUTPUT"
    - uses: actions/cache@v4
      with:
        path: ~/.cache/trimaran/releases
        key: ${{ steps.releases.outputs.prefix }}${{ github.sha }}
        restore-keys: ${{ steps.releases.outputs.prefix }}
    # The runner image already has Chromium, Docker, Maven and GCC 14, the first with `-std=c23`.
    - name: Install packages
      shell: bash
      run: |
        sudo apt-get update -qq
        sudo apt-get install -y -qq --no-install-recommends \
          kcat nftables fonts-inter fonts-jetbrains-mono wine wine64 binutils procps
        sudo update-alternatives --install /usr/bin/cc cc /usr/bin/gcc-14 100
        go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
    # The full-disk tests mount a tmpfs, and the fault comparison creates private networks.
    - name: Allow unprivileged user namespaces
      shell: bash
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
