/** The loads of the per-core benchmark. Each client has one request in flight. */
import { must } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import type { Settings } from '../../../support/cli-cluster.ts'
import { type Address, poll, withConnection } from '../client.ts'
import {
  buildBatch,
  committer,
  consumer,
  idempotentProducer,
  introduction,
  producer,
} from './scripts.ts'
import { type Script, Wire } from './wire.ts'

const valueBytes = 300
const clientCount = 32
const batchesPerWideRequest = 30
/** Each partition has 64 MiB that are read, and 32 MiB after them that displace them in memory. */
const oldBatches = { recordCount: 64, valueBytes: 1000, readCount: 1024, writtenCount: 1536 }

export interface Client {
  readonly wire: Wire
  readonly script: Script
  /** Set if the client only creates work for the clients that are measured. */
  readonly isBackground?: boolean
}

export interface Target {
  readonly topic: string
  /** The leader of each partition of the topic. */
  readonly leaders: readonly Address[]
  /** The floor serves only the requests that are measured. */
  readonly isFloor: boolean
}

export interface Load {
  readonly name: string
  readonly title: string
  /** What an operation is, in the plural. */
  readonly unit: string
  readonly nodeCount: number
  readonly partitionCount: number
  readonly hasFloor: boolean
  /** True if the published run measures only Trimaran. */
  readonly skipsKafka?: boolean
  /** For Trimaran only. They need a new process. */
  readonly settings?: Settings
  connect(target: Target): Promise<Client[]>
}

const range = (length: number): number[] => Array.from({ length }, (_, index) => index)
const leaderOf = ({ leaders }: Target, index: number): Address =>
  must(leaders[index % leaders.length], 'a leader')

/** Returns the partitions that client `index` can write, starting with its own. */
function partitionsOf(target: Target, index: number): number[] {
  const { length } = target.leaders
  return range(length)
    .map(step => (index + step) % length)
    .filter(partition => leaderOf(target, partition).port === leaderOf(target, index).port)
}

const connectEach = (
  target: Target,
  count: number,
  scriptOf: (index: number) => Script | Promise<Script>,
  responseBytesMax?: number,
): Promise<Client[]> =>
  Promise.all(
    range(count).map(async index => ({
      script: await scriptOf(index),
      wire: await Wire.open(leaderOf(target, index), responseBytesMax),
    })),
  )

const writers = (target: Target, count: number): Promise<Client[]> =>
  connectEach(target, count, index => {
    const requests = partitionsOf(target, index).map(partition => [partition])
    return producer(target.topic, requests, buildBatch(1, valueBytes))
  })

const newProducerId = (target: Target): Promise<number> =>
  withConnection(target.leaders, connection =>
    poll('a producer ID is assigned', async () => {
      const request = { transactionalId: null, transactionTimeoutMs: 60_000 }
      const { errorCode, producerId } = await connection.request(apis.initProducerId, request)
      return errorCode === errorCodes.NONE ? producerId : null
    }),
  )

const idempotentWriters = (target: Target): Promise<Client[]> =>
  connectEach(target, clientCount, async index => {
    const producerId = target.isFloor ? index : await newProducerId(target)
    const batch = buildBatch(1, valueBytes, producerId)
    return idempotentProducer(target.topic, partitionsOf(target, index), batch)
  })

const wideWriters = (target: Target): Promise<Client[]> =>
  connectEach(target, 8, index => {
    const { length } = target.leaders
    const count = Math.ceil(length / batchesPerWideRequest)
    const first = Math.floor((index * count) / 8)
    const requests = range(count).map(turn =>
      range(batchesPerWideRequest).map(
        at => ((first + turn) * batchesPerWideRequest + at) % length,
      ),
    )
    return producer(target.topic, requests, buildBatch(1, valueBytes))
  })

/** The first request creates the offsets topic, and the coordinator then has to load it. */
const untilCoordinated = (target: Target, groupId: string): Promise<boolean> =>
  withConnection(target.leaders, connection =>
    poll(`the coordinator of ${groupId} is loaded`, async () => {
      await connection.request(apis.findCoordinator, { key: groupId, coordinatorKeys: [groupId] })
      const { groups } = await connection.request(apis.offsetFetch, {
        groups: [{ groupId, topics: null }],
      })
      return groups[0]?.errorCode === errorCodes.NONE || null
    }),
  )

const committers = (target: Target): Promise<Client[]> =>
  connectEach(target, clientCount, async index => {
    if (!target.isFloor) await untilCoordinated(target, `group-${index}`)
    return committer(`group-${index}`, target.topic, target.leaders.length)
  })

const fetchResponseBytesMax = 2 * 1024 * 1024

async function tailingConsumers(target: Target): Promise<Client[]> {
  const scriptOf = (index: number): Script => consumer(target.topic, index % target.leaders.length)
  return [
    ...(await connectEach(target, clientCount, scriptOf, fetchResponseBytesMax)),
    ...(await writers(target, 1)).map(({ wire, script }) => ({ wire, script, isBackground: true })),
  ]
}

async function oldRecordConsumers(target: Target, softwareName: string): Promise<Client[]> {
  const { recordCount, readCount, writtenCount } = oldBatches
  const batch = buildBatch(recordCount, oldBatches.valueBytes)
  const scriptOf = (index: number): Script => consumer(target.topic, index, readCount * recordCount)
  const clients = await connectEach(target, target.leaders.length, scriptOf, fetchResponseBytesMax)
  await Promise.all(
    clients.map(async ({ wire }, partition) => {
      let count = 0
      await wire.run(introduction(softwareName), () => false)
      await wire.run(producer(target.topic, [[partition]], batch), () => ++count < writtenCount)
    }),
  )
  return clients
}

const small = { unit: 'requests', nodeCount: 1, partitionCount: 6, hasFloor: true }
const reads = { ...small, unit: 'MB', hasFloor: false }

/** In run order. Loads that can share their processes are adjacent. */
export const loads: readonly Load[] = [
  {
    ...small,
    name: 'writers',
    title: '32 writers',
    connect: target => writers(target, clientCount),
  },
  { ...small, name: 'one-writer', title: 'one writer', connect: target => writers(target, 1) },
  { ...small, name: 'idempotent', title: '32 idempotent writers', connect: idempotentWriters },
  { ...small, name: 'commits', title: '32 groups that commit offsets', connect: committers },
  {
    ...small,
    name: 'tail',
    title: '32 consumers that follow one writer',
    unit: 'fetches',
    hasFloor: false,
    connect: tailingConsumers,
  },
  {
    ...reads,
    name: 'old-trusting',
    title: 'old records, for a client that does not verify checksums',
    connect: target => oldRecordConsumers(target, 'librdkafka'),
  },
  ...[30, 500, 5000].map(partitionCount => ({
    name: `partitions-${partitionCount}`,
    title: `wide requests, ${partitionCount.toLocaleString('en-US')} partitions`,
    unit: 'batches',
    nodeCount: 1,
    partitionCount,
    hasFloor: false,
    skipsKafka: true,
    connect: wideWriters,
  })),
  {
    ...reads,
    name: 'old-verifying',
    title: 'old records of a sole replica, for a client that verifies checksums',
    // This makes every record older than the verification window, without a wait.
    settings: { 'zero.copy.verify.interval.ms': '1' },
    connect: target => oldRecordConsumers(target, 'kgo'),
  },
  {
    ...small,
    name: 'three-nodes',
    title: '32 writers, three nodes on one core',
    nodeCount: 3,
    hasFloor: false,
    skipsKafka: true,
    connect: target => writers(target, clientCount),
  },
]
