/** The activities of one round. Each round uses new connections, and names that never repeat. */
import { randomBytes } from 'node:crypto'
import { requireSuccess } from '@trimaran/admin/client'
import { alterConfigs, groupResource, topicResource } from '@trimaran/admin/configs'
import { deleteGroup } from '@trimaran/admin/groups'
import { alterQuotas } from '@trimaran/admin/quotas'
import { createTopics } from '@trimaran/admin/topics'
import {
  type ClusterClient,
  type Delivery,
  GroupMember,
  PartitionReader,
  Producer,
  ShareConsumer,
  TransactionalProducer,
} from '@trimaran/client'
import { ConsumerMember } from '@trimaran/client/consumer-member'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type ClusterAccess, clientTimeoutMs } from './cluster.ts'
import { request } from './http.ts'
import type { RecordChecker } from './record-checker.ts'

export const verifiedTopic = 'verified'
const partitionCount = 3

export interface Round {
  readonly index: number
  readonly access: ClusterAccess
  /** Closed at the end of the round. */
  readonly client: ClusterClient
  readonly admin: ClusterClient
  readonly checker: RecordChecker
  /** Schedules the deletion of something that never expires. It is retried until it succeeds. */
  readonly defer: (cleanup: () => Promise<unknown>) => void
}

/** Long names make a leaked key larger, and fill the journal's buffers sooner. */
export const uniqueName = (kind: string, index: number, length = 240): string =>
  `${kind}-${index}-`.padEnd(length, 'x')

const randomValue = (): string => randomBytes(256).toString('hex')
const toRecord = (value: string) => ({ key: null, value: Buffer.from(value) })
const topicOf = ({ index }: Round): string => uniqueName('topic', index, 120)

async function createTiered(
  client: ClusterClient,
  name: string,
  partitions: number,
  segmentMs: number,
  retentionMs: number,
): Promise<void> {
  const configs = Object.entries({
    'remote.storage.enable': 'true',
    'segment.ms': String(segmentMs),
    'local.retention.ms': '5000',
    'retention.ms': String(retentionMs),
  })
  for (const result of await createTopics(client, [{ name, partitions, configs }]))
    requireSuccess(result)
}

export async function prepareWorkload(admin: ClusterClient, timeScale: number): Promise<void> {
  await createTiered(admin, verifiedTopic, partitionCount, 20_000 * timeScale, 180_000 * timeScale)
  // With a default quota, brokers keep state for each client ID.
  await alterQuotas(admin, { 'client-id': null }, [
    ['producer_byte_rate', 1e9],
    ['consumer_byte_rate', 1e9],
  ])
}

export async function readRange(
  client: ClusterClient,
  partition: number,
  first: number,
  last: number,
): Promise<Map<number, string>> {
  const position = { topic: verifiedTopic, partition, nextOffset: first, highWatermark: -1 }
  const reader = new PartitionReader(client, { readCommitted: true })
  reader.assign([position])
  const values = new Map<number, string>()
  const timeout = AbortSignal.timeout(clientTimeoutMs)
  while (position.nextOffset <= last) {
    timeout.throwIfAborted()
    for (const { offset, value } of await reader.poll())
      values.set(offset, Buffer.from(value ?? []).toString())
  }
  return values
}

/** Writes one batch with a new producer ID, and returns its base offset. */
async function produce(
  client: ClusterClient,
  topic: string,
  partition: number,
  values: readonly string[],
): Promise<number> {
  const delivery = Promise.withResolvers<Delivery>()
  const producer = new Producer(client, { topic, acks: -1, onDelivery: delivery.resolve })
  await producer.open()
  for (const value of values) await producer.send(toRecord(value), partition)
  await producer.flush()
  const { error, baseOffset } = await delivery.promise
  if (error !== null) throw new Error(error)
  return baseOffset
}

async function churnProducer({ client, index, checker }: Round): Promise<void> {
  const partition = index % partitionCount
  const values = Array.from({ length: 8 }, randomValue)
  const baseOffset = await produce(client, verifiedTopic, partition, values)
  for (const [at, value] of values.entries())
    checker.add({ partition, offset: baseOffset + at, value, writtenMs: performance.now() })
}

/** Commits, aborts or abandons a transaction. */
async function churnTransaction({ client, index, checker }: Round): Promise<void> {
  const producer = await TransactionalProducer.open(client, {
    transactionalId: uniqueName('transaction', index),
    transactionTimeoutMs: 15_000,
    versionMax: index % 2 === 0 ? 1 : 2,
  })
  const partition = index % partitionCount
  const value = randomValue()
  const offset = await producer.send(verifiedTopic, partition, [toRecord(value)])
  const isCommitted = index % 5 < 3
  if (isCommitted) await producer.commit()
  else if (index % 5 === 3) await producer.abort()
  checker.add({
    partition,
    offset,
    value: isCommitted ? value : null,
    writtenMs: performance.now(),
  })
}

async function churnTopic(round: Round): Promise<void> {
  const { client, admin, defer } = round
  const topic = topicOf(round)
  defer(async () => {
    for (const result of await deleteTopics(admin, [topic]))
      if (result.errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION) requireSuccess(result)
  })
  await createTiered(client, topic, 1, 1, -1)
  // The second batch rolls the first segment, so that it is uploaded.
  await produce(client, topic, 0, [randomValue()])
  await produce(client, topic, 0, [randomValue()])
}

/** The offsets of one topic are deleted with it, and those of the other expire. */
async function churnGroup(round: Round, protocol: 'classic' | 'consumer'): Promise<void> {
  const Member = protocol === 'classic' ? GroupMember : ConsumerMember
  const topics = [verifiedTopic, topicOf(round)]
  const member = new Member(round.client, uniqueName(protocol, round.index), topics)
  try {
    const assigned = await member.join(() => {})
    if (assigned.length === 0) throw new Error('no partition was assigned')
    await member.commit(assigned.map(partition => ({ ...partition, offset: 1 })))
  } finally {
    await member.leave()
  }
}

async function churnShareGroup(round: Round): Promise<void> {
  const { access, admin, index, defer } = round
  const groupId = uniqueName('share', index)
  const setResetPolicy = async (value: string | null): Promise<void> => {
    const changes = [['share.auto.offset.reset', value] as const]
    for (const result of await alterConfigs(admin, [groupResource(groupId)], changes))
      requireSuccess(result)
  }
  defer(async () => {
    const errorCode = await deleteGroup(admin, groupId)
    if (errorCode !== errorCodes.GROUP_ID_NOT_FOUND) requireSuccess({ errorCode })
    await setResetPolicy(null)
  })
  await setResetPolicy('earliest')
  const topics = [index % 4 === 0 ? verifiedTopic : topicOf(round)]
  const consumer = new ShareConsumer({ ...access.user, clientId: groupId, groupId, topics })
  try {
    const [record] = await consumer.poll(clientTimeoutMs / 3)
    if (record === undefined) throw new Error('no record was delivered')
    consumer.acknowledge(record)
    const failures = await consumer.commit()
    if (failures.length > 0) throw new Error(JSON.stringify(failures))
  } finally {
    await consumer.close()
  }
}

/** The subjects share a schema, because the registry remembers every ID that it has assigned. */
async function churnSubject({ access, admin, index }: Round): Promise<void> {
  const url = must(access.registryUrls[index % access.registryUrls.length], 'a registry')
  const subject = `${url}/subjects/${uniqueName('subject', index)}`
  const send = (method: string, target: string, body?: object): Promise<string> =>
    request(target, { ...access.https, method }, body)
  const schema = { schema: '"string"' }
  if (index < 3) {
    await send('POST', `${url}/subjects/permanent/versions`, schema)
    // The first write creates the topic, which keeps tombstones for a day.
    const changes = [['delete.retention.ms', '30000'] as const]
    for (const result of await alterConfigs(admin, [topicResource('_schemas')], changes))
      requireSuccess(result)
  }
  await send('POST', `${subject}/versions`, schema)
  await send('GET', `${subject}/versions/latest`)
  await send('DELETE', subject)
  await send('DELETE', `${subject}?permanent=true`)
}

export const activities: Readonly<Record<string, (round: Round) => Promise<unknown>>> = {
  topic: churnTopic,
  producer: churnProducer,
  transaction: churnTransaction,
  classicGroup: round => churnGroup(round, 'classic'),
  consumerGroup: round => churnGroup(round, 'consumer'),
  shareGroup: churnShareGroup,
  subject: churnSubject,
  metrics: ({ access: { httpUrls }, index }) =>
    request(`${httpUrls[index % httpUrls.length]}/metrics`, {}),
}
