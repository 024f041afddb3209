/** docs/reference/benchmarks.md describes the method of each workload. */
import { bulkBacklog, consumeBacklog, singleRecordBacklog } from './backlog.ts'
import { bystanderWorkloads } from './bystander/workloads.ts'
import { failover, idleMemory, inProcessStartup, startup } from './lifecycle.ts'
import {
  bulkProduce,
  consume,
  endToEndLatency,
  offsetCommits,
  smallRecordProduce,
  syncProduce,
  transactions,
  zstdProduce,
} from './loads.ts'
import { longProduce } from './long-produce.ts'
import { perCoreWorkloads } from './per-core/workloads.ts'
import { relayFloor } from './relay/measure.ts'
import { type SharedTopic, underLoad } from './rounds.ts'
import type { Workload } from './runner.ts'
import {
  pacedLatency,
  pacedReplay,
  pacedTopic,
  tailingLatency,
  wideConsume,
  wideProduce,
  wideTopic,
} from './wide-loads.ts'

const oneNode = { topology: 'single', prefix: '', nodes: 'one node' } as const
const threeNodes = { topology: 'replicated', prefix: 'replicated-', nodes: 'three nodes' } as const
type Variant = typeof oneNode | typeof threeNodes

const flushedTopic = { partitions: 6, configs: { 'flush.messages': '1' } }

const coordinatorWorkloads = ({ topology, prefix, nodes }: Variant): Workload[] => [
  {
    name: `${prefix}commits`,
    title: `${nodes}, synchronous offset commits`,
    unit: 'commits/s',
    rounds: 5,
    measure: underLoad(topology, offsetCommits, 20, { partitions: 6 }),
  },
  {
    name: `${prefix}transactions`,
    title: `${nodes}, transactions of four records`,
    unit: 'transactions/s',
    rounds: 3,
    measure: underLoad(topology, transactions, 20, { partitions: 6 }),
  },
]

const smallBacklog = ({ topology, prefix, nodes }: Variant): Workload => ({
  name: `${prefix}small-backlog`,
  title: `${nodes}, replay old single-record batches`,
  unit: 'records/s',
  rounds: 3,
  ...consumeBacklog(topology, singleRecordBacklog, `${prefix}commits`),
})

const smallBatchWorkloads = ({ topology, prefix, nodes }: Variant): Workload[] => [
  {
    name: `${prefix}flush`,
    title: `${nodes}, 32 producers with \`flush.messages=1\``,
    unit: 'records/s',
    rounds: 3,
    measure: underLoad(topology, syncProduce, 8, flushedTopic),
  },
  {
    name: `${prefix}tailing`,
    title: `${nodes}, latency with 30 tailing consumers`,
    unit: 'ms',
    rounds: 3,
    measure: underLoad(topology, tailingLatency, 12, { partitions: 12 }),
  },
]

const pacedWorkloads = ({ topology, prefix, nodes }: Variant): Workload[] => [
  {
    name: `${prefix}wide-latency`,
    title: `${nodes}, latency with 100 partitions`,
    unit: 'ms',
    rounds: 3,
    measure: underLoad(topology, pacedLatency, 18, pacedTopic),
  },
  {
    name: `${prefix}wide-replay`,
    title: `${nodes}, replay 100 partitions`,
    unit: 'MB/s',
    rounds: 3,
    measure: pacedReplay(topology, 8),
  },
]

const wideWorkloads = ({ topology, prefix, nodes }: Variant): Workload[] => [
  {
    name: `${prefix}wide-produce`,
    title: `${nodes}, produce to 500 partitions`,
    unit: 'records/s',
    rounds: 5,
    measure: underLoad(topology, wideProduce, 20, wideTopic),
  },
  {
    name: `${prefix}wide-consume`,
    title: `${nodes}, consume 500 partitions`,
    unit: 'records/s',
    rounds: 3,
    measure: wideConsume(topology, 8),
  },
]

const partitionCost = (topic: SharedTopic): Workload => ({
  name: `partitions-${topic.partitions}`,
  title: `one node, produce cost at ${topic.partitions.toLocaleString('en-US')} partitions`,
  unit: 'records/s',
  rounds: 3,
  skipsKafka: true,
  measure: underLoad('single', wideProduce, 0, topic),
})

const optional = (...list: Workload[]): Workload[] =>
  list.map(workload => ({ ...workload, isOptional: true }))

const startupWorkloads: Workload[] = [
  {
    name: 'start',
    title: 'three nodes, launch to first acknowledgement',
    unit: 'ms',
    rounds: 7,
    comparesRelease: true,
    measure: startup,
  },
  {
    name: 'in-process',
    title: 'three nodes, import and first `startCluster`',
    unit: 'ms',
    rounds: 9,
    comparesRelease: true,
    measure: inProcessStartup,
  },
]

/** Small requests come first, because they warm up a JVM fastest. */
const oneNodeWorkloads: Workload[] = [
  {
    name: 'sync',
    title: 'one node, 32 synchronous producers',
    unit: 'records/s',
    rounds: 5,
    measure: underLoad('single', syncProduce, 80),
  },
  {
    name: 'produce',
    title: 'one node, bulk produce',
    unit: 'MB/s',
    rounds: 5,
    measure: underLoad('single', bulkProduce, 30),
  },
  ...optional({
    name: 'compression',
    title: 'one node, produce zstd batches',
    unit: 'MB/s',
    rounds: 3,
    measure: underLoad('single', zstdProduce, 10),
  }),
  {
    name: 'consume',
    title: 'one node, consume, one group',
    unit: 'MB/s',
    rounds: 3,
    measure: underLoad('single', consume(1), 40),
  },
  {
    name: 'fan-out',
    title: 'one node, consume, five groups',
    unit: 'MB/s',
    rounds: 3,
    measure: underLoad('single', consume(5), 10),
  },
  ...coordinatorWorkloads(oneNode),
  {
    name: 'backlog',
    title: 'one node, consume data older than 60 s',
    unit: 'MB/s',
    rounds: 3,
    ...consumeBacklog('single', bulkBacklog, 'commits'),
  },
  smallBacklog(oneNode),
  ...optional(...smallBatchWorkloads(oneNode)),
  ...pacedWorkloads(oneNode),
  ...optional(partitionCost({ partitions: 30 }), partitionCost(wideTopic)),
  ...wideWorkloads(oneNode),
  ...optional(partitionCost({ partitions: 5000 })),
]

const syncedWorkloads: Workload[] = [
  {
    name: 'synced-writers',
    title: 'one node, 32 synchronous producers',
    unit: 'records/s',
    rounds: 3,
    unsynced: 'sync',
    measure: underLoad('synced', syncProduce, 8, { partitions: 6 }),
  },
  {
    name: 'synced-produce',
    title: 'one node, bulk produce',
    unit: 'MB/s',
    rounds: 3,
    unsynced: 'produce',
    measure: underLoad('synced', bulkProduce, 8),
  },
  {
    name: 'synced-wide-produce',
    title: 'one node, produce to 500 partitions',
    unit: 'records/s',
    rounds: 3,
    unsynced: 'wide-produce',
    // A copy, because Kafka's cluster still has the topic without syncs.
    measure: underLoad('synced', wideProduce, 8, { ...wideTopic }),
  },
]

const threeNodeWorkloads: Workload[] = [
  {
    name: 'replicated-sync',
    title: 'three nodes, 32 synchronous producers',
    unit: 'records/s',
    rounds: 3,
    measure: underLoad('replicated', syncProduce, 60),
  },
  {
    name: 'replicated-produce',
    title: 'three nodes, bulk produce',
    unit: 'MB/s',
    rounds: 3,
    measure: underLoad('replicated', bulkProduce, 20),
  },
  ...optional(
    {
      name: 'relay',
      title: 'three processes, a minimal gRPC relay',
      unit: 'MB/s',
      rounds: 5,
      measure: relayFloor,
    },
    {
      name: 'replicated-consume',
      title: 'three nodes, consume, one group',
      unit: 'MB/s',
      rounds: 7,
      measure: underLoad('replicated', consume(1), 10),
    },
    {
      name: 'latency',
      title: 'three nodes, end-to-end latency at 1,000 records/s',
      unit: 'ms',
      rounds: 7,
      measure: underLoad('replicated', endToEndLatency, 10),
    },
    {
      name: 'small-records',
      title: 'three nodes, produce 100 B records',
      unit: 'MB/s',
      rounds: 3,
      measure: underLoad('replicated', smallRecordProduce, 60),
    },
    ...coordinatorWorkloads(threeNodes),
    smallBacklog(threeNodes),
    ...smallBatchWorkloads(threeNodes),
  ),
  {
    name: 'long-produce',
    title: 'three nodes, one minute of bulk produce',
    unit: 'MB/s',
    rounds: 1,
    measure: longProduce,
  },
  ...optional(...pacedWorkloads(threeNodes), ...wideWorkloads(threeNodes)),
]

/**
 * In run order. Workloads that share clusters are adjacent, and their widest topics come last, so
 * that those need not be deleted.
 */
export const workloads: readonly Workload[] = [
  ...startupWorkloads,
  ...perCoreWorkloads,
  ...oneNodeWorkloads,
  ...syncedWorkloads,
  ...optional({
    name: 'tls',
    title: 'one node, bulk produce over TLS',
    unit: 'MB/s',
    rounds: 5,
    measure: underLoad('tls', bulkProduce, 60),
  }),
  {
    name: 'failover',
    title: 'three nodes, failover after the leader is killed',
    unit: 'ms',
    rounds: 9,
    comparesRelease: true,
    measure: failover,
  },
  {
    name: 'memory',
    title: 'three nodes, idle memory with 100 partitions',
    unit: 'MB',
    rounds: 3,
    comparesRelease: true,
    measure: idleMemory,
  },
  ...bystanderWorkloads,
  ...threeNodeWorkloads,
]
