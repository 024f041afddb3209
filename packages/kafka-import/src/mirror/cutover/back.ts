/** Returns promoted topics to the source, with the records that were written since. */
import { createPartitions } from '@trimaran/admin/topics'
import { RetriableError } from '@trimaran/client'
import { newProducerId } from '@trimaran/client/producer-id'
import { errorCodes } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { awaitMirrors } from '../target-state.ts'
import { requireSameEnds } from './comparison.ts'
import {
  Cutover,
  type CutoverOptions,
  type CutoverResult,
  namesOf,
  requireConsent,
  selectTopics,
  stillOnSource,
} from './cutover.ts'
import { applyChanges, fenceText, fencing, lifting, readConfigs } from './fence.ts'
import { copyGroupOffsets } from './group-offsets.ts'
import { type Direction, requireQuiescence, requireUnchanged, type Snapshot } from './quiescence.ts'
import { readSourceRules, requireReplayable, requireWriteAccess } from './replay-checks.ts'
import { findTails, replay } from './replay.ts'

/** Returns the topics that have fewer partitions on the source. */
async function findGrownTopics({ source, topics }: Cutover) {
  const existing = Map.groupBy(await source.partitions(), each => each.topic)
  return topics
    .filter(({ name, partitionCount }) => partitionCount > (existing.get(name)?.length ?? 0))
    .map(({ name, partitionCount }) => ({ name, count: partitionCount, assignments: null }))
}

async function addPartitions(cutover: Cutover, validateOnly: boolean): Promise<void> {
  const { source } = cutover
  await source.client.retry(async () => {
    const grown = await findGrownTopics(cutover)
    if (grown.length === 0) return
    for (const result of await createPartitions(source.client, grown, { validateOnly }))
      // This error means that an earlier request has already added them.
      if (result.errorCode !== errorCodes.INVALID_PARTITIONS)
        source.check(`Adding partitions to "${result.name}"`, result)
    if (!validateOnly)
      throw new RetriableError('The source does not list the added partitions.', true)
  })
}

/** Freezes the topics and checks everything, without changing the source. */
async function prepare(
  cutover: Cutover,
  direction: Direction,
  options: CutoverOptions,
): Promise<Snapshot> {
  const { bounds, groups } = await requireQuiescence(cutover, direction)
  await findTails(cutover, bounds)
  const rules = await readSourceRules(cutover)
  await requireWriteAccess(cutover, groups)
  await addPartitions(cutover, true)
  await options.schemas?.check()
  await requireConsent(options, [
    `Lift the fence, and append the newer records to: ${namesOf(cutover.topics).join(', ')}.`,
    ...(await findGrownTopics(cutover)).map(
      ({ name, count }) => `Increase the partitions of "${name}" to ${count}.`,
    ),
    ...[...rules]
      .filter(([, each]) => each.timestampType === 'logAppendTime')
      .map(
        ([name]) =>
          `Give the newer records of "${name}" new timestamps, because it uses LogAppendTime.`,
      ),
    ...groups.map(({ groupId }) => `Overwrite the offsets of the group "${groupId}".`),
    ...(options.schemas === undefined ? [] : ['Register the newer schemas.']),
  ])
  cutover.progress('Freezing the topics')
  await cutover.store(() => ({ state: 'frozen' }))
  await awaitMirrors(cutover.context.target, cutover.topics)
  const snapshot = await requireQuiescence(cutover, direction)
  await requireReplayable(cutover, await findTails(cutover, snapshot.bounds), rules)
  return snapshot
}

async function writeToSource(
  cutover: Cutover,
  { bounds, groups }: Snapshot,
  options: CutoverOptions,
): Promise<void> {
  const { source } = cutover
  // Additional schemas do no harm, so a registry that rejects them still leaves a clean refusal.
  cutover.progress('Copying schemas')
  await options.schemas?.copy()
  const producer = await newProducerId(source.client, cutover.topics[0]!.name)
  await cutover.store(topic => ({ step: 'replaying', producer: topic.producer ?? producer }))
  cutover.progress('Lifting the fence')
  await applyChanges(cutover, lifting(cutover.topics, await readConfigs(source)))
  await addPartitions(cutover, false)
  await replay(cutover, bounds)
  await copyGroupOffsets(cutover, groups, source, bounds)
  await requireSameEnds(source, bounds)
}

/** Makes the topics writable again, unless their replay has begun. */
async function abandon(cutover: Cutover): Promise<void> {
  const untouched = cutover.topics.filter(
    each => each.state === 'frozen' && each.step === undefined,
  )
  if (untouched.length > 0) await unfreeze(new Cutover(cutover.context, untouched))
  if (cutover.topics.some(each => each.step !== undefined))
    cutover.warn(
      'The return is unfinished, and the topics are read-only on the target. Run the command again to resume, or add --cancel to stay on the target.',
    )
}

async function unfreeze(cutover: Cutover): Promise<void> {
  await cutover.store(() => ({ state: 'promoted', step: undefined }))
  await awaitMirrors(cutover.context.target, cutover.topics)
}

export async function back(
  context: MirrorContext,
  options: CutoverOptions,
): Promise<CutoverResult> {
  const { all, selected } = await selectTopics(context, options, ['promoted', 'frozen', 'returned'])
  const cutover = new Cutover(
    context,
    selected.filter(each => each.state !== 'returned'),
  )
  const result = { topics: namesOf(selected), groups: [] }
  if (cutover.topics.length === 0) return result
  const onSource = new Set(
    namesOf(all.filter(({ state }) => state === 'returned' || state === 'mirroring')),
  )
  const mayLeave = (topic: string) => options.allowsSplitGroups === true || onSource.has(topic)
  const direction = { from: cutover.target, to: cutover.source, mayLeave }
  try {
    const snapshot = await prepare(cutover, direction, options)
    await writeToSource(cutover, snapshot, options)
    await requireUnchanged(cutover, direction, snapshot)
    await cutover.store(() => ({ state: 'returned', step: undefined }))
    return { ...result, groups: snapshot.groups.map(each => each.groupId) }
  } catch (error) {
    const current = await cutover.findTakeover()
    if (current === null) {
      await abandon(cutover)
      throw error
    }
    // This command may have lifted the fence after a cancellation had restored it.
    const staying = current.filter(each => each.state === 'promoted' || each.step === 'cancelling')
    if (cutover.hasAlteredConfigs)
      await applyChanges(new Cutover(context, staying), fencing(staying))
    cutover.requireFinished(current, 'returned')
    return result
  }
}

/** Replayed records stay on the source, and a later `back` continues after them. */
export async function cancelBack(
  context: MirrorContext,
  options: CutoverOptions & { readonly fence?: 'set' | 'external' },
): Promise<string[]> {
  // The topics must not stay read-only because the source is lost.
  const skipsSource = options.fence === 'external'
  const { selected } = await selectTopics(context, { ...options, skipsSource }, [
    'promoted',
    'frozen',
  ])
  const cutover = new Cutover(
    context,
    selected.filter(each => each.state === 'frozen'),
  )
  if (cutover.topics.length === 0) return []
  const lifted = skipsSource
    ? []
    : await stillOnSource(
        context,
        cutover.topics.filter(each => each.step && each.fence),
      )
  if (lifted.length > 0) {
    await requireConsent(options, [
      `Reject writes again by setting ${fenceText} on: ${namesOf(lifted).join(', ')}.`,
    ])
    await cutover.store(() => ({ step: 'cancelling' }))
    await applyChanges(cutover.restrictTo(lifted), fencing(lifted))
  }
  await unfreeze(cutover)
  return namesOf(cutover.topics)
}
