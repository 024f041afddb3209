/**
 * Soft and permanent deletion of schema versions and subjects. Each function validates the request
 * and returns a `WritePlan`: the records to append to the schemas topic, and the response.
 */
import { relocate, resetSubject } from './archive.ts'
import type { SchemaVersion } from './content.ts'
import { RegistryError } from './errors.ts'
import { deletedIdCountMax } from './limits.ts'
import {
  type WritePlan,
  deletedIdRecord,
  firstBatch,
  versionRecord,
  highestIdRecord,
  scopeKey,
  scopeRecord,
  versionKey,
} from './records.ts'
import { requireWritable } from './settings.ts'
import type { RegistryState } from './state.ts'
import {
  describeVersion,
  requireVersions,
  selectVersion,
  type VersionSelector,
} from './versions.ts'

/**
 * The most keys deleted per batch. Their tombstones fit in one batch even with the longest subject,
 * and even if another registry serialized each key differently, which doubles the tombstones.
 */
const keysPerBatchMax = 200

/**
 * Throws if another version references one of `versions`. A soft-deleted schema is still used to
 * decode records, so it blocks the permanent deletion of the versions that it references.
 */
function requireUnreferenced(
  state: RegistryState,
  versions: readonly SchemaVersion[],
  isPermanent: boolean,
): void {
  const deleted = new Set(versions)
  for (const version of versions) {
    const referrer = state.referrers
      .all(versionKey(version))
      .find(each => !deleted.has(each) && (isPermanent || !each.isDeleted))
    if (referrer === undefined) continue
    throw new RegistryError(
      'referenced',
      `Cannot delete ${describeVersion(version)}, because ${describeVersion(referrer)} references it. ${isPermanent ? 'Permanently delete' : 'Delete'} that version first.`,
    )
  }
}

/**
 * Returns the tombstones for one batch of `keys`. `lastKeys` are deleted only with the final batch.
 */
function removeKeys<T>(
  state: RegistryState,
  keys: readonly string[],
  result: T,
  lastKeys: readonly string[] = [],
  versions: readonly SchemaVersion[] = [],
): WritePlan<T> {
  const hasMore = keys.length > keysPerBatchMax
  const batch = hasMore ? keys.slice(0, keysPerBatchMax) : [...keys, ...lastKeys]
  const tombstones = batch.flatMap(key => state.tombstones(key))
  const batchKeys = new Set(state.deletedIds.size < deletedIdCountMax ? batch : [])
  const ids = versions
    .filter(each => batchKeys.has(versionKey(each)) && state.ownsId(each))
    .map(deletedIdRecord)
  return { records: [highestIdRecord(state.highestId), ...ids, ...tombstones], result, hasMore }
}

/** The keys to remove together with a subject's last version. */
const subjectKeys = (subject: string): string[] =>
  (['DELETE_SUBJECT', 'CONFIG', 'MODE'] as const).map(type => scopeKey(type, subject))

export function deleteVersion(
  state: RegistryState,
  subject: string,
  selector: VersionSelector,
  isPermanent: boolean,
): WritePlan<number> {
  const versions = requireVersions(state, subject, isPermanent || selector !== 'latest')
  const target = selectVersion(
    isPermanent && selector === 'latest' ? versions.slice(-1) : versions,
    selector,
  )
  requireWritable(state, subject)
  const name = `Subject '${subject}' Version ${target.version}`
  if (isPermanent && !target.isDeleted)
    throw new RegistryError('versionNotSoftDeleted', `${name} ${notSoftDeleted}`)
  if (!isPermanent && target.isDeleted)
    throw new RegistryError('versionSoftDeleted', `${name} ${alreadySoftDeleted}`)
  requireUnreferenced(state, [target], isPermanent)
  const result = target.version
  if (!isPermanent) return { records: state.updateRecords({ ...target, isDeleted: true }), result }
  const keys = [...state.hiddenKeys, versionKey(target)]
  return removeKeys(state, keys, result, versions.length === 1 ? subjectKeys(subject) : [], [
    target,
  ])
}

const notSoftDeleted = 'was not deleted first. Delete it without ?permanent=true, then retry.'
const alreadySoftDeleted = 'was soft deleted. Add ?permanent=true to delete it permanently.'

export function deleteSubject(
  state: RegistryState,
  subject: string,
  isPermanent: boolean,
): WritePlan<number[]> {
  const all = requireVersions(state, subject, true)
  const live = all.filter(each => !each.isDeleted)
  requireWritable(state, subject)
  if (isPermanent && live.length > 0)
    throw new RegistryError('subjectNotSoftDeleted', `Subject '${subject}' ${notSoftDeleted}`)
  if (!isPermanent && live.length === 0)
    throw new RegistryError('subjectSoftDeleted', `Subject '${subject}' ${alreadySoftDeleted}`)
  const targets = isPermanent ? all : live
  requireUnreferenced(state, targets, isPermanent)
  const result = targets.map(each => each.version)
  // Some removed versions have no tombstone, and are only masked by other records (`hiddenKeys`).
  // Write their tombstones first, so that this deletion cannot make them reappear. The store then
  // calls this function again.
  if (state.hiddenKeys.size > 0)
    return { ...removeKeys(state, [...state.hiddenKeys], result), hasMore: true }
  if (isPermanent) return removeKeys(state, all.map(versionKey), result, subjectKeys(subject), all)
  // A DELETE_SUBJECT record soft-deletes all versions up to `version`. Compaction keeps only the
  // subject's last such record, so it must also cover the versions that were deleted earlier.
  const version = all.at(-1)?.version
  return { records: [scopeRecord('DELETE_SUBJECT', subject, { version })], result }
}

/** Removes all subjects and settings, regardless of modes and references. IDs still resolve. */
export function deleteEverything(state: RegistryState): WritePlan<void> {
  const versions = state
    .subjects()
    .flatMap(subject => (subject === resetSubject ? [] : state.versions(subject, true)))
  const archived = firstBatch(
    versions
      .filter(each => state.ownsId(each) && state.version(resetSubject, each.id) === undefined)
      .map(each =>
        relocate(each, resetSubject, name => state.version(name.subject, name.version)?.id),
      )
      .map(versionRecord),
  )
  if (archived.records.length > 0) return archived
  const keys = [
    ...state.hiddenKeys,
    ...versions.map(versionKey),
    ...[...state.deletedIds.keys()].map(id => deletedIdRecord({ id, guid: '' }).key),
    ...[...state.configs.keys()].map(scope => scopeKey('CONFIG', scope)),
    ...[...state.modes.keys()].map(scope => scopeKey('MODE', scope)),
  ]
  return keys.length === 0 ? { records: [], result: undefined } : removeKeys(state, keys, undefined)
}
