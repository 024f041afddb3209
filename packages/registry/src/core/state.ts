import { isArchiveSubject } from './archive.ts'
import { isSameContent, type JsonObject, type SchemaVersion } from './content.ts'
import { MultiMap } from './multi-map.ts'
import {
  decodeRecord,
  highestIdRecord,
  extractSchemaId,
  UnreadableRecordError,
  versionKey,
  versionRecord,
} from './records.ts'
import type { Change, Scope, StoredRecord } from './records.ts'

/** Confluent qualifies a subject with its context, as in `:.staging:orders`. */
export const hasContext = (subject: string): boolean => subject.startsWith(':.')

/** Settings that change Confluent's behavior, and that this registry does not implement. */
export const unsupportedSettings = (config: JsonObject): string[] =>
  [
    'alias',
    'compatibilityGroup',
    'defaultMetadata',
    'defaultRuleSet',
    'overrideMetadata',
    'overrideRuleSet',
    'validateFields',
    'validateRules',
  ].filter(name => Boolean(config[name]))

/**
 * The result of replaying the schemas topic. Replay parses no schema and enforces no rule, so that
 * it accepts whatever another registry or release has stored.
 */
export class RegistryState {
  readonly configs = new Map<Scope, JsonObject>()
  readonly modes = new Map<Scope, string>()
  /** If another registry gave one ID to two schemas, the ID resolves to the first. */
  readonly byId = new MultiMap<number, SchemaVersion>()
  readonly byGuid = new MultiMap<string, SchemaVersion>()
  readonly byOriginalGuid = new MultiMap<string, SchemaVersion>()
  /** The versions that reference a version, by its `versionKey`. */
  readonly referrers = new MultiMap<string, SchemaVersion>()
  /**
   * For each record key as this registry writes it, the equivalent keys that other registries
   * serialized differently. Compaction compares key bytes, so each needs its own tombstone.
   */
  readonly #equivalentKeys = new MultiMap<string, string>()
  /**
   * Keys of versions that are still in the topic without a tombstone, but that other records hide:
   * versions removed by a CLEAR_SUBJECT record, and writes that lost a conflict in Redpanda's
   * registry. They would reappear if compaction removed the records that hide them.
   */
  readonly hiddenKeys = new Set<string>()
  /** The GUID that each permanently deleted ID had. */
  readonly deletedIds = new Map<number, string>()
  highestId = 0
  /** The total record size of all versions. */
  storedBytes = 0
  /** Incremented when a version is removed or replaced, which invalidates caches. */
  removalCount = 0
  readonly #subjects = new Map<string, Map<number, SchemaVersion>>()
  readonly #recordBytes = new Map<SchemaVersion, number>()
  /** The keys of `byId` and `deletedIds`. */
  readonly #knownIds = new Set<number>()
  #knownIdMax = 0
  #lastSequence = -1
  #recordedHighestId = 0

  /** Includes soft-deleted subjects. */
  subjects(): string[] {
    return [...this.#subjects.keys()].sort()
  }

  version(subject: string, version: number): SchemaVersion | undefined {
    return this.#subjects.get(subject)?.get(version)
  }

  /** Returns the oldest version first. */
  versions(subject: string, includesDeleted = false): SchemaVersion[] {
    return [...(this.#subjects.get(subject)?.values() ?? [])]
      .filter(each => includesDeleted || !each.isDeleted)
      .sort((a, b) => a.version - b.version)
  }

  get versionCount(): number {
    return this.#recordBytes.size
  }

  recordBytes(version: SchemaVersion): number {
    return this.#recordBytes.get(version) ?? 0
  }

  knowsId(id: number): boolean {
    return this.#knownIds.has(id)
  }

  /** Permanently deleted IDs count too, because they are accounted for. */
  get idCount(): number {
    return this.#knownIds.size
  }

  /** Every registration calls this with a limit just below the highest ID, which needs no scan. */
  countIdsAbove(limit: number): number {
    const ids = this.#knownIds
    let count = 0
    if (this.#knownIdMax - limit < ids.size)
      for (let id = limit + 1; id <= this.#knownIdMax; id++) count += Number(ids.has(id))
    else for (const id of ids) count += Number(id > limit)
    return count
  }

  #updateKnownIds(id: number): void {
    this.#knownIdMax = Math.max(this.#knownIdMax, id)
    if (this.byId.first(id) !== undefined || this.deletedIds.has(id)) this.#knownIds.add(id)
    else this.#knownIds.delete(id)
  }

  /** Whether a consumer that looks up the version's ID gets this version's schema. */
  ownsId(version: SchemaVersion): boolean {
    return isSameContent(version, this.byId.first(version.id) ?? version)
  }

  /** Applies one record. Returns a warning for the operator if it has no or only partial effect. */
  replay(record: StoredRecord, offset: number): string | null {
    let decoded
    try {
      decoded = decodeRecord(record)
    } catch (error) {
      if (!(error instanceof UnreadableRecordError)) throw error
      this.highestId = Math.max(this.highestId, extractSchemaId(record))
      return `it was skipped because ${error.message}`
    }
    if (decoded === null) return null
    const { canonicalKey, sequence, change } = decoded
    if (record.value === null) this.#equivalentKeys.delete(canonicalKey, record.key)
    else if (record.key !== canonicalKey) this.#equivalentKeys.add(canonicalKey, record.key)
    if (record.value !== null && sequence !== null) {
      // Redpanda leaves the loser of a write conflict in the log. Mirroring shifts offsets, so a
      // loser is recognized by its repeated sequence number.
      if (sequence !== offset && sequence <= this.#lastSequence) {
        if (
          change?.kind === 'putVersion' &&
          !this.version(change.version.subject, change.version.version)
        )
          this.hiddenKeys.add(canonicalKey)
        return 'it was skipped because it repeats the sequence number of an earlier record'
      }
      this.#lastSequence = sequence
    }
    return change && this.#apply(change, Buffer.byteLength(record.value ?? ''))
  }

  #apply(change: Change, recordBytes: number): string | null {
    switch (change.kind) {
      case 'putVersion':
        return this.#put(change.version, recordBytes)
      case 'removeVersion':
        this.#remove(change.subject, change.version)
        return null
      case 'softDeleteUpTo':
        for (const each of this.versions(change.subject))
          each.isDeleted = each.version <= change.version
        return null
      case 'clearDeleted':
        for (const subject of change.scope === null ? this.subjects() : [change.scope])
          this.#clearDeleted(subject)
        return null
      case 'config': {
        if (change.config === null) this.configs.delete(change.scope)
        else this.configs.set(change.scope, change.config)
        const ignored = unsupportedSettings(change.config ?? {})
        return ignored.length === 0 ? null : `these settings have no effect: ${ignored.join(', ')}`
      }
      case 'mode':
        if (change.mode === null) this.modes.delete(change.scope)
        else this.modes.set(change.scope, change.mode)
        return null
      case 'deletedId':
        if (change.guid === null) this.deletedIds.delete(change.id)
        else this.deletedIds.set(change.id, change.guid)
        this.#updateKnownIds(change.id)
        return null
      case 'highestId':
        this.#recordedHighestId = change.id
        this.highestId = Math.max(this.highestId, change.id)
        return null
    }
  }

  #put(added: SchemaVersion, recordBytes: number): string | null {
    const { subject, version, id } = added
    // Each context has its own IDs, which would collide with those of the default context.
    if (hasContext(subject)) return 'it was skipped because contexts are not supported'
    const previous = this.version(subject, version)
    if (previous?.id === id && isSameContent(previous, added)) {
      previous.isDeleted = added.isDeleted
      return null
    }
    this.#remove(subject, version)
    const versions = this.#subjects.get(subject) ?? new Map<number, SchemaVersion>()
    this.#subjects.set(subject, versions.set(version, added))
    this.byId.add(id, added)
    this.#updateKnownIds(id)
    this.byGuid.add(added.guid, added)
    // The new version takes over a GUID that resolved to an archived one.
    if (this.byOriginalGuid.first(added.originalGuid ?? added.guid)) this.removalCount += 1
    if (added.originalGuid !== undefined) this.byOriginalGuid.add(added.originalGuid, added)
    for (const reference of added.references) this.referrers.add(versionKey(reference), added)
    this.#recordBytes.set(added, recordBytes)
    this.storedBytes += recordBytes
    this.highestId = Math.max(this.highestId, id)
    return this.ownsId(added) || isArchiveSubject(subject)
      ? null
      : `its ID ${id} resolves to an earlier, different schema`
  }

  #remove(subject: string, version: number): void {
    this.hiddenKeys.delete(versionKey({ subject, version }))
    const versions = this.#subjects.get(subject)
    const removed = versions?.get(version)
    if (versions === undefined || removed === undefined) return
    versions.delete(version)
    if (versions.size === 0) this.#subjects.delete(subject)
    this.byId.delete(removed.id, removed)
    this.#updateKnownIds(removed.id)
    this.byGuid.delete(removed.guid, removed)
    if (removed.originalGuid !== undefined)
      this.byOriginalGuid.delete(removed.originalGuid, removed)
    for (const reference of removed.references)
      this.referrers.delete(versionKey(reference), removed)
    this.storedBytes -= this.recordBytes(removed)
    this.#recordBytes.delete(removed)
    this.removalCount += 1
  }

  #clearDeleted(subject: string): void {
    for (const each of this.versions(subject, true).filter(({ isDeleted }) => isDeleted)) {
      this.#remove(subject, each.version)
      this.hiddenKeys.add(versionKey(each))
    }
  }

  /**
   * Returns a record that preserves the highest ID, unless the topic already has one or a schema
   * with that ID. Another registry may have deleted that schema without recording its ID.
   */
  missingHighestIdRecord(): StoredRecord[] {
    const { highestId } = this
    const isStored =
      highestId <= this.#recordedHighestId || this.byId.first(highestId) !== undefined
    return isStored ? [] : [highestIdRecord(highestId)]
  }

  /**
   * Returns the records that store a version. If different schemas share its ID, their records are
   * written again after it, so that the ID still resolves to this version after compaction.
   */
  updateRecords(version: SchemaVersion): StoredRecord[] {
    const others = this.ownsId(version)
      ? this.byId.all(version.id).filter(each => !this.ownsId(each))
      : []
    return [version, ...others].map(versionRecord)
  }

  /** Returns the tombstones that remove a canonical key from the topic. */
  tombstones(canonicalKey: string): StoredRecord[] {
    return [canonicalKey, ...this.#equivalentKeys.all(canonicalKey)].map(key => ({
      key,
      value: null,
    }))
  }
}
