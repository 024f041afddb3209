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
/** Checking all topics before every write would cost topics × schemas. */
const fullCheckIntervalMs = 1000

/** `subject` was the last to be put in IMPORT mode, or is empty. */
async function readLocks(client: ClusterClient) {
  const offsets = await fetchGroupOffsets({ client, side: 'target' }, lockGroupId, null)
  if (offsets.length === 0) return []
  const owners = await describeMirrors(client, [...new Set(offsets.map(each => each.topic))])
  // A promoted topic's lock cannot be released.
  const names = new Set(namesOf(owners.filter(each => each.state === 'mirroring')))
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

async function requireUnchanged(target: ClusterClient, mirrors: readonly Mirror[]): Promise<void> {
  const current = await describeMirrors(target, namesOf(mirrors))
  const revisions = new Map(current.map(each => [each.topicId, each.revision]))
  if (mirrors.some(each => revisions.get(each.topicId) !== each.revision))
    throw new MirrorConflictError('A promotion has begun.')
}

/**
 * Returns the hooks of one pass, which also takes over the locks of interrupted ones. `mirrors` are
 * the copier's topics, without a `step`. One lock suffices, because a promotion waits for the locks
 * of all topics. `beforeWrite` throws MirrorConflictError once any of `mirrors` is being promoted.
 */
export async function lockingHooks(
  { target, signal, clock }: MirrorContext,
  mirrors: readonly Mirror[],
): Promise<Required<Omit<SchemaHooks, 'onProgress'>>> {
  const mirror = mirrors[0]!
  const locks = new Set((await readLocks(target)).map(each => each.topic))
  const held = new Set(namesOf(mirrors).filter(name => locks.has(name)))
  let fullCheckDueAtMs = -Infinity
  return {
    async beforeWrite(importedSubject) {
      signal.throwIfAborted()
      if (importedSubject !== undefined || !held.has(mirror.name)) {
        held.add(mirror.name)
        await store(target, mirror, locked, importedSubject)
      }
      const nowMs = clock.monotonicMs()
      if (nowMs < fullCheckDueAtMs) return requireUnchanged(target, [mirror])
      await requireUnchanged(target, mirrors)
      fullCheckDueAtMs = nowMs + fullCheckIntervalMs
    },
    async afterWrites() {
      if (held.size > 0) await release(target, [...held])
      held.clear()
      fullCheckDueAtMs = -Infinity
    },
  }
}

/** Returns the subjects that the locks name, or null if there is no lock. */
export async function findSchemaLock({ context, topics }: Cutover): Promise<string[] | null> {
  if (!topics.some(each => each.copiesSchemas)) return null
  const locks = await readLocks(context.target)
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

/** Call it after ending an interrupted pass's IMPORT modes, so that no later promotion waits. */
export async function releaseSchemaLocks({ context: { target } }: Cutover): Promise<void> {
  const topics = (await readLocks(target)).map(each => each.topic)
  if (topics.length > 0) await release(target, topics)
}

export const importModeWarning =
  "A schema copy was interrupted, so subjects in the target's registry may be in IMPORT mode, and reject new schemas. Set their mode to READWRITE."
