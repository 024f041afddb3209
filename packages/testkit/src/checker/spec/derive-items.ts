/** Derives the expected output from the input, as `where` and `match` describe it. */
import { Buffer } from 'node:buffer'
import { parseContent, type NewRecord } from '../../cluster/records/record.ts'
import {
  ExactNumber,
  parseExactJson,
  stringifyExactJson,
} from '../../cluster/records/exact-json.ts'
import { fingerprint, isStruct, type Struct } from '../../cluster/records/fingerprint.ts'
import { splitPath, withField } from '../../cluster/records/pattern-index.ts'
import { readContent, readJson } from './read-values.ts'
import { describeChoices, type SpecNode } from './spec-node.ts'
import type { Expectation, Input, Spec } from './spec-types.ts'

interface Candidate {
  readonly source: NewRecord
  /** The record's fields, and its `topic`. */
  readonly fields: Struct
}

interface Mapping {
  readonly node: SpecNode
  readonly outputPath: string
  readonly inputPath: string
}

const isContentPath = (path: string): boolean => /^(key|value|topic|headers\..+)$/.test(path)

/** JSON that the spec gives as text has fields too. */
export const parsed = (value: unknown): unknown =>
  typeof value === 'string' ? parseContent(Buffer.from(value), parseExactJson) : value

export const fieldAt = (item: unknown, path: string): unknown =>
  splitPath(path).reduce((value, name) => {
    const parent = Object(parsed(value)) as Struct
    return Object.hasOwn(parent, name) ? parent[name] : undefined
  }, item)

export function pathsOf(value: unknown): string[] {
  const struct = parsed(value)
  return Object.entries(isStruct(struct) ? struct : {}).flatMap(([name, field]) => [
    name,
    ...pathsOf(field).map(path => `${name}.${path}`),
  ])
}

export const areDistinct = (values: readonly unknown[]): boolean =>
  values.every(value => value !== undefined && value !== null) &&
  new Set(values.map(fingerprint)).size === values.length

function select(candidates: readonly Candidate[], condition: SpecNode): Candidate[] {
  const path = condition.name
  const read = isContentPath(path) ? readContent : readJson
  const accepted = new Set(condition.oneOrMore().map(each => fingerprint(read(each, null))))
  const selected = candidates.filter(({ fields }) =>
    accepted.has(fingerprint(fieldAt(fields, path) ?? null)),
  )
  if (selected.length > 0) return selected
  const paths = [...new Set(candidates.flatMap(({ fields }) => pathsOf(fields)))]
  return condition.fail(
    paths.includes(path)
      ? `no input record has this ${path}, so nothing would be checked.`
      : `no input record has ${path}. ${describeChoices(path, paths)}`,
  )
}

const readMappings = (match: SpecNode): Mapping[] =>
  match.kind === 'mapping'
    ? match.entries().map(node => ({ node, outputPath: node.name, inputPath: node.text() }))
    : match.oneOrMore().map(node => ({ node, outputPath: node.text(), inputPath: node.text() }))

export function checkRecordPath(node: SpecNode, path: string): void {
  if (/^((key|value)(\..+)?|headers\..+|partition|timestamp)$/.test(path)) return
  const choices = ['key', 'value', 'value.FIELD', 'headers.NAME', 'partition', 'timestamp']
  node.fail(`a record has no "${path}". ${describeChoices(path, choices)}`)
}

function mapRecord(
  fieldsFor: (outputPath: string) => Struct,
  mappings: readonly Mapping[],
  isTopic: boolean,
): unknown {
  return mappings.reduce<unknown>((item, { node, outputPath, inputPath }) => {
    const fields = fieldsFor(outputPath)
    const value = fieldAt(fields, inputPath)
    if (value === undefined)
      node.fail(
        `the input record ${stringifyExactJson(fields).slice(0, 200)} has no ${inputPath}. ${describeChoices(inputPath, pathsOf(fields))}`,
      )
    const isScalar = typeof value !== 'object' || value instanceof ExactNumber
    const isLine = !isTopic && outputPath === 'line'
    const needsText = isLine || (isTopic && isScalar && isContentPath(outputPath))
    const field = needsText && typeof value !== 'string' ? stringifyExactJson(value) : value
    return withField(item, splitPath(outputPath), field)
  }, {})
}

export function deriveItems(
  node: SpecNode,
  { topic, where, match }: Partial<Record<'topic' | 'where' | 'match', SpecNode>>,
  inputs: readonly Input[],
  schemas: Spec['schemas'],
): Expectation['items'] {
  const all: Candidate[] = inputs.flatMap(input =>
    input.records.map(source => ({
      source,
      fields: { ...source, ...('topic' in input && { topic: input.topic }) },
    })),
  )
  if (all.length === 0)
    node.fail(`the spec needs input, or expect must list its ${topic ? 'records' : 'items'}.`)
  const selected = (where?.entries() ?? []).reduce(select, all)
  if (topic !== undefined && selected.some(({ fields }) => fields['topic'] === topic.text()))
    topic.fail('the input is written to this topic, so it would pass without the application.')
  if (topic === undefined && match === undefined)
    node.fail('expect needs items, or a match such as { order_id: value.id } or { line: key }.')
  const path = areDistinct(selected.map(({ source }) => source.key)) ? 'key' : 'value'
  const mappings = match ? readMappings(match) : [{ node, outputPath: path, inputPath: path }]
  if (topic !== undefined) for (const each of mappings) checkRecordPath(each.node, each.outputPath)
  // Only decoded output has the decoder's notation. Other output is expected as the spec writes it.
  const decodedParts = (topic && schemas.get(topic.text())?.parts) ?? []
  return selected.map(({ source, fields }) => {
    const input = decodedParts.length > 0 ? schemas.get(String(fields['topic'])) : undefined
    const canonical = { ...fields, ...input?.canonicalize(source) }
    const fieldsFor = (outputPath: string): Struct =>
      decodedParts.some(([part]) => part === splitPath(outputPath)[0]) ? canonical : fields
    return { item: mapRecord(fieldsFor, mappings, topic !== undefined), source }
  })
}
