import { setTimeout as sleep } from 'node:timers/promises'
import { apis, errorCodes, forEachBatch, type BatchHeader } from '@trimaran/protocol'
import {
  partitionName,
  latest,
  listOffsets,
  type ClusterClient,
  type TopicMetadata,
} from '@trimaran/client'
import { clusterOptions, withCluster } from '../cluster.ts'
import { noEffect, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { logLine, logTimestamp } from './log.ts'
import { stopSignal, type StopSignal } from '@trimaran/terminal/stop-signal'
import { topicLookupByPattern } from './topic-lookup.ts'
import { formatErrorMessage } from '@trimaran/terminal/output'

/**
 * Kafka's replica id for a debugging consumer, whose fetches are served by followers as well as
 * leaders.
 */
const debuggingReplicaId = -2
const reportIntervalMs = 30_000
const fetchBytes = 1024 * 1024
const fetchBytesMax = 50 * 1024 * 1024
const backoffMs = 1000

/** kafka-replica-verification.sh checks whether all replicas of the partitions are the same. */
export const replicaVerification: Script = {
  purpose: 'Compares the replicas of topics batch by batch, and reports their lag.',
  options: {
    ...clusterOptions,
    'topics-include': single('The topics to compare, as a regular expression (default: .*).'),
    'topic-white-list': single('The name of --topics-include until Kafka 2.x.'),
    time: single('Where to start: a timestamp, -1 for latest (default) or -2 for earliest.'),
    'report-interval-ms': single('The reporting interval in milliseconds (default: 30000).'),
    'fetch-size': single('The maximum bytes per partition in one fetch.'),
    'max-wait-ms': noEffect(single('It applies only to the Java client.')),
  },
  run: (options, context) =>
    withCluster(options, context, async client => {
      const expression =
        options.value('topics-include') ?? options.value('topic-white-list') ?? '.*'
      const topics = await topicLookupByPattern(client, expression, true)()
      if (topics.length === 0) throw new Error(`No topics found that match ${expression}.`)
      const partitions = await fetchPartitions(
        client,
        topics,
        options.wholeNumber('time') ?? latest,
      )
      process.stdout.write(`${logTimestamp()}: verification process is started\n`)
      const stop = stopSignal()
      await verify(client, partitions, options, stop)
      return stop.exitCode
    }),
}

interface Partition {
  readonly topic: TopicMetadata
  readonly partition: number
  readonly name: string
  readonly replicas: readonly number[]
  /** All replicas are the same below this offset. */
  verifiedOffset: number
}

/** The batches of one replica from the verified offset on. */
interface ReplicaBatches {
  readonly replica: number
  readonly highWatermark: number
  readonly batches: readonly BatchHeader[]
}

async function fetchPartitions(
  client: ClusterClient,
  topics: readonly TopicMetadata[],
  time: number,
): Promise<Partition[]> {
  const found: Partition[] = []
  for (const topic of topics) {
    const name = topic.name ?? ''
    const indexes = topic.partitions.map(({ partitionIndex }) => partitionIndex)
    const starts = await listOffsets(client, name, indexes, time)
    for (const { partitionIndex: partition, replicaNodes } of topic.partitions) {
      const verifiedOffset = Math.max(0, starts.get(partition) ?? 0)
      const identity = { topic, partition, name: partitionName(name, partition) }
      found.push({ ...identity, replicas: replicaNodes, verifiedOffset })
    }
  }
  return found
}

async function verify(
  client: ClusterClient,
  partitions: readonly Partition[],
  options: ScriptOptions,
  stop: StopSignal,
): Promise<void> {
  const intervalMs = options.wholeNumber('report-interval-ms') ?? reportIntervalMs
  const maxBytes = options.wholeNumber('fetch-size') ?? fetchBytes
  const brokers = [...new Set(partitions.flatMap(({ replicas }) => replicas))]
  let reportMs = performance.now() + intervalMs
  while (!stop.isStopped) {
    const fetched = await stop.race(
      Promise.all(brokers.map(broker => fetchReplicas(client, broker, partitions, maxBytes))),
    )
    if (fetched === 'stopped') return
    let worst = { lag: -1, name: '', offset: -1 }
    let hasAdvanced = false
    for (const partition of partitions) {
      const before = partition.verifiedOffset
      const all = fetched.flatMap(each => each.get(partition.name) ?? [])
      compare(partition, all)
      hasAdvanced ||= partition.verifiedOffset > before
      const end = Math.max(-1, ...all.map(({ highWatermark }) => highWatermark))
      const lag = end - partition.verifiedOffset
      if (lag > worst.lag) worst = { lag, name: partition.name, offset: partition.verifiedOffset }
    }
    if (performance.now() >= reportMs) {
      reportMs = performance.now() + intervalMs
      process.stdout.write(
        `${logTimestamp()}: max lag is ${worst.lag} for partition ${worst.name} at offset ${worst.offset} among ${partitions.length} partitions\n`,
      )
    }
    if (!hasAdvanced) await stop.race(sleep(Math.min(backoffMs, intervalMs)))
  }
}

/** Moves the verified offset past the batches that every replica has, and reports differences. */
function compare(partition: Partition, fetched: readonly ReplicaBatches[]): void {
  const [first, ...others] = fetched
  if (first === undefined || fetched.length < partition.replicas.length) return
  for (const [index, batch] of first.batches.entries()) {
    for (const replicaBatches of fetched) {
      const otherBatch = replicaBatches.batches[index]
      if (otherBatch === undefined || otherBatch.lastOffset >= replicaBatches.highWatermark) return
    }
    for (const other of others) printDifference(partition, { first, batch }, other, index)
    partition.verifiedOffset = batch.lastOffset + 1
  }
}

function printDifference(
  { name }: Partition,
  { first, batch }: { readonly first: ReplicaBatches; readonly batch: BatchHeader },
  other: ReplicaBatches,
  index: number,
): void {
  const otherBatch = other.batches[index] as BatchHeader
  if (otherBatch.lastOffset !== batch.lastOffset) {
    throw new Error(
      `${logTimestamp()}: partition ${name}: replica ${first.replica}'s offset ${batch.lastOffset} doesn't match replica ${other.replica}'s offset ${otherBatch.lastOffset}`,
    )
  }
  if (otherBatch.crc === batch.crc) return
  process.stdout.write(
    `${logTimestamp()}: partition ${name} has unmatched checksum at offset ${batch.lastOffset}; replica ${first.replica}'s checksum ${batch.crc}; replica ${other.replica}'s checksum ${otherBatch.crc}\n`,
  )
}

/**
 * Fetches from the replicas on one broker. Returns none if the broker does not respond, which
 * pauses the verification of those partitions.
 */
async function fetchReplicas(
  client: ClusterClient,
  replica: number,
  partitions: readonly Partition[],
  partitionMaxBytes: number,
): Promise<ReadonlyMap<string, ReplicaBatches>> {
  const hosted = partitions.filter(({ replicas }) => replicas.includes(replica))
  const found = new Map<string, ReplicaBatches>()
  try {
    const connection = await client.broker(replica)
    const response = await connection.request(apis.fetch, {
      replicaId: debuggingReplicaId,
      replicaState: { replicaId: debuggingReplicaId, replicaEpoch: -1 },
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: fetchBytesMax,
      isolationLevel: 0,
      rackId: '',
      topics: [...Map.groupBy(hosted, ({ topic }) => topic)].map(([topic, group]) => ({
        topic: topic.name ?? '',
        topicId: topic.topicId,
        partitions: group.map(({ partition, verifiedOffset }) => ({
          partition,
          fetchOffset: verifiedOffset,
          partitionMaxBytes,
        })),
      })),
    })
    for (const { topic, topicId, partitions: results } of response.responses) {
      for (const { partitionIndex, errorCode, highWatermark, records } of results) {
        const requested = hosted.find(
          each =>
            each.partition === partitionIndex &&
            (each.topic.name === topic || each.topic.topicId === topicId),
        )
        if (requested === undefined || errorCode !== errorCodes.NONE) continue
        const batches: BatchHeader[] = []
        if (records !== null) forEachBatch(records, header => batches.push(header))
        found.set(requested.name, { replica, highWatermark, batches })
      }
    }
  } catch (error) {
    logLine('WARN', `Cannot fetch from broker ${replica}: ${formatErrorMessage(error)}`)
  }
  return found
}
