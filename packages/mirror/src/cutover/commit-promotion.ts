/** The last step of a promotion, with or without its source. */
import { RetriableError } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import type { MirrorContext } from '../context.ts'
import { readCheckpoints } from '../copy/checkpoints.ts'
import {
  type PartitionEpoch,
  partitionsOf,
  raiseLeaderEpochs,
  readSourceEpochs,
} from '../leader-epochs.ts'
import { listNames, namesOf } from '../rejection.ts'
import { describeMirrors, type Mirror } from '../target-state.ts'
import type { Cutover } from './cutover.ts'
import type { CutoverDetails, CutoverTopic } from './details.ts'

interface Promotion {
  /** If true, the source is not contacted. */
  readonly isSourceLost: boolean
  /** What to store with each topic, such as its `ends`. */
  readonly detailsOf: (topic: CutoverTopic) => CutoverDetails
}

/** The elections that a source may have had since `run` last saw it, for example as it failed. */
const unseenEpochsMax = 10

/** The target's own epochs follow the source's, except those that an earlier release mirrored. */
async function estimateSourceEpochs(context: MirrorContext, mirrors: readonly Mirror[]) {
  const partitions = partitionsOf(mirrors)
  const checkpoints = await readCheckpoints(context.target, partitions)
  const copied = partitions.map((each, at) => ({ ...each, leaderEpoch: checkpoints[at]!.epoch }))
  const known = (await raiseLeaderEpochs(context, copied))?.current ?? copied
  return known.map(each => ({ ...each, leaderEpoch: each.leaderEpoch + unseenEpochsMax }))
}

/** Returns the target's epochs, or none if its nodes cannot raise them. */
function requireLeaderEpochs(context: MirrorContext, wanted: readonly PartitionEpoch[]) {
  return context.target.retry(async () => {
    const { current = [], behind = [] } = (await raiseLeaderEpochs(context, wanted)) ?? {}
    if (behind.length === 0) return current
    const names = listNames(behind.map(toPartitionName))
    throw new RetriableError(`These partitions are unavailable on the target: ${names}.`, true)
  })
}

/**
 * Makes the topics writable atomically, so that what clients remember of the source stays valid.
 * The topics must be `mirroring`, and their copy must have ended.
 * @throws MirrorConflictError if another command has changed a topic
 */
export async function commitPromotion(cutover: Cutover, promotion: Promotion): Promise<void> {
  const { context } = cutover
  // Partitions may have been added since the command began.
  const mirrors = await describeMirrors(context.target, namesOf(cutover.topics))
  const wanted = promotion.isSourceLost
    ? await estimateSourceEpochs(context, mirrors)
    : await readSourceEpochs(context.source, mirrors)
  const byTopic = Map.groupBy(await requireLeaderEpochs(context, wanted), each => each.topic)
  await cutover.store(topic => ({
    ...promotion.detailsOf(topic),
    epochs: byTopic.get(topic.name)?.map(each => each.leaderEpoch),
    state: 'promoted',
    step: undefined,
  }))
}
