/** Reads the kinds of values that several parts of a spec share. */
import { internalTopics, topicNameError } from '@trimaran/broker'
import { formatNumber } from '@trimaran/common/tool'
import {
  encodeRecord,
  recordFields,
  type NewRecord,
  serializer,
} from '../../cluster/records/record.ts'
import { numberAsWritten } from '../../cluster/records/exact-json.ts'
import { recordFromJson } from '../../cluster/records/json-record.ts'
import type { SpecNode } from './spec-node.ts'
import type { CommandLine } from './spec-types.ts'
import { expandVariables } from './variables.ts'

/** Every scenario writes all records again, and each check reads the whole output. */
export const recordsMax = 100_000
const dayMs = 86_400_000

/** The value of `$n`, or null outside an entry with `count`. */
type Position = number | null

const numbered = (text: string, n: Position): string =>
  n === null ? text : expandVariables(text, { n: String(n) })

export const readMapping = <T>(
  entries: readonly SpecNode[],
  read: (entry: SpecNode) => T,
): Record<string, T> => Object.fromEntries(entries.map(entry => [entry.name, read(entry)]))

export function readJson(node: SpecNode, n: Position): unknown {
  switch (node.kind) {
    case 'mapping':
      return readMapping(node.entries(), entry => readJson(entry, n))
    case 'list':
      return node.items().map(item => readJson(item, n))
    case 'null':
      return null
    case 'boolean':
      return node.boolean()
    case 'number':
      return numberAsWritten(node.text())
    case 'text':
      return n !== null && node.text() === '$n' ? n : numbered(node.text(), n)
  }
}

/** A key, value or header has no type, so a scalar is stored as it was written. */
export const readContent = (node: SpecNode, n: Position): unknown =>
  ['mapping', 'list', 'null'].includes(node.kind) ? readJson(node, n) : numbered(node.text(), n)

/** Reads each entry of a list `count` times, or once. */
export function readRepeated<T>(
  list: SpecNode,
  read: (entry: SpecNode, n: Position) => T,
  mayRepeat = (_: SpecNode): boolean => true,
): T[] {
  const results: T[] = []
  for (const entry of list.oneOrMore()) {
    const fields = entry.kind === 'mapping' && mayRepeat(entry) ? entry.entries() : []
    const count = fields.find(({ name }) => name === 'count')?.integer(1, recordsMax)
    const end = results.length + (count ?? 1)
    if (end > recordsMax)
      entry.fail(`${list.name} has more than ${formatNumber(recordsMax)} entries.`)
    while (results.length < end)
      results.push(read(entry, count === undefined ? null : results.length + 1))
  }
  return results
}

export const topicRecordFields = [...recordFields, 'keyBase64', 'valueBase64']

function readRecordField(field: SpecNode, n: Position): unknown {
  const readContents = (node: SpecNode): unknown =>
    readMapping(node.entries(), each => readContent(each, n))
  if (field.name === 'headers') return readContents(field)
  if (field.name === 'headerList') return field.items().map(readContents)
  return ['partition', 'timestamp'].includes(field.name)
    ? readJson(field, n)
    : readContent(field, n)
}

export function readRecord(
  entry: SpecNode,
  n: Position,
  names: readonly string[],
  serialize?: (record: NewRecord) => NewRecord,
): NewRecord {
  const { count: _, ...given } = entry.fields([...names, 'count'])
  const fields = Object.values(given).filter(field => field !== undefined)
  if (fields.length === 0) entry.fail(`a record needs one of: ${names.join(', ')}.`)
  const json = readMapping(fields, field => readRecordField(field, n))
  const record = entry.validate(() => recordFromJson(json, 'record'))
  return withSerializer(entry, record, serialize)
}

/** Fails at `node` if the record cannot be encoded. */
export function withSerializer(
  node: SpecNode,
  given: NewRecord,
  serialize?: (record: NewRecord) => NewRecord,
): NewRecord {
  const record = { ...given, ...(serialize && { [serializer]: serialize }) }
  node.validate(() => encodeRecord(record))
  return record
}

export const readDuration = (node: SpecNode): number => node.integer(1, dayMs)

export function readCommand(node: SpecNode): CommandLine {
  if (node.kind !== 'list') return node.nonEmptyText()
  return node.oneOrMore().map((word, at) => (at === 0 ? word.nonEmptyText() : word.text()))
}

export function readTopicName(node: SpecNode, name = node.text()): string {
  const problem = internalTopics.has(name) ? `'${name}' is an internal topic` : topicNameError(name)
  return problem === null ? name : node.fail(`invalid topic name: ${problem}.`)
}

/** `variables` are samples, because each scenario has its own. */
export function readUrl(node: SpecNode, variables: Readonly<Record<string, string>>): string {
  const url = URL.parse(expandVariables(node.text(), variables))
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return node.text()
  return node.fail(`"${node.text()}" is not a URL such as http://127.0.0.1:$PORT/orders.`)
}
