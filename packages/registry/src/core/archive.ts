/**
 * Keeps an ID resolvable when its schema cannot keep its subject and version. The schema becomes a
 * soft-deleted version of an archive subject, with the ID as its version number.
 */
import type { Reference, SchemaVersion } from './content.ts'

/** The schemas from before a test cluster's `reset`. Clients may still have cached their IDs. */
export const resetSubject = '__trimaran_reset'
/** Lost schemas whose version number was taken before they were written again. */
export const recoveredSubject = '__trimaran_recovered'

export const isArchiveSubject = (subject: string): boolean =>
  subject === resetSubject || subject === recoveredSubject

/** Moves a version, its references or both to `archive`. `archivedId` says which ones move. */
export function relocate(
  version: SchemaVersion,
  archive: string,
  archivedId: (name: Pick<Reference, 'subject' | 'version'>) => number | undefined,
): SchemaVersion {
  const references = version.references.map(reference => {
    const id = archivedId(reference)
    return id === undefined ? reference : { ...reference, subject: archive, version: id }
  })
  const id = archivedId(version)
  const moved = id !== undefined && { subject: archive, version: id, isDeleted: true }
  const isRewritten = references.some((each, at) => each !== version.references[at])
  const originalGuid = version.originalGuid ?? (isRewritten ? version.guid : undefined)
  return { ...version, references, originalGuid, ...moved }
}
