/** The configuration that scripted-tests.ts uses for mutation runs. */
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    root: `${import.meta.dirname}/../../../..`,
    include: ['packages/*/test/**/*.test.ts'],
    // Node loads the sources natively, so tests get mutations through the same hook as the
    // simulator.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: process.env['SIM_BUG']
      ? ['--import', new URL('mutate.ts', import.meta.url).href]
      : [],
    // A mutation may cause an infinite loop. Threads exit with vitest; a forked process would not.
    pool: 'threads',
    maxWorkers: 1,
    // Only the root configuration defines the tags with which tests declare their needs.
    strictTags: false,
    testTimeout: 60_000,
  },
})
