/** The outline of a cutover in either direction. `promote` and `back` supply its steps. */
import type { MirrorState } from '@trimaran/metadata'
import type { MirrorContext } from '../context.ts'
import { namesOf, rejectIfBlocked } from '../rejection.ts'
import type { Side } from '../requests.ts'
import { requireSchemaAccess } from '../schemas.ts'
import { requireConfirmed } from '../target-state.ts'
import { Cutover, type CutoverOptions, selectMirrors, takenOver } from './cutover.ts'
import type { Snapshot } from './group-offsets.ts'
import { ProducerWatch } from './producer-watch.ts'
import { awaitQuiescence, requireQuiescence, requireUnchanged } from './quiescence.ts'

export interface Procedure {
  readonly from: Side
  readonly to: Side
  /** The states of the topics that can be selected, including the final one. */
  readonly states: readonly MirrorState[]
  readonly finalState: MirrorState
  /** The states in which a topic's applications already use the destination. */
  readonly arrivedStates: readonly MirrorState[]
  checkSelection?(selected: Cutover, options: CutoverOptions): Promise<void> | void
  /** Runs before all other checks of the applications, and counts towards the quiet period. */
  checkReadiness?(cutover: Cutover, options: CutoverOptions): Promise<void>
  /** Checks what it can, requests consent, and makes the cluster that is left reject writes. */
  blockWrites(
    cutover: Cutover,
    snapshot: Snapshot,
    options: CutoverOptions,
    producers: ProducerWatch,
  ): Promise<void>
  /** Copies records, group offsets and schemas. */
  transfer(cutover: Cutover, snapshot: Snapshot, options: CutoverOptions): Promise<void>
  commit(cutover: Cutover, snapshot: Snapshot): Promise<void>
  /** Runs after a failure, if the command still owns the topics. */
  abandon?(cutover: Cutover): Promise<void>
  /** After a takeover, this command's config change may have overwritten that of the other one. */
  repairFence(current: Cutover): Promise<unknown>
}

/** `selected` includes the topics that have already moved, and `cutover` only the others. */
export async function selectCutover(
  context: MirrorContext,
  options: CutoverOptions,
  steps: Procedure,
) {
  const { all, selected } = await selectMirrors(context, { topics: options.topics }, steps.states)
  requireConfirmed(all)
  requireSchemaAccess(options, all)
  const cutover = selected.filter(each => each.state !== steps.finalState)
  await steps.checkSelection?.(selected, options)
  if (cutover.topics.length === 0)
    context.onEvent({ kind: 'info', message: `The topics were already ${steps.finalState}.` })
  const arrived = new Set(namesOf(all.filter(each => steps.arrivedStates.includes(each.state))))
  const mayLeave = (topic: string) => options.allowSplitGroups === true || arrived.has(topic)
  const direction = { from: cutover[steps.from], to: cutover[steps.to], mayLeave }
  return { selected, cutover, direction }
}

/**
 * Returns the selected topics, including those that had already moved, and the groups whose offsets
 * this command copied.
 */
export async function cutOver(context: MirrorContext, options: CutoverOptions, steps: Procedure) {
  const { selected, cutover, direction } = await selectCutover(context, options, steps)
  const result = { topics: namesOf(selected.topics), groups: [] as string[] }
  if (cutover.topics.length === 0) return result
  try {
    // Most rejections occur in this first pass, while the source is untouched.
    const producers = await ProducerWatch.start(cutover, direction.from, options)
    await steps.checkReadiness?.(cutover, options)
    // A busy producer would make the later checks wait for replication until they time out.
    await producers.requireIdle()
    const first = await awaitQuiescence(cutover, direction, {
      timeoutMs: options.departureTimeoutMs,
      check: () => producers.requireIdle(),
    })
    rejectIfBlocked((await options.schemas?.check())?.issues ?? [], context)
    await steps.blockWrites(cutover, first, options, producers)
    const snapshot = await requireQuiescence(cutover, direction)
    await producers.warnAboutFenced(snapshot.bounds)
    await steps.transfer(cutover, snapshot, options)
    await requireUnchanged(cutover, direction.from, snapshot)
    await steps.commit(cutover, snapshot)
    return { ...result, groups: snapshot.groups.map(each => each.groupId) }
  } catch (error) {
    const current = await cutover.findTakeover()
    if (current === null) {
      await steps.abandon?.(cutover)
      // An interrupted failover has not fenced the source.
      if (cutover.topics.some(each => each.step !== undefined && each.step !== 'failing-over'))
        cutover.warn(
          `The cutover is unfinished, and the ${steps.from} still rejects writes. Run the command again to resume, or add --cancel to stay on the ${steps.from}.`,
        )
      throw error
    }
    if (cutover.hasAlteredConfigs) await steps.repairFence(new Cutover(context, current))
    // This succeeds only if the other command has done this command's work.
    const finished = current.filter(each => each.state === steps.finalState && !each.sourceLostAtMs)
    if (finished.length < cutover.topics.length) throw takenOver()
    return result
  }
}
