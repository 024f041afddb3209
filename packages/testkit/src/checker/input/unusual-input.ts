/** The opt-in faults whose records are valid, but unlike those of the spec. */
import { createHash } from 'node:crypto'
import { Producer } from '@trimaran/client'
import type { Facts } from '../plan/fault.ts'
import { encodeRecord, matchesSchemas, type NewRecord } from '../../cluster/records/record.ts'
import { isStruct, type Struct } from '../../cluster/records/fingerprint.ts'
import { fieldAt } from '../spec/derive-items.ts'
import { withClient } from './input-admin.ts'
import {
  type InputPlan,
  type InputScenario,
  isDerived,
  middleOf,
  recordBytesMax,
  sizeOf,
  sourcesOf,
} from './input-scenario.ts'
import { placeRecords } from '../spec/partitioning.ts'
import type { Input, Spec } from '../spec/spec-types.ts'
import { type Entry, findRestartableStream, findStream, split, stepped } from './stream.ts'

/** Leaves space for what the application adds when it forwards the record. */
const largeShare = 0.9
/** With three partitions, some of them share an input partition, and some an output partition. */
const largeCount = 5
/** Small enough for an application that delays each record until its timestamp. */
const futureMs = 10_000
/** Within the default retention of seven days. */
const oldestMs = 3 * 86_400_000
const codecs = ['gzip', 'snappy', 'lz4', 'zstd'] as const
const extraFields = { _unknown: 'Grüße, 世界 🌍 "it\'s" \\\n\u2028.' }
/** Quotes and backslashes would test the quoting in the spec's command, not the application. */
const extraCommandFields = { _unknown: 'Grüße, 世界 🌍' }
/** Kafka's default `max.message.bytes`, which exceeds the default limits of common producers. */
const defaultTopicBytesMax = 1_048_588
/** Keeps the record well below the default `fetch.max.bytes` of 50 MiB. */
const oversizedBytesMax = 20_000_000
const extraHeaders = [
  { key: 'x-null', value: null },
  { key: 'x-binary', value: Uint8Array.of(0xff, 0x00, 0xfe) },
  { key: 'x-repeated', value: '' },
  { key: 'x-repeated', value: 'é' },
]

/** A further field would change a line that is the whole value. */
const matchesJsonText = ({ expectations }: Spec): boolean =>
  expectations.some(({ items }) =>
    items.some(({ item }) => {
      const line = fieldAt(item, 'line')
      return typeof line === 'string' && line.startsWith('{')
    }),
  )

/** Returns the record itself if its value or its schema allows no further fields. */
function withFields<Record extends NewRecord>(record: Record, fields: Struct): Record {
  if (!isStruct(record.value)) return record
  const changed = { ...record, value: { ...record.value, ...fields } }
  return matchesSchemas(changed) ? changed : record
}

const canPad = (record: NewRecord): boolean => withFields(record, { _padding: '' }) !== record

const padded = (record: NewRecord, bytes: number): NewRecord =>
  withFields(record, { _padding: 'x'.repeat(Math.max(0, bytes - sizeOf(record))) })

/** Returns a spec that expects the same output from the replaced records. */
const withReplaced = (spec: Spec, replaced: ReadonlyMap<NewRecord | null, NewRecord>): Spec => ({
  ...spec,
  inputs: spec.inputs.map(input => ({
    ...input,
    records: input.records.map(each => replaced.get(each) ?? each),
  })),
  expectations: spec.expectations.map(each => ({
    ...each,
    items: each.items.map(({ item, source }) => ({ item, source: replaced.get(source) ?? source })),
  })),
})

/** A service may reject a call, and must acknowledge the next one, so only one call is changed. */
function middleCall(spec: Spec, input: Input): NewRecord[] {
  const { records } = input
  const mayBeRejected = 'target' in input && isDerived(spec) && records.length > 1
  return mayBeRejected ? records.slice(middleOf(records), middleOf(records) + 1) : []
}

export function planLargeRecord(spec: Spec): InputPlan {
  if (matchesJsonText(spec)) return 'the output is matched by the text of a whole value'
  const records = spec.inputs
    .flatMap(input => {
      const from = Math.floor(input.records.length / 3)
      return 'topic' in input
        ? input.records.slice(from, from + largeCount)
        : middleCall(spec, input)
    })
    .filter(canPad)
  if (records.length === 0) return 'no value in the middle of an input accepts a padding field'
  const bytes = Math.floor(largeShare * recordBytesMax(spec))
  return [
    {
      label: `records of ${bytes} bytes, mid-stream`,
      spec: withReplaced(spec, new Map(records.map(each => [each, padded(each, bytes)]))),
    },
  ]
}

/** The limit applies after compression, and no codec shrinks this text below `bytes`. */
const incompressibleText = (bytes: number): string =>
  createHash('shake128', { outputLength: bytes }).digest('base64url')

/** Returns the longest sequence of records that cause output, and can block each other. */
function longestSequence(spec: Spec, input: Input): NewRecord[] {
  const sources = sourcesOf(spec)
  const placed = 'topic' in input ? placeRecords(spec, input) : []
  const [longest = []] = [...Map.groupBy(input.records, (_, at) => placed[at]?.partition).values()]
    .map(records => records.filter(each => sources.has(each)))
    .sort((a, b) => b.length - a.length)
  return longest
}

export function planOversizedRecord(spec: Spec): InputPlan {
  if (!isDerived(spec)) return 'listed output may depend on the oversized record'
  const input = spec.inputs
    .map(each => ({ ...each, records: longestSequence(spec, each) }))
    .find(({ records }) => records.length > 1)
  // The last call may be rejected, so two records follow if possible.
  const record = input?.records[input.records.length > 3 ? 1 : 0]
  if (input === undefined || record === undefined || !isStruct(record.value))
    return 'no partition or series of calls has several JSON objects that cause output'
  if (!canPad(record)) return "the topic's schema accepts no padding field"
  const isInput = (name: string): boolean => 'topic' in input && input.topic === name
  const limits = spec.topics
    .filter(({ name }) => !isInput(name))
    .map(({ configs }) => Number(configs?.['max.message.bytes'] ?? defaultTopicBytesMax))
  if (limits.length === 0) return 'the spec has no output topic'
  const limit = Math.max(...limits)
  if (limit > oversizedBytesMax) return `a topic accepts more than ${oversizedBytesMax} bytes`
  const oversized = withFields(record, { _padding: incompressibleText(limit) })
  const configs = { 'max.message.bytes': String(sizeOf(oversized) + defaultTopicBytesMax) }
  const changed = withReplaced(spec, new Map([[record, oversized]]))
  const topics = spec.topics.map(each =>
    isInput(each.name) ? { ...each, configs: { ...each.configs, ...configs } } : each,
  )
  // The application may publish a placeholder instead.
  const expectations = changed.expectations.map(each => ({
    ...each,
    guarantees: each.guarantees.map(({ kind, options }) => ({
      kind,
      options: { allowOthers: true, ...options },
    })),
  }))
  return [
    {
      label: `a record of more than ${limit} bytes`,
      spec: { ...changed, topics, expectations },
      optional: [oversized],
    },
  ]
}

function planUnusualCalls(spec: Spec): InputScenario[] {
  const calls = spec.inputs.flatMap(input => {
    const fields = 'target' in input && 'url' in input.target ? extraFields : extraCommandFields
    return middleCall(spec, input)
      .filter(({ value }) => isStruct(value))
      .map(each => [each, withFields(each, fields)] as const)
  })
  if (calls.length === 0 || matchesJsonText(spec)) return []
  return [
    {
      label: 'an unknown field in a call',
      spec: withReplaced(spec, new Map(calls)),
    },
  ]
}

export function planUnusualRecords(spec: Spec, facts: Facts): InputPlan {
  const fields = matchesJsonText(spec) ? {} : extraFields
  const calls = planUnusualCalls(spec)
  const stream = findStream(spec, facts)
  if (typeof stream === 'string') return calls.length > 0 ? calls : stream
  // Windows, retention and timestamp validation give the time a meaning.
  const keepsTime =
    !isDerived(spec) ||
    stream.entries.some(({ record }) => record.timestamp !== undefined) ||
    spec.topics.some(({ configs = {} }) =>
      /retention\.ms|timestamp/.test(Object.keys(configs).join()),
    )
  const change = ({ record, source }: Entry, timestamp: number): Entry => {
    const { headers: _, ...others } = withFields(record, fields)
    const headerList = [...encodeRecord(record).headers, ...extraHeaders]
    return { source, record: { ...others, headerList, ...(!keepsTime && { timestamp }) } }
  }
  const canRestart = typeof findRestartableStream(spec, facts) !== 'string'
  const [first, rest] = split(stream)
  const scenario = stepped('unusual timestamps, headers and fields', stream, async run => {
    await run.start()
    const latestMs = run.cluster.clock.nowMs() + futureMs
    await run.write(first.map(each => change(each, latestMs)))
    await run.untilProcessed()
    const stepMs = Math.floor(oldestMs / Math.max(1, rest.length - 1))
    const writeRest = (): Promise<void> =>
      run.write(rest.map((each, at) => change(each, latestMs - at * stepMs)))
    await (canRestart ? run.restart(writeRest) : writeRest())
  })
  return [scenario, ...calls]
}

const writeCompressed: NonNullable<InputScenario['write']> = (cluster, topic, records) =>
  withClient(cluster, async client => {
    const boundary = (at: number): number => Math.ceil((at * records.length) / codecs.length)
    for (const [at, compression] of codecs.entries()) {
      const producer = new Producer(client, {
        topic,
        acks: -1,
        compression,
        onDelivery: ({ error }) => {
          if (error !== null) throw new Error(`Cannot write ${compression} to ${topic}: ${error}`)
        },
      })
      await producer.open()
      for (const record of records.slice(boundary(at), boundary(at + 1)))
        await producer.send(
          encodeRecord({ timestamp: cluster.clock.nowMs(), ...record }),
          record.partition,
        )
      await producer.flush()
    }
  })

export const planCompressedInput = (): InputPlan => [
  { label: codecs.join(', '), write: writeCompressed },
]
