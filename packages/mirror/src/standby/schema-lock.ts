/**
 * Orders the schema copy of `run` before a promotion, because a registry has no fencing. A pass
 * stores a lock and then checks for a promotion, which stores its step and then checks for a lock,
 * so at least one of them sees the other.
 */
import type { ClusterClient } from '@trimaran/client'
import { sleepFor } from '@trimaran/common'
import { mirrorGroupId } from '@trimaran/metadata'
import type { MirrorContext } from '../context.ts'
import type { Cutover } from '../cutover/cutover.ts'
import { namesOf } from '../rejection.ts'
import { fetchGroupOffsets } from '../requests.ts'
import type { SchemaHooks } from '../schemas.ts'
import {
  commitMirrorOffsets,
  describeMirrors,
  type Mirror,
  MirrorConflictError,
  retryConflicts,
} from '../target-state.ts'

/** A lock is an offset of this group. In the details, its release would fence the promotion. */
const lockGroupId = `${mirrorGroupId}_schemas`
const [locked, released] = [0, -1]

/** Exceeds the timeout of a registry request, which may be in flight. */
const lockTimeoutMs = 30_000
const pollIntervalMs = 250

/** `subject` was the last to be put in IMPORT mode, or is empty. */
async function readLocks(client: ClusterClient, topics: readonly string[]) {
  const offsets = await fetchGroupOffsets({ client, side: 'target' }, lockGroupId, null)
  const names = new Set(topics)
  return offsets.flatMap(({ topic, metadata }) =>
    names.has(topic) ? { topic, subject: metadata } : [],
  )
}

const store = (target: ClusterClient, mirror: Mirror, offset: number, metadata = '') =>
  commitMirrorOffsets(target, lockGroupId, [
    { ...mirror, partitions: [{ partition: 0, offset, metadata }] },
  ])

/** Reads the revisions again, because a promotion that waits for the lock has raised them. */
const release = (target: ClusterClient, topics: readonly string[]): Promise<void> =>
  retryConflicts(target, async () => {
    for (const mirror of await describeMirrors(target, topics))
      if (mirror.state === 'mirroring') await store(target, mirror, released)
  })

/**
 * Returns the hooks of one pass, which also takes over the locks of interrupted ones. `mirrors` are
 * the copier's topics, without a `step`. One lock suffices: until its topic is promoted, the
 * source's registry is the one in use. `beforeWrite` throws MirrorConflictError once that promotion
 * begins.
 */
export async function lockingHooks(
  { target, signal }: MirrorContext,
  mirrors: readonly Mirror[],
): Promise<Required<Omit<SchemaHooks, 'onProgress'>>> {
  const mirror = mirrors[0]!
  const inherited = await readLocks(target, namesOf(mirrors))
  const held = new Set(inherited.map(each => each.topic))
  return {
    async beforeWrite(importedSubject) {
      signal.throwIfAborted()
      if (importedSubject !== undefined || !held.has(mirror.name)) {
        held.add(mirror.name)
        await store(target, mirror, locked, importedSubject)
      }
      const [current] = await describeMirrors(target, [mirror.name])
      if (current?.topicId !== mirror.topicId || current.revision !== mirror.revision)
        throw new MirrorConflictError('A promotion has begun.')
    },
    async afterWrites() {
      if (held.size > 0) await release(target, [...held])
      held.clear()
    },
  }
}

/** Returns the subjects that the locks name, or null if the topics have no lock. */
export async function findSchemaLock({ context, topics }: Cutover): Promise<string[] | null> {
  if (!topics.some(each => each.copiesSchemas)) return null
  const locks = await readLocks(context.target, namesOf(topics))
  return locks.length === 0 ? null : locks.flatMap(each => each.subject || [])
}

/** Call it after the `step` is stored. If the result is not null, the pass was interrupted. */
export async function awaitSchemaLock(cutover: Cutover): Promise<string[] | null> {
  const { clock } = cutover.context
  const deadlineMs = clock.monotonicMs() + lockTimeoutMs
  for (;;) {
    const subjects = await findSchemaLock(cutover)
    const remainingMs = deadlineMs - clock.monotonicMs()
    if (subjects === null || remainingMs <= 0) return subjects
    cutover.progress(`Waiting up to ${Math.ceil(remainingMs / 1000)} s for a schema copy to end`)
    await sleepFor(clock, pollIntervalMs)
  }
}

export const importModeWarning =
  "A schema copy was interrupted, so subjects in the target's registry may be in IMPORT mode, and reject new schemas. Set their mode to READWRITE."
