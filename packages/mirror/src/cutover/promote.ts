/** Makes mirrors writable, after fencing the source and verifying that the copy is complete. */
import type { BoundsByName } from '../cluster-logs.ts'
import type { MirrorContext } from '../context.ts'
import { drain } from '../copy/drain.ts'
import { reportMissed } from '../copy/missed-offsets.ts'
import { takeInventory } from '../inventory/current.ts'
import { checkLeftBehind, listItems } from '../inventory/items.ts'
import { followLeaderEpochs } from '../leader-epochs.ts'
import { syncTopics } from '../plan/prepare.ts'
import { checkReadiness } from '../plan/readiness.ts'
import { listNames, namesOf, rejectIfAny, rejectIfBlocked } from '../rejection.ts'
import { deleteStaleOffsets } from '../standby/group-sync.ts'
import { awaitSchemaLock, importModeWarning, releaseSchemaLocks } from '../standby/schema-lock.ts'
import { awaitMirrors, describeMirrors } from '../target-state.ts'
import { commitPromotion } from './commit-promotion.ts'
import { requireSameLogs } from './comparison.ts'
import {
  type Cutover,
  type CutoverOptions,
  requireConsent,
  selectMirrors,
  stillOnSource,
} from './cutover.ts'
import { type CutoverTopic, fenceConfigs, isFence } from './details.ts'
import {
  agreedConfigs,
  applyChanges,
  describeFencing,
  describeLifting,
  fencing,
  findUnapplied,
  liftFence,
  lifting,
  requestChanges,
} from './fence.ts'
import { copyGroupOffsets } from './group-offsets.ts'
import { endsByTopic } from './later-writes.ts'
import { cutOver, type Procedure } from './procedure.ts'
import type { ProducerWatch } from './producer-watch.ts'

async function catchUp(cutover: Cutover, bounds: BoundsByName, options: { pads: boolean }) {
  cutover.progress('Copying the remaining records')
  const unsynced = await syncTopics(cutover.context, namesOf(cutover.topics))
  rejectIfAny(unsynced.map(each => each.reason))
  const stopped = await drain(cutover.context, endsByTopic(bounds.values()), options)
  rejectIfAny(stopped.map(each => each.message))
}

/** Returns the topics with the values that their fence replaces, once the source accepts it. */
export async function planFence(cutover: Cutover, options: Pick<CutoverOptions, 'sourceFenced'>) {
  const current = await agreedConfigs(cutover.source)
  const problems: string[] = []
  const planned = cutover.topics.map(topic => {
    const configs = current.get(topic.name) ?? {}
    const isFenced = isFence(configs['max.message.bytes']?.value)
    // Recording the current values again would make the fence its own undo.
    if (topic.fence !== undefined && (isFenced || topic.step !== undefined)) return topic
    if (options.sourceFenced) return { ...topic, fence: undefined }
    if (isFenced) problems.push(`The source topic "${topic.name}" already has a fence.`)
    for (const key of Object.keys(fenceConfigs))
      if (!(key in configs))
        problems.push(`The source topic "${topic.name}" does not report ${key}.`)
    return { ...topic, fence: configs }
  })
  const changes = fencing(options.sourceFenced ? [] : planned)
  problems.push(...(await requestChanges(cutover.source, changes, { validateOnly: true })))
  rejectIfAny(
    problems,
    'Cannot fence the source. If you block its producers yourself, add --source-fenced.',
  )
  return { planned, changes }
}

async function fenceSource(
  cutover: Cutover,
  options: CutoverOptions,
  producers: ProducerWatch,
): Promise<void> {
  const { planned, changes } = await planFence(cutover, options)
  if (changes.size > 0) await requireConsent(options, [describeFencing(namesOf(planned))])
  await producers.awaitQuietPeriod()
  cutover.progress('Fencing the source')
  const undo = new Map(planned.map(({ name, fence }) => [name, fence]))
  const schemas = options.schemas && { copiesSchemas: true }
  await cutover.store(({ name }) => ({ step: 'promoting', fence: undo.get(name), ...schemas }))
  await applyChanges(cutover, changes)
}

function* findUnready({ topics }: Cutover) {
  for (const { name, state, step } of topics)
    if (state === 'preparing')
      yield `The copy of "${name}" has not started. Run "trimaran mirror run".`
    else if (step === 'cancelling')
      yield `The promotion of "${name}" is partly cancelled. Finish that with --cancel first.`
}

const isWritableOnSource = ({ state, step }: CutoverTopic): boolean =>
  state === 'mirroring'
    ? step !== 'promoting' && step !== 'failing-over'
    : state === 'returned' || step === 'replaying'

/** Compares the clusters again, because the copier may have stopped. Also reports the readiness. */
export async function checkInventory({ context, topics }: Cutover, options: CutoverOptions) {
  const { topics: patterns } = options
  const promoted = namesOf(topics)
  // The promotion copies the groups and the subjects itself, and has exact checks for them.
  const {
    group: _,
    subject: __,
    ...sections
  } = await takeInventory(context, patterns, { checksAllTopics: true })
  const items = listItems(sections, () => true)
  const selected = new Set(promoted)
  for (const { name, state } of await describeMirrors(context.target))
    if ((state === 'preparing' || state === 'mirroring') && !selected.has(name))
      items.push({ kind: 'topic', name, reason: 'Its copy has just begun. Repeat the command.' })
  if (options.sourceFenced && sections.acl?.count)
    context.onEvent({
      kind: 'warning',
      message:
        'If you have blocked the producers with ACLs, make sure that the target does not have those rules. --sync-access copies them.',
    })
  const result = checkLeftBehind(context, items, { ...options, promoted })
  const exclude = result.leftBehind.flatMap(each => (each.kind === 'topic' ? each.name : []))
  const scope = { topics: promoted, patterns, exclude, isPromoting: true }
  rejectIfBlocked(await checkReadiness(context, scope), context)
  return result
}

export const promotion: Procedure = {
  from: 'source',
  to: 'target',
  states: ['preparing', 'mirroring', 'promoted'],
  finalState: 'promoted',
  arrivedStates: ['promoted'],
  checkSelection(selected) {
    rejectIfAny(findUnready(selected))
    const lost = namesOf(selected.topics.filter(each => each.sourceLostAtMs !== undefined))
    if (lost.length > 0)
      selected.warn(
        `${listNames(lost)}: After a promotion with --source-lost, this command neither fences the source nor copies its remaining records, so both clusters may accept writes. Keep all applications away from the source. "trimaran mirror status" compares the clusters.`,
      )
  },
  async checkReadiness(cutover, options) {
    const { rejection } = await checkInventory(cutover, options)
    if (rejection !== null) throw rejection
  },
  async blockWrites(cutover, { bounds }, options, producers) {
    for (const warning of await followLeaderEpochs(cutover.context, namesOf(cutover.topics)))
      cutover.warn(warning)
    await catchUp(cutover, bounds, { pads: false })
    await fenceSource(cutover, options, producers)
  },
  async transfer(cutover, { bounds, groups }, options) {
    await catchUp(cutover, bounds, { pads: true })
    await requireSameLogs(cutover, bounds)
    await reportMissed(cutover.context, [...bounds.values()])
    await deleteStaleOffsets(cutover, groups, bounds)
    await copyGroupOffsets(cutover, 'target', { groups, bounds })
    cutover.progress('Copying schemas')
    const isInterrupted = (await awaitSchemaLock(cutover)) !== null
    if (isInterrupted && options.schemas === undefined) cutover.warn(importModeWarning)
    await options.schemas?.copy()
    if (isInterrupted && options.schemas !== undefined) await releaseSchemaLocks(cutover)
    if (options.sourceFenced) return
    const unfenced = await findUnapplied(cutover.source, fencing(cutover.topics))
    const reasons = unfenced.map(name => `The fence on "${name}" was removed.`)
    rejectIfAny(reasons, "Pause any tool that manages the source's topic configs.")
  },
  commit(cutover, { bounds }) {
    cutover.progress('Promoting')
    const ends = endsByTopic(bounds.values())
    return commitPromotion(cutover, {
      isSourceLost: false,
      detailsOf: ({ name }) => ({ ends: ends.get(name) }),
    })
  },
  repairFence: current => liftFence(current.filter(isWritableOnSource)),
}

export async function promote(context: MirrorContext, options: CutoverOptions) {
  const result = await cutOver(context, options, promotion)
  await awaitMirrors(context.target, await describeMirrors(context.target, result.topics))
  return result
}

/** The user may delete the topics next, so this prints what only they have recorded. */
async function cancelWithoutSource(context: MirrorContext, options: Partial<CutoverOptions>) {
  const { selected } = await selectMirrors(context, options, ['mirroring', 'unconfirmed'])
  const cutover = selected.filter(each => each.step)
  for (const each of describeLifting(cutover.topics))
    cutover.warn(`${each} Or repeat this command without --source-fenced.`)
  await cutover.store(() => ({ step: undefined }))
  return namesOf(cutover.topics)
}

/** Lifts the fence of unfinished promotions, and returns their topics, which remain mirrors. */
export async function cancelPromotion(context: MirrorContext, options: Partial<CutoverOptions>) {
  if (options.sourceFenced) return cancelWithoutSource(context, options)
  const { selected } = await selectMirrors(context, options, ['mirroring'])
  const cutover = selected.filter(each => each.step)
  // The new revision keeps a running promotion from completing without its fence.
  await cutover.store(() => ({ step: 'cancelling' }))
  const fenced = await stillOnSource(cutover.filter(each => each.fence))
  // Unconditional, because the brokers may not report a recent fence yet.
  await applyChanges(fenced, lifting(fenced.topics))
  await cutover.store(() => ({ step: undefined }))
  // A delayed request may have set a fence again after an earlier cancellation.
  const earlier = await stillOnSource(selected.filter(each => each.fence && !each.step))
  return [...namesOf(cutover.topics), ...(await liftFence(earlier))]
}
