/** Parses schemas together with their references, and caches the results for stored versions. */
import { hash } from 'node:crypto'
import {
  type ParsedSchema,
  SchemaError,
  type SchemaSource,
  schemaTypes,
} from '@trimaran/schema/format'
import { parseSchema } from '@trimaran/schema/parse'
import type { SchemaContent, SchemaVersion } from './content.ts'
import { RegistryError } from './errors.ts'
import { parsedBytesPerRequestMax, referenceCountMax, referencedBytesMax } from './limits.ts'
import { versionKey } from './records.ts'
import type { RegistryState } from './state.ts'
import { describeVersion } from './versions.ts'

/** The total source size of cached schemas, which take up to 250 times as much memory. */
const cachedBytesMax = 500_000
const cacheEntryOverheadBytes = 500

/**
 * Hashes of a schema's canonical text and of its equivalence key. They identify the schema however
 * it was formatted, and are small enough to keep for every version.
 */
export interface Fingerprint {
  readonly canonical: string
  readonly equivalent: string
}

export const computeFingerprint = (parsed: ParsedSchema): Fingerprint => ({
  canonical: hash('sha256', parsed.canonical(), 'base64'),
  equivalent: hash('sha256', parsed.equivalenceKey(), 'base64'),
})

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

function parseWithReferences(state: RegistryState, content: SchemaContent, isRegistered: boolean) {
  const type = schemaTypes.find(each => each === content.schemaType)
  if (type === undefined)
    throw new SchemaError(`the schema type must be one of ${schemaTypes.join(', ')}`)
  const references = collectReferences(state, content)
  const ownBytes = content.schema.length + cacheEntryOverheadBytes
  return {
    parsed: parseSchema(type, { text: content.schema, references, isRegistered }),
    sizeBytes: references.reduce((sum, { text }) => sum + text.length, ownBytes),
  }
}

/**
 * Parses schemas, with an LRU cache of stored versions. Entries need no invalidation, because a
 * version cannot be removed while another one references it.
 */
export class SchemaParser {
  readonly #state: RegistryState
  /** The least recently used entry is first. */
  readonly #cache = new Map<SchemaVersion, ReturnType<typeof parseWithReferences>>()
  readonly #fingerprints = new WeakMap<SchemaVersion, Fingerprint>()
  #cachedBytes = 0
  #requestBytes = 0

  constructor(state: RegistryState) {
    this.#state = state
  }

  startRequest(): void {
    this.#requestBytes = 0
  }

  /** Lenient validation accepts what other registries may have accepted. @throws SchemaError */
  parseSubmitted(content: SchemaContent, validation: 'strict' | 'lenient'): ParsedSchema {
    return parseWithReferences(this.#state, content, validation === 'lenient').parsed
  }

  /** @throws SchemaError */
  parseStored(version: SchemaVersion): ParsedSchema {
    const entry = this.#cache.get(version) ?? parseWithReferences(this.#state, version, true)
    this.#requestBytes += entry.sizeBytes
    if (this.#requestBytes > parsedBytesPerRequestMax)
      throw new RegistryError(
        'tooLarge',
        `The request needs more than ${parsedBytesPerRequestMax} bytes of stored schemas and their references. Delete old versions, or request fewer schemas.`,
      )
    if (!this.#cache.delete(version)) this.#cachedBytes += entry.sizeBytes
    this.#cache.set(version, entry)
    for (const [oldest, { sizeBytes }] of this.#cache) {
      if (this.#cachedBytes <= cachedBytesMax) break
      this.#cache.delete(oldest)
      this.#cachedBytes -= sizeBytes
    }
    return entry.parsed
  }

  /** Returns null for a version that cannot be parsed, which matches only its exact text. */
  fingerprint(version: SchemaVersion): Fingerprint | null {
    try {
      const fingerprint =
        this.#fingerprints.get(version) ?? computeFingerprint(this.parseStored(version))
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
}
