/** Makes mirrors writable, after fencing the source and verifying that the copy is complete. */
import type { MirrorContext } from '../context.ts'
import { drain, drainAndPad } from '../copy/drain.ts'
import { syncTopics } from '../plan/prepare.ts'
import { selectTopics as selectSourceTopics } from '../plan/selection.ts'
import { listTopics } from '../plan/source-facts.ts'
import { awaitMirrors, describeMirrors, type Mirror } from '../target-state.ts'
import type { BoundsByName } from './cluster-logs.ts'
import { requireSameLogs } from './comparison.ts'
import {
  Cutover,
  type CutoverOptions,
  type CutoverResult,
  namesOf,
  requireConsent,
  selectTopics,
  stillOnSource,
} from './cutover.ts'
import { fenceConfigs, isFence } from './details.ts'
import {
  applyChanges,
  fenceText,
  fencing,
  findUnapplied,
  lifting,
  readConfigs,
  validateChanges,
} from './fence.ts'
import { copyGroupOffsets, findStaleOffsets } from './group-offsets.ts'
import { type Direction, requireQuiescence, requireUnchanged } from './quiescence.ts'
import { refuseIfAny } from './refusal.ts'

interface PromoteOptions extends CutoverOptions {
  /** With `external`, the user has blocked writes, and the source is only read. */
  readonly fence: 'set' | 'external'
}

const endsByTopic = (bounds: BoundsByName): Map<string, number[]> =>
  new Map(
    Array.from(
      Map.groupBy(bounds.values(), each => each.topic),
      ([topic, partitions]) => [topic, partitions.map(({ end }) => end)],
    ),
  )

async function catchUp(cutover: Cutover, bounds: BoundsByName, copy: typeof drain): Promise<void> {
  const { context, topics } = cutover
  cutover.progress('Copying the remaining records')
  const { changes, problems } = await syncTopics(context, namesOf(topics))
  for (const message of changes) context.onEvent({ kind: 'info', message })
  refuseIfAny('notReady', problems)
  refuseIfAny(
    'notReady',
    (await copy(context, endsByTopic(bounds))).map(each => each.message),
  )
}

async function fenceSource(cutover: Cutover, options: PromoteOptions): Promise<void> {
  const current = await readConfigs(cutover.source)
  const problems: string[] = []
  const planned = cutover.topics.map(topic => {
    const configs = current.get(topic.name) ?? {}
    const isFenced = isFence(configs['max.message.bytes']?.value)
    // Recording the current values again would make the fence its own undo.
    if (topic.fence !== undefined && (isFenced || topic.step !== undefined)) return topic
    if (options.fence === 'external') return { ...topic, fence: undefined }
    if (isFenced) problems.push(`The source topic "${topic.name}" already has a fence.`)
    for (const key of Object.keys(fenceConfigs))
      if (!(key in configs))
        problems.push(`The source topic "${topic.name}" does not report ${key}.`)
    return { ...topic, fence: configs }
  })
  const changes = fencing(options.fence === 'set' ? planned : [])
  problems.push(...(await validateChanges(cutover.source, changes)))
  if (problems.length > 0)
    refuseIfAny('notReady', [
      'Cannot fence the source. If you block its producers yourself, add --source-fenced.',
      ...problems,
    ])
  if (changes.size > 0)
    await requireConsent(options, [
      `Reject writes by setting ${fenceText} on: ${namesOf(planned).join(', ')}.`,
    ])
  cutover.progress('Fencing the source')
  const undo = new Map(planned.map(({ name, fence }) => [name, fence]))
  await cutover.store(({ name }) => ({ step: 'promoting', fence: undo.get(name) }))
  await applyChanges(cutover, changes)
}

/** Returns the IDs of the copied groups. */
async function switchOver(
  cutover: Cutover,
  direction: Direction,
  options: PromoteOptions,
): Promise<string[]> {
  // Most refusals occur in this first pass, while the source is untouched.
  const { bounds, groups } = await requireQuiescence(cutover, direction)
  refuseIfAny('notReady', await findStaleOffsets(cutover, groups))
  await catchUp(cutover, bounds, drain)
  await options.schemas?.check()
  await fenceSource(cutover, options)

  const snapshot = await requireQuiescence(cutover, direction)
  await catchUp(cutover, snapshot.bounds, drainAndPad)
  await requireSameLogs(cutover, snapshot.bounds)
  await copyGroupOffsets(cutover, snapshot.groups, cutover.target, snapshot.bounds)
  cutover.progress('Copying schemas')
  await options.schemas?.copy()

  const unfenced = await findUnapplied(
    cutover.source,
    fencing(options.fence === 'set' ? cutover.topics : []),
  )
  refuseIfAny(
    'mismatch',
    unfenced.map(
      name =>
        `The fence on "${name}" was removed. Pause any tool that manages the source's topic configs.`,
    ),
  )
  await requireUnchanged(cutover, direction, snapshot)
  cutover.progress('Promoting')
  const ends = endsByTopic(snapshot.bounds)
  await cutover.store(({ name }) => ({ state: 'promoted', step: undefined, ends: ends.get(name) }))
  return snapshot.groups.map(each => each.groupId)
}

/** Removes a fence that a delayed request has set after it was lifted. */
async function liftStrayFence(cutover: Cutover): Promise<void> {
  if (cutover.topics.length > 0)
    await applyChanges(cutover, lifting(cutover.topics, await readConfigs(cutover.source)))
}

/** A topic that was created after the copy began has no mirror, which is easy to overlook. */
async function warnAboutUnmirrored(cutover: Cutover, mirrors: readonly Mirror[]): Promise<void> {
  const { topics } = await listTopics(cutover.source.client)
  const { names } = selectSourceTopics([...topics.values()], [], {
    topics: [],
    exclude: namesOf(mirrors),
  })
  if (names.length > 0)
    cutover.warn(
      `These topics have no mirror, and stay on the source: ${names.join(', ')}. To copy them, use "trimaran mirror run --topic".`,
    )
}

export async function promote(
  context: MirrorContext,
  options: PromoteOptions,
): Promise<CutoverResult> {
  const { all, selected } = await selectTopics(context, options, [
    'preparing',
    'mirroring',
    'promoted',
  ])
  refuseIfAny(
    'notReady',
    selected.flatMap(({ name, state, step }) => {
      if (state === 'preparing')
        return `The copy of "${name}" has not started. Run "trimaran mirror run".`
      return step === 'cancelling'
        ? `The promotion of "${name}" is partly cancelled. Finish that with --cancel first.`
        : []
    }),
  )
  const cutover = new Cutover(
    context,
    selected.filter(each => each.state === 'mirroring'),
  )
  const promoted = new Set(namesOf(all.filter(each => each.state === 'promoted')))
  const mayLeave = (topic: string) => options.allowsSplitGroups === true || promoted.has(topic)
  if ((options.topics ?? []).length === 0) await warnAboutUnmirrored(cutover, all)
  let groups: string[] = []
  try {
    if (cutover.topics.length > 0)
      groups = await switchOver(
        cutover,
        { from: cutover.source, to: cutover.target, mayLeave },
        options,
      )
  } catch (error) {
    const current = await cutover.findTakeover()
    if (current === null) {
      if (cutover.topics.some(each => each.step !== undefined))
        cutover.warn(
          'The promotion is unfinished, and the source stays fenced. Run the command again to resume, or add --cancel to stay on the source.',
        )
      throw error
    }
    const writable = current.filter(({ state, step }) =>
      state === 'mirroring' ? step !== 'promoting' : state === 'returned' || step === 'replaying',
    )
    if (cutover.hasAlteredConfigs) await liftStrayFence(new Cutover(context, writable))
    cutover.requireFinished(current, 'promoted')
  }
  await awaitMirrors(context.target, await describeMirrors(context.target, namesOf(selected)))
  return { topics: namesOf(selected), groups }
}

/** Lifts the fence of unfinished promotions, and returns their topics, which remain mirrors. */
export async function cancelPromotion(
  context: MirrorContext,
  options: Pick<CutoverOptions, 'topics'>,
): Promise<string[]> {
  const { selected } = await selectTopics(context, options, ['mirroring'])
  const fenced = await stillOnSource(
    context,
    selected.filter(each => each.fence),
  )
  const cutover = new Cutover(
    context,
    selected.filter(each => each.step !== undefined),
  )
  if (cutover.topics.length > 0) {
    // The new revision keeps a running promotion from completing without its fence.
    await cutover.store(() => ({ step: 'cancelling' }))
    const existing = cutover.restrictTo(fenced)
    // Unconditional, because the brokers may not report a recent fence yet.
    await applyChanges(existing, lifting(existing.topics))
    await cutover.store(() => ({ step: undefined }))
  }
  await liftStrayFence(
    new Cutover(
      context,
      fenced.filter(each => each.step === undefined),
    ),
  )
  return namesOf(cutover.topics)
}
