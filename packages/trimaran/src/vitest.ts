export * from '@trimaran/testkit/vitest'
