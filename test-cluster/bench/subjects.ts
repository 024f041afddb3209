/** The layout of the results pages: the summary table's rows and the sections after it. */

interface Headline {
  readonly words: string
  /** True for the five rows that the README repeats. Include one where Kafka is faster. */
  readonly isInReadme?: true
}

/** The rows that a user cares about, in their order. A figure names its row in `headline`. */
export const headlines = {
  start: { words: 'startup to first acknowledged record', isInReadme: true },
  failover: { words: 'failover after the leader is killed', isInReadme: true },
  idleMemory: { words: 'memory, idle, 100 partitions', isInReadme: true },
  busyMemory: { words: 'memory at full load' },
  idleCores: { words: 'CPU cores used by 10,000 idle partitions' },
  awaited: { words: 'records from 32 synchronous producers' },
  awaitedSingleNode: { words: 'records from 32 synchronous producers, single node' },
  awaitedP50: { words: 'latency of one synchronous producer, p50' },
  franzGo: { words: 'produce with franz-go, 1 KiB records', isInReadme: true },
  apache: { words: "produce with Apache's Java client, 1 KiB records" },
  singleNode: { words: 'produce zstd batches to a single node' },
  consume: { words: 'consume, 1 KiB records, one consumer', isInReadme: true },
  latencyP50: { words: 'produce latency at 1,000 records/s, p50' },
  latencyP99: { words: 'produce latency at 1,000 records/s, p99' },
  transactions: { words: 'transactions, one producer' },
} satisfies Record<string, Headline>

export type HeadlineKey = keyof typeof headlines

export const headlineRows = Object.entries(headlines) as readonly [HeadlineKey, Headline][]

export interface Subject {
  readonly title: string
  /** The names of its measurements, in the order of their tables. */
  readonly measurements: readonly string[]
}

export const subjects: readonly Subject[] = [
  { title: 'Start', measurements: ['start', 'in-process'] },
  { title: 'Failover', measurements: ['failover'] },
  { title: 'Memory and idle CPU', measurements: ['memory', 'idle'] },
  { title: 'Synchronous producers', measurements: ['awaited'] },
  { title: 'Sustained load', measurements: ['sustained'] },
  { title: 'Throughput', measurements: ['throughput', 'compression', 'mixed', 'fsync'] },
  { title: 'Single node', measurements: ['single-node'] },
  { title: 'Latency', measurements: ['latency'] },
  { title: 'Transactions', measurements: ['transactions'] },
  { title: 'Many partitions', measurements: ['topics', 'trickle'] },
  { title: 'Misbehaving clients', measurements: ['hostile'] },
  { title: 'Simulator', measurements: ['simulator'] },
]
