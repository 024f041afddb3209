/** `trimaran mirror promote --dry-run`: runs the checks that precede the fence, and only reads. */
import type { MirrorContext } from '../context.ts'
import type { Item } from '../inventory/items.ts'
import { namesOf, rejectIfAny, rejectIfBlocked, Rejection } from '../rejection.ts'
import { samplePartitions } from '../status.ts'
import type { CutoverOptions } from './cutover.ts'
import { describeFencing } from './fence.ts'
import { findGroups } from './group-offsets.ts'
import { selectCutover } from './procedure.ts'
import { ProducerWatch } from './producer-watch.ts'
import { checkInventory, planFence, promotion } from './promote.ts'
import { requireQuiescence } from './quiescence.ts'

export interface Rehearsal {
  readonly topics: readonly string[]
  readonly groups: readonly string[]
  /** The offsets that the promotion would still have to copy. */
  readonly lag: number
  /** What it would change on the source, or null. */
  readonly sourceChange: string | null
  readonly leftBehind: readonly Item[]
  /** Why it would be rejected now. Unlike the promotion, this does not stop at the first check. */
  readonly rejections: readonly string[]
}

export async function rehearsePromotion(
  context: MirrorContext,
  options: CutoverOptions,
): Promise<Rehearsal> {
  const { cutover, direction } = await selectCutover(context, options, promotion)
  const topics = namesOf(cutover.topics)
  if (topics.length === 0)
    return { topics, groups: [], lag: 0, sourceChange: null, leftBehind: [], rejections: [] }
  const rejections = new Set<string>()
  const attempt = <T>(check: () => Promise<T>): Promise<T | null> =>
    check().catch((error: unknown) => {
      if (!(error instanceof Rejection)) throw error
      rejections.add(error.message)
      return null
    })
  const { lag, partitions } = await samplePartitions(context, topics)
  const faults = Array.from(partitions, ([name, { stop, problem }]) =>
    stop ? stop.message : problem ? `${name}: ${problem}` : [],
  ).flat()
  await attempt(async () => rejectIfAny(new Set(faults)))
  // The other checks cannot read a partition that is unavailable, or whose topic is gone.
  const isReadable = faults.length === 0
  const producers = isReadable ? await ProducerWatch.start(cutover, direction.from, options) : null
  const inventory = await attempt(() => checkInventory(cutover, options))
  if (inventory?.rejection) rejections.add(inventory.rejection.message)
  await attempt(async () =>
    rejectIfBlocked((await options.schemas?.check())?.issues ?? [], context),
  )
  const groups = (isReadable && (await attempt(() => findGroups(cutover, direction.from)))) || []
  if (producers !== null) {
    await attempt(() => requireQuiescence(cutover, direction))
    await attempt(() => planFence(cutover, options))
    await attempt(() => producers.awaitQuietPeriod())
  }
  return {
    topics,
    groups: groups.map(each => each.groupId),
    lag,
    sourceChange: options.sourceFenced ? null : describeFencing(topics),
    leftBehind: inventory?.leftBehind ?? [],
    rejections: [...rejections],
  }
}
