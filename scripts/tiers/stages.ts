/**
 * Defines the stages of each tier: commands, and the pools that run the files of its vitest
 * project.
 */
import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { root } from './projects.ts'

export const tiers = ['check', 'test', 'ci', 'extended'] as const
export type Tier = (typeof tiers)[number]
export const projectOf = { test: 'fast', ci: 'ci', extended: 'extended' } as const

interface Named {
  readonly tier: Tier
  readonly name: string
  readonly about: string
}

export interface CommandStage extends Named {
  /** `node` or the executable of an installed package, and its arguments. */
  readonly command: readonly [string, ...string[]]
  /** The executable comes from PATH instead, and the stage is skipped if it is not installed. */
  readonly isExternal?: boolean
  /** Defaults for environment variables. */
  readonly env?: Readonly<Record<string, string>>
  /**
   * The command uses the idle CPU time of the selected test stages with several workers, if there
   * are any. Load must not be able to change its result.
   */
  readonly isBackground?: boolean
}

export interface TestStage extends Named {
  readonly tier: keyof typeof projectOf
  /** Selects files of the tier's project by path. If several stages match, the last one applies. */
  readonly pattern: RegExp
  /** The number of files that run in parallel. */
  readonly workers: number
  /** The files reuse the modules of their worker, unless isolation.ts exempts them. */
  readonly sharesModules?: boolean
}

/** Every change to the packages explores new seeds, while a rerun explores the same ones. */
function seedOfSources(): number {
  const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD:packages'], {
    cwd: root,
    encoding: 'utf8',
  })
  // An unpacked archive has no git history.
  return 10_000 + (status === 0 ? Number.parseInt(stdout.slice(0, 6), 16) : 0)
}

const sim = (...args: string[]) => ['node', 'test-cluster/simulation/sim/main.ts', ...args] as const

/** Each worker compiles the product again, and idle CPU time is too scarce for a second one. */
const backgroundWorkers = ['--workers', '1']

/** The compiler is written in Go, and by default spends much of its time on garbage collection. */
const compilerEnv = { GOGC: '400', GOMEMLIMIT: '4GiB' }

const cores = availableParallelism()
/** Each worker loads the packages, and may need a gigabyte and several of the 60 port ranges. */
const workersMax = 12
/** The extra worker uses the time in which the others wait. */
const busyWorkers = Math.min(cores + 1, workersMax)
/** For tests that wait about half of the time. */
const waitingWorkers = Math.min(2 * cores, workersMax)
/** Each file starts several processes, whose load generators run until the test ends. */
const clusterWorkers = Math.min(Math.max(cores, 2), workersMax)

const anyFile = /./
/** These run in virtual time, so they can use the CPU while other tests wait. */
const simulations =
  /^test-cluster\/simulation\/|^packages\/(raft|log|controller|coordinator|replication)\/.*\.heavy\./

export const stages: readonly (CommandStage | TestStage)[] = [
  { tier: 'check', name: 'format', about: 'oxfmt', command: ['oxfmt', '--check'] },
  { tier: 'check', name: 'lint', about: 'oxlint, including tests', command: ['oxlint', '--quiet'] },
  {
    tier: 'check',
    name: 'types',
    about: 'type checking, excluding tests',
    // Projects are already checked in parallel, and more checkers would repeat each other's work.
    command: ['tsc', '--build', '--checkers', '1', 'packages', 'test-cluster', 'scripts'],
    env: compilerEnv,
  },
  {
    tier: 'check',
    name: 'tidy',
    about: 'repository rules: no build output, file sizes, links',
    command: ['node', 'scripts/tidy.ts'],
  },
  {
    tier: 'check',
    name: 'package',
    about: 'the package build, its manifest and its exports',
    command: ['node', 'scripts/package/main.ts', '--check'],
  },

  {
    tier: 'test',
    name: 'packages',
    about: 'every package, the scripts, simulated faults, a third-party client and a killed leader',
    pattern: anyFile,
    workers: busyWorkers,
    sharesModules: true,
  },

  {
    tier: 'ci',
    name: 'typed-lint',
    about: 'the lint rules that need type information',
    command: ['oxlint', '--quiet', '--type-aware'],
    env: compilerEnv,
    isBackground: true,
  },
  {
    tier: 'ci',
    name: 'workflows',
    about: 'actionlint',
    command: ['actionlint', ...globSync('{.github/workflows,examples/ci}/*.yml', { cwd: root })],
    isExternal: true,
  },
  {
    tier: 'ci',
    name: 'dead-code',
    about: 'unused files, exports and dependencies',
    command: ['knip', '--config', 'scripts/knip.jsonc', '--no-progress'],
  },
  {
    tier: 'ci',
    name: 'docs',
    about: 'the generated reference pages are current',
    command: ['node', 'scripts/docs/main.ts', '--check'],
  },
  {
    tier: 'ci',
    name: 'more-seeds',
    about: 'more simulated clusters under faults',
    command: sim('--seeds', '33', ...backgroundWorkers),
    isBackground: true,
  },
  {
    tier: 'ci',
    name: 'fresh-seeds',
    about: 'simulator seeds derived from the committed sources',
    command: sim('--from', String(seedOfSources()), '--seeds', '10', ...backgroundWorkers),
    isBackground: true,
  },
  {
    tier: 'ci',
    name: 'packages',
    about: 'the slower tests of packages and examples, which mostly wait',
    pattern: anyFile,
    workers: waitingWorkers,
    sharesModules: true,
  },
  {
    tier: 'ci',
    name: 'clusters',
    about: 'real clients, faults, recovery, security, installation and upgrades',
    pattern: /^test-cluster\/|\.heavy\./,
    workers: clusterWorkers,
    sharesModules: true,
  },
  {
    tier: 'ci',
    name: 'containers',
    about: 'the compose files, and simulations, which cannot discover their containers',
    pattern: new RegExp(`/faults/chaos/compose\\.|${simulations.source}`),
    workers: busyWorkers,
    sharesModules: true,
  },
  {
    tier: 'ci',
    name: 'serial',
    about: 'tests that need the machine to themselves, such as those of event loop lag',
    pattern: /\.serial\./,
    workers: 1,
  },

  {
    tier: 'extended',
    name: 'mutations',
    about: 'mutation tests: deliberately injected bugs must be detected',
    command: sim('--mutations'),
  },
  {
    tier: 'extended',
    name: 'coverage-points',
    about: 'simulator seeds until every coverage point is reached',
    command: sim('--seeds', '500', '--coverage-points'),
  },
  {
    tier: 'extended',
    name: 'group-seeds',
    about: 'consumer groups and share groups in every seed',
    command: sim('--seeds', '500', '--focus', 'groups'),
  },
  {
    tier: 'extended',
    name: 'dead-letter-seeds',
    about: 'a share group with a dead-letter queue in every seed',
    command: sim('--seeds', '200', '--focus', 'deadLetters'),
  },
  {
    tier: 'extended',
    name: 'disk-seeds',
    about: 'one to three disks per node, with disk faults and replica moves in every seed',
    command: sim('--seeds', '2000', '--focus', 'logDirs', '--seconds', '2'),
  },
  {
    tier: 'extended',
    name: 'tiering-seeds',
    about: 'tiered topics and a faulty object store in every seed',
    command: sim('--seeds', '2000', '--focus', 'tiering', '--seconds', '4'),
  },
  {
    tier: 'extended',
    name: 'tier-recovery-seeds',
    about: 'restores, drills, takeovers and lost objects in every seed',
    command: sim('--seeds', '2000', '--focus', 'tierRecovery'),
  },
  {
    tier: 'extended',
    name: 'mirror-seeds',
    about: 'a migration between two clusters in every seed',
    command: sim('--seeds', '2000', '--focus', 'mirror'),
  },
  {
    tier: 'extended',
    name: 'registry-seeds',
    about: 'concurrent schema registries under faults and compaction',
    command: sim('--seeds', '500', '--focus', 'registry', '--seconds', '6'),
  },
  {
    tier: 'extended',
    name: 'acls',
    about: 'random ACLs checked against a reference implementation',
    command: sim('--seeds', '1000', '--focus', 'access'),
  },
  {
    tier: 'extended',
    name: 'tests',
    about: 'all clients and tools, long fault runs, containers and real S3 servers',
    pattern: anyFile,
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'differential',
    about: 'the same faults on Trimaran and Apache Kafka: lost records and availability',
    command: ['node', 'test-cluster/faults/differential/main.ts'],
  },
  {
    tier: 'extended',
    name: 'soak',
    about: 'simulator seeds and production runs in turns for 30 minutes',
    command: ['node', 'test-cluster/faults/steady-state/main.ts', '--soak', '--for', '30m'],
  },
  {
    tier: 'extended',
    name: 'bench',
    about: 'the benchmark, without Kafka or an earlier release',
    command: ['node', 'test-cluster/performance/bench/main.ts'],
  },
]
