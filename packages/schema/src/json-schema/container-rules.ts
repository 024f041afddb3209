/**
 * JSON Schema compatibility rules for the members of objects and arrays. The reader's schema must
 * accept all data that the writer's schema allows.
 */
import { stepCosts } from './budget.ts'
import { reportConstraint, type RuleContext } from './rule-context.ts'
import { type SchemaNode, countMembers } from './schema-node.ts'
import { excerpt, propertySegment } from './values.ts'

const memberKeywords = [
  'properties',
  'required',
  'dependencies',
  'dependentRequired',
  'dependentSchemas',
]

/** The schema `true` is equivalent to omitting the keyword. */
const unlessTrue = (node: SchemaNode | undefined): SchemaNode | undefined =>
  node?.json === true ? undefined : node

export function compareObjects(context: RuleContext, writer: SchemaNode, reader: SchemaNode): void {
  context.budget.spend(
    stepCosts.visit * (countMembers(writer, memberKeywords) + countMembers(reader, memberKeywords)),
  )
  const names = [writer, reader].flatMap(node => [...node.namedSchemas('properties').keys()])
  for (const name of new Set(names)) compareProperty(context, name, writer, reader)
  compareRequired(context, writer, reader)
  compareDependencies(context, writer, reader)
  for (const keyword of ['additionalProperties', 'unevaluatedProperties']) {
    const written = unlessTrue(writer.schema(keyword))
    const accepted = unlessTrue(reader.schema(keyword))
    if (accepted === undefined || written?.json === false) continue
    if (written !== undefined && accepted.json !== false) context.compare(written, accepted, '.*')
    else if (!context.isLenient)
      reportConstraint(context, () => `"${keyword}": ${excerpt(accepted.json)}`)
  }
}

/** Returns undefined if the object accepts any value for the property. */
function propertySchema(
  context: RuleContext,
  object: SchemaNode,
  name: string,
): SchemaNode | undefined {
  const declared = object.namedSchemas('properties').get(name)
  if (declared !== undefined) return declared
  for (const [pattern, schema] of object.namedSchemas('patternProperties'))
    if (context.budget.matches(pattern, name)) return schema
  return unlessTrue(object.schema('additionalProperties') ?? object.schema('unevaluatedProperties'))
}

/** Confluent's registry treats an object with patterns as closed to names that match none. */
const hasPatterns = (object: SchemaNode): boolean =>
  object.namedSchemas('patternProperties').size > 0

function compareProperty(
  context: RuleContext,
  name: string,
  writer: SchemaNode,
  reader: SchemaNode,
): void {
  const segment = propertySegment(name)
  const written = propertySchema(context, writer, name)
  const accepted = propertySchema(context, reader, name)
  if (written?.json === false) return
  const isReaderClosed = accepted === undefined ? hasPatterns(reader) : accepted.json === false
  if (isReaderClosed && !reader.namedSchemas('properties').has(name)) {
    if (context.isLenient) return
    context.report((writerName, readerName) => ({
      segment,
      problem:
        `${writerName} has the property ${excerpt(name)}, but ${readerName} does not, ` +
        'and restricts additional properties',
      readerFix: 'keep the property as an optional one, or allow all additional properties',
      writerFix: 'remove the property, or set the compatibility level to BACKWARD',
    }))
    return
  }
  if (accepted === undefined || context.shapes.of(accepted).kind === 'true') return
  if (written !== undefined) context.compare(written, accepted, segment)
  else if (!context.isLenient && !hasPatterns(writer))
    context.report((writerName, readerName) => ({
      segment,
      problem:
        `only ${readerName} declares the property ${excerpt(name)}, and the object is open in ` +
        `${writerName} (it has no "additionalProperties": false), so its records may contain ` +
        'that property with any type',
      readerFix:
        'set "compatibilityPolicy": "LENIENT" in the config of the subject, or start a new ' +
        'subject whose objects have "additionalProperties": false',
      writerFix: 'keep the property, or set "additionalProperties": false',
    }))
}

function compareRequired(context: RuleContext, writer: SchemaNode, reader: SchemaNode): void {
  const guaranteed = new Set(writer.strings('required'))
  for (const name of new Set(reader.strings('required'))) {
    const property = reader.namedSchemas('properties').get(name)
    if (property === undefined || property.keywords.has('default') || guaranteed.has(name)) continue
    context.report((writerName, readerName) => ({
      segment: propertySegment(name),
      problem: `${readerName} requires the property ${excerpt(name)}, but ${writerName} does not`,
      readerFix: 'remove the property from "required", or give it a default',
      writerFix: 'keep the property in "required"',
    }))
  }
}

function compareDependencies(context: RuleContext, writer: SchemaNode, reader: SchemaNode): void {
  const writtenNames = Map.groupBy(writer.dependentRequired(), ([name]) => name)
  for (const [name, required] of reader.dependentRequired()) {
    const guaranteed = new Set(writtenNames.get(name)?.flatMap(([, names]) => names))
    const missing = required.filter(other => !guaranteed.has(other))
    if (missing.length > 0)
      reportConstraint(context, () => `a dependency of ${excerpt(name)} on ${excerpt(missing)}`)
  }
  const writtenSchemas = new Map(writer.dependentSchemas())
  for (const [name, accepted] of new Map(reader.dependentSchemas())) {
    const written = writtenSchemas.get(name)
    if (written !== undefined) context.compare(written, accepted)
    else reportConstraint(context, () => `a dependent schema for ${excerpt(name)}`)
  }
}

/** Confluent's registry compares `additionalItems` even without a tuple, where it has no effect. */
const itemSchema = (array: SchemaNode, index: number): SchemaNode | undefined =>
  array.tuple()[index] ??
  array.schema('items') ??
  array.schema('additionalItems') ??
  array.schema('unevaluatedItems')

export function compareArrays(context: RuleContext, writer: SchemaNode, reader: SchemaNode): void {
  const tupleLength = Math.max(writer.tuple().length, reader.tuple().length)
  context.budget.spend(stepCosts.visit * tupleLength)
  // The position after the longer tuple represents all remaining items.
  for (let index = 0; index <= tupleLength; index++) {
    const written = itemSchema(writer, index)
    const accepted = itemSchema(reader, index)
    if (accepted === undefined || context.shapes.of(accepted).kind === 'true') continue
    const segment = index < tupleLength ? `[${index}]` : '[*]'
    if (written !== undefined) context.compare(written, accepted, segment)
    else
      reportConstraint(
        context,
        () => `the schema ${excerpt(accepted.json)} for the items at ${segment}`,
      )
  }
}
