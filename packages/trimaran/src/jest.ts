export * from '@trimaran/testkit/jest'
