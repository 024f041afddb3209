import { tmpdir } from 'node:os'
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
    // A context of the person who runs the tests must not turn them on a real cluster.
    env: {
      TRIMARAN_CONTEXTS_FILE: `${import.meta.dirname}/no-contexts.json`,
      TRIMARAN_CONTEXT: '',
      // Otherwise processes with a TMPDIR of their own compile the sources again, which doubles
      // their startup time.
      NODE_COMPILE_CACHE: `${tmpdir()}/node-compile-cache`,
    },
    testTimeout: 30_000,
    hookTimeout: 60_000,
    // Two workers fill two cores, and the cluster tests start processes of their own as well.
    maxWorkers: 2,
  },
})
