/** The parts of a schema that determine its ID and GUID. */
import { createHash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'

export type JsonObject = Readonly<Record<string, unknown>>

export const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export interface Reference {
  readonly name: string
  readonly subject: string
  readonly version: number
}

export const isReference = (value: unknown): value is Reference =>
  isObject(value) &&
  typeof value['name'] === 'string' &&
  typeof value['subject'] === 'string' &&
  Number.isInteger(value['version'])

export interface SchemaContent {
  /** Another registry may have stored a type that this one cannot parse. */
  readonly schemaType: string
  readonly references: readonly Reference[]
  readonly metadata: JsonObject | undefined
  readonly ruleSet: JsonObject | undefined
  readonly schema: string
}

export interface SchemaVersion extends SchemaContent {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly guid: string
  /** The GUID before its references moved to an archive subject. Records may still carry it. */
  readonly originalGuid?: string | undefined
  /** A soft-deleted version is hidden, but its ID still resolves. */
  isDeleted: boolean
}

export const isSameSchema = (a: SchemaContent, b: SchemaContent): boolean =>
  a.schema === b.schema &&
  a.schemaType === b.schemaType &&
  isDeepStrictEqual(a.references, b.references)

export const isSameContent = (a: SchemaContent, b: SchemaContent): boolean =>
  isSameSchema(a, b) && isDeepStrictEqual([a.metadata, a.ruleSet], [b.metadata, b.ruleSet])

/** The fields in Confluent's order. `JSON.stringify` omits the empty ones. */
export const contentJson = (content: SchemaContent): JsonObject => ({
  schemaType: content.schemaType,
  references: content.references.length > 0 ? content.references : undefined,
  metadata: content.metadata,
  ruleSet: content.ruleSet,
  schema: content.schema,
})

/** Yields the strings in a value, including map keys, with maps in key order. */
function* stringsIn(value: unknown): Generator<string> {
  if (typeof value === 'string') yield value
  else if (Array.isArray(value)) for (const item of value) yield* stringsIn(item)
  else if (isObject(value))
    for (const key of Object.keys(value).toSorted()) yield* stringsIn([key, value[key]])
}

export const rulePhases = ['migrationRules', 'domainRules', 'encodingRules'] as const
const hashedRuleFields = 'name doc kind mode type tags params expr onSuccess onFailure'.split(' ')

/**
 * Computes a schema's GUID as Confluent's registry does. The GUID is recomputed on every load
 * instead of being stored, and Kafka records refer to schemas by it, so the result must never
 * change.
 */
export function computeGuid({ schema, references, metadata, ruleSet }: SchemaContent): string {
  const hash = createHash('md5').update(schema)
  const add = (values: unknown): void => {
    for (const text of stringsIn(values)) hash.update(text)
  }
  for (const { name, subject, version } of references) {
    add([name, subject])
    hash.update(Uint8Array.of(version >> 24, version >> 16, version >> 8, version))
  }
  if (metadata) add(['\x01', metadata['tags'], metadata['properties'], metadata['sensitive']])
  if (ruleSet) {
    add('\x01')
    for (const rule of rulePhases.flatMap(phase => ruleSet[phase]).filter(isObject))
      add([hashedRuleFields.map(field => rule[field]), rule['disabled'] === true ? '\x01' : ''])
    add(ruleSet['enableAt'])
  }
  return hash.digest('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}
