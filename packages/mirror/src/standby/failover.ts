/** `trimaran mirror promote --source-lost`: makes mirrors writable, and uses only the target. */
import { toPartitionName } from '@trimaran/client/partition-name'
import { observationAgeMs, observedLag } from '@trimaran/metadata/mirror-observation'
import { errorCodes, privateApis } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { commitPromotion } from '../cutover/commit-promotion.ts'
import { type Cutover, selectMirrors, takenOver } from '../cutover/cutover.ts'
import type { CutoverTopic } from '../cutover/details.ts'
import { endsByTopic } from '../cutover/later-writes.ts'
import { warnAboutOldNodes } from '../leader-epochs.ts'
import { matchesAny } from '../plan/selection.ts'
import { listNames, namesOf, rejectIfAny, Rejection } from '../rejection.ts'
import { byPartition } from '../requests.ts'
import {
  awaitMirrors,
  GroupNotEmptyError,
  MirrorConflictError,
  requireConfirmed,
} from '../target-state.ts'
import { commitGroup, mirrorsByName } from './group-sync.ts'
import { type LastKnown, readLastKnown } from './observations.ts'
import { clampGroup, type ClampedOffset } from './offset-changes.ts'
import {
  awaitSchemaLock,
  findSchemaLock,
  importModeWarning,
  releaseSchemaLocks,
} from './schema-lock.ts'
import { readTargetGroups, type StoredGroup } from './stored-groups.ts'

/** Null means unknown. Ages are measured at the promotion. */
export interface PartitionLoss extends Pick<
  LastKnown,
  'topic' | 'partition' | 'copiedOffset' | 'sourceEndOffset' | 'lag' | 'stop'
> {
  /** What the source accepted within this time is not part of `lag`. */
  readonly lagAgeMs: number | null
  readonly groupOffsetsAgeMs: number | null
  readonly schemasAgeMs: number | null
}

export interface Failover {
  readonly topics: readonly string[]
  /** The groups that have offsets for the topics. */
  readonly groups: readonly string[]
  readonly partitions: readonly PartitionLoss[]
  readonly clampedOffsets: readonly (Omit<ClampedOffset, 'metadata'> & { groupId: string })[]
}

export interface FailoverOptions {
  /** Names, or prefixes that end in `*`. The default is every mirror. */
  readonly topics?: readonly string[] | undefined
  /** Requests consent to the described loss. */
  readonly confirm: (failover: Failover) => Promise<boolean>
  readonly allowSplitGroups?: boolean | undefined
  /** Accepts partitions whose copy had stopped before the source was lost. */
  readonly allowStopped?: boolean | undefined
  /** It is used only if a schema copy is unfinished. `check` fails if it is unusable. */
  readonly targetRegistry?:
    | { check(): Promise<unknown>; endImports(unlisted: readonly string[]): Promise<void> }
    | undefined
}

function toLoss(known: LastKnown, nowMs: number): PartitionLoss {
  const { topic, partition, copiedOffset, sourceEndOffset, stop } = known
  const ageOf = (atMs: number | null) => observationAgeMs(atMs, nowMs) ?? null
  return {
    topic,
    partition,
    copiedOffset,
    sourceEndOffset,
    lag: observedLag(known),
    lagAgeMs: ageOf(known.observedAtMs),
    groupOffsetsAgeMs: ageOf(known.groupOffsetsAtMs),
    schemasAgeMs: ageOf(known.schemasAtMs),
    stop,
  }
}

/** Returns the groups that read these partitions, and the commits that clamp their offsets. */
async function planGroups({ context }: Cutover, partitions: readonly LastKnown[]) {
  const bounds = Map.groupBy(partitions, each => each.topic)
  const groups = (await readTargetGroups(context.target))
    .filter(each => each.offsets.some(({ topic }) => bounds.has(topic)))
    .toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1))
  const commits = groups
    .map(each => ({ ...each, offsets: clampGroup(each, bounds) }))
    .filter(each => each.offsets.length > 0)
  const clampedOffsets = commits.flatMap(({ groupId, offsets }) =>
    offsets.map(({ metadata: _, ...each }) => ({ groupId, ...each })),
  )
  return { groups, commits, report: { groups: groups.map(each => each.groupId), clampedOffsets } }
}

function* findSplitGroups(groups: readonly StoredGroup[], staying: ReadonlySet<string>) {
  for (const { groupId, offsets } of groups) {
    const left = [...new Set(offsets.map(each => each.topic))].filter(name => staying.has(name))
    if (left.length > 0)
      yield `The group "${groupId}" also reads ${listNames(left)}. Promote these topics too, or add --allow-split-groups.`
  }
}

async function requireConsent(
  cutover: Cutover,
  all: readonly CutoverTopic[],
  options: FailoverOptions,
): Promise<void> {
  const { target, clock } = cutover.context
  const topics = namesOf(cutover.topics)
  const known = await readLastKnown(target, cutover.topics)
  const { groups, report } = await planGroups(cutover, known)
  const stopped = known.filter(each => each.stop !== null)
  if (!options.allowStopped)
    rejectIfAny(
      stopped.map(each => `${toPartitionName(each)} had stopped copying (${each.stop}).`),
      'Such a partition and its group offsets can be far behind, and it can hold records that the source had lost or deleted. Add --allow-stopped to promote it as it is, or select the other topics with --topic.',
    )
  const staying = new Set(namesOf(all.filter(each => each.state === 'mirroring')))
  for (const name of topics) staying.delete(name)
  if (!options.allowSplitGroups) rejectIfAny(findSplitGroups(groups, staying))
  const withSchemas = new Set(namesOf(cutover.topics.filter(each => each.copiesSchemas)))
  if (known.some(each => withSchemas.has(each.topic) && each.schemasAtMs === null))
    cutover.warn(
      'This migration includes schemas, but the time of their last copy is unknown, so any number of them may be missing.',
    )
  if ((await findSchemaLock(cutover)) !== null) await options.targetRegistry?.check()
  await warnAboutOldNodes(cutover.context)
  const partitions = known.map(each => toLoss(each, clock.wallMs()))
  if (!(await options.confirm({ topics, partitions, ...report })))
    throw new Rejection('Nothing was changed. To consent without a prompt, add --yes.')
}

/**
 * Extends each log over the markers and aborted records that the copier has read, so that an offset
 * which an application stored after them is not reused.
 */
async function padLogs({ target }: Cutover, known: readonly LastKnown[]): Promise<void> {
  const short = known.filter(each => each.logEndOffset < each.copiedOffset)
  await target.requestLeaders(short, async (leader, led) => {
    const partitions = led.map(({ topicId, partition, logEndOffset, copiedOffset }) => ({
      topicId,
      partition,
      expectedEndOffset: logEndOffset,
      records: null,
      padToOffset: copiedOffset,
      logStartOffset: -1,
    }))
    const response = await leader.request(privateApis.appendAt, { timeoutMs: 10_000, partitions })
    return response.partitions.map((result, index) => {
      // A copier or an earlier attempt has extended the log.
      const hasGrown = result.errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER
      return { ...led[index]!, ...result, ...(hasGrown && { errorCode: errorCodes.NONE }) }
    })
  })
}

/**
 * Also commits the offsets that need no clamping. Their retention counts from their last commit,
 * and a copier commits only changes, so those of an idle partition would soon expire.
 */
async function storeOffsets(
  cutover: Cutover,
  groups: readonly StoredGroup[],
  commits: readonly StoredGroup[],
): Promise<void> {
  const mirrors = mirrorsByName(cutover.topics)
  const changes = new Map(commits.map(each => [each.groupId, each.offsets]))
  const occupied = await cutover.flatMap('Clamping group offsets', groups, async group => {
    const clamped = changes.get(group.groupId) ?? []
    // A share group's offsets do not expire.
    const renewed = group.isShare ? [] : group.offsets.filter(each => mirrors.has(each.topic))
    const offsets = [...byPartition([...renewed, ...clamped]).values()]
    if (offsets.length === 0) return []
    try {
      await commitGroup(cutover.context.target, mirrors, { ...group, offsets })
      return []
    } catch (error) {
      // Members keep the offsets of their topics from expiring.
      if (error instanceof GroupNotEmptyError && clamped.length === 0) return [group.groupId]
      throw error
    }
  })
  if (occupied.length > 0)
    cutover.warn(
      `These groups already have members on the target, which keep their current positions: ${listNames(occupied)}.`,
    )
}

async function endSchemaCopy(cutover: Cutover, { targetRegistry }: FailoverOptions): Promise<void> {
  const subjects = await awaitSchemaLock(cutover)
  if (subjects === null) return
  if (targetRegistry === undefined) return cutover.warn(importModeWarning)
  cutover.progress('Ending the IMPORT modes of an interrupted schema copy')
  await targetRegistry.endImports(subjects)
  await releaseSchemaLocks(cutover)
}

async function takeOver(
  cutover: Cutover,
  options: FailoverOptions,
): Promise<Omit<Failover, 'topics'>> {
  const { target, clock } = cutover.context
  cutover.progress('Fencing the copiers')
  // The new revision rejects the offsets that a copier or another promotion still sends.
  await cutover.store(() => ({ state: 'mirroring', step: 'failing-over' }))
  await awaitMirrors(target, cutover.topics)
  await endSchemaCopy(cutover, options)
  await padLogs(cutover, await readLastKnown(target, cutover.topics))
  // A copier that still reaches the source can append more. The groups then read that too.
  const known = await readLastKnown(target, cutover.topics)
  const { groups, commits, report } = await planGroups(cutover, known)
  await storeOffsets(cutover, groups, commits)
  cutover.progress('Promoting')
  const ends = endsByTopic(known.map(each => ({ ...each, end: each.logEndOffset })))
  const sourceLostAtMs = clock.wallMs()
  await commitPromotion(cutover, {
    isSourceLost: true,
    detailsOf: ({ name }) => ({ ends: ends.get(name), sourceLostAtMs }),
  })
  const partitions = known.map(each =>
    toLoss({ ...each, copiedOffset: each.logEndOffset }, sourceLostAtMs),
  )
  return { partitions, ...report }
}

/** Repeats the report, in case the output of the command that promoted the topics was lost. */
async function describePromoted({ context, topics }: Cutover): Promise<Omit<Failover, 'topics'>> {
  context.onEvent({ kind: 'info', message: 'The topics were already promoted.' })
  const lost = topics.filter(each => each.sourceLostAtMs !== undefined)
  const times = new Map(lost.map(each => [each.name, each.sourceLostAtMs!]))
  const known = await readLastKnown(context.target, lost)
  const partitions = known.map(each => toLoss(each, times.get(each.topic)!))
  return { partitions, groups: [], clampedOffsets: [] }
}

/** `context.source` is never used. */
export async function failOver(
  context: MirrorContext,
  options: FailoverOptions,
): Promise<Failover> {
  const selection = { topics: options.topics, sourceFenced: true }
  const { all, selected } = await selectMirrors(context, selection, [
    'preparing',
    'mirroring',
    'promoted',
  ])
  // Topics that a quorum recovery has marked would otherwise be left out silently.
  const patterns = options.topics?.length ? options.topics : ['*']
  requireConfirmed(all.filter(each => matchesAny(patterns, each.name)))
  const topics = namesOf(selected.topics)
  const cutover = selected.filter(each => each.state !== 'promoted')
  if (cutover.topics.length === 0) {
    await awaitMirrors(context.target, selected.topics)
    return { topics, ...(await describePromoted(selected)) }
  }
  await requireConsent(cutover, all, options)
  const result = await takeOver(cutover, options).catch((error: unknown) => {
    if (error instanceof MirrorConflictError) throw takenOver()
    if (cutover.topics.some(each => each.step !== undefined))
      cutover.warn('The promotion is unfinished. Run the command again to resume it.')
    throw error
  })
  await awaitMirrors(context.target, cutover.topics)
  return { topics, ...result }
}
