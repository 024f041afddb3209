/** `trimaran mirror promote --source-lost`: makes mirrors writable, and uses only the target. */
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError } from '@trimaran/common/tool'
import { isOutdated, lastCheckedAtMs, sectionsOf } from '@trimaran/metadata/mirror-inventory'
import { observationAgeMs, observedLag } from '@trimaran/metadata/mirror-observation'
import { errorCodes, privateApis } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { commitPromotion } from '../cutover/commit-promotion.ts'
import { type Cutover, selectMirrors, takenOver } from '../cutover/cutover.ts'
import type { CutoverTopic } from '../cutover/details.ts'
import { endsByTopic } from '../cutover/later-writes.ts'
import { checkLeftBehind, type Item, listRecordedItems } from '../inventory/items.ts'
import { readInventories } from '../inventory/store.ts'
import { warnAboutOldNodes } from '../leader-epochs.ts'
import { matchesAny } from '../plan/selection.ts'
import { listNames, namesOf, Rejection } from '../rejection.ts'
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
  /** What the copier has recorded as missing or different on the target. */
  readonly leftBehind: readonly Item[]
  /** What the source has gained or changed within this time is not part of `leftBehind`. */
  readonly inventoryAgeMs: number | null
}

export interface FailoverOptions {
  /** Names, or prefixes that end in `*`. The default is every mirror. */
  readonly topics?: readonly string[] | undefined
  /** Requests consent to the described loss. */
  readonly confirm: (failover: Failover) => Promise<boolean>
  /** Names or prefixes of the inventory's items that may be missing. */
  readonly leaveBehind?: readonly string[] | undefined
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

/** An outdated section is an item of its own, so its age would only hide that of the others. */
async function readInventory(context: MirrorContext, all: readonly CutoverTopic[]) {
  const inventories = await readInventories(context.target, all)
  const times = inventories.flatMap(inventory =>
    sectionsOf(inventory.sections).flatMap(([, each]) =>
      isOutdated(each, lastCheckedAtMs(inventory)) ? [] : each.checkedAtMs!,
    ),
  )
  const isKnown = inventories.some(({ sections }) => sections.topic?.checkedAtMs)
  const atMs = isKnown && times.length > 0 ? Math.min(...times) : null
  const inventoryAgeMs = observationAgeMs(atMs, context.clock.wallMs()) ?? null
  return { items: listRecordedItems(inventories), inventoryAgeMs }
}

/** Returns what the failover would do, and why it would be rejected. It only reads. */
async function planFailover(
  cutover: Cutover,
  all: readonly CutoverTopic[],
  options: Omit<FailoverOptions, 'confirm'>,
): Promise<{ failover: Failover; rejections: Rejection[] }> {
  const { context } = cutover
  const topics = namesOf(cutover.topics)
  const known = await readLastKnown(context.target, cutover.topics)
  const { groups, report } = await planGroups(cutover, known)
  const rejections: Rejection[] = []
  // The copy of a topic that the source has deleted lacks nothing that the source still had.
  // If it has none of them, it was probably rebuilt.
  const isWiped = known.every(each => each.stop === 'deleted')
  const stopped = known.filter(each => each.stop !== null && (isWiped || each.stop !== 'deleted'))
  if (stopped.length > 0 && !options.allowStopped)
    rejections.push(
      new Rejection(
        stopped.map(each => `${toPartitionName(each)} had stopped copying (${each.stop}).`),
        'Such a partition and its group offsets can be far behind, and it can hold records that the source had lost or deleted. Add --allow-stopped to promote it as it is, or select the other topics with --topic.',
      ),
    )
  const staying = new Set(namesOf(all.filter(each => each.state === 'mirroring')))
  const split = [...findSplitGroups(groups, staying.difference(new Set(topics)))]
  if (split.length > 0 && !options.allowSplitGroups) rejections.push(new Rejection(split))
  const { items, inventoryAgeMs } = await readInventory(context, all)
  const { leftBehind, rejection } = checkLeftBehind(context, items, {
    ...options,
    promoted: topics,
  })
  if (rejection !== null) rejections.push(rejection)
  const withSchemas = new Set(namesOf(cutover.topics.filter(each => each.copiesSchemas)))
  if (known.some(each => withSchemas.has(each.topic) && each.schemasAtMs === null))
    cutover.warn(
      'This migration includes schemas, but the time of their last copy is unknown, so any number of them may be missing.',
    )
  if ((await findSchemaLock(cutover)) !== null) await options.targetRegistry?.check()
  await warnAboutOldNodes(context)
  const partitions = known.map(each => toLoss(each, context.clock.wallMs()))
  return { failover: { topics, partitions, ...report, leftBehind, inventoryAgeMs }, rejections }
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
): Promise<Pick<Failover, 'partitions' | 'groups' | 'clampedOffsets'>> {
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
async function describePromoted({ context, topics }: Cutover): Promise<Failover> {
  context.onEvent({ kind: 'info', message: 'The topics were already promoted.' })
  const lost = topics.filter(each => each.sourceLostAtMs !== undefined)
  const times = new Map(lost.map(each => [each.name, each.sourceLostAtMs!]))
  const known = await readLastKnown(context.target, lost)
  const partitions = known.map(each => toLoss(each, times.get(each.topic)!))
  const unknown = { groups: [], clampedOffsets: [], leftBehind: [], inventoryAgeMs: null }
  return { topics: namesOf(topics), partitions, ...unknown }
}

async function selectFailover(context: MirrorContext, { topics }: Pick<FailoverOptions, 'topics'>) {
  const states = ['preparing', 'mirroring', 'promoted'] as const
  const { all, selected } = await selectMirrors(context, { topics, sourceFenced: true }, states)
  // Topics that a quorum recovery has marked would otherwise be left out silently.
  requireConfirmed(all.filter(each => matchesAny(topics?.length ? topics : ['*'], each.name)))
  return { all, selected, cutover: selected.filter(each => each.state !== 'promoted') }
}

/**
 * Returns what `failOver` would do to the topics that are not yet promoted, and changes nothing.
 */
export async function rehearseFailover(
  context: MirrorContext,
  options: Omit<FailoverOptions, 'confirm'>,
): Promise<Failover & { readonly rejections: readonly string[] }> {
  const { all, selected, cutover } = await selectFailover(context, options)
  if (cutover.topics.length === 0)
    return { ...(await describePromoted(selected)), topics: [], rejections: [] }
  const { failover, rejections } = await planFailover(cutover, all, options)
  return { ...failover, rejections: rejections.map(each => each.message) }
}

/** `context.source` is never used. */
export async function failOver(
  context: MirrorContext,
  options: FailoverOptions,
): Promise<Failover> {
  const { all, selected, cutover } = await selectFailover(context, options)
  if (cutover.topics.length === 0) {
    await awaitMirrors(context.target, selected.topics)
    return describePromoted(selected)
  }
  const { failover, rejections } = await planFailover(cutover, all, options)
  // The applications are down, so the operator must learn of every obstacle at once.
  if (rejections.length > 0) throw new CliError(rejections.map(each => each.message).join('\n'))
  if (!(await options.confirm(failover)))
    throw new Rejection('Nothing was changed. To consent without a prompt, add --yes.')
  const result = await takeOver(cutover, options).catch((error: unknown) => {
    if (error instanceof MirrorConflictError) throw takenOver()
    if (cutover.topics.some(each => each.step !== undefined))
      cutover.warn('The promotion is unfinished. Run the command again to resume it.')
    throw error
  })
  await awaitMirrors(context.target, cutover.topics)
  return { ...failover, ...result }
}
