import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { defaultExclude, defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import {
  type Patterns,
  projectPatterns,
  type TestRun,
  testRunVariable,
} from './scripts/tiers/projects.ts'
import { requirementTags } from './scripts/tiers/requirements.ts'

const tier = process.env['TRIMARAN_TIER'] ?? ''
const runFile = process.env[testRunVariable]
const run = runFile ? (JSON.parse(readFileSync(runFile, 'utf8')) as TestRun) : null
const projects: Record<string, Patterns> =
  run === null ? projectPatterns(tier === 'ci') : { [run.project]: { include: run.files } }

/**
 * The tiers with a time budget let Node load the sources, which saves a quarter of the CPU time.
 * Watch mode, coverage and the web package's JSX need Vite.
 */
const hasTimeBudget = ['test', 'ci'].includes(tier)
const nativeSources = hasTimeBudget ? [/\/packages\/(?!web\/)[^/]+\/src\//] : []

/** These take minutes. Started late, they would leave the other workers idle. */
const longFiles = [
  '/install/package.',

  '/install/',
  '/rolling-upgrade.',
  '/upgrade/',
]

/**
 * The other cluster tests run folder by folder, so that each has the same kind of load beside it in
 * every run. Within a folder, and among package tests, vitest's order puts long files first.
 */
function sortKey({ moduleId }: TestSpecification): string {
  const rank = longFiles.findIndex(part => moduleId.includes(part))
  if (rank !== -1) return `0${rank}`
  return `1${/\/test-cluster\/[^/]+\/([^/]+)/.exec(moduleId)?.[1] ?? ''}`
}

class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => sortKey(a).localeCompare(sortKey(b)))
  }
}

export default defineConfig({
  test: {
    root: import.meta.dirname,
    projects: Object.entries(projects).map(([name, { include, exclude = [] }]) => ({
      extends: true,
      test: { name, include, exclude: [...defaultExclude, ...exclude] },
    })),
    setupFiles: ['test-support/src/setup.ts'],
    tags: requirementTags(),
    isolate: run?.isolate ?? true,
    env: {
      // The developer's own CLI context must not point the tests at a real cluster.
      TRIMARAN_CONTEXTS_FILE: `${import.meta.dirname}/scripts/no-contexts.json`,
      TRIMARAN_CONTEXT: '',
      // Otherwise processes with their own TMPDIR recompile the sources, which doubles their
      // startup time.
      NODE_COMPILE_CACHE: `${tmpdir()}/node-compile-cache`,
    },
    server: { deps: { external: nativeSources } },
    sequence: { sequencer: LongFilesFirst },
    testTimeout: 30_000,
    hookTimeout: 60_000,
    // Most integration tests are slow, and listing them would push the results off the screen.
    slowTestThreshold: 600_000,
    // Two workers fill two cores, and the cluster tests also start their own processes.
    maxWorkers: run?.workers ?? 2,
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.{ts,tsx}'],
      reporter: ['text-summary', 'html', 'lcovonly'],
      // Collecting coverage slows the code down, which can fail timing assertions.
      reportOnFailure: true,
    },
  },
})
