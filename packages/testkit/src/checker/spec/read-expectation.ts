/** Reads an entry of a spec's `expect`. */
import type { NewTopicOptions } from '../../cluster/options.ts'
import type { NewRecord } from '../../cluster/records/record.ts'
import { fingerprint } from '../../cluster/records/fingerprint.ts'
import { Guarantee, outputForm } from '../assertions/guarantees.ts'
import { isCompacted } from '../input/input-scenario.ts'
import { areDistinct, checkRecordPath, deriveItems, fieldAt } from './derive-items.ts'
import { repeatsKey } from './partitioning.ts'
import {
  readCommand,
  readContent,
  readDuration,
  readJson,
  readMapping,
  readRecord,
  readRepeated,
  readTopicName,
  topicRecordFields,
} from './read-values.ts'
import type { SpecNode } from './spec-node.ts'
import type { Expectation, Input, Spec } from './spec-types.ts'

const kinds = {
  'at-least-once': 'atLeastOnce',
  'exactly-once': 'exactlyOnce',
  'ordered-by-key': 'orderedByKey',
  'final-values': 'finalValues',
} as const
const guaranteeNames = Object.keys(kinds) as (keyof typeof kinds)[]
const fieldNames = [
  'topic',
  'command',
  'guarantee',
  'match',
  'where',
  'records',
  'items',
  'key',
  'history',
  'partitioner',
  'allowOthers',
  'timeoutMs',
] as const

type Fields = Partial<Record<(typeof fieldNames)[number], SpecNode>>

const isLine = (item: unknown): boolean => Object.keys(item as object).join() === 'line'

/** Without `$n`, the `count` of an effect is a column like any other. */
const isNumbered = (entry: SpecNode): boolean =>
  areDistinct([readJson(entry, 1), readJson(entry, 2)])

function readEffect(entry: SpecNode, n: number | null): unknown {
  if (entry.kind !== 'mapping') return { line: entry.text() }
  const fields = entry.entries().filter(({ name }) => n === null || name !== 'count')
  const item = readMapping(fields, field => readJson(field, n))
  return isLine(item) ? readMapping(fields, field => readContent(field, n)) : item
}

function readItems(
  node: SpecNode,
  fields: Fields,
  inputs: readonly Input[],
  schemas: Spec['schemas'],
): Expectation['items'] {
  const { topic, command, records, items, match, where } = fields
  if (topic !== undefined) items?.fail('a topic has records instead of items.')
  if (command !== undefined) records?.fail('a command has items instead of records.')
  const list = records ?? items
  if (list === undefined) return deriveItems(node, fields, inputs, schemas)
  list.excludes(match, where)
  const listed =
    list === records
      ? readRepeated(list, (entry, n) => readRecord(entry, n, topicRecordFields))
      : readRepeated(list, readEffect, isNumbered)
  return listed.map(item => ({ item, source: null }))
}

function readKeySource(
  guarantee: SpecNode,
  { key, topic }: Fields,
  items: Expectation['items'],
): 'input' | 'output' {
  const keys = items.map(({ item }) => fieldAt(item, key?.text() ?? 'key'))
  if (areDistinct(keys))
    guarantee.fail('ordered-by-key would check no order, because no two records share a key.')
  if (key !== undefined || !keys.includes(undefined)) return 'output'
  if (repeatsKey(items.map(({ source }) => source))) return 'input'
  if (topic !== undefined) return 'output'
  return guarantee.fail(
    'ordered-by-key needs a key for each effect. Name its field, as in key: account_id, or use match with input records that share keys.',
  )
}

/** The item of a key's last input record. It has no source, because faults must not skip any. */
function lastOfEachKey(
  match: SpecNode,
  path: string,
  items: Expectation['items'],
  inputs: readonly Input[],
): Expectation['items'] {
  const topics = new Map<NewRecord | null, string>(
    inputs.flatMap(input =>
      'topic' in input ? input.records.map(each => [each, input.topic]) : [],
    ),
  )
  // Calls are sent one after another, and a record without a key may be in any partition.
  const sequenceOf = ({ source }: (typeof items)[number], at: number): string =>
    topics.has(source)
      ? fingerprint([topics.get(source), source?.partition ?? [source?.key ?? at]])
      : 'calls'
  const byKey = Map.groupBy(items, ({ item }) => fingerprint(fieldAt(item, path)))
  return [...byKey].map(([key, all]) => {
    if (new Set(all.map(sequenceOf)).size > 1)
      match.fail(
        `the input records for ${path} ${key} have no order, as they may be in different topics or partitions.`,
      )
    return { item: all.at(-1)?.item, source: null }
  })
}

/** The records of a compacted topic are the latest ones of their keys. */
function checksChangelog(fields: Fields, expected: unknown[], topic: NewTopicOptions): boolean {
  const listsTable =
    fields.records !== undefined &&
    isCompacted({ topics: [topic] }, topic.name) &&
    areDistinct(expected.map(item => fieldAt(item, 'key'))) &&
    expected.every(item => fieldAt(item, 'value') !== undefined)
  if (listsTable && fields.allowOthers?.boolean() === true)
    fields.allowOthers.fail(
      'allowOthers would also accept a later, wrong value of a listed key in this compacted topic. Use guarantee: final-values.',
    )
  return listsTable
}

export function readExpectation(
  node: SpecNode,
  inputs: readonly Input[],
  topicNamed: (name: string) => NewTopicOptions,
  schemas: Spec['schemas'],
): Expectation {
  const fields = node.fields(fieldNames)
  const { topic, command, guarantee, key, allowOthers, timeoutMs } = fields
  const output = node.exactlyOne({ topic, command })
  if (guarantee === undefined)
    return node.fail(`expect needs a guarantee. Valid choices: ${guaranteeNames.join(', ')}.`)
  const selected = guarantee.oneOrMore().map(each => kinds[each.choice(guaranteeNames)])
  const isFinal = selected.includes('finalValues')
  if (isFinal && selected.length > 1)
    guarantee.fail('final-values cannot be combined. Put the other guarantees in another entry.')
  if (isFinal && !(fields.match ?? fields.records ?? fields.items))
    guarantee.fail('final-values needs records, items, or a match such as [key, value].')
  const canonicalize = topic && schemas.get(topic.text())?.canonicalize
  const all = readItems(node, fields, inputs, schemas).map(({ item, source }) => ({
    item: canonicalize?.(item as NewRecord) ?? item,
    source,
  }))
  const keyOption = key && { key: key.nonEmptyText() }
  const items =
    isFinal && fields.match ? lastOfEachKey(fields.match, key?.text() ?? 'key', all, inputs) : all
  const expected = items.map(({ item }) => item)
  const origin = fields.match ?? fields.records ?? fields.items ?? node
  if (key !== undefined && output === topic) checkRecordPath(key, key.text())
  origin.validate(
    () =>
      new Guarantee(
        isFinal ? 'finalValues' : 'atLeastOnce',
        expected,
        { ...keyOption },
        output === topic,
      ),
  )
  const isChangelog =
    selected.join() === 'exactlyOnce' &&
    output === topic &&
    checksChangelog(fields, expected, topicNamed(output.nonEmptyText()))
  const isOrdered = selected.includes('orderedByKey')
  if (!isOrdered && !isFinal) key?.fail('key applies only to ordered-by-key and final-values.')
  const listsRows = isFinal && output === command
  if (!listsRows) fields.history?.fail('history applies only to the final-values of a command.')
  if (output !== topic) fields.partitioner?.fail('partitioner applies only to a topic.')
  return {
    partitioner: fields.partitioner?.choice(['java'] as const),
    usesInputKey: isOrdered && readKeySource(guarantee, fields, items) === 'input',
    output:
      output === topic
        ? readTopicName(output)
        : { command: readCommand(output), format: expected.every(isLine) ? 'lines' : 'json' },
    guarantees: selected.map(kind => ({
      kind: isChangelog ? 'finalValues' : kind,
      options: {
        ...(allowOthers && { allowOthers: allowOthers.boolean() }),
        ...(timeoutMs && { timeoutMs: readDuration(timeoutMs) }),
        ...((kind === 'orderedByKey' || isFinal) && keyOption),
        ...(isChangelog && { [outputForm]: 'changelog' as const }),
        ...(listsRows && !fields.history?.boolean() && { [outputForm]: 'table' as const }),
      },
    })),
    items,
  }
}
