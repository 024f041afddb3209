/**
 * Defines the stages of each test tier. On two cores, `check` and `test` together take 5 minutes,
 * and 45 with `ci`, so put a new test in a tier that has time for it. scripts/test/tiers.test.ts
 * checks that every test file belongs to a stage.
 */
import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'

export const root = join(import.meta.dirname, '../..')

interface Named {
  readonly tier: 'check' | 'test' | 'ci' | 'extended'
  readonly name: string
  /** An earlier name that still selects the stage. */
  readonly alias?: string
  readonly about: string
}

export interface CommandStage extends Named {
  /** An executable in node_modules/.bin and its arguments. */
  readonly command: readonly [string, ...string[]]
  /** The executable comes from PATH instead, and the stage is skipped if it is not installed. */
  readonly isExternal?: boolean
}

export interface TestStage extends Named {
  /** Patterns of test files, without `.test.ts`. */
  readonly files: readonly string[]
  readonly except?: readonly string[]
  /**
   * Disables isolation between files. Pure packages share no state, and loading their modules takes
   * longer than most of their tests.
   */
  readonly sharesModules?: boolean
  /**
   * Files that run in parallel; the default is 2. Use 1 for tests that saturate the machine, and
   * more for tests that mostly wait.
   */
  readonly workers?: number
  /**
   * Starts commands and nodes from the built package. It is what users run, and it starts twice as
   * fast as the sources.
   */
  readonly usesBuiltPackage?: boolean
}

export type Stage = CommandStage | TestStage

export function listStageFiles({
  files,
  except = [],
}: Pick<TestStage, 'files' | 'except'>): string[] {
  const found = (patterns: readonly string[]): string[] =>
    globSync(
      patterns.map(pattern => `${pattern}.test.ts`),
      { cwd: root, exclude: ['**/node_modules'] },
    )
  const excepted = new Set(found(except))
  return found(files).filter(file => !excepted.has(file))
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

const sim = (...args: string[]) => ['node', 'test-cluster/sim/main.ts', ...args] as const
const compat = (names: string): string => `test-cluster/compat/${names}`

export const purePackages =
  'packages/{common,protocol,raft,schema,security,log,metadata,controller,coordinator,journal,tiering,diagnostics,replication,broker}/test/**/*'
const cli = 'packages/{admin,cli,container,dump,kafka-scripts,perf,trimaran}/test/**/*'
const morePackages =
  'packages/{chaos,console,kafka-import,object-store,registry,server,testkit,transport,zero-copy}/test/**/*'
const slowServer =
  'packages/{runtime,server}/test/{run-node,dashboards,jolokia,logger,relocation,zookeeper-absent,registry/*}'
const slowLibrary =
  'packages/{client,listener,registry,testkit}/test/{connection-limits,store,registry,producer,transactional-producer,testkit-*,cluster-clock,cluster-faults,voters}'
const slowCli =
  'packages/{cli,kafka-scripts,perf}/test/{cluster-here,cluster-operations,find-cluster,perf,perf-commands,quorum-recover,server,secure-tools}'
const corruption = 'test-cluster/hostile/{corruption,quorum-corruption}'
const measuring =
  'packages/{runtime,server,testkit}/test/{leaks,idle-replicas,heap-memory,slow-disk}'
const largeGroups = 'packages/coordinator/test/consumer/large-groups'
const electionModel = 'packages/controller/test/election-model'
const largeRequests = 'test-cluster/hostile/large-requests'
const leaderKill = 'test-cluster/chaos/leader-kill'
const everyFault = 'test-cluster/chaos/{faults,command,operator}'
const operator = 'test-cluster/chaos/operator-at-length'
const compose = 'test-cluster/chaos/compose'
const containers = 'test-cluster/chaos/containers'
const kafkajs = compat('kafkajs')
const apacheTools = compat('{apache-*,scripts-*,consoles,transactions/apache-*}')
const images = compat('{images/*,testcontainers}')
const zookeeper = compat('zookeeper/*')
const streams = compat('transactions/streams')
const testServer = compat('test-server')
const wire = compat('wire-differences')
const migration = 'test-cluster/recipes/move-from-kafka'
const install = 'test-cluster/install/*'

export const stages: readonly Stage[] = [
  { tier: 'check', name: 'format', about: 'oxfmt', command: ['oxfmt', '--check'] },
  { tier: 'check', name: 'lint', about: 'oxlint, including tests', command: ['oxlint', '--quiet'] },
  {
    tier: 'check',
    name: 'types',
    about: 'type checking, excluding tests',
    command: ['tsc', '--build', 'packages', 'test-cluster', 'scripts'],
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
    about: 'the package build, its manifest and its API report',
    command: ['node', 'scripts/package/main.ts', '--check'],
  },

  {
    tier: 'test',
    name: 'cores',
    about: 'the pure packages and the repository scripts',
    files: [purePackages, 'scripts/test/*'],
    except: [largeGroups, electionModel],
    sharesModules: true,
  },
  {
    tier: 'test',
    name: 'packages',
    about: 'the packages that use sockets, files and processes',
    files: ['packages/*/test/**/*'],
    except: [purePackages, morePackages, cli, slowServer, slowLibrary, measuring],
    workers: 3,
  },
  {
    tier: 'test',
    name: 'startup',
    about: 'the code that the built package loads before its first acknowledgement',
    files: ['test-cluster/startup/*'],
  },
  {
    tier: 'test',
    name: 'seeds',
    about: 'simulated clusters under faults',
    command: sim('--seeds', '10'),
  },
  {
    tier: 'test',
    name: 'kafkajs',
    about: 'a smoke test with a third-party client',
    files: [kafkajs],
  },
  {
    tier: 'test',
    name: 'leader-kill',
    about: 'no record loss when a leader process is killed',
    files: [leaderKill],
  },

  {
    tier: 'ci',
    name: 'typed-lint',
    about: 'the lint rules that need type information',
    command: ['oxlint', '--quiet', '--type-aware'],
  },
  {
    tier: 'ci',
    name: 'workflows',
    about: 'actionlint',
    command: ['actionlint', ...globSync('.github/workflows/*.yml', { cwd: root })],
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
    name: 'more-packages',
    about: 'the package tests that do not fit in the first tier',
    files: [morePackages],
    except: [slowServer, slowLibrary, measuring],
    workers: 3,
  },
  {
    tier: 'ci',
    name: 'cli',
    about: "the CLI, Kafka's scripts, the node process, examples and slower library tests",
    files: [
      cli,
      slowServer,
      slowLibrary,
      'examples/**/*',
      'test-cluster/applications/{quick,kafka-timing}',
      'test-cluster/async-api/*',
    ],
    except: [slowCli],
    usesBuiltPackage: true,
    workers: 3,
  },
  {
    tier: 'ci',
    name: 'more-cli',
    about: 'commands that start clusters or generate load, including quorum recover',
    files: [slowCli],
    usesBuiltPackage: true,
  },
  {
    tier: 'ci',
    name: 'measuring',
    about: 'memory usage and event loop lag',
    files: [measuring],
  },
  {
    tier: 'ci',
    name: 'simulator',
    about: 'simulator tests and regressions, the election model, large groups and clusters',
    files: ['test-cluster/{sim,scale,checkers,soak,differential}/**/*', largeGroups, electionModel],
  },
  {
    tier: 'ci',
    name: 'more-seeds',
    about: 'more simulated clusters under faults',
    command: sim('--from', '11', '--seeds', '30'),
  },
  {
    tier: 'ci',
    name: 'fresh-seeds',
    about: 'simulator seeds derived from the committed sources',
    command: sim('--from', String(seedOfSources()), '--seeds', '10'),
  },
  {
    tier: 'ci',
    name: 'bad-input',
    about: 'invalid requests and settings',
    files: ['test-cluster/hostile/*'],
    except: [corruption, largeRequests],
    usesBuiltPackage: true,
  },
  {
    tier: 'ci',
    name: 'large-requests',
    about: 'event loop stalls under the largest requests, measured without other load',
    files: [largeRequests],
  },
  {
    tier: 'ci',
    name: 'clients',
    about: 'the newest clients in JavaScript, C, Go, Python and Java',
    files: [compat('**/*'), 'test-cluster/groups/{clients,history}'],
    except: [kafkajs, apacheTools, images, zookeeper, streams, testServer, wire],
    usesBuiltPackage: true,
  },
  {
    tier: 'ci',
    name: 'console',
    about: 'every console screen in Chromium, and incident diagnosis',
    files: ['test-cluster/{console,incidents}/*'],
    usesBuiltPackage: true,
  },
  {
    tier: 'ci',
    name: 'chaos',
    about: 'real processes under every fault',
    files: [everyFault],
    usesBuiltPackage: true,
  },
  // The installation test and the rolling upgrades each occupy one worker for minutes.
  {
    tier: 'ci',
    name: 'install',
    alias: 'upgrade',
    about: 'installation methods, upgrades from earlier releases, the Compose file and the chart',
    files: [install, compose, 'test-cluster/kubernetes/chart', 'test-cluster/upgrade/*'],
    usesBuiltPackage: true,
  },
  {
    tier: 'ci',
    name: 'recovery',
    about: 'backup and restore, quorum recovery, corruption, full disks and tiered storage',
    files: ['test-cluster/{recipes,full-disk,tiering/quick}/*', corruption],
    except: [migration],
    usesBuiltPackage: true,
  },
  {
    tier: 'ci',
    name: 'security',
    about: 'secured clusters of processes and containers',
    files: ['test-cluster/security/*'],
    usesBuiltPackage: true,
    workers: 1,
  },

  {
    tier: 'extended',
    name: 'mutations',
    alias: 'bank',
    about: 'mutation tests: deliberately injected bugs must be detected',
    command: sim('--mutations'),
  },
  {
    tier: 'extended',
    name: 'coverage-points',
    alias: 'marks',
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
    name: 'registry-seeds',
    about: 'concurrent schema registries under faults and compaction',
    command: sim('--seeds', '500', '--focus', 'registry', '--seconds', '6'),
  },
  {
    tier: 'extended',
    name: 'registry',
    about: 'the schema registry under failover, and compared with Apache Avro and protoc',
    files: ['test-cluster/registry/*'],
    usesBuiltPackage: true,
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'application-bugs',
    about: 'the named faults find the example bugs, and pass the fixed applications',
    files: ['test-cluster/applications/bugs'],
  },
  {
    tier: 'extended',
    name: 'acls',
    about: 'random ACLs checked against a reference implementation',
    command: sim('--seeds', '1000', '--focus', 'access'),
  },
  {
    tier: 'extended',
    name: 'scale',
    about: 'controller work stays proportional to the change at 1,000,000 partitions',
    files: ['test-cluster/scale/*'],
  },
  {
    tier: 'extended',
    name: 'more-chaos',
    about: 'groups, reassignments, voters and kcat under faults',
    files: ['test-cluster/chaos/*'],
    except: [leaderKill, everyFault, operator, compose, containers],
  },
  {
    tier: 'extended',
    name: 'operator',
    about: 'files of stopped nodes are deleted, truncated or restored from a backup',
    files: [operator],
  },
  {
    tier: 'extended',
    name: 'bounds',
    about: 'memory-constrained nodes under full load',
    files: ['test-cluster/bounds/*'],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'migration',
    about: 'the procedure for migrating from Kafka in docs/deploy/migration.md',
    files: [migration],
  },
  {
    tier: 'extended',
    name: 'manual',
    about: 'the experiments of the tutorial, and the programs of the clients page',
    files: ['test-cluster/manual/*'],
    usesBuiltPackage: true,
  },
  {
    tier: 'extended',
    name: 'import',
    about: 'trimaran import of real Kafka 4.3 and 3.9 clusters, and the return to Kafka',
    files: ['test-cluster/import/*'],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'bench-tests',
    about: "the benchmark's own tests",
    files: ['test-cluster/bench/test/*'],
  },
  {
    tier: 'extended',
    name: 'test-server',
    about: "the test server's examples in Python, Java and Go",
    files: [testServer],
  },
  {
    tier: 'extended',
    name: 'old-clients',
    about: "every client, including Apache's Java client back to 2.8",
    files: [compat('clients')],
  },
  {
    tier: 'extended',
    name: 'apache-tools',
    about: "Apache Kafka's command-line tools",
    files: [apacheTools],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'groups',
    about: 'consumer and share groups of real clients during coordinator failover',
    files: ['test-cluster/groups/*'],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'tutorials',
    about: "the commands in Kafka's tutorials",
    files: ['test-cluster/walkthrough/*'],
  },
  {
    tier: 'extended',
    name: 'on-top',
    about: 'Kafka Connect, MirrorMaker 2, Trogdor and Canal',
    files: ['test-cluster/on-top/*'],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'images',
    about: 'published Compose files and Testcontainers',
    files: [images],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'zookeeper',
    about: "discovery through a real ZooKeeper, and the tutorials' Compose files",
    files: [zookeeper],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'containers',
    about: 'containers under every fault',
    files: [containers],
  },
  {
    tier: 'extended',
    name: 'kubernetes',
    about: 'the Helm chart on a three-node Kubernetes cluster, under verified load',
    files: ['test-cluster/kubernetes/acceptance'],
  },
  {
    tier: 'extended',
    name: 'more-console',
    about: 'the longer console tests',
    files: ['test-cluster/console/extended/*'],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'installs',
    about: 'all installation tests with every installation method',
    files: [install],
  },
  {
    tier: 'extended',
    name: 'releases',
    about: 'the exports and stored data of every release, built from git',
    files: ['test-cluster/upgrade/releases'],
  },
  {
    tier: 'extended',
    name: 'runtimes',
    about: "Node 22 to 26, Yarn Plug'n'Play, Bun, Deno, Jest and Confluent's client",
    files: ['test-cluster/runtimes/*'],
  },
  {
    tier: 'extended',
    name: 'streams',
    about: 'Kafka Streams with exactly-once semantics',
    files: [streams],
  },
  {
    tier: 'extended',
    name: 'wire',
    about: "a field-by-field comparison of responses with Apache Kafka's",
    files: [wire],
  },
  {
    tier: 'extended',
    name: 'disks',
    about: 'multiple log directories: full, failed and replaced disks, and crashes during moves',
    files: ['test-cluster/disks/*'],
  },
  {
    tier: 'extended',
    name: 'tiering',
    about: 'tiered storage on real S3 servers: small volumes, outages and restore',
    files: ['test-cluster/tiering/*'],
    usesBuiltPackage: true,
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'differential',
    about: 'the same faults on Trimaran and Apache Kafka: lost records and availability',
    command: ['node', 'test-cluster/differential/main.ts'],
  },
  {
    tier: 'extended',
    name: 'soak',
    about: 'alternating simulator and chaos runs for 30 minutes',
    command: ['node', 'test-cluster/soak/main.ts', '--for', '30m'],
  },
  {
    tier: 'extended',
    name: 'bench',
    about: 'the benchmark, without Kafka or an earlier release',
    command: ['node', 'test-cluster/bench/main.ts'],
  },
  {
    tier: 'extended',
    name: 'more-bench',
    about: 'fencing, memory and quotas under full load and with misbehaving clients',
    files: ['test-cluster/bench/checks/*'],
    workers: 1,
  },
]
