/**
 * The JSON Schema compatibility rules. They give the same results as Confluent's registry, so that
 * a schema tested against this registry behaves the same on that one. Like that registry, they
 * compare keyword by keyword, and ignore changes inside `if`, `then`, `else`, `contains`,
 * `propertyNames` and `patternProperties`. A `Shape` is one constraint of a schema: a type, a
 * keyword such as `enum`, or a combination of other shapes.
 */
import { compareCombinations } from './combination-rules.ts'
import { compareArrays, compareObjects } from './container-rules.ts'
import { boundKeywords, isLowerBound } from './keywords.ts'
import { reportConstraint, type RuleContext } from './rule-context.ts'
import type { SchemaNode } from './schema-node.ts'
import { describeShape, type Shape } from './shapes.ts'
import { compareNumbers, excerpt, isMultipleOf } from './values.ts'

export function applyRules(context: RuleContext, writer: Shape, reader: Shape): void {
  if (writer.kind === 'false' || reader.kind === 'true') return
  // Kafka Connect has written decimals both as strings and as numbers, so allow that type change.
  const isConnectBytes = [writer, reader].every(
    ({ node }) => node.string('connect.type') === 'bytes',
  )
  if (isConnectBytes && writer.kind !== reader.kind) return
  if (writer.parts !== undefined || reader.parts !== undefined)
    compareCombinations(context, writer, reader)
  else if (writer.kind === reader.kind || (writer.kind === 'integer' && reader.kind === 'number'))
    compareKeywords(
      context,
      reader.kind === 'integer' ? 'number' : reader.kind,
      writer.node,
      reader.node,
    )
  else
    context.report((writerName, readerName) => ({
      problem:
        `${writerName} has ${describeShape(writer)}, ` +
        `but ${readerName} has ${describeShape(reader)}`,
      readerFix: `keep ${describeShape(writer)}, or accept both with "anyOf"`,
      writerFix: `keep ${describeShape(reader)}`,
    }))
}

function compareKeywords(
  context: RuleContext,
  kind: string,
  writer: SchemaNode,
  reader: SchemaNode,
): void {
  const keywords = [...(boundKeywords[kind] ?? []), ...(otherConstraints[kind] ?? [])]
  for (const keyword of keywords) {
    const required = reader.keywords.get(keyword)
    if (required === undefined || isImplied(context, keyword, writer, reader)) continue
    const written = writer.keywords.get(keyword)
    if (written === undefined) reportConstraint(context, () => `"${keyword}": ${excerpt(required)}`)
    else
      context.report((writerName, readerName) => ({
        problem:
          `"${keyword}" is ${excerpt(written)} in ${writerName}, ` +
          `but ${excerpt(required)} in ${readerName}`,
        readerFix: `keep "${keyword}": ${excerpt(written)}, or remove the constraint`,
        writerFix: `keep "${keyword}": ${excerpt(required)}`,
      }))
  }
  if (kind === 'object') compareObjects(context, writer, reader)
  else if (kind === 'array') compareArrays(context, writer, reader)
  else if (kind === 'enum' || kind === 'const') compareValues(context, kind, writer, reader)
  else if (kind === 'not') compareExclusions(context, writer, reader)
}

/** By type, the constraints other than `boundKeywords` that have a scalar value. */
const otherConstraints: Readonly<Record<string, readonly string[]>> = {
  string: ['pattern'],
  number: ['multipleOf'],
  array: ['uniqueItems', 'minContains', 'maxContains'],
}

/** Whether the writer's constraint is at least as strict as the reader's. */
function isImplied(
  context: RuleContext,
  keyword: string,
  writer: SchemaNode,
  reader: SchemaNode,
): boolean {
  if (keyword === 'pattern') return writer.string(keyword) === reader.string(keyword)
  if (keyword === 'uniqueItems')
    return writer.keywords.get(keyword) === true || reader.keywords.get(keyword) === false
  const written = writer.number(keyword)
  const required = reader.number(keyword)
  if (written === undefined || required === undefined) return required === undefined
  context.budget.spend(written.text.length + required.text.length)
  if (keyword === 'multipleOf') return isMultipleOf(written, required)
  return compareNumbers(written, required) * (isLowerBound(keyword) ? 1 : -1) >= 0
}

function compareValues(
  context: RuleContext,
  keyword: 'enum' | 'const',
  writer: SchemaNode,
  reader: SchemaNode,
): void {
  const { budget } = context
  const accepted = new Set(reader.allowedValues(keyword)?.map(value => budget.keyOf(value)))
  const missing =
    writer.allowedValues(keyword)?.filter(value => !accepted.has(budget.keyOf(value))) ?? []
  if (missing.length === 0) return
  context.report((writerName, readerName) => ({
    problem: `${writerName} allows the values ${excerpt(missing)}, but ${readerName} does not`,
    readerFix: `keep the old values in "${keyword}"`,
    writerFix: `use only the old values in "${keyword}"`,
  }))
}

function compareExclusions(context: RuleContext, writer: SchemaNode, reader: SchemaNode): void {
  const neverWritten = writer.schema('not')
  const rejected = reader.schema('not')
  if (!neverWritten || !rejected || context.isCompatible(rejected, neverWritten)) return
  context.report((writerName, readerName) => ({
    problem: `"not" in ${readerName} excludes values that ${writerName} allows`,
    readerFix: 'restore or narrow the schema in "not"',
    writerFix: 'restore or widen the schema in "not"',
  }))
}
