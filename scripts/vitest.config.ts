import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    root: `${import.meta.dirname}/..`,
    include: [
      'packages/*/test/**/*.test.ts',
      'examples/**/*.test.ts',
      'scripts/test/**/*.test.ts',
      'test-cluster/**/*.test.ts',
    ],
    testTimeout: 30_000,
    hookTimeout: 60_000,
    // Two workers fill two cores, and the cluster tests start processes of their own as well.
    maxWorkers: 2,
  },
})
