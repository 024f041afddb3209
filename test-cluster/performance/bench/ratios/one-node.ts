/** The jobs that a single node does. */
import { Prng } from '@trimaran/common'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import {
  connect,
  createTopic,
  describeTopic,
  prepareBatch,
  produce,
  type TopicLayout,
  poll,
  untilHealthy,
  withConnection,
} from '../client.ts'
import type { TrimaranCluster } from '../cluster.ts'
import { numbersBelow, jobTimeoutMs, pollIntervalMs, requireNone, type Series } from './job.ts'
import { Meter } from './meter.ts'

interface Task {
  readonly cluster: TrimaranCluster
  readonly admin: KafkaConnection
  /** A new topic with one partition. */
  readonly topic: TopicLayout
  readonly size: number
}

/** Prepares a job, which is not measured, and returns it. */
type Prepare = (task: Task) => Promise<() => Promise<void>>

const clientCount = 20
const hourMs = 3_600_000

const series = (job: Series['jobs'][number], baseSize: number, prepare: Prepare): Series => ({
  jobs: [job],
  baseSize,
  nodeCount: 1,
  async *run(cluster, size, warmUpSize) {
    await untilHealthy(cluster.addresses)
    yield await withConnection(cluster.addresses, async admin => {
      const prepared = async (name: string, count: number): ReturnType<Prepare> => {
        await createTopic(admin, {
          name,
          replicationFactor: 1,
          configs: { 'segment.ms': String(hourMs) },
        })
        const topic = await poll(`${name} has a leader`, () => describeTopic(admin, name))
        return prepare({ cluster, admin, topic, size: count })
      }
      if (warmUpSize > 0) await prepared('warm', warmUpSize).then(warmUp => warmUp())
      const measured = await prepared('measured', size)
      return (await Meter.of(cluster)).measure(measured)
    })
  },
})

/** Calls `work` for each number below the task's size, on a few connections at a time. */
async function byClients(
  { cluster, size }: Task,
  work: (connection: KafkaConnection, number: number) => Promise<void>,
): Promise<void> {
  let next = 0
  const client = async (connection: KafkaConnection): Promise<void> => {
    while (next < size) await work(connection, next++)
  }
  await Promise.all(numbersBelow(clientCount).map(() => withConnection(cluster.addresses, client)))
}

const recordsPerBatch = 1_000
const updateOneIn = 11
/** The resource type of a topic, and the operation that sets a value. */
const setOnTopic = { resourceType: 2, configOperation: 0 }

/** Enables compaction for a topic with one partition, whose first key must occur again. */
export async function compactUntilFirstRecordIsGone(
  admin: KafkaConnection,
  name: string,
): Promise<void> {
  const { resourceType, configOperation } = setOnTopic
  const configs = [{ name: 'cleanup.policy', configOperation, value: 'compact' }]
  const resources = [{ resourceType, resourceName: name, configs }]
  const { responses } = await admin.request(apis.incrementalAlterConfigs, {
    resources,
    validateOnly: false,
  })
  requireNone('setting cleanup.policy', responses[0]?.errorCode)
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: 1 }] }]
  const isCompacted = async (): Promise<true | null> => {
    const request = { replicaId: -1, isolationLevel: 0, topics, timeoutMs: jobTimeoutMs }
    const response = await admin.request(apis.listOffsets, request, jobTimeoutMs)
    return (response.topics[0]?.partitions[0]?.offset ?? 0) > 0 ? true : null
  }
  await poll('compaction removes the first record', isCompacted, pollIntervalMs, jobTimeoutMs)
}

/**
 * One record in eleven repeats an earlier key. The last one repeats the first, whose removal thus
 * ends the job.
 */
const compaction = series(
  ['keys', 'compact keys in one segment'],
  1_000_000,
  async ({ admin, topic, size }) => {
    const random = new Prng(1)
    const value = Buffer.from('1')
    const send = async (numbers: readonly number[], timestampMs: number): Promise<void> => {
      const records = numbers.map(number => ({
        key: Buffer.from(String(1e8 + number)),
        value,
        timestampMs,
      }))
      requireNone('writing keys', await produce(admin, topic, 0, encodeBatch({ records })))
    }
    const earlierMs = Date.now() - 2 * hourMs
    for (let count = 0; count < size;) {
      const next = (at: number): number =>
        at % updateOneIn === updateOneIn - 1 ? random.between(1, count) : count++
      await send(numbersBelow(recordsPerBatch).map(next), earlierMs)
    }
    await send([0], earlierMs)
    // This record's much later timestamp rolls the segment.
    await send([0], Date.now())
    return () => compactUntilFirstRecordIsGone(admin, topic.name)
  },
)

/** Start the cleaner immediately. With many partitions, such frequent passes would be costly. */
export const keys: Series = { ...compaction, settings: { 'log.cleaner.backoff.ms': '200' } }

/** Each group gets a member that stays, and commits an offset. */
export const groups = series(['groups', 'groups join and commit'], 1_000, async task => {
  const { admin, topic } = task
  const bytes = new Uint8Array(0)
  const join = (connection: KafkaConnection, groupId: string, memberId: string) =>
    connection.request(apis.joinGroup, {
      groupId,
      memberId,
      sessionTimeoutMs: jobTimeoutMs,
      rebalanceTimeoutMs: jobTimeoutMs,
      protocolType: 'bench',
      protocols: [{ name: 'none', metadata: bytes }],
    })
  await admin.request(apis.findCoordinator, { key: 'any', keyType: 0, coordinatorKeys: ['any'] })
  return () =>
    byClients(task, async (connection, number) => {
      const groupId = `${topic.name}-${number}`
      const memberId = await poll(`${groupId} has a coordinator`, async () => {
        const { errorCode, memberId: given } = await join(connection, groupId, '')
        return errorCode === errorCodes.MEMBER_ID_REQUIRED ? given : null
      })
      const { errorCode, generationId } = await join(connection, groupId, memberId)
      requireNone('joining', errorCode)
      const assignments = [{ memberId, assignment: bytes }]
      const sync = {
        groupId,
        generationId,
        memberId,
        protocolType: 'bench',
        protocolName: 'none',
        assignments,
      }
      requireNone('syncing', (await connection.request(apis.syncGroup, sync)).errorCode)
      const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }]
      const { topics } = await connection.request(apis.offsetCommit, {
        groupId,
        generationIdOrMemberEpoch: generationId,
        memberId,
        topics: [{ name: topic.name, topicId: topic.topicId, partitions }],
      })
      requireNone('committing', topics[0]?.partitions[0]?.errorCode)
    })
})

/** Each producer gets an id, and writes a record to the same partition. */
export const producers = series(
  ['producers', 'producer ids write'],
  10_000,
  async task => () =>
    byClients(task, async connection => {
      const { producerId, producerEpoch } = await poll('a producer has an id', async () => {
        const request = { transactionalId: null, transactionTimeoutMs: hourMs }
        const response = await connection.request(apis.initProducerId, request)
        return response.errorCode === errorCodes.NONE ? response : null
      })
      const records = [{ key: null, value: Buffer.from('1'), timestampMs: Date.now() }]
      const batch = encodeBatch({ records, producerId, producerEpoch, baseSequence: 0 })
      requireNone('writing', await produce(connection, task.topic, 0, batch))
    }),
)

/** Each connection waits in a fetch until all are open, gets one record, and is closed. */
export const connections = series(
  ['connections', 'connections wait for a record'],
  1_000,
  async task => async () => {
    const { cluster, admin, topic } = task
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }]
    const topics = [{ topic: topic.name, topicId: topic.topicId, partitions }]
    const request = {
      maxWaitMs: jobTimeoutMs,
      minBytes: 1,
      maxBytes: 1_000,
      isolationLevel: 0,
      topics,
    }
    const fetched: Promise<void>[] = []
    const fetch = async (connection: KafkaConnection): Promise<void> => {
      const { responses } = await connection.request(apis.fetch, request, jobTimeoutMs)
      if (!responses[0]?.partitions[0]?.records?.length)
        throw new Error('a fetch returned no records')
    }
    await byClients(task, async () => {
      const connection = await connect(cluster.address(1))
      fetched.push(fetch(connection).finally(() => connection.close()))
    })
    requireNone('writing', await produce(admin, topic, 0, prepareBatch(1, 100)))
    await Promise.all(fetched)
  },
)
