# Copy this to .github/workflows/ in a Go project that has a spec for `trimaran test`, and Trimaran
# in its package.json. For another language, replace the steps that use Go.
# A pull request runs the quick profile. The main branch runs the complete sweep in three shards.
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
      PROFILE: ${{ github.event_name == 'pull_request' && 'quick' || 'full' }}
      SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: npm ci
      # Tests that import the fixture find the command in node_modules.
      - run: go test ./...
        if: matrix.shard == 1
      - run: go build -o billing .
      - run: npx trimaran test billing.yaml --profile "$PROFILE" --shard "$SHARD" -- ./billing
