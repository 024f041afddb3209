/** The bank runs scripted tests with this configuration: see scripted-tests.ts. */
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    root: `${import.meta.dirname}/../../..`,
    include: ['packages/*/test/**/*.test.ts'],
    // Node loads the sources itself, so a mutation gets into a test by the same hook as into the simulator.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: process.env['SIM_BUG']
      ? ['--import', new URL('mutate.ts', import.meta.url).href]
      : [],
    // A bug may cause an endless loop. A thread ends when vitest is killed, while a forked process would spin on.
    pool: 'threads',
    maxWorkers: 1,
    testTimeout: 60_000,
  },
})
