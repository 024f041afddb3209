/**
 * What each tier runs. On two cores `check` and `test` take five minutes together, and 45 with `ci`; a new test goes
 * where its time fits. Every test file is in a stage (scripts/test/tiers.test.ts).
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
  /** A program of node_modules/.bin and its arguments. */
  readonly command: readonly [string, ...string[]]
}

export interface TestStage extends Named {
  /** Patterns of test files, without `.test.ts`. */
  readonly files: readonly string[]
  readonly except?: readonly string[]
  /** Loads each module once per worker. Loading takes longer than most tests of pure packages, which share no state. */
  readonly sharesModules?: boolean
  /** Files at a time, in the place of two: one for tests that fill the machine, more for those that mostly wait. */
  readonly workers?: number
}

export type Stage = CommandStage | TestStage

export function filesOf({ files, except = [] }: Pick<TestStage, 'files' | 'except'>): string[] {
  const found = (patterns: readonly string[]): string[] =>
    globSync(
      patterns.map(pattern => `${pattern}.test.ts`),
      { cwd: root, exclude: ['**/node_modules'] },
    )
  const excepted = new Set(found(except))
  return found(files).filter(file => !excepted.has(file))
}

/** Each change of the packages explores new seeds, and a repeated run explores the same ones. */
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
  'packages/{common,protocol,raft,security,log,metadata,controller,coordinator,journal,broker}/test/**/*'
const cli = 'packages/{cli,dump,perf,scripts}/test/**/*'
const slowServer =
  'packages/server/test/{run-node,dashboards,jolokia,logger,relocation,zookeeper-absent}'
const slowLibrary =
  'packages/{client,cluster}/test/{producer,transactional-producer,testkit-*,cluster-clock,cluster-faults,voters}'
const slowCli =
  'packages/{cli,perf}/test/{cluster-here,cluster-operations,find-cluster,perf,perf-verbs,quorum-recover,scripts-server,secure-tools}'
const corruption = 'test-cluster/hostile/{damage,quorum-damage}'
const measuring = 'packages/{cluster,server}/test/{leaks,idle-replicas,heap-memory,slow-disk}'
const largeGroups = 'packages/coordinator/test/consumer/large-groups'
const electionModel = 'packages/controller/test/election-model'
const largeRequests = 'test-cluster/hostile/large-requests'
const leaderKill = 'test-cluster/chaos/leader-kill'
const everyFault = 'test-cluster/chaos/{faults,verb,operator}'
const operator = 'test-cluster/chaos/operator-at-length'
const compose = 'test-cluster/chaos/compose'
const containers = 'test-cluster/chaos/containers'
const kafkajs = compat('kafkajs')
const apacheTools = compat('{apache-*,scripts-*,consoles,transactions/apache-*}')
const images = compat('{images/*,testcontainers}')
const zookeeper = compat('zookeeper/*')
const streams = compat('transactions/streams')
const wire = compat('wire-differences')
const migration = 'test-cluster/recipes/move-from-kafka'
const install = 'test-cluster/install/*'

export const stages: readonly Stage[] = [
  { tier: 'check', name: 'format', about: 'oxfmt', command: ['oxfmt', '--check'] },
  { tier: 'check', name: 'lint', about: 'oxlint, tests too', command: ['oxlint', '--quiet'] },
  {
    tier: 'check',
    name: 'types',
    about: 'the source, without its tests',
    command: ['tsc', '--build', 'packages', 'test-cluster', 'scripts'],
  },
  {
    tier: 'check',
    name: 'tidy',
    about: 'only sources in git, small files, links',
    command: ['node', 'scripts/tidy.ts'],
  },
  {
    tier: 'check',
    name: 'package',
    about: 'the build, its manifest and its exports',
    command: ['node', 'scripts/package/main.ts', '--check'],
  },

  {
    tier: 'test',
    name: 'cores',
    about: 'the pure packages, and the tools of the repository',
    files: [purePackages, 'scripts/test/*'],
    except: [largeGroups, electionModel],
    sharesModules: true,
  },
  {
    tier: 'test',
    name: 'packages',
    about: 'the packages with sockets, files and processes',
    files: ['packages/*/test/**/*'],
    except: [purePackages, cli, slowServer, slowLibrary, measuring],
    workers: 3,
  },
  {
    tier: 'test',
    name: 'seeds',
    about: 'whole clusters under faults, in virtual time',
    command: sim('--seeds', '10'),
  },
  { tier: 'test', name: 'kafkajs', about: 'a real client', files: [kafkajs] },
  {
    tier: 'test',
    name: 'leader-kill',
    about: 'a real process dies, and no record is lost',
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
    name: 'docs',
    about: 'the generated reference pages are current',
    command: ['node', 'scripts/docs/main.ts', '--check'],
  },
  {
    tier: 'ci',
    name: 'cli',
    about: "commands, Kafka's scripts, a node's process, examples, the slower library tests",
    files: [cli, slowServer, slowLibrary, 'examples/**/*', 'test-cluster/async-api/*'],
    except: [slowCli],
    workers: 3,
  },
  {
    tier: 'ci',
    name: 'more-cli',
    about: 'commands that start whole clusters or generate load, quorum recover among them',
    files: [slowCli],
  },
  {
    tier: 'ci',
    name: 'measuring',
    about: 'slow tests of memory and of the event loop',
    files: [measuring],
  },
  {
    tier: 'ci',
    name: 'simulator',
    about:
      'its own tests, its regressions, the election model, and large groups and clusters in virtual time',
    files: ['test-cluster/{sim,scale,checkers,soak,differential}/**/*', largeGroups, electionModel],
  },
  {
    tier: 'ci',
    name: 'more-seeds',
    about: 'more clusters under faults',
    command: sim('--from', '11', '--seeds', '30'),
  },
  {
    tier: 'ci',
    name: 'fresh-seeds',
    about: 'seeds that are derived from the committed sources',
    command: sim('--from', String(seedOfSources()), '--seeds', '10'),
  },
  {
    tier: 'ci',
    name: 'bad-input',
    about: 'invalid requests and settings',
    files: ['test-cluster/hostile/*'],
    except: [corruption, largeRequests],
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
    except: [kafkajs, apacheTools, images, zookeeper, streams, wire],
  },
  {
    tier: 'ci',
    name: 'console',
    about: 'Chromium goes through every screen of the console; incidents are explained',
    files: ['test-cluster/{console,incidents}/*'],
  },
  { tier: 'ci', name: 'chaos', about: 'processes under every fault', files: [everyFault] },
  // The tests of installing keep one core busy for minutes, so the others share their stage.
  {
    tier: 'ci',
    name: 'install',
    about: 'the ways to install, earlier releases, the compose file and the Helm chart',
    files: [install, compose, 'test-cluster/kubernetes/chart'],
  },
  {
    tier: 'ci',
    name: 'upgrade',
    about: 'rolling upgrades from earlier releases under load',
    files: ['test-cluster/upgrade/*'],
  },
  {
    tier: 'ci',
    name: 'recovery',
    about: 'backup and restore, quorum recovery, corruption and full disks',
    files: ['test-cluster/{recipes,full-disk}/*', corruption],
    except: [migration],
  },
  {
    tier: 'ci',
    name: 'security',
    about: 'secured clusters of processes and containers',
    files: ['test-cluster/security/*'],
    workers: 1,
  },

  {
    tier: 'extended',
    name: 'mutations',
    alias: 'bank',
    about: 'are bugs noticed that are put in on purpose?',
    command: sim('--bank'),
  },
  {
    tier: 'extended',
    name: 'coverage-points',
    alias: 'marks',
    about: 'seeds until every listed situation is met',
    command: sim('--seeds', '500', '--marks'),
  },
  {
    tier: 'extended',
    name: 'group-seeds',
    about: 'consumer groups and share groups in every seed',
    command: sim('--seeds', '500', '--focus', 'groups'),
  },
  {
    tier: 'extended',
    name: 'acls',
    about: 'random ACLs against a slow oracle',
    command: sim('--seeds', '1000', '--focus', 'access'),
  },
  {
    tier: 'extended',
    name: 'scale',
    about:
      'the controllers of 100 brokers and 1,000,000 partitions work in proportion to what changes',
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
    about: 'files of stopped nodes vanish, shrink, or come back from a backup',
    files: [operator],
  },
  {
    tier: 'extended',
    name: 'bounds',
    about: 'nodes with little memory under a full load',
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
    name: 'bench-tests',
    about: "the benchmark's own tests",
    files: ['test-cluster/bench/test/*'],
  },
  {
    tier: 'extended',
    name: 'old-clients',
    about: "every client, Apache's back to 2.8",
    files: [compat('clients')],
  },
  {
    tier: 'extended',
    name: 'apache-tools',
    about: "Apache's own tools",
    files: [apacheTools],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'groups',
    about: 'consumer groups and share groups of real clients, while their coordinators are killed',
    files: ['test-cluster/groups/*'],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'tutorials',
    about: "the commands of Kafka's tutorials",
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
    about: 'published compose files, and testcontainers',
    files: [images],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'zookeeper',
    about: "brokers that meet at a real ZooKeeper, and the tutorials' compose files",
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
    about: 'a release of the Helm chart on three real nodes, under clients that count',
    files: ['test-cluster/kubernetes/acceptance'],
  },
  {
    tier: 'extended',
    name: 'more-console',
    about: 'the longer tests of the console',
    files: ['test-cluster/console/campaign/*'],
    workers: 1,
  },
  {
    tier: 'extended',
    name: 'installs',
    about: 'everything after every way to install',
    files: [install],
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
    about: 'Kafka Streams, exactly once',
    files: [streams],
  },
  {
    tier: 'extended',
    name: 'wire',
    about: "responses beside Apache Kafka's, field by field",
    files: [wire],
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
    about: 'seeds and chaos in turns, for half an hour',
    command: ['node', 'test-cluster/soak/main.ts', '--for', '30m'],
  },
  {
    tier: 'extended',
    name: 'bench',
    about: 'the benchmark, without another cluster beside it',
    command: ['node', 'test-cluster/bench/main.ts'],
  },
  {
    tier: 'extended',
    name: 'more-bench',
    about: 'the measurements for which a whole run of the benchmark has no time',
    command: [
      'node',
      'test-cluster/bench/main.ts',
      '--only',
      'secured-start,security,quotas,groups,console,silent-partition',
    ],
  },
]
