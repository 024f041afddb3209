export * from '@trimaran/testkit/runners/vitest'
