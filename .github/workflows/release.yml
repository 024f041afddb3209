# Builds the files and images of a tag, and keeps them as artifacts of the run. Publishes nothing.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - run: npm run release -- --tag "$GITHUB_REF_NAME"
      - name: Install and run the tarball outside the checkout
        run: |
          cd "$(mktemp -d)"
          npm install "$GITHUB_WORKSPACE/release/trimaran-${GITHUB_REF_NAME#v}.tgz"
          node_modules/.bin/trimaran --version
          cp "$GITHUB_WORKSPACE/test-cluster/release/install/project/round-trip.mjs" .
          test "$(node round-trip.mjs)" = '2 records'
      - uses: actions/upload-artifact@v4
        with:
          name: trimaran-${{ github.ref_name }}
          path: release/
          if-no-files-found: error

  # Native runners are used because the build starts a node, which can time out under emulation.
  image:
    needs: package
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build, check and save the image
        shell: bash
        run: |
          version=${GITHUB_REF_NAME#v}
          commit=$(git rev-parse HEAD)
          docker build --platform "linux/$ARCH" --file deploy/Dockerfile --tag "trimaran:$version" \
            --label "org.opencontainers.image.version=$version" \
            --label "org.opencontainers.image.revision=$commit" .
          reported=$(docker run --rm --entrypoint trimaran "trimaran:$version" --version)
          test "$reported" = "$version+${commit:0:8}"
          archive=trimaran-image-$version-$ARCH.tar.gz
          # The chart's default tag is latest.
          docker tag "trimaran:$version" trimaran:latest
          docker save "trimaran:$version" trimaran:latest | gzip >"$archive"
          sha256sum "$archive" >"$archive.sha256"
      - uses: actions/upload-artifact@v4
        with:
          name: trimaran-image-${{ github.ref_name }}-${{ matrix.arch }}
          path: trimaran-image-*
          if-no-files-found: error
