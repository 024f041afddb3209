packages:
  - examples
  - packages/*
  - scripts
  - test-cluster
  - test-support

# One version of every dependency. The root manifest repeats those needed to build the package,
# because npm does not support catalogs.
catalog:
  '@aws-sdk/client-s3': 3.1194.0
  '@axe-core/playwright': 4.14.1
  '@bufbuild/protobuf': 2.17.0
  '@grpc/grpc-js': 1.14.7
  '@jridgewell/sourcemap-codec': 1.6.0
  '@kafkajs/confluent-schema-registry': 4.1.0
  '@koromix/koffi-linux-arm64': 3.3.6
  '@koromix/koffi-linux-x64': 3.3.6
  # 1.10.8 computes CRC-32C at 3.3 GB/s instead of 14 GB/s, which the codec micro-benchmark detects.
  '@node-rs/crc32': 1.10.7
  '@platformatic/kafka': 2.12.1
  '@preact/signals': 2.12.0
  '@testcontainers/kafka': 12.2.0
  '@types/cross-spawn': 6.0.6
  '@types/debug': 4.1.13
  '@types/node': 24.10.1
  '@types/node-forge': 1.3.14
  '@vitest/coverage-v8': 5.1.1
  agent-base: 9.0.1
  avsc: 5.7.9
  commander: 15.1.0
  cross-spawn: 7.0.6
  csv-parse: 7.0.3
  csv-stringify: 6.9.0
  debug: 4.4.3
  diff: 10.0.1
  fast-check: 4.10.2
  fastest-levenshtein: 1.0.16
  http-proxy-agent: 9.1.1
  https-proxy-agent: 9.1.2
  jks-js: 1.1.7
  jose: 6.3.1
  kafkajs: 2.2.4
  knip: 6.56.0
  level: 10.0.0
  lz4-napi: 2.10.0
  node: 24.21.0
  node-forge: 1.4.5
  oxfmt: 0.78.0
  oxlint: 1.94.0
  oxlint-tsgolint: 7.0.2007
  pino: 10.4.0
  playwright-core: 1.66.1
  preact: 10.29.8
  properties-file: 5.0.7
  protobufjs: 8.8.1
  re2js: 2.10.0
  rolldown: 1.5.1
  rolldown-plugin-dts: 0.31.0
  snappy: 7.4.3
  testcontainers: 12.2.0
  typescript: 7.0.2
  typescript-5: npm:typescript@5.9.3
  vitest: 5.1.1
  yaml: 2.9.1

# These are in node_modules of a clone, but not in the root manifest, which users install.
# test-support depends on the packages whose tests use it, so declaring it there would form cycles.
publicHoistPattern:
  [
    '@trimaran/cli',
    '@trimaran/test-support',
    '@vitest/coverage-v8',
    knip,
    node,
    oxfmt,
    oxlint,
    oxlint-tsgolint,
  ]

# The script of `node` links the pinned Node binary, itself an npm package.
allowBuilds:
  node: true
  classic-level: true
  cpu-features: false
  protobufjs: false
  ssh2: false
