name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/run --shard ${{ matrix.shard }}/${{ strategy.job-total }}

  first-tier:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 25
    defaults:
      run:
        # Unlike PowerShell, bash fails a step at its first failed command.
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm test
      - name: Run the README's three steps with local processes
        run: |
          npx trimaran cluster up --detach
          npx trimaran topics create orders --partitions 6 --replication-factor 3
          npx trimaran chaos run
          npx trimaran cluster down --wipe
      - name: Run the test kit's failover example
        run: npm run test:ci -- examples/leader-kill
