export * from '@trimaran/testkit/runners/node-test'
