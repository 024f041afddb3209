export * from '@trimaran/testkit/runners/runner'
