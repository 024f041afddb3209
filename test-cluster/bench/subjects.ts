/** Says where each figure stands on the pages: the rows of the first table, and the sections after it. */

interface Headline {
  readonly words: string
  /** True if the README repeats the row. */
  readonly isInReadme?: true
}

/** The rows that a user cares about, in their order. A figure names its row in `headline`. */
export const headlines = {
  start: { words: 'launch → first acknowledged record', isInReadme: true },
  failover: { words: 'leader killed → next acknowledged record', isInReadme: true },
  idleMemory: { words: 'memory, idle, 100 partitions', isInReadme: true },
  busyMemory: { words: 'memory at full load' },
  idleCores: { words: 'cores that 10,000 idle partitions keep busy' },
  awaited: { words: 'records of 32 clients that each await one after the other', isInReadme: true },
  awaitedSingleNode: { words: 'records of 32 such clients to a single node', isInReadme: true },
  awaitedP50: { words: 'acknowledgement for one such client, p50', isInReadme: true },
  franzGo: { words: 'produce by franz-go, 1 KiB records', isInReadme: true },
  apache: { words: "produce by Apache's Java client, 1 KiB records" },
  singleNode: { words: 'produce zstd batches to a single node', isInReadme: true },
  consume: { words: 'consume, 1 KiB records, one consumer', isInReadme: true },
  latencyP50: { words: 'acknowledgement at 1,000 records/s, p50', isInReadme: true },
  latencyP99: { words: 'acknowledgement at 1,000 records/s, p99', isInReadme: true },
  transactions: { words: 'transactions of one producer', isInReadme: true },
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
  { title: 'Fail-over', measurements: ['failover'] },
  { title: 'Memory and idle processor time', measurements: ['memory', 'idle'] },
  { title: 'Awaited records', measurements: ['awaited'] },
  { title: 'Load without a rest', measurements: ['sustained'] },
  { title: 'Throughput', measurements: ['throughput', 'compression', 'mixed', 'fsync'] },
  { title: 'A single node', measurements: ['single-node'] },
  { title: 'Latency', measurements: ['latency'] },
  { title: 'Transactions', measurements: ['transactions'] },
  { title: 'Many partitions', measurements: ['topics', 'trickle'] },
  { title: 'Clients that misbehave', measurements: ['hostile'] },
  { title: 'Simulator', measurements: ['simulator'] },
]
