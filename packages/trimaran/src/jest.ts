export * from '@trimaran/testkit/runners/jest'
