import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { posix } from 'node:path'
import { defaultExclude, defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import {
  type Patterns,
  projectPatterns,
  shuffleVariable,
  type TestRun,
  testRunVariable,
} from './scripts/tiers/projects.ts'
import { requirementTags } from './scripts/tiers/requirements.ts'

const tier = process.env['TRIMARAN_TIER'] ?? ''
const runFile = process.env[testRunVariable]
const run = runFile ? (JSON.parse(readFileSync(runFile, 'utf8')) as TestRun) : null
const shuffleSeed = process.env[shuffleVariable]

/**
 * Tests run much code a few times each. V8 would otherwise drop and recompile its bytecode,
 * optimize functions that do not repay it, and collect a small young generation very often.
 */
const execArgv = [
  '--no-flush-bytecode',
  '--invocation-count-for-turbofan=60000',
  '--min-semi-space-size=32',
]

/** A stage's files form a project for each kind of worker process. */
function projectsOf({ project, files, shared, untuned }: TestRun) {
  const isolated = files.filter(file => !shared.includes(file) && !untuned.includes(file))
  return {
    ...(untuned.length > 0 && { [project]: { include: untuned } }),
    ...(isolated.length > 0 && { [`${project}-isolated`]: { include: isolated, execArgv } }),
    ...(shared.length > 0 && {
      [`${project}-shared`]: { include: shared, isolate: false, execArgv },
    }),
  }
}

const projects: Record<string, Patterns> =
  run === null ? projectPatterns(tier === 'ci') : projectsOf(run)

/**
 * The tiers with a time budget let Node load the sources, which saves a quarter of the CPU time.
 * Watch mode, coverage and the web package's JSX need Vite.
 */
const hasTimeBudget = ['test', 'ci'].includes(tier)
const nativeSources = hasTimeBudget
  ? [/\/packages\/(?!web\/)[^/]+\/src\//, /\/test-cluster\/simulation\/(?!.*\.test\.ts)/]
  : []

/** Started late, these would leave the other workers idle. */
const longFiles = [
  '/install/package.',
  '/rolling-upgrade.',
  '/steady-state/',
  '/install/',
  '/upgrade/',
  '/console/screens.',
  '/chaos/compose.',
  '/sim/sim.',
  '.smoke.',
  '/platforms/',
  '/bit-flips/',
  '/request-cost.',
  '/relocation.',
]

/**
 * The other cluster tests run folder by folder, so that each has the same kind of load beside it in
 * every run. Within a folder, and among package tests, vitest's order puts long files first.
 */
function orderKey(path: string): string {
  if (shuffleSeed) return hash('sha1', `${shuffleSeed} ${path}`)
  const rank = longFiles.findIndex(part => path.includes(part))
  if (rank !== -1) return `0${rank}`
  return `1${/^test-cluster\/[^/]+\/[^/]+\//.exec(path)?.[0] ?? ''}`
}

/** Vitest keeps a worker only if the next file shares modules too, so those files run together. */
const sortKey = ({ project, moduleId }: TestSpecification): string =>
  `${project.config.isolate ? 0 : 1}${orderKey(posix.relative(project.config.root, moduleId))}`

class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files))
      .map(file => ({ file, key: sortKey(file) }))
      .toSorted((a, b) => a.key.localeCompare(b.key))
      .map(({ file }) => file)
  }
}

export default defineConfig({
  test: {
    root: import.meta.dirname,
    projects: Object.entries(projects).map(([name, { exclude = [], ...options }]) => ({
      extends: true,
      test: { name, exclude: [...defaultExclude, ...exclude], ...options },
    })),
    setupFiles: ['test-support/src/reset-worker.ts', 'test-support/src/setup.ts'],
    tags: requirementTags(),
    env: {
      // The developer's own CLI context must not point the tests at a real cluster.
      TRIMARAN_CONTEXTS_FILE: `${import.meta.dirname}/scripts/no-contexts.json`,
      TRIMARAN_CONTEXT: '',
      // Otherwise processes with their own TMPDIR recompile the sources, which doubles their
      // startup time.
      NODE_COMPILE_CACHE: `${tmpdir()}/node-compile-cache`,
    },
    server: { deps: { external: nativeSources } },
    sequence: { sequencer: LongFilesFirst, setupFiles: 'list' },
    testTimeout: 30_000,
    hookTimeout: 60_000,
    // A busy machine can exceed the default of one second.
    expect: { poll: { timeout: 20_000 } },
    // The summary of a run repeats only the message of a failure, so it must include the values.
    chaiConfig: { truncateThreshold: 1000 },
    // Most integration tests are slow, and listing them would push the results off the screen.
    slowTestThreshold: 600_000,
    // Cluster tests start their own processes, so use only half of the cores of a larger machine.
    maxWorkers: run?.workers ?? Math.max(2, Math.floor(availableParallelism() / 2)),
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.{ts,tsx}'],
      reporter: ['text-summary', 'html', 'lcovonly'],
      // Collecting coverage slows the code down, which can fail timing assertions.
      reportOnFailure: true,
    },
  },
})
