/** docs/reference/benchmarks.md describes the method of each workload. */
import { failover, idleMemory, inProcessStartup, startup } from './lifecycle.ts'
import {
  bulkProduce,
  consume,
  consumeBacklog,
  endToEndLatency,
  smallRecordProduce,
  syncProduce,
  underLoad,
  zstdProduce,
} from './loads.ts'
import { relayFloor } from './relay/measure.ts'
import type { Workload } from './runner.ts'

/**
 * In run order. Workloads that share clusters are adjacent, and small requests come first because
 * they warm up a JVM fastest.
 */
export const workloads: readonly Workload[] = [
  {
    name: 'start',
    title: 'launch to first acknowledgement',
    unit: 'ms',
    rounds: 7,
    measure: startup,
  },
  {
    name: 'in-process',
    title: 'import and first `startCluster`',
    unit: 'ms',
    rounds: 9,
    measure: inProcessStartup,
  },
  {
    name: 'sync',
    title: 'one node, 32 synchronous producers',
    unit: 'records/s',
    rounds: 7,
    measure: underLoad('single', syncProduce, 80),
  },
  {
    name: 'produce',
    title: 'one node, bulk produce',
    unit: 'MB/s',
    rounds: 5,
    measure: underLoad('single', bulkProduce, 30),
  },
  {
    name: 'compression',
    title: 'one node, produce zstd batches',
    unit: 'MB/s',
    rounds: 3,
    measure: underLoad('single', zstdProduce, 10),
  },
  {
    name: 'consume',
    title: 'one node, consume, one group',
    unit: 'MB/s',
    rounds: 5,
    measure: underLoad('single', consume(1), 50),
  },
  {
    name: 'fan-out',
    title: 'one node, consume, five groups',
    unit: 'MB/s',
    rounds: 3,
    measure: underLoad('single', consume(5), 10),
  },
  {
    name: 'backlog',
    title: 'one node, consume data older than 60 s',
    unit: 'MB/s',
    rounds: 3,
    measure: consumeBacklog,
  },
  {
    name: 'tls',
    title: 'one node, bulk produce over TLS',
    unit: 'MB/s',
    rounds: 5,
    measure: underLoad('tls', bulkProduce, 60),
  },
  {
    name: 'replicated-sync',
    title: 'three nodes, 32 synchronous producers',
    unit: 'records/s',
    rounds: 5,
    measure: underLoad('replicated', syncProduce, 60),
  },
  {
    name: 'replicated-produce',
    title: 'three nodes, bulk produce',
    unit: 'MB/s',
    rounds: 7,
    measure: underLoad('replicated', bulkProduce, 20),
  },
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
    title: 'end-to-end latency at 1,000 records/s',
    unit: 'ms',
    rounds: 7,
    measure: underLoad('replicated', endToEndLatency, 10),
  },
  {
    name: 'small-records',
    title: 'three nodes, produce 100 B records',
    unit: 'MB/s',
    rounds: 3,
    isOptional: true,
    measure: underLoad('replicated', smallRecordProduce, 60),
  },
  {
    name: 'failover',
    title: 'failover after the leader is killed',
    unit: 'ms',
    rounds: 21,
    measure: failover,
  },
  {
    name: 'memory',
    title: 'idle memory with 100 partitions',
    unit: 'MB',
    rounds: 3,
    measure: idleMemory,
  },
]
