/** Detects that the schemas topic has lost records, and writes them again from memory. */
import { recoveredSubject, relocate } from './archive.ts'
import { deletedIdRecord, scopeRecord, type StoredRecord, versionRecord } from './records.ts'
import type { RegistryState } from './state.ts'

/** At `endOffset`, the topic had `idCount` IDs, up to `highestId`. */
interface Checkpoint {
  readonly endOffset: number
  readonly idCount: number
  readonly highestId: number
  readonly missingCount: number
}

interface Replayed {
  readonly state: RegistryState
  readonly nextOffset: number
}

export const checkpointOf = ({ state, nextOffset }: Replayed): Checkpoint => ({
  endOffset: nextOffset,
  idCount: state.idCount,
  highestId: state.highestId,
  missingCount: 0,
})

/** Returns a lower bound. The topic must have been read after the checkpoint was taken. */
export function countMissingIds(checkpoint: Checkpoint, { state, nextOffset }: Replayed): number {
  const laterIdCount = state.countIdsAbove(checkpoint.highestId)
  const remainingCount = state.idCount - laterIdCount
  // Other registries delete an ID with only a tombstone, which compaction removes. So each later
  // offset that added no ID may have deleted one. Later writes must not end a known loss, though.
  const laterOffsets = nextOffset - checkpoint.endOffset - laterIdCount
  const deletedMax =
    checkpoint.missingCount > 0 ? 0 : Math.max(laterOffsets, 0) + state.hiddenKeys.size
  return Math.max(checkpoint.idCount - remainingCount - deletedMax, 0)
}

/** Yields the records of `lost` that `state` lacks. They overwrite nothing. */
export function* lostRecords(lost: RegistryState, state: RegistryState): Generator<StoredRecord> {
  for (const original of lost.subjects().flatMap(subject => lost.versions(subject, true))) {
    if (state.deletedIds.has(original.id) && !lost.deletedIds.has(original.id)) continue
    const version = relocate(original, recoveredSubject, name => {
      const id = lost.version(name.subject, name.version)?.id
      return (state.version(name.subject, name.version)?.id ?? id) === id ? undefined : id
    })
    if (state.version(version.subject, version.version) === undefined) yield versionRecord(version)
  }
  for (const [id, guid] of lost.deletedIds)
    if (!state.deletedIds.has(id)) yield deletedIdRecord({ id, guid })
  for (const [scope, config] of lost.configs)
    if (!state.configs.has(scope)) yield scopeRecord('CONFIG', scope, config)
  for (const [scope, mode] of lost.modes)
    if (!state.modes.has(scope)) yield scopeRecord('MODE', scope, { mode })
}
