/** Parses schemas together with their references, and caches the results for stored versions. */
import { hash } from 'node:crypto'
import {
  type ParsedSchema,
  SchemaError,
  type SchemaSource,
  schemaTypes,
} from '@trimaran/schema/format'
import { parsedMemoryBytes } from '@trimaran/schema/memory-estimate'
import { parseSchema } from '@trimaran/schema/parse'
import type { SchemaContent, SchemaVersion } from './content.ts'
import { RegistryError } from './errors.ts'
import { parsedBytesPerRequestMax, referenceCountMax, referencedBytesMax } from './limits.ts'
import { type MemoryShares, memoryShares, outOfMemory } from './memory.ts'
import { versionKey } from './records.ts'
import type { RegistryState } from './state.ts'
import { describeVersion } from './versions.ts'

/** The fixed cost of parsing a schema, as a source size and in memory. */
const sourceOverheadBytes = 500
const parsedOverheadBytes = 16_000

/**
 * Hashes of a schema's canonical text and of its equivalence key. They identify the schema however
 * it was formatted, and are small enough to keep for every version.
 */
export interface Fingerprint {
  readonly canonical: string
  readonly equivalent: string
  /** Empty unless declared map entry types shift the indexes of Protobuf messages. */
  readonly messageIndexes: string
}

export function computeFingerprint(parsed: ParsedSchema): Fingerprint {
  const indexKey = parsed.messageIndexKey?.() ?? ''
  return {
    canonical: hash('sha256', parsed.canonical(), 'base64'),
    equivalent: hash('sha256', parsed.equivalenceKey(), 'base64'),
    messageIndexes: indexKey && hash('sha256', indexKey, 'base64'),
  }
}

/** Returns the transitive references in dependency order. */
function collectReferences(state: RegistryState, root: SchemaContent): SchemaSource['references'] {
  const collected = new Map<string, { name: string; text: string }>()
  const ancestors = new Set<SchemaContent>()
  let sizeBytes = 0
  const visit = (content: SchemaContent): void => {
    ancestors.add(content)
    for (const reference of content.references) {
      const key = versionKey(reference) + reference.name
      if (collected.has(key)) continue
      const target = state.version(reference.subject, reference.version)
      const clause = `it references ${describeVersion(reference)}`
      if (target === undefined)
        throw new SchemaError(`${clause}, which does not exist; register it first`)
      if (target.schemaType !== root.schemaType)
        throw new SchemaError(
          `${clause}, whose type is ${target.schemaType} instead of ${root.schemaType}`,
        )
      if (ancestors.has(target)) throw new SchemaError(`${clause}, whose references form a cycle`)
      if (collected.size + ancestors.size > referenceCountMax)
        throw new SchemaError(
          `it has more than ${referenceCountMax} direct and transitive references`,
        )
      sizeBytes += Buffer.byteLength(target.schema)
      if (sizeBytes > referencedBytesMax)
        throw new SchemaError(
          `the schemas that it references exceed ${referencedBytesMax} bytes in total`,
        )
      visit(target)
      collected.set(key, { name: reference.name, text: target.schema })
    }
    ancestors.delete(content)
  }
  visit(root)
  return [...collected.values()]
}

function resolveSource(state: RegistryState, content: SchemaContent) {
  const type = schemaTypes.find(each => each === content.schemaType)
  if (type === undefined)
    throw new SchemaError(`the schema type must be one of ${schemaTypes.join(', ')}`)
  const references = collectReferences(state, content)
  const texts = [content.schema, ...references.map(({ text }) => text)]
  return {
    texts,
    parse: (isRegistered: boolean) =>
      parseSchema(type, { text: content.schema, references, isRegistered }),
    sizeBytes: texts.reduce((sum, text) => sum + text.length, sourceOverheadBytes),
    memoryBytes: () => texts.reduce((sum, text) => sum + parsedMemoryBytes(text), 0),
  }
}

/** A submitted schema, which is parsed only if a result is not known from an earlier attempt. */
export interface Submission {
  /** `name` must identify everything that the result depends on, other than the schema. */
  derive<T>(name: string, compute: (parsed: ParsedSchema) => T): T
}

/** Lenient validation accepts what other registries may have accepted. */
export type Validation = 'strict' | 'lenient'

/**
 * The request has used up its parsing budget on filling a cache, so another attempt gets further.
 */
export class ColdCacheError extends Error {
  override readonly name = 'ColdCacheError'
}

interface CacheEntry {
  readonly parsed: ParsedSchema
  readonly sizeBytes: number
  readonly memoryBytes: number
}

/**
 * Parses schemas, with an LRU cache of stored versions. Entries need no invalidation, because a
 * version cannot be removed while another one references it.
 */
export class SchemaParser {
  readonly shares: MemoryShares
  readonly #state: RegistryState
  /** The least recently used entry is first. */
  readonly #cache = new Map<SchemaVersion, CacheEntry>()
  readonly #fingerprints = new WeakMap<SchemaVersion, Fingerprint>()
  #cachedBytes = 0
  #requestBytes = 0
  #hasNewFingerprints = false
  #results = new Map<string, unknown>()

  constructor(state: RegistryState, memoryBytes = Infinity) {
    this.#state = state
    this.shares = memoryShares(memoryBytes)
  }

  /**
   * All attempts of a request pass the same `results`. A retry after a write conflict then repeats
   * no parsing or comparison, so that faster writers cannot starve it.
   */
  startRequest(results: Map<string, unknown>): void {
    this.#requestBytes = 0
    this.#hasNewFingerprints = false
    this.#results = results
  }

  /**
   * A schema that may be another spelling of one of `stored` is exempt from the memory limit,
   * because producers must still find their schema. @throws SchemaError
   */
  submit(
    content: SchemaContent,
    validation: Validation,
    stored: readonly SchemaVersion[] = [],
  ): Submission {
    const source = resolveSource(this.#state, content)
    const digests = source.texts.map(text => hash('sha256', text))
    const prefix = hash('sha256', [content.schemaType, validation, ...digests].join())
    const results = this.#results
    const parse = (): ParsedSchema => {
      const { parsedBytes } = this.shares
      const bytes = source.memoryBytes()
      const ownBytes = parsedMemoryBytes(content.schema)
      if (
        bytes > parsedBytes &&
        !stored.some(each => ownBytes <= 3 * parsedMemoryBytes(each.schema))
      )
        throw outOfMemory('Parsing the schema', bytes, parsedBytes, 'use a smaller schema')
      return source.parse(validation === 'lenient')
    }
    let parsed: ParsedSchema | undefined
    return {
      derive<T>(name: string, compute: (parsed: ParsedSchema) => T): T {
        const key = prefix + name
        if (!results.has(key)) results.set(key, compute((parsed ??= parse())))
        return results.get(key) as T
      },
    }
  }

  /** @throws SchemaError */
  validate(content: SchemaContent): void {
    this.submit(content, 'lenient').derive('valid', () => true)
  }

  #load(version: SchemaVersion): CacheEntry {
    const { parse, sizeBytes, memoryBytes } = resolveSource(this.#state, version)
    return { parsed: parse(true), sizeBytes, memoryBytes: memoryBytes() + parsedOverheadBytes }
  }

  /** @throws SchemaError */
  parseStored(version: SchemaVersion): ParsedSchema {
    const entry = this.#cache.get(version) ?? this.#load(version)
    this.#requestBytes += entry.sizeBytes
    if (this.#requestBytes > parsedBytesPerRequestMax && this.#hasNewFingerprints)
      throw new ColdCacheError()
    if (this.#requestBytes > parsedBytesPerRequestMax)
      throw new RegistryError(
        'tooLarge',
        `The request needs more than ${parsedBytesPerRequestMax} bytes of stored schemas and their references. Delete old versions, or request fewer schemas.`,
      )
    if (!this.#cache.delete(version)) this.#cachedBytes += entry.memoryBytes
    this.#cache.set(version, entry)
    for (const [oldest, { memoryBytes }] of this.#cache) {
      if (this.#cachedBytes <= this.shares.cacheBytes) break
      this.#cache.delete(oldest)
      this.#cachedBytes -= memoryBytes
    }
    return entry.parsed
  }

  /** Returns null for a version that cannot be parsed, which matches only its exact text. */
  fingerprint(version: SchemaVersion): Fingerprint | null {
    try {
      const fingerprint =
        this.#fingerprints.get(version) ?? computeFingerprint(this.parseStored(version))
      this.#hasNewFingerprints ||= !this.#fingerprints.has(version)
      this.#fingerprints.set(version, fingerprint)
      return fingerprint
    } catch (error) {
      if (error instanceof SchemaError) return null
      throw error
    }
  }
}

/** What a request reads: the state, and the parser for that state. */
export interface SchemaCatalog {
  readonly state: RegistryState
  readonly parser: SchemaParser
  /** Earlier states with records that the topic has lost, until those are written again. */
  readonly lostStates?: readonly RegistryState[]
  /** The ID for a new schema. Without it, a plan has a provisional ID and is not written. */
  readonly allocatedId?: number | undefined
}
