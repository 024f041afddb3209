export * from '@trimaran/testkit/node-test-setup'
