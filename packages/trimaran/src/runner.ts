export * from '@trimaran/testkit/runner'
