/** The opt-in faults whose records are valid, but unlike those of the spec. */
import { Producer } from '@trimaran/client'
import type { Usage } from '../faults/scenario.ts'
import { encodeRecord, type Seed } from '../record.ts'
import { isStruct, type Struct } from '../records/fingerprint.ts'
import { fieldAt } from './derive-items.ts'
import { withClient } from './input-admin.ts'
import {
  type InputPlan,
  type InputScenario,
  isDerived,
  middleOf,
  recordBytesMax,
  sizeOf,
} from './input-scenario.ts'
import type { Input, Spec } from './spec-types.ts'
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

const withFields = <Record extends Seed>(record: Record, fields: Struct): Record =>
  isStruct(record.value) ? { ...record, value: { ...record.value, ...fields } } : record

/** Returns a spec that expects the same output from the replaced records. */
const withReplaced = (spec: Spec, replaced: ReadonlyMap<Seed | null, Seed>): Spec => ({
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
function middleCall(spec: Spec, input: Input): Seed[] {
  const { records } = input
  const mayBeRejected =
    'target' in input && 'url' in input.target && isDerived(spec) && records.length > 1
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
    .filter(({ value }) => isStruct(value))
  if (records.length === 0) return 'no value in the middle of a topic or HTTP input can be padded'
  const bytes = Math.floor(largeShare * recordBytesMax(spec))
  const pad = (record: Seed): Seed =>
    withFields(record, { _padding: 'x'.repeat(Math.max(0, bytes - sizeOf(record))) })
  return [
    {
      scenario: { label: `records of ${bytes} bytes, mid-stream`, trigger: 'accepted' },
      spec: withReplaced(spec, new Map(records.map(each => [each, pad(each)]))),
    },
  ]
}

function planUnusualCalls(spec: Spec, fields: Struct): InputScenario[] {
  const calls = spec.inputs
    .flatMap(each => middleCall(spec, each))
    .filter(({ value }) => isStruct(value))
  if (calls.length === 0 || matchesJsonText(spec)) return []
  return [
    {
      scenario: { label: 'an unknown field in a call', trigger: 'accepted' },
      spec: withReplaced(spec, new Map(calls.map(each => [each, withFields(each, fields)]))),
    },
  ]
}

export function planUnusualRecords(spec: Spec, usage: Usage): InputPlan {
  const fields = matchesJsonText(spec) ? {} : extraFields
  const calls = planUnusualCalls(spec, fields)
  const stream = findStream(spec, usage)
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
  const canRestart = typeof findRestartableStream(spec, usage) !== 'string'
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
  { scenario: { label: codecs.join(', '), trigger: 'accepted' }, write: writeCompressed },
]
