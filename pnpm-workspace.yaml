packages:
  - examples
  - packages/*
  - scripts
  - test-cluster
  - test-support

# One version of every dependency. The root manifest repeats those needed to build the package,
# because npm does not support catalogs.
catalog:
  '@aws-sdk/client-s3': 3.1204.0
  '@axe-core/playwright': 4.14.1
  '@bufbuild/protobuf': 2.17.0
  '@grpc/grpc-js': 1.14.7
  '@jridgewell/sourcemap-codec': 1.6.0
  '@kafkajs/confluent-schema-registry': 4.1.0
  '@koromix/koffi-linux-arm64': 3.6.0
  '@koromix/koffi-linux-x64': 3.6.0
  # 1.10.8 computes CRC-32C at 3.3 GB/s instead of 14 GB/s, which the codec micro-benchmark detects.
  '@node-rs/crc32': 1.10.7
  '@platformatic/kafka': 2.20.0
  '@preact/signals': 2.12.0
  '@testcontainers/kafka': 12.2.0
  '@types/debug': 4.1.13
  '@types/node': 26.6.13
  '@types/node-forge': 1.3.14
  '@valibot/to-json-schema': 1.8.1
  '@vitest/coverage-v8': 5.1.2
  agent-base: 9.0.2
  avsc: 5.7.9
  commander: 15.1.0
  cross-spawn: 8.0.0
  csv-parse: 7.0.3
  csv-stringify: 6.9.0
  debug: 4.4.3
  diff: 10.0.1
  fast-check: 5.0.1
  fastest-levenshtein: 1.0.16
  http-proxy-agent: 9.1.2
  https-proxy-agent: 9.1.3
  ignore: 7.0.21
  jks-js: 1.1.7
  jose: 6.3.3
  kafkajs: 2.2.4
  knip: 6.63.0
  level: 10.0.0
  lz4-napi: 2.10.0
  node: 26.15.1
  # jks-js needs version 1, and the package must not bundle two copies.
  node-forge: 1.8.0
  oxfmt: 0.86.0
  oxlint: 1.101.0
  oxlint-tsgolint: 7.1.2003
  pino: 10.4.0
  playwright-core: 1.66.1
  preact: 11.3.1
  properties-file: 5.0.8
  protobufjs: 8.8.1
  re2js: 2.14.0
  rolldown: 1.6.0
  rolldown-plugin-dts: 0.31.3
  snappy: 7.4.4
  testcontainers: 12.2.4
  typescript: 7.1.2
  typescript-5: npm:typescript@5.9.3
  valibot: 1.6.0
  vitest: 5.1.2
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
