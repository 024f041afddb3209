/** Confluent's record format for the schemas topic. */
import { computeGuid, contentJson, isObject, isReference } from './content.ts'
import type { SchemaContent, JsonObject, SchemaVersion } from './content.ts'
import { int32Max, versionBytesMax } from './limits.ts'

export interface StoredRecord {
  readonly key: string
  /** Null is a tombstone. */
  readonly value: string | null
}

/** The records that make a change, and the result to return once they are committed. */
export interface WritePlan<T> {
  readonly records: readonly StoredRecord[]
  readonly result: T
  /**
   * True if the change needs more batches. The store then computes the next one after this commits.
   */
  readonly hasMore?: boolean
  /** An ID that the records introduce. The store has the controller record it before appending. */
  readonly newId?: NewId | undefined
}

export interface NewId {
  readonly id: number
  /** A `verified` import is known to give the ID its original schema. */
  readonly kind: 'allocated' | 'imported' | 'verified'
}

/** The size of a record's header and framing, rounded up. */
const recordOverheadBytes = 64

/** Plans to write as many records as fit in one batch. */
export function firstBatch(records: Iterable<StoredRecord>): WritePlan<void> {
  const batch: StoredRecord[] = []
  let sizeBytes = 0
  for (const record of records) {
    sizeBytes += Buffer.byteLength(record.key + (record.value ?? '')) + recordOverheadBytes
    if (batch.length > 0 && sizeBytes > versionBytesMax) break
    batch.push(record)
  }
  return { records: batch, result: undefined, hasMore: batch.length > 0 }
}

/** A subject, or null for the whole registry. */
export type Scope = string | null

export const versionKey = ({
  subject,
  version,
}: Pick<SchemaVersion, 'subject' | 'version'>): string =>
  JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: 1 })

type ScopeKeyType = 'CONFIG' | 'MODE' | 'DELETE_SUBJECT' | 'CLEAR_SUBJECT' | 'NOOP'

export const scopeKey = (keytype: ScopeKeyType, scope: Scope): string =>
  JSON.stringify({ keytype, subject: scope ?? undefined, magic: 0 })

export function versionRecord(stored: SchemaVersion): StoredRecord {
  const { subject, version, id, isDeleted: deleted, originalGuid } = stored
  const fields = { subject, version, id, ...contentJson(stored), deleted, originalGuid }
  return { key: versionKey(stored), value: JSON.stringify(fields) }
}

export const scopeRecord = (
  type: ScopeKeyType,
  scope: Scope,
  fields: JsonObject,
): StoredRecord => ({
  key: scopeKey(type, scope),
  value: JSON.stringify({ subject: scope ?? undefined, ...fields }),
})

const highestIdSubject = 'highest-id'

/**
 * Preserves the highest ID when compaction removes the schema that had it. Other registries ignore
 * NOOP records.
 */
export const highestIdRecord = (id: number): StoredRecord =>
  scopeRecord('NOOP', highestIdSubject, { id })

const deletedIdPrefix = 'deleted-id-'

/** Remembers which schema a permanently deleted ID had, so that an import cannot reassign it. */
export const deletedIdRecord = ({ id, guid }: Pick<SchemaVersion, 'id' | 'guid'>): StoredRecord =>
  scopeRecord('NOOP', deletedIdPrefix + id, { guid })

export type Change =
  | { readonly kind: 'deletedId'; readonly id: number; readonly guid: string | null }
  | { readonly kind: 'putVersion'; readonly version: SchemaVersion }
  | {
      readonly kind: 'removeVersion' | 'softDeleteUpTo'
      readonly subject: string
      readonly version: number
    }
  | { readonly kind: 'clearDeleted'; readonly scope: Scope }
  | { readonly kind: 'config'; readonly scope: Scope; readonly config: JsonObject | null }
  | { readonly kind: 'mode'; readonly scope: Scope; readonly mode: string | null }
  | { readonly kind: 'highestId'; readonly id: number }

export class UnreadableRecordError extends Error {
  override readonly name = 'UnreadableRecordError'
}

interface DecodedRecord {
  /** The key as this registry would write it. */
  readonly canonicalKey: string
  /** The offset at which a Redpanda node expected to write the record. */
  readonly sequence: number | null
  readonly change: Change | null
}

function check(condition: boolean, problem: string): asserts condition {
  if (!condition) throw new UnreadableRecordError(problem)
}

/**
 * The nesting limit for a record's JSON, which protects recursive hashing and printing. The deepest
 * known value, a rule's parameter, is at depth 5.
 */
const valueDepthMax = 20

const isDeeperThan = (value: unknown, depth: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (depth === 0 || Object.values(value).some(each => isDeeperThan(each, depth - 1)))

function parseObject(text: string, part: 'key' | 'value'): JsonObject {
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch {
    throw new UnreadableRecordError(`its ${part} is not JSON`)
  }
  check(isObject(parsed), `its ${part} is not a JSON object`)
  check(!isDeeperThan(parsed, valueDepthMax), `its ${part} is nested too deeply`)
  return parsed
}

function readInt32(object: JsonObject, field: string): number {
  const value = object[field] as number
  check(Number.isInteger(value) && value >= 0 && value <= int32Max, `its ${field} is invalid`)
  return value
}

/** Returns null for record types that have no effect. @throws UnreadableRecordError */
export function decodeRecord(record: StoredRecord): DecodedRecord | null {
  const key = parseObject(record.key, 'key')
  const { keytype, subject: scope = null, seq } = key
  check(scope === null || typeof scope === 'string', 'its subject is not a string')
  const readValue = () => (record.value === null ? null : parseObject(record.value, 'value'))
  const sequence = typeof seq === 'number' ? seq : null
  if (keytype === 'SCHEMA') {
    check(scope !== null, 'it has no subject')
    const name = { subject: scope, version: readInt32(key, 'version') }
    const value = readValue()
    const change: Change =
      value === null
        ? { kind: 'removeVersion', ...name }
        : { kind: 'putVersion', version: decodeVersion(name.subject, name.version, value) }
    return { canonicalKey: versionKey(name), sequence, change }
  }
  if (typeof keytype !== 'string' || !Object.hasOwn(scopeDecoders, keytype)) return null
  if (keytype === 'NOOP' && scope !== highestIdSubject && !scope?.startsWith(deletedIdPrefix))
    return null
  const type = keytype as ScopeKeyType
  const change = scopeDecoders[type](scope, readValue())
  return { canonicalKey: scopeKey(type, scope), sequence, change }
}

const scopeDecoders: Record<
  ScopeKeyType,
  (scope: Scope, value: JsonObject | null) => Change | null
> = {
  CONFIG(scope, value) {
    const fields = Object.entries(value ?? {}).filter(
      ([name, each]) => name !== 'subject' && each !== null,
    )
    return { kind: 'config', scope, config: value && Object.fromEntries(fields) }
  },
  MODE(scope, value) {
    const mode = value && value['mode']
    check(mode === null || typeof mode === 'string', 'it has no mode')
    return { kind: 'mode', scope, mode }
  },
  DELETE_SUBJECT(subject, value) {
    check(subject !== null, 'it has no subject')
    return value && { kind: 'softDeleteUpTo', subject, version: readInt32(value, 'version') }
  },
  CLEAR_SUBJECT: (scope, value) => value && { kind: 'clearDeleted', scope },
  NOOP(subject, value) {
    if (subject === highestIdSubject)
      return value && { kind: 'highestId', id: readInt32(value, 'id') }
    const id = readInt32({ id: Number(subject?.slice(deletedIdPrefix.length)) }, 'id')
    const guid = value?.['guid']
    return { kind: 'deletedId', id, guid: typeof guid === 'string' ? guid : null }
  },
}

function decodeVersion(subject: string, version: number, value: JsonObject): SchemaVersion {
  const { schema, metadata, ruleSet, deleted, originalGuid } = value
  const schemaType = value['schemaType'] ?? 'AVRO'
  const references = value['references'] ?? []
  check(typeof schema === 'string' && typeof schemaType === 'string', 'it has no schema')
  check(Array.isArray(references) && references.every(isReference), 'its references are invalid')
  const content: SchemaContent = {
    schemaType,
    references,
    metadata: isObject(metadata) ? metadata : undefined,
    ruleSet: isObject(ruleSet) ? ruleSet : undefined,
    schema,
  }
  const id = readInt32(value, 'id')
  return {
    subject,
    version,
    id,
    guid: computeGuid(content),
    ...(typeof originalGuid === 'string' && { originalGuid }),
    isDeleted: deleted === true,
    ...content,
  }
}

/** Finds the ID in an unreadable record, so that it is not assigned again. Returns 0 if none. */
export function extractSchemaId({ key, value }: StoredRecord): number {
  const [, digits = 0] =
    (key.includes('"SCHEMA"') && /"id"\s*:\s*(\d{1,9})\b/.exec(value ?? '')) || []
  return Number(digits)
}
