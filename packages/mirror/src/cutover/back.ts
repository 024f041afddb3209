/** Returns promoted topics to the source, with the records that were written since. */
import { newProducerId } from '@trimaran/client/producer-id'
import type { MirrorContext } from '../context.ts'
import { listNames, namesOf, Rejection } from '../rejection.ts'
import { awaitMirrors } from '../target-state.ts'
import { requireSameEnds } from './comparison.ts'
import {
  type Cutover,
  type CutoverOptions,
  requireConsent,
  selectMirrors,
  stillOnSource,
} from './cutover.ts'
import { describeFencing, liftFence, setFence } from './fence.ts'
import { breakLockAdvice, copyGroupOffsets } from './group-offsets.ts'
import { cutOver, type Procedure } from './procedure.ts'
import { readSourceRules, requireReplayable, requireWriteAccess } from './replay-checks.ts'
import { findTails, replay } from './replay.ts'

async function unfreeze(cutover: Cutover): Promise<void> {
  if (cutover.topics.length === 0) return
  await cutover.store(() => ({ state: 'promoted', step: undefined }))
  await awaitMirrors(cutover.context.target, cutover.topics)
}

const wayBack: Procedure = {
  from: 'target',
  to: 'source',
  states: ['promoted', 'frozen', 'returned'],
  finalState: 'returned',
  arrivedStates: ['mirroring', 'returned'],
  checkSelection({ topics }, { breakLock }) {
    const diverged = namesOf(topics.filter(each => each.sourceLostAtMs !== undefined))
    if (diverged.length > 0)
      throw new Rejection(
        `${listNames(diverged)}: A promotion with --source-lost cannot be reversed, because the source can hold other records at the same offsets. To fail back, copy the topics to an empty cluster, with a new mirror or with MirrorMaker.`,
      )
    const locked = namesOf(topics.filter(each => each.offsetsLock !== undefined))
    if (locked.length === 0 || breakLock) return
    throw new Rejection(
      `Another "trimaran mirror back" has locked the group offsets of ${listNames(locked)}. If it is still running, let it finish.`,
      breakLockAdvice,
    )
  },
  async blockWrites(cutover, { bounds, groups }, options, producers) {
    await findTails(cutover, bounds)
    const names = namesOf(cutover.topics).join(', ')
    const changes = [`Lift the fence, and append the newer records to: ${names}.`]
    for (const [name, { timestampType }] of await readSourceRules(cutover))
      if (timestampType === 'logAppendTime')
        changes.push(
          `Give the newer records of "${name}" new timestamps, because it uses LogAppendTime.`,
        )
    for (const each of groups) changes.push(`Overwrite the offsets of the group "${each.groupId}".`)
    if (options.schemas !== undefined) changes.push('Register the newer schemas.')
    await requireWriteAccess(cutover, groups)
    await requireConsent(options, changes)
    await producers.awaitQuietPeriod()
    cutover.progress('Freezing the topics')
    await cutover.store(() => ({ state: 'frozen', offsetsLock: undefined }))
    await awaitMirrors(cutover.context.target, cutover.topics)
  },
  async transfer(cutover, { bounds, groups }, options) {
    await requireReplayable(cutover, await findTails(cutover, bounds))
    // Additional schemas do no harm, so the command can still stop cleanly if this fails.
    cutover.progress('Copying schemas')
    await options.schemas?.copy()
    const producer = await newProducerId(cutover.source.client, cutover.topics[0]!.name)
    await cutover.store(topic => ({ step: 'replaying', producer: topic.producer ?? producer }))
    cutover.progress('Lifting the fence')
    await liftFence(cutover)
    await replay(cutover, bounds)
    if (groups.length > 0) {
      // The source cannot reject a stale commit, so no other command may finish in the meantime.
      // The value is unique to this command, because the target accepts an equal change as a retry.
      await cutover.store(() => ({ offsetsLock: producer.producerId }))
      await copyGroupOffsets(cutover, 'source', { groups, bounds })
      await cutover.store(() => ({ offsetsLock: undefined }))
    }
    await requireSameEnds(cutover.source, bounds)
  },
  commit: cutover => cutover.store(() => ({ state: 'returned', step: undefined })),
  /** Makes the topics writable again, unless their replay has begun. */
  abandon: cutover => unfreeze(cutover.filter(each => each.state === 'frozen' && !each.step)),
  repairFence: current =>
    setFence(current.filter(each => each.state === 'promoted' || each.step === 'cancelling')),
}

export const back = (context: MirrorContext, options: CutoverOptions) =>
  cutOver(context, options, wayBack)

/** Replayed records stay on the source, and a later `back` continues after them. */
export async function cancelBack(context: MirrorContext, options: CutoverOptions) {
  const { selected } = await selectMirrors(context, options, ['promoted', 'frozen'])
  const cutover = selected.filter(each => each.state === 'frozen')
  // The topics must not stay read-only because the source is lost.
  const lifted = cutover.filter(each => !options.sourceFenced && each.step && each.fence)
  const names = new Set(namesOf((await stillOnSource(lifted)).topics))
  if (names.size > 0) {
    await requireConsent(options, [describeFencing([...names])])
    await cutover.store(() => ({ step: 'cancelling' }))
    await setFence(cutover.filter(each => names.has(each.name)))
  }
  for (const { name } of cutover.topics.filter(each => each.step && !names.has(each.name)))
    cutover.warn(`The source topic "${name}" was not fenced again. Keep its producers blocked.`)
  await unfreeze(cutover)
  return namesOf(cutover.topics)
}
