/** The frameworks that measure `trimaran test`. README.md has the method. */

export type Language = 'Java' | 'Python' | 'JavaScript' | 'Go'

interface Bug {
  /** A published version that has the bug. */
  readonly version: string
  readonly cause: string
  /** The fault under which this version loses records. */
  readonly fault: string
  /** The test runs only this scenario, if the fault's others would take minutes. */
  readonly scenario?: string
}

export interface Framework {
  readonly name: string
  readonly language: Language
  /** The folder of the application's source. */
  readonly folder: string
  /** The arguments of the language's runtime. */
  readonly args: readonly string[]
  readonly spec: string
  /** What pip, npm or Go installs. Maven reads the folder's `pom.xml` instead. */
  readonly packages?: (version: string) => readonly string[]
  readonly needsPostgres?: true
  /** The version that must pass the default faults. */
  readonly version: string
  /** A publicly reported bug that `version` has fixed. */
  readonly fixedBug?: Bug & { readonly report: string }
  /** A bug that `version` still has, so the spec excludes its scenario. */
  readonly unfixedBug?: Bug
}

export const frameworks: readonly Framework[] = [
  {
    name: 'kafka-streams',
    language: 'Java',
    folder: 'kafka-streams',
    args: ['Billing'],
    spec: 'kafka-streams/billing.yaml',
    version: '4.4.0',
    unfixedBug: {
      version: '4.4.0',
      cause: 'only one task sees a failed write during shutdown, and the others commit',
      fault: 'produce-outage',
      scenario: 'final flush',
    },
  },
  {
    name: 'kafka-streams-exactly-once',
    language: 'Java',
    folder: 'kafka-streams',
    args: ['OrderCounts'],
    spec: 'kafka-streams/order-counts.yaml',
    version: '4.4.0',
  },
  {
    name: 'kafka-connect',
    language: 'Java',
    folder: 'kafka-connect',
    args: [
      'org.apache.kafka.connect.cli.ConnectStandalone',
      'worker.properties',
      'sink.properties',
    ],
    spec: 'kafka-connect/archive.yaml',
    version: '4.3.1',
  },
  {
    name: 'spring-kafka',
    language: 'Java',
    folder: 'spring-kafka',
    args: ['orders.OrderStore'],
    spec: 'spring-kafka/order-store.yaml',
    needsPostgres: true,
    version: '4.1.3',
    fixedBug: {
      version: '4.1.0',
      report: 'https://github.com/spring-projects/spring-kafka/issues/4545',
      cause: 'a rebalance resumes the partitions during a retry, whose polls discard records',
      fault: 'dependency-outage',
      scenario: 'DB, rebalance, topic orders, mid-stream',
    },
  },
  {
    name: 'quix-streams',
    language: 'Python',
    folder: 'quix-streams',
    args: ['billing.py'],
    spec: 'billing.yaml',
    packages: version => [`quixstreams==${version}`],
    version: '3.28.0',
    fixedBug: {
      version: '2.4.2',
      report: 'https://github.com/quixio/quix-streams/pull/333',
      cause: 'offsets are committed without checking the delivery reports',
      fault: 'fatal-produce-error',
    },
  },
  {
    name: 'faststream',
    language: 'Python',
    folder: 'faststream',
    args: ['billing.py'],
    spec: 'billing.yaml',
    packages: version => [`faststream[kafka]==${version}`, 'aiokafka==0.11.0', 'pydantic==2.9.2'],
    version: '0.5.23',
    fixedBug: {
      version: '0.5.19',
      report: 'https://github.com/ag2ai/faststream/issues/1748',
      cause: 'publish returns before the broker has acknowledged the record',
      fault: 'fatal-produce-error',
    },
  },
  {
    name: 'nestjs',
    language: 'JavaScript',
    folder: 'nestjs',
    args: ['billing.cjs'],
    spec: 'billing.yaml',
    packages: version => [
      ...['common', 'core', 'microservices'].map(name => `@nestjs/${name}@${version}`),
      'kafkajs@2.2.4',
      'reflect-metadata@0.1.14',
      'rxjs@7.8.2',
    ],
    version: '9.3.2',
    fixedBug: {
      version: '9.3.1',
      report: 'https://github.com/nestjs/nest/issues/10617',
      cause: 'only the first handler of an event is awaited, so errors of the others are ignored',
      fault: 'fatal-produce-error',
    },
  },
  {
    name: 'watermill',
    language: 'Go',
    folder: 'watermill',
    args: [],
    spec: 'billing.yaml',
    packages: version => [`github.com/ThreeDotsLabs/watermill-kafka/v3@v${version}`],
    version: '3.0.6',
  },
]
