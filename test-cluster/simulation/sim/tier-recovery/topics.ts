/** The topics of a run, and the requests that read, write and administer them. */
import { must, type NodeId, type Offset } from '@trimaran/common'
import { apis, decodeBatch, encodeBatch, errorCodes, forEachBatch } from '@trimaran/protocol'
import type { SentRecord } from '../../checkers/tiering/ledger.ts'
import { encodeSerial, findSerials } from '../../checkers/tiering/stored-records.ts'
import { AbortedFilter } from '../clients/transactions/aborted-filter.ts'
import { toConfigs } from '../tiering/profile.ts'
import type { TierCluster } from './cluster.ts'

export const inputs = ['input-0', 'input-1']
export const output = 'output-0'
/** A compacted topic. Its keys are unique, so every record stays. */
export const table = 'table-0'
export const allPartitions = [...inputs, output, table]
const tieredTopics = ['input', 'output']

export function locate({ image }: TierCluster, name: string) {
  const [topic = '', index] = name.split('-')
  const { id: topicId = '', partitions = [] } = image.topicsByName.get(topic) ?? {}
  const partition = Number(index)
  return { topic, topicId, partition, leader: partitions[partition]?.leader ?? -1 }
}

/** The input rolls faster than the output, so that their uploads reach different times. */
export async function createTopics(cluster: TierCluster, localRetentionMs: number): Promise<void> {
  const tiered = {
    'remote.storage.enable': true,
    'retention.ms': -1,
    'local.retention.ms': localRetentionMs,
  }
  for (const [name, numPartitions, configs] of [
    ['input', 2, { ...tiered, 'segment.ms': cluster.random.pick([150, 400]) }],
    ['output', 1, { ...tiered, 'segment.ms': cluster.random.pick([600, 5_000]) }],
    ['table', 1, { 'cleanup.policy': 'compact' }],
  ] as const) {
    const topic = { name, numPartitions, replicationFactor: -1, assignments: [] }
    const topics = [{ ...topic, configs: toConfigs(configs) }]
    await cluster.retry(`the creation of ${name}`, async () => {
      const request = { topics, timeoutMs: 1_000, validateOnly: false }
      return (await cluster.request('any', apis.createTopics, request))?.topics[0]
    })
  }
}

export async function alterTopic(
  cluster: TierCluster,
  resourceName: string,
  values: Readonly<Record<string, unknown>>,
) {
  cluster.note(`alter ${resourceName}: ${JSON.stringify(values)}`)
  const configs = toConfigs(values).map(config => ({ ...config, configOperation: 0 }))
  const request = { resources: [{ resourceType: 2, resourceName, configs }], validateOnly: false }
  return (await cluster.request('any', apis.incrementalAlterConfigs, request))?.responses[0]
}

export async function setLocalRetention(cluster: TierCluster, ms: number): Promise<void> {
  for (const topic of tieredTopics)
    await cluster.retry('a config change', () =>
      alterTopic(cluster, topic, { 'local.retention.ms': ms }),
    )
}

export async function deleteTopic(cluster: TierCluster, name: string): Promise<void> {
  cluster.note(`delete ${name}`)
  cluster.ledger.forget(({ partition }) => partition.startsWith(`${name}-`))
  await cluster.retry(`the deletion of ${name}`, async () => {
    const request = { topicNames: [name], timeoutMs: 1_000 }
    return (await cluster.request('any', apis.deleteTopics, request, { version: 5 }))?.responses[0]
  })
}

/** Reassigns a partition, and requests a preferred leader election, which may fail. */
export async function reassign(
  cluster: TierCluster,
  name: string,
  replicas: readonly NodeId[],
): Promise<void> {
  cluster.note(`reassign ${name} to ${replicas.join(' ')}`)
  const { topic, partition } = locate(cluster, name)
  const topics = [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }]
  await cluster.retry('a reassignment', async () => {
    const request = { timeoutMs: 1_000, topics }
    const response = await cluster.request('any', apis.alterPartitionReassignments, request)
    return response?.responses[0]?.partitions[0]
  })
  await cluster.waitUntilActive('a reassignment')
  const election = { electionType: 0, topicPartitions: null, timeoutMs: 1_000 }
  await cluster.request('any', apis.electLeaders, election)
}

interface TransactionalBatch {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
}

/** Sends one batch once. Returns its records if they were acknowledged, and otherwise null. */
export async function produce(
  cluster: TierCluster,
  name: string,
  contents: readonly Omit<SentRecord, 'serial' | 'partition'>[],
  producer?: TransactionalBatch,
): Promise<SentRecord[] | null> {
  const { env, ledger, nodes } = cluster
  const { topic, topicId, partition, leader } = locate(cluster, name)
  const timestampMs = nodes[leader - 1]?.wallMs
  if (timestampMs === undefined) return null
  const sent = contents.map((content, at) => ({
    ...content,
    partition: name,
    serial: env.records.length + at,
  }))
  env.records.push(...sent)
  for (const record of sent) record.transaction?.records.push(record)
  const records = encodeBatch({
    ...producer,
    isTransactional: producer !== undefined,
    records: sent.map(({ serial }) => ({
      key: Buffer.from(String(serial)),
      value: encodeSerial(serial),
      timestampMs,
    })),
  })
  const response = await cluster.request(leader, apis.produce, {
    transactionalId: producer?.transactionalId ?? null,
    acks: -1,
    timeoutMs: 1_000,
    topicData: [{ name: topic, topicId, partitionData: [{ index: partition, records }] }],
  })
  const result = response?.responses[0]?.partitionResponses[0]
  if (result?.errorCode !== errorCodes.NONE) return null
  for (const [at, record] of sent.entries()) ledger.records.set(record, result.baseOffset + at)
  env.count('ackedRecords', sent.length)
  return sent
}

/** Sends one read_committed fetch. */
export async function fetch(cluster: TierCluster, name: string, fetchOffset: Offset) {
  const { topic, topicId, partition, leader } = locate(cluster, name)
  const maxBytes = 1_000_000
  const partitions = [{ partition, fetchOffset, partitionMaxBytes: maxBytes }]
  const topics = [{ topic, topicId, partitions }]
  const request = { maxWaitMs: 0, minBytes: 1, maxBytes, isolationLevel: 1, topics, rackId: '' }
  const response = await cluster.request(leader, apis.fetch, request as never)
  const result = response?.responses[0]?.partitions[0]
  const bytes = result?.records ?? new Uint8Array(0)
  const filter = new AbortedFilter(result?.abortedTransactions ?? [])
  const served = new Map<SentRecord, Offset>()
  let nextOffset = fetchOffset
  forEachBatch(bytes, (header, at) => {
    const { records } = decodeBatch(bytes, at)
    nextOffset = header.lastOffset + 1
    if (!filter.shows(header, records)) return
    for (const { offset, value } of records.filter(record => record.offset >= fetchOffset)) {
      const [serial = -1] = findSerials(must(value, 'records have values'))
      served.set(must(cluster.env.records[serial], 'a client has sent the record'), offset)
    }
  })
  return { served, nextOffset, errorCode: result?.errorCode }
}

/** `timestamp` is −2 for the start, −1 for the end and −4 for the local start. */
export async function listOffset(
  cluster: TierCluster,
  name: string,
  timestamp: number,
): Promise<Offset> {
  const { offset } = await cluster.retry(`ListOffsets of ${name}`, async () => {
    const { topic, partition, leader } = locate(cluster, name)
    const partitions = [{ partitionIndex: partition, currentLeaderEpoch: -1, timestamp }]
    const request = { replicaId: -1, topics: [{ name: topic, partitions }], timeoutMs: 1_000 }
    const response = await cluster.request(leader, apis.listOffsets, request as never)
    return response?.topics[0]?.partitions[0]
  })
  return offset
}

/** Reads every partition to its end, from its start unless `from` has an offset for it. */
export async function readAll(
  cluster: TierCluster,
  invariant: string,
  from?: ReadonlyMap<string, Offset>,
): Promise<Map<SentRecord, Offset>> {
  const all = new Map<SentRecord, Offset>()
  const read = async (name: string): Promise<void> => {
    let offset = from?.get(name) ?? (await listOffset(cluster, name, -2))
    const endOffset = await listOffset(cluster, name, -1)
    await cluster.waitFor(`${invariant}: reading`, async () => {
      while (offset < endOffset) {
        const { served, nextOffset, errorCode } = await fetch(cluster, name, offset)
        if (nextOffset === offset) return `${name}@${offset} of ${endOffset}, error ${errorCode}`
        for (const [record, at] of served) all.set(record, at)
        offset = nextOffset
      }
      return null
    })
  }
  await Promise.all(allPartitions.map(read))
  cluster.env.count('recordsRead', all.size)
  return all
}
