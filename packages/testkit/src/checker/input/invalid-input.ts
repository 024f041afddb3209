/** The opt-in faults that add records which the application must get past. */
import { Buffer } from 'node:buffer'
import { assertionError } from '../fault-report.ts'
import type { Facts } from '../plan/fault.ts'
import { encodeRecord, matchesSchemas, type NewRecord } from '../../cluster/records/record.ts'
import { ExactNumber } from '../../cluster/records/exact-json.ts'
import { fingerprint, isStruct } from '../../cluster/records/fingerprint.ts'
import type { SpecRun } from './spec-run.ts'
import {
  edited,
  type InputPlan,
  type InputScenario,
  isCompacted,
  isDerived,
  middleOf,
  middleRecord,
  recordBytesMax,
} from './input-scenario.ts'
import { isOrdered, type PlacedRecord, placeRecords } from '../spec/partitioning.ts'
import { rejectRebalancePerRecord } from './rebalance-loops.ts'
import type { Expectation, Spec } from '../spec/spec-types.ts'
import {
  type Entry,
  findCallStream,
  findRestartableStream,
  findStream,
  stepped,
  type Stream,
} from './stream.ts'

const invalidUtf8 = Buffer.from('\xff\xfe', 'latin1')
const truncated = '{"id":'
const wrongValues = [
  '',
  truncated,
  'null',
  '[]',
  '42',
  '{}',
  '\0',
  Buffer.from('{"note":"\xff"}', 'latin1'),
]
const invalidFieldsMax = 20
/** Exceeds a 16-bit length, as of a TEXT column in MySQL or a line in Go's scanner. */
const longTextLength = 70_000

/** Returns the index of the middle record of the fullest partition, which is inside a batch. */
function midBatchIndex(records: readonly PlacedRecord[]): number {
  const [fullest = []] = [
    ...Map.groupBy(records.keys(), at => records[at]?.partition).values(),
  ].sort((a, b) => b.length - a.length)
  return fullest[middleOf(fullest)] ?? 0
}

const replaceMidBatch = (
  all: readonly PlacedRecord[],
  replace: (record: PlacedRecord) => PlacedRecord[],
): PlacedRecord[] => {
  const index = midBatchIndex(all)
  return all.flatMap((each, at) => (at === index ? replace(each) : [each]))
}

function invalidValuesFor(field: unknown, length: number): unknown[] {
  if (typeof field === 'string') return [null, -1, `${field}\0`, field + 'x'.repeat(length)]
  return typeof field === 'number' || field instanceof ExactNumber
    ? [null, 'text', -1]
    : [null, 'text']
}

/** Returns copies in which one field is missing or invalid. */
function withInvalidFields<Record extends NewRecord>(spec: Spec, record: Record): Record[] {
  const { value } = record
  if (!isStruct(value)) return []
  const names = Object.keys(value).slice(0, invalidFieldsMax)
  // All copies together must fit in one output batch, which is the subject of `large-record`.
  const length = Math.min(longTextLength, Math.floor(recordBytesMax(spec) / 2 / names.length))
  const copies = names.flatMap(name => {
    const { [name]: field, ...others } = value
    return [others, ...invalidValuesFor(field, length).map(each => ({ ...value, [name]: each }))]
  })
  // The application may accept a copy as an update, so the original comes last.
  // No serializer writes a copy that violates the topic's schema.
  return [...copies, value].map(each => ({ ...record, value: each })).filter(matchesSchemas)
}

function planCopies(
  spec: Spec,
  label: string,
  copy: (record: PlacedRecord) => PlacedRecord[],
): InputScenario[] {
  const copied = spec.inputs
    .filter(each => 'topic' in each)
    .flatMap((input): NewRecord[] => {
      const placed = placeRecords(spec, input)
      const at = midBatchIndex(placed)
      return placed
        .slice(at, at + 1)
        .flatMap(copy)
        .flatMap(() => input.records[at] ?? [])
    })
  if (!isDerived(spec) || copied.length === 0) return []
  return [{ ...edited(label, all => replaceMidBatch(all, each => [each, ...copy(each)])), copied }]
}

/** An application may skip the last record without a commit, but must commit the earlier ones. */
async function requireCommits(run: SpecRun, spec: Spec, facts: Facts): Promise<void> {
  const { topic } = run
  const commits =
    facts.commitsAllInput && facts.inputs.some(each => each.name === topic && each.isCommitted)
  const isProcessed = await run.untilProcessed()
  if (!commits) return
  if (!isProcessed && isDerived(spec))
    return run.miss('the output came too late to check the commits')
  await run.note('waiting for commits')
  const isCommitted = (): boolean => run.lag() <= 1
  if (await run.until(isCommitted)) return
  // An application that commits after a number of records commits the remainder when it stops.
  const stream = findRestartableStream(spec, facts)
  if (typeof stream === 'string') return run.miss(`some input stays uncommitted, and ${stream}`)
  await run.restart(async () => {})
  if (isCommitted()) return
  throw assertionError(
    `The commits stalled: even after a graceful stop, the lag on ${topic} is still ${run.lag()}, although the valid records were processed. Mark a skipped record as done, and commit the rest of its batch.`,
  )
}

function planWrongValues(spec: Spec, facts: Facts): InputScenario {
  const label = 'empty, truncated and unexpected values, mid-batch and last'
  // With the same key, a forwarded record would count as the output of the valid one.
  const wrong = (
    record: PlacedRecord,
    name: number | string,
    value: string | Buffer,
  ): PlacedRecord =>
    // Bytes are written without the topic's schemas.
    ({ ...record, key: Buffer.from(`malformed-${name}`), value: Buffer.from(value) })
  const wrongLike = (record: PlacedRecord): PlacedRecord[] => [
    ...wrongValues.map((value, at) => wrong(record, at + 1, value)),
    { ...record, key: invalidUtf8, value: invalidUtf8 },
  ]
  const lastOf = (all: readonly PlacedRecord[]): PlacedRecord[] =>
    all.slice(-1).map(record => wrong(record, 'last', truncated))
  const edit = (all: readonly PlacedRecord[]): PlacedRecord[] => [
    ...replaceMidBatch(all, record => [...wrongLike(record), record]),
    ...lastOf(all),
  ]
  const stream = findStream(spec, facts)
  if (typeof stream === 'string') return edited(label, edit)
  const sources = new Map(stream.entries.map(({ record, source }) => [record, source]))
  return {
    ...edited(label, edit),
    ...stepped(label, stream, async run => {
      await run.write(
        edit([...sources.keys()]).map(record => ({ record, source: sources.get(record) ?? null })),
      )
      await run.start()
      await requireCommits(run, spec, facts)
      rejectRebalancePerRecord(run.cluster, facts, wrongValues.length + 2)
    }),
  }
}

/** A copy may get another output key, and be read from its partition before the original. */
function withoutTopicOrder(spec: Spec): Spec {
  const expectations = spec.expectations.map(each =>
    typeof each.output === 'string'
      ? { ...each, guarantees: each.guarantees.map(withoutOrder) }
      : each,
  )
  return { ...spec, expectations }
}

function planMalformedCalls(spec: Spec): InputScenario[] {
  const input = findCallStream(spec)
  const middle = input && middleRecord(input)
  if (input === undefined || middle === undefined) return []
  const inserted = (label: string, records: readonly NewRecord[]): InputScenario => ({
    label,
    afterCall: async (run, record) => {
      if (record === middle) await run.sendInvalid(input, records)
    },
  })
  // A command accepts only text.
  const values = [...wrongValues, invalidUtf8].filter(
    value => 'url' in input.target || typeof value === 'string',
  )
  const wrong = inserted(
    'calls with empty, truncated and unexpected values',
    values.map(value => ({ value })),
  )
  const copies = isDerived(spec) ? withInvalidFields(spec, middle) : []
  if (copies.length === 0) return [wrong]
  return [
    wrong,
    {
      ...inserted('calls with a missing field or an invalid one', copies),
      copied: copies.map(() => middle),
      spec: withoutTopicOrder(spec),
    },
  ]
}

export function planMalformedInput(spec: Spec, facts: Facts): InputPlan {
  const calls = planMalformedCalls(spec)
  if (!spec.inputs.some(each => 'topic' in each))
    return calls.length > 0 ? calls : 'no input is a topic, or has several calls that cause output'
  const allowsOtherKeys =
    !spec.expectations.some(isOrdered) &&
    !spec.inputs.some(each => 'topic' in each && isCompacted(spec, each.topic))
  const withOtherKeys = (record: PlacedRecord): PlacedRecord[] => [
    { value: encodeRecord(record).value, partition: record.partition },
    { ...record, key: invalidUtf8 },
    record,
  ]
  return [
    planWrongValues(spec, facts),
    ...planCopies(spec, 'copies with a missing field or an invalid one, mid-batch', record =>
      withInvalidFields(spec, record),
    ).map(each => ({ ...each, spec: withoutTopicOrder(spec) })),
    ...(allowsOtherKeys
      ? planCopies(spec, 'copies with a missing or binary key, mid-batch', withOtherKeys)
      : []),
    ...calls,
  ]
}

type Check = Expectation['guarantees'][number]

const withoutOrder = ({ kind, options: { key: _, ...options } }: Check): Check => ({
  kind: kind === 'orderedByKey' ? 'atLeastOnce' : kind,
  options,
})

/** A tombstone before the first record of a key has a valid key, and deletes no expected state. */
function firstOfEachKey({ entries }: Stream): Entry[] {
  const byKey = Map.groupBy(entries, ({ record: { key } }, at) => (key ? fingerprint(key) : at))
  return [...byKey.values()].flatMap(each => each.slice(0, 1))
}

export function planTombstones(spec: Spec, facts: Facts): InputPlan {
  const stream = findStream(spec, facts)
  if (typeof stream === 'string' || !isDerived(spec)) return []
  const { entries } = stream
  const candidates = firstOfEachKey(stream)
  // A forwarded tombstone can pass for the output of its key, so another key should follow.
  const [last] = candidates.splice(candidates.length > 2 ? -2 : -1)
  const middle = candidates[midBatchIndex(candidates.map(({ record }) => record))]
  if (last === undefined || middle === undefined) return []
  const tombstoneOf = ({ record }: Entry): Entry => ({
    record: { ...record, value: null },
    source: null,
  })
  const first = entries.slice(0, entries.indexOf(last))
  const scenario = stepped('mid-batch and last in a partition', stream, async run => {
    await run.write([
      ...first.toSpliced(first.indexOf(middle), 0, tombstoneOf(middle)),
      tombstoneOf(last),
    ])
    await run.start()
    await requireCommits(run, spec, facts)
    await run.write(entries.slice(first.length))
  })
  return [{ ...scenario, copied: [middle, last].flatMap(({ source }) => source ?? []) }]
}
