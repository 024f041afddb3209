/** The items whose work grows with partitions or records. */
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { type KafkaConnection, ShareConsumer } from 'trimaran/client'
import {
  createTopic,
  describeTopic,
  formatBootstrap,
  poll,
  prepareBatch,
  produce,
  type TopicLayout,
} from '../client.ts'
import { numbersBelow, requireNone } from '../ratios/job.ts'
import { compactUntilFirstRecordIsGone } from '../ratios/one-node.ts'
import type { Item } from './item.ts'

const partitionCount = 5_000
const pollIntervalMs = 20
const hourMs = 3_600_000

async function newTopic(
  admin: KafkaConnection,
  topic: Parameters<typeof createTopic>[1],
): Promise<TopicLayout> {
  await createTopic(admin, { ...topic, replicationFactor: 1 })
  return poll(`${topic.name} has leaders`, () => describeTopic(admin, topic.name), pollIntervalMs)
}

/** Every partition gets a record, so that its log exists before the measurement. */
async function newWideTopic(admin: KafkaConnection): Promise<TopicLayout> {
  const topic = await newTopic(admin, { name: 'wide', partitions: partitionCount })
  const records = prepareBatch(1, 100)
  const partitionData = numbersBelow(partitionCount).map(index => ({ index, records }))
  const topicData = [{ name: topic.name, topicId: topic.topicId, partitionData }]
  const request = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData }
  const { responses } = await admin.request(apis.produce, request)
  for (const { errorCode } of responses.flatMap(each => each.partitionResponses))
    requireNone('writing', errorCode)
  return topic
}

export const transaction: Item = {
  title: 'end a transaction of 5,000 partitions',
  async prepare({ admin }) {
    const { name } = await newWideTopic(admin)
    const transactionalId = 'wide'
    const key = { key: transactionalId, keyType: 1, coordinatorKeys: [transactionalId] }
    await admin.request(apis.findCoordinator, key)
    const initProducer = async () => {
      const request = { transactionalId, transactionTimeoutMs: 60_000 }
      const response = await admin.request(apis.initProducerId, request)
      return response.errorCode === errorCodes.NONE ? response : null
    }
    const isComplete = async (): Promise<true | null> => {
      const request = { transactionalIds: [transactionalId] }
      const { transactionStates } = await admin.request(apis.describeTransactions, request)
      return transactionStates[0]?.transactionState === 'CompleteCommit' || null
    }
    return async (_round, measure) => {
      const { producerId, producerEpoch } = await poll('the producer has an ID', initProducer)
      const producer = { transactionalId, producerId, producerEpoch }
      const topics = [{ name, partitions: numbersBelow(partitionCount) }]
      const transactions = [{ ...producer, verifyOnly: false, topics }]
      const added = await admin.request(apis.addPartitionsToTxn, { transactions })
      const [result] = added.resultsByTransaction[0]?.topicResults[0]?.resultsByPartition ?? []
      requireNone('adding partitions', result?.partitionErrorCode)
      await measure(async () => {
        const { errorCode } = await admin.request(apis.endTxn, { ...producer, committed: true })
        requireNone('committing', errorCode)
        await poll('all markers are written', isComplete, 5 * pollIntervalMs)
      })
    }
  },
}

const memberCount = 5

export const shareGroup: Item = {
  title: 'five members join a share group of 5,000 partitions',
  setUp: async () => ({
    settings: {
      'group.share.heartbeat.interval.ms': '200',
      'group.share.min.heartbeat.interval.ms': '200',
    },
  }),
  async prepare({ admin, address }) {
    const topics = [(await newWideTopic(admin)).name]
    const bootstrapServers = formatBootstrap([address])
    return async (round, measure) => {
      const groupId = `queue-${round}`
      const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
      const resources = [{ resourceType: 32, resourceName: groupId, configs }]
      const request = { resources, validateOnly: false }
      const { responses } = await admin.request(apis.incrementalAlterConfigs, request)
      requireNone('configuring the group', responses[0]?.errorCode)
      const members = numbersBelow(memberCount).map(
        () => new ShareConsumer({ bootstrapServers, groupId, topics }),
      )
      // The group has joined once the record of every partition has been delivered.
      const delivered = new Set<number>()
      const consume = (member: ShareConsumer): Promise<true> =>
        poll('every partition is consumed', async () => {
          for (const record of await member.poll(100)) {
            delivered.add(record.partition)
            member.acknowledge(record)
          }
          return delivered.size === partitionCount || null
        })
      try {
        await measure(async () => void (await Promise.all(members.map(consume))))
      } finally {
        await Promise.all(members.map(member => member.close()))
      }
    }
  },
}

const recordCount = 1_000_000
const recordsPerBatch = 5_000
/** The last tenth of the records repeat keys from all over the log, so every batch is rewritten. */
const keyCount = 0.9 * recordCount

function encodeKeys(offsets: readonly number[], timestampMs: number): Uint8Array {
  const value = Buffer.from('1')
  const keyAt = (offset: number): number => (offset < keyCount ? offset : 9 * (offset - keyCount))
  const records = offsets.map(offset => ({
    key: Buffer.from(`${keyAt(offset)}`),
    value,
    timestampMs,
  }))
  return encodeBatch({ records, compression: 'gzip', compressionLevel: 1 })
}

export const compaction: Item = {
  title: 'compact a million small gzip records',
  setUp: async () => ({ settings: { 'log.cleaner.backoff.ms': '200' } }),
  async prepare({ admin }) {
    const earlierMs = Date.now() - 2 * hourMs
    const batches = numbersBelow(recordCount / recordsPerBatch).map(batch => {
      const offsets = numbersBelow(recordsPerBatch).map(index => batch * recordsPerBatch + index)
      return encodeKeys(offsets, earlierMs)
    })
    // This record's much later timestamp rolls the segment.
    batches.push(encodeKeys([1], Date.now()))
    return async (round, measure) => {
      const configs = { 'segment.ms': String(hourMs) }
      const topic = await newTopic(admin, { name: `keys-${round}`, configs })
      for (const batch of batches) requireNone('writing', await produce(admin, topic, 0, batch))
      await measure(() => compactUntilFirstRecordIsGone(admin, topic.name))
    }
  },
}
