/** Finds the subjects that cannot be copied, because their IDs differ between the registries. */
import { isDeepStrictEqual } from 'node:util'
import type { RegistryClient } from '@trimaran/registry/rest-client'
import { listNames } from '../rejection.ts'
import type { Inventory } from './inventory.ts'

interface Conflicts {
  /** Includes the subjects that reference a conflicting one, directly or not. */
  readonly subjects: ReadonlySet<string>
  readonly messages: readonly string[]
  /** False if an ID has two schemas. The registries may then be unrelated, and must not mix. */
  readonly isSkippable: boolean
}

export async function findConflicts(
  { from, to, isAddOnly }: Record<'from' | 'to', RegistryClient> & { isAddOnly?: boolean },
  inventory: Inventory,
  existing: Inventory,
): Promise<Conflicts> {
  const owners = new Map(
    [...existing.versions.values()].map(each => [each.id, { ...each, registry: to }]),
  )
  const conflicts: string[] = []
  const subjects = new Set<string>()
  let isSkippable = true
  for (const [name, version] of inventory.versions) {
    const { id, content } = version
    const owner = owners.get(id) ?? { ...version, registry: from }
    owners.set(id, owner)
    const existingId = existing.versions.get(name)?.id ?? id
    // Registries print the same schema differently, so only a lookup proves a difference.
    const isSame =
      isDeepStrictEqual(owner.content, content) ||
      (await owner.registry.lookUp(owner.subject, content, { deleted: true }))?.id === id
    if (existingId === id && isSame) continue
    subjects.add(version.subject)
    isSkippable &&= isSame
    conflicts.push(
      existingId === id
        ? `ID ${id} of ${name} also belongs to a different schema in ${owner.subject}`
        : `${name} has ID ${id}, but ID ${existingId} in the destination`,
    )
  }
  if (conflicts.length === 0) return { subjects, messages: [], isSkippable }
  addReferrers(subjects, inventory)
  const advice =
    isSkippable && !isAddOnly
      ? `These subjects cannot be copied: ${listNames([...subjects])}. If a subject was recreated on the source, and no record needs its old schemas, delete it permanently on the target.`
      : 'Check the addresses of both registries.'
  const message = `Schema IDs conflict, so records would be decoded with the wrong schema: ${listNames(conflicts)}. ${advice} Otherwise, copy to an empty registry, or keep using the current one and pass --skip-schemas.`
  return { subjects, messages: [message], isSkippable }
}

function addReferrers(subjects: Set<string>, { versions }: Inventory): void {
  const references = [...versions.values()].flatMap(({ subject, content }) =>
    (content.references ?? []).map(each => ({ from: subject, to: each.subject })),
  )
  const byTarget = Map.groupBy(references, each => each.to)
  // The loop also visits the subjects that it adds.
  for (const subject of subjects)
    for (const { from } of byTarget.get(subject) ?? []) subjects.add(from)
}

export const withoutSubjects = (
  { versions, configs }: Inventory,
  subjects: ReadonlySet<string | null>,
): Inventory => ({
  versions: new Map([...versions].filter(([, { subject }]) => !subjects.has(subject))),
  configs: new Map([...configs].filter(([scope]) => !subjects.has(scope))),
})
