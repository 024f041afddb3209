/** Produces one record: either entered by the user, or an exact copy of a stored record. */
import { hash } from 'node:crypto'
import { ClientError, partitionForKey, type OutgoingRecord } from '@trimaran/client'
import { decodeInput, encodings } from '@trimaran/client/encodings'
import { ProducerPool, type RecordResult, ThrottledError } from '@trimaran/client/producer-pool'
import { encodeBytesFields } from '@trimaran/client/record-line'
import { printableJson } from '@trimaran/common/printable'
import { shellQuote } from '@trimaran/common'
import { pluralize, formatNumber, formatSize } from '@trimaran/diagnostics/format'
import { equivalentCommand } from '../equivalent-command.ts'
import { integer, listOf, nullable, oneOf, optional, shape, text, type Input } from '../input.ts'
import { HttpError, TooManyRequests } from '../http-error.ts'
import { action, type RequestContext } from '../route.ts'
import { Content } from './content.ts'
import { locationFields, readRecord } from './one-record.ts'
import { fetchCleanupPolicy } from './cleanup-policy.ts'
import { schemaWarnings } from './schema-warnings.ts'

const encodedField = nullable(
  shape({
    text: text({ bytesMax: 2_000_000, mayBeEmpty: true }),
    encoding: optional(oneOf(...encodings), 'text'),
  }),
)
const target = { topic: text(), partition: optional(integer()) }
const newRecordFields = {
  ...target,
  key: optional(encodedField, null),
  /** Required, so that a tombstone (null) is always explicit. */
  value: encodedField,
  headers: optional(
    listOf(shape({ name: text({ mayBeEmpty: true }), value: encodedField }), { max: 1000 }),
    [],
  ),
}
const copyFields = { ...target, from: shape(locationFields) }

type Target = Input<typeof target>

const decodePart = (part: ReturnType<typeof encodedField.read>): Buffer | null =>
  part && decodeInput(Buffer.from(part.text), part.encoding)

const toOutgoingRecord = ({
  key,
  value,
  headers,
}: Input<typeof newRecordFields>): OutgoingRecord => ({
  key: decodePart(key),
  value: decodePart(value),
  headers: headers.map(header => ({ key: header.name, value: decodePart(header.value) })),
})

const produceCommand = (context: RequestContext, { topic, partition }: Target): string =>
  equivalentCommand(context, 'produce', [topic], { format: 'json', 'no-create': true, partition })

export const produce = action({
  input: newRecordFields,
  permissions: ({ topic }) => [['write', 'topic', topic]],
  async preview(context, input) {
    const record = toOutgoingRecord(input)
    const headers =
      record.headers?.map(({ key, value }) => ({
        key,
        ...encodeBytesFields('value', value, 'text'),
      })) ?? []
    const line = JSON.stringify({
      ...(record.key && encodeBytesFields('key', record.key, 'text')),
      ...encodeBytesFields('value', record.value, 'text'),
      ...(headers.length > 0 && { headers }),
    })
    const { sentences, warnings } = await previewProduce(context, input, record)
    const value = record.value && new Content(Buffer.from(record.value))
    if (value?.format === 'text' && /^\s*[[{]/.test(value.text))
      warnings.push('The value looks like JSON but is not valid JSON. It will be sent unchanged.')
    const command = `printf '%s\\n' ${shellQuote(printableJson(line))} | ${produceCommand(context, input)}`
    return { sentences, warnings, command }
  },
  run: (context, input) => send(context, input, toOutgoingRecord(input)),
})

const digestsOf = ({ key, value, headers = [] }: OutgoingRecord) =>
  [key, value, ...headers.flatMap(header => [header.key, header.value])].map(part =>
    part === null ? null : hash('sha256', part),
  )

export const produceAgain = action({
  input: copyFields,
  permissions: ({ topic, from }) => [
    ['read', 'topic', from.topic],
    ['write', 'topic', topic],
  ],
  async preview(context, input) {
    const { topic, partition, offset } = input.from
    const { record, batch } = await readRecord(context, input.from)
    const { sentences, warnings } = await previewProduce(context, input, record)
    if (topic === input.topic)
      warnings.push(`Consumers of ${topic} will receive this record a second time.`)
    if (batch.transaction === 'aborted' || batch.transaction === 'open')
      warnings.push(
        `The original record's transaction is ${batch.transaction}. The copy is not transactional, so all consumers will receive it.`,
      )
    const consume = equivalentCommand(context, 'consume', [topic], {
      partition,
      offset,
      'max-messages': 1,
      format: 'json',
    })
    return {
      sentences: [
        ...sentences,
        `The key, value and headers are copied from offset ${formatNumber(offset)} in partition ${partition} of ${topic}. The timestamp is the current time.`,
      ],
      warnings,
      command: `${consume} | ${produceCommand(context, input)}`,
      // The text has only the record's size, and a recreated topic reuses its offsets.
      basis: {
        subject: 'The record or its destination',
        state: [sentences, warnings, digestsOf(record)],
      },
    }
  },
  async run(context, input) {
    const { key, value, headers } = (await readRecord(context, input.from)).record
    return send(context, input, { key, value, headers })
  },
})

async function previewProduce(
  context: RequestContext,
  { topic, partition }: Target,
  { key, value, headers = [] }: OutgoingRecord,
) {
  const { partitions, isInternal } = await context.client.topic(topic)
  if (isInternal)
    throw new HttpError(400, `${topic} is an internal topic, which only brokers can write to.`)
  if (partition !== undefined && partition >= partitions.length)
    throw new HttpError(
      404,
      `${topic} has no partition ${partition}; the highest is ${partitions.length - 1}.`,
    )
  const isCompacted = (await fetchCleanupPolicy(context, topic))?.includes('compact')
  if (isCompacted === true && key === null)
    throw new HttpError(400, `${topic} is compacted, so records must have a key.`)
  const keyPartition = key === null ? undefined : partitionForKey(key, partitions.length)
  const chosen = partition ?? keyPartition
  const recordText =
    value === null ? 'A tombstone' : `A record with a value of ${formatSize(value.length)}`
  const withHeaders =
    headers.length === 0
      ? ''
      : `${value === null ? ' with' : ' and'} ${pluralize(headers.length, 'header')}`
  const partitionText = chosen === undefined ? 'any partition' : `partition ${chosen}`
  const warnings = await schemaWarnings(context, topic, { key, value, headers })
  if (partitions.some(each => each.partitionIndex === chosen && each.leaderId < 0))
    warnings.push(
      `Partition ${chosen} has no leader, so the record will be rejected. The Replicas tab shows which node it is waiting for.`,
    )
  if (keyPartition !== undefined && chosen !== keyPartition)
    warnings.push(
      `Kafka's default partitioner assigns this key to partition ${keyPartition}, so the key may end up in two partitions.`,
    )
  if (value === null && key !== null && isCompacted !== false)
    warnings.push('In a compacted topic, a tombstone deletes the earlier records of its key.')
  return {
    sentences: [`${recordText}${withHeaders} will be sent to ${partitionText} of ${topic}.`],
    warnings,
  }
}

/** People produce one record at a time, and programs have the REST proxy. */
const producersPerUserMax = 4
const createProducerPool = (): ProducerPool => new ProducerPool(producersPerUserMax)

async function send(context: RequestContext, { topic, partition }: Target, record: OutgoingRecord) {
  const { client, principal } = context
  const [result] = await context
    .shared(createProducerPool)
    .use(principal, async producer =>
      producer.send(client, await client.topic(topic, true), [{ ...record, partition }]),
    )
    .catch((error: unknown) => {
      if (!(error instanceof ThrottledError)) throw error
      throw new TooManyRequests(error.message, error.retryAfterMs)
    })
  const { error, partition: stored, offset } = result as RecordResult
  if (error !== null) {
    const message = `The record was not acknowledged: ${error.message}`
    throw new ClientError(message, { kind: 'refused' }, { errorCode: error.errorCode, topic })
  }
  return {
    sentence: `Produced the record at offset ${formatNumber(offset)} of partition ${stored} of ${topic}.`,
    partition: stored,
    offset,
  }
}
