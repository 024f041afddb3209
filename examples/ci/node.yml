# Copy this to .github/workflows/ in a project whose tests use test.underFaults.
# A pull request runs the quick profile. The main branch runs the complete sweep in three shards.
# Give a test that has fewer than three faults the option { shard: '1/1' }.
name: Fault tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(github.event_name == 'pull_request' && '[1]' || '[1, 2, 3]') }}
    env:
      TRIMARAN_TEST_PROFILE: ${{ github.event_name == 'pull_request' && 'quick' || 'full' }}
      TRIMARAN_TEST_SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm ci
      - run: npm test
