name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  extended:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        # Not run here: kubernetes and wire-differences need external tools (see CONTRIBUTING.md),
        # and bench and bench/checks need a dedicated machine.
        stages:
          - mutations
          - coverage-points group-seeds dead-letter-seeds acls scale applications dependency-bugs
          - chaos disks tiering bounds groups hostile
          - tiering-seeds
          - tier-recovery-seeds
          - mirror-seeds mirror/interruptions client-batches
          - disk-seeds registry-seeds registry rest-proxy
          - compat/clients test-server streams on-top move-from-kafka import features/mirror
          - test-cluster/**/apache-* test-cluster/**/scripts-* consoles
          - any-language test-command/backpressure oauth-tokens
          - manual walkthrough images testcontainers zookeeper console bench/test
          - install releases runtimes
          - trial rolling-upgrade link-credentials cached-directory
          - kafka-launcher client-progress mutations/run seed-runner shrink election-model
          - differential expired-tombstone command-faults
          - input-history overloaded-sweep call-faults test-command/final-values
          - frameworks
          - soak
          - steady-state
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      # .ci/run uses it to install MinIO, SeaweedFS and librdkafka.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install protoc
        run: sudo apt-get install -y -qq protobuf-compiler libprotobuf-dev
      - name: Install MariaDB for the Canal test
        if: contains(matrix.stages, 'on-top')
        run: sudo apt-get install -y -qq mariadb-server-core mariadb-client-core
      - run: set -f; .ci/run extended ${{ matrix.stages }}

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm run audit
