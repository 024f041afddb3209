/** Reads and changes the mirror's state on the target cluster. */
import type { ResponseStatus } from '@trimaran/admin/client'
import { ClientError, type ClusterClient, RetriableError } from '@trimaran/client'
import { needsConfirmation, type TopicMirror } from '@trimaran/metadata'
import { errorCodes, privateApis } from '@trimaran/protocol'
import { ClusterLogs, type TopicIds } from './cluster-logs.ts'
import { listNames, namesOf, rejectIfAny } from './rejection.ts'
import { checkResponse, listTopics, requestMirrorEnds } from './requests.ts'

/** A topic on the target, and its mirror state. Without one, its revision is 0. */
export interface Mirror extends Omit<TopicMirror, 'sourceTopicId'> {
  readonly name: string
  readonly topicId: string
  readonly partitionCount: number
  readonly sourceTopicId: string
}

/** Another command has changed a mirror state. Describe the mirrors again before continuing. */
export class MirrorConflictError extends ClientError {}

/** Only a group without members accepts the offsets of a mirror. */
export class GroupNotEmptyError extends ClientError {}

/** Repeats an attempt that reads the states itself, until no other command interferes. */
export const retryConflicts = <T>(target: ClusterClient, attempt: () => Promise<T>): Promise<T> =>
  target.retry(() =>
    attempt().catch((error: unknown) => {
      throw error instanceof MirrorConflictError ? new RetriableError(error.message, true) : error
    }),
  )

function throwOnError(response: ResponseStatus, action: string): void {
  if (response.errorCode === errorCodes.INVALID_UPDATE_VERSION)
    throw new MirrorConflictError(`Cannot ${action}: another command has changed the mirror.`)
  checkResponse(`Cannot ${action}`, response)
}

async function requireMirrorSupport(target: ClusterClient): Promise<void> {
  const broker = await target.anyBroker()
  if (broker.versionOf(privateApis.alterMirrors) !== null) return
  throw new ClientError(
    `The target broker ${broker.host}:${broker.port} does not support mirrors. All of the target's nodes must run Trimaran 0.6.0 or later. Check that --source and --bootstrap-server are not swapped.`,
  )
}

/** Returns the current states of the topics that have one. Null selects all topics. */
export function describeMirrors(
  target: ClusterClient,
  topics: readonly string[] | null = null,
): Promise<Mirror[]> {
  return target.retry(async () => {
    await requireMirrorSupport(target)
    const response = await target.request(privateApis.describeMirrors, { topics })
    throwOnError(response, 'describe the mirrors')
    return response.topics.map(topic => ({ ...topic, state: topic.state as Mirror['state'] }))
  })
}

export const recoveryAdvice =
  'A quorum recovery may have lost a cutover. Run "trimaran mirror recover --state STATE" with the previous state: mirroring, promoted, frozen or returned.'

export function findUnconfirmed(mirrors: readonly Pick<Mirror, 'name' | 'state'>[]): string[] {
  const names = listNames(namesOf(mirrors.filter(needsConfirmation)))
  return names === '' ? [] : [`${names}: ${recoveryAdvice}`]
}

/** Until every state is confirmed, it is unknown which cluster the applications use. */
export const requireConfirmed = (all: readonly Mirror[]): void => rejectIfAny(findUnconfirmed(all))

/**
 * Atomically stores each topic's `state` and `details`, if its `revision` is still current, and
 * returns the topics with their new revisions. Repeating a change succeeds. Brokers apply it
 * asynchronously; see `awaitMirrors`.
 * @throws MirrorConflictError
 */
export function alterMirrors(
  target: ClusterClient,
  changes: readonly Mirror[],
  { validateOnly = false } = {},
): Promise<Mirror[]> {
  const topics = changes.map(change => ({ ...change, expectedRevision: change.revision }))
  return target.retry(async () => {
    await requireMirrorSupport(target)
    const response = await target.request(privateApis.alterMirrors, { validateOnly, topics })
    throwOnError(response, 'change the mirror state')
    return changes.map((change, index) => ({ ...change, revision: response.revisions[index]! }))
  })
}

/**
 * Raises the leader epochs of mirroring partitions toward the given ones, and returns their current
 * epochs. Returns null if the broker or the controller is of an earlier release.
 * @throws MirrorConflictError if a topic is not mirroring
 */
export function requestLeaderEpochs(
  target: ClusterClient,
  leaderEpochs: readonly { topicId: string; partition: number; leaderEpoch: number }[],
): Promise<readonly number[] | null> {
  return target.retry(async () => {
    const request = { validateOnly: false, topics: [], leaderEpochs }
    const response = await target.request(privateApis.alterMirrors, request)
    throwOnError(response, 'raise the leader epochs')
    return response.leaderEpochs
  })
}

async function queryEnds(target: ClusterClient, mirrors: readonly TopicIds[]) {
  const logs = new ClusterLogs(target, 'target', mirrors)
  return logs.requestLeaders(await logs.partitions(), requestMirrorEnds)
}

/** Leaders report a revision for a finished topic too, but not for one that was recreated. */
export async function findDeleted(target: ClusterClient, names: readonly string[]) {
  const { topics } = await target.retry(() => listTopics(target))
  const existing = names.flatMap(name => topics.get(name) ?? [])
  const ends = await queryEnds(target, existing)
  return names.filter(name => !ends.some(end => end.topic === name && end.revision > 0))
}

/**
 * Waits until all live brokers and all leaders enforce these revisions or later ones, and returns
 * the offsets of every partition. For a read-only state other than `mirroring`, it also waits until
 * the logs are fully replicated, so that only the markers of open transactions can follow.
 */
export function awaitMirrors(target: ClusterClient, mirrors: readonly Mirror[]) {
  const byName = new Map(mirrors.map(mirror => [mirror.name, mirror]))
  return target.retry(async () => {
    // Any broker may be a group or transaction coordinator. This request makes it catch up.
    for (const { nodeId } of (await target.metadata([])).brokers) {
      const broker = await target.broker(nodeId)
      const response = await broker.request(privateApis.describeMirrors, { topics: [] })
      throwOnError(response, `confirm the mirror state on broker ${nodeId}`)
    }
    const ends = await queryEnds(target, mirrors)
    for (const end of ends) {
      const { revision, state } = byName.get(end.topic) as Mirror
      const name = `${end.topic}-${end.partition}`
      if (end.revision < revision)
        throw new RetriableError(`The leader of ${name} has not applied the mirror state.`, true)
      const isFinal = end.revision === revision && state !== 'mirroring' && state !== 'promoted'
      if (isFinal && !end.isFullyReplicated)
        throw new RetriableError(`${name} is not fully replicated on the target.`, true)
    }
    return ends
  })
}

type NewMirror = Omit<Mirror, 'state' | 'revision'>

const nonEmptyTopics = (ends: readonly { topic: string; logEndOffset: number }[]): Set<string> =>
  new Set(ends.filter(end => end.logEndOffset > 0).map(end => end.topic))

function rejectNonEmpty(names: ReadonlySet<string>): void {
  if (names.size === 0) return
  throw new ClientError(
    `Only a topic that never had records can become a mirror. Stop the producers of these topics on the target, and delete or exclude the topics: ${[...names].join(', ')}.`,
  )
}

async function tryStartMirrors(
  target: ClusterClient,
  topics: readonly NewMirror[],
): Promise<Mirror[]> {
  const names = namesOf(topics)
  const wanted = topics.map((topic): Mirror => ({ ...topic, state: 'preparing', revision: 0 }))
  // The offsets are read before the states, so records of a concurrent copier are not mistaken for
  // those of a producer. This first check avoids interrupting the producers of a topic in use.
  const used = nonEmptyTopics(await queryEnds(target, wanted))
  const existing = await describeMirrors(target, names)
  const existingNames = new Set(namesOf(existing))
  rejectNonEmpty(new Set([...used].filter(name => !existingNames.has(name))))
  const added = wanted.filter(({ name }) => !existingNames.has(name))
  if (added.length > 0) existing.push(...(await alterMirrors(target, added)))
  const preparing = existing.filter(({ state }) => state === 'preparing')
  if (preparing.length > 0) {
    const written = nonEmptyTopics(await awaitMirrors(target, preparing))
    const verified = preparing.map((mirror): Mirror => ({
      ...mirror,
      state: written.has(mirror.name) ? 'none' : 'mirroring',
    }))
    await alterMirrors(target, verified)
    rejectNonEmpty(written)
  }
  const mirrors = await describeMirrors(target, names)
  await awaitMirrors(target, mirrors)
  return mirrors
}

/**
 * Turns empty topics into mirrors, and resumes an interrupted call. Emptiness is verified after the
 * topics have become read-only. A topic that already has a later state is returned unchanged, so
 * the caller must check its state and source.
 */
export async function startMirrors(
  target: ClusterClient,
  topics: readonly NewMirror[],
): Promise<Mirror[]> {
  await alterMirrors(target, [], { validateOnly: true })
  return retryConflicts(target, () => tryStartMirrors(target, topics))
}

interface TopicOffsets extends Pick<Mirror, 'topicId' | 'revision'> {
  readonly partitions: readonly { partition: number; offset: number; metadata: string }[]
}

/**
 * Stores a group's offsets without leader epochs. `revision` fences delayed requests.
 * @throws MirrorConflictError if a topic has a later revision or is not mirroring
 */
export function commitMirrorOffsets(
  target: ClusterClient,
  groupId: string,
  topics: readonly TopicOffsets[],
  { isShareGroup = false } = {},
): Promise<void> {
  const action = `store the offsets of the group "${groupId}" on the target`
  return target.retry(async () => {
    const coordinator = await target.coordinator(groupId)
    const request = { groupId, isShareGroup, topics }
    const response = await coordinator.request(privateApis.commitMirrorOffsets, request)
    if (response.errorCode === errorCodes.UNKNOWN_MEMBER_ID)
      throw new GroupNotEmptyError(`Cannot ${action}: it has members there. Stop them first.`)
    throwOnError(response, action)
  })
}
