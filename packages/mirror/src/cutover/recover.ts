/**
 * Restores the states of mirrors after `quorum recover`. A cutover without later records leaves no
 * trace in the logs, so the user supplies the state, which is rejected if a cluster contradicts it.
 */
import type { ClusterClient } from '@trimaran/client'
import { needsConfirmation } from '@trimaran/metadata'
import type { MirrorContext } from '../context.ts'
import { readCheckpoints } from '../copy/checkpoints.ts'
import { listNames, namesOf, rejectIfAny, Rejection } from '../rejection.ts'
import { byPartition } from '../requests.ts'
import { alterMirrors, awaitMirrors, describeMirrors, recoveryAdvice } from '../target-state.ts'
import { Cutover, type CutoverOptions, matchMirrors, selectMirrors } from './cutover.ts'
import { isFence, withDetails } from './details.ts'
import { agreedConfigs, describeLifting } from './fence.ts'
import { endsByTopic, findLaterWrites, promotionEnd } from './later-writes.ts'

/** The states that the user can confirm, and the topics to which each applies. */
const candidates = {
  mirroring: ['unconfirmed'],
  promoted: ['unconfirmed', 'suspended'],
  frozen: ['suspended'],
  returned: ['unconfirmed', 'suspended'],
} as const
export type ConfirmedState = keyof typeof candidates

/** Takes the ends of lost promotions from the checkpoints, which are not part of the metadata. */
async function withEnds(cutover: Cutover): Promise<Cutover> {
  const { target, topics } = cutover.filter(each => each.ends === undefined)
  if (topics.length === 0) return cutover
  const partitions = await target.partitions()
  const checkpoints = await readCheckpoints(target.client, partitions)
  const ends = endsByTopic(
    partitions.map((each, index) => ({ ...each, end: checkpoints[index]!.readEndOffset ?? 0 })),
  )
  const completed = cutover.topics.map(each => ({ ends: ends.get(each.name), ...each }))
  return new Cutover(cutover.context, completed)
}

async function findContradictions(cutover: Cutover, state: ConfirmedState): Promise<string[]> {
  const { source, target } = cutover
  const topics = new Map(cutover.topics.map(each => [each.name, each]))
  const copies = byPartition(await awaitMirrors(target.client, cutover.topics))
  if (state === 'mirroring')
    return [...copies].flatMap(([name, { topic, partition, logEndOffset }]) => {
      const end = promotionEnd(topics.get(topic)!, partition)
      if (logEndOffset <= end) return []
      return `${name} has records from offset ${end} on that no checkpoint covers. Only if it was never promoted, delete the topic and copy it again.`
    })
  const needsFence = state === 'promoted'
  const wrongFences = [...(await agreedConfigs(source))]
    .filter(([, configs]) => isFence(configs['max.message.bytes']?.value) !== needsFence)
    .map(([name]) => `The source topic "${name}" is ${needsFence ? 'not fenced' : 'fenced'}.`)
  const originals = await source.bounds()
  if (state === 'returned')
    return [...copies]
      .filter(([name, each]) => each.logEndOffset > (originals.get(name)?.end ?? 0))
      .map(([name]) => `${name} has records on the target that were not replayed.`)
      .concat(wrongFences)
  const uncopied = await cutover.flatMap('Checking the source', originals, async ([name, each]) => {
    const topic = topics.get(each.topic)!
    // A checkpoint is stored before its records, so it does not prove that they were appended.
    const isBehind = (copies.get(name)?.logEndOffset ?? 0) < promotionEnd(topic, each.partition)
    const isIncomplete = isBehind || (await findLaterWrites(source, topic, each)).laterWrites > 0
    return isIncomplete ? [`${name} has records on the source that were not copied.`] : []
  })
  // Missing records come first, because a long list is truncated.
  return [...uncopied, ...wrongFences]
}

type RecoverOptions = Partial<CutoverOptions> & { readonly state: ConfirmedState }

export async function recoverMirrors(context: MirrorContext, options: RecoverOptions) {
  const { state } = options
  const { selected } = await selectMirrors(context, options, [...candidates[state], state])
  // A mirror that was never promoted passes the checks for a return, which would end its copy.
  const copies = listNames(namesOf(selected.topics.filter(each => each.state === 'unconfirmed')))
  if (state === 'returned' && copies !== '' && !options.topics?.length)
    throw new Rejection(
      `${copies} may never have been promoted. Name returned topics with --topic.`,
    )
  const cutover = await withEnds(selected.filter(needsConfirmation))
  if (cutover.topics.length > 0 && !options.sourceFenced && state !== 'frozen')
    rejectIfAny(
      await findContradictions(cutover, state),
      'Select such topics with --topic, and pass another --state. To use them on the target without any uncopied records or group offsets, block their producers on the source, and pass --state promoted --source-fenced.',
    )
  // An unfinished return may have lifted the fence, which its cancellation must then set again.
  const step = state === 'frozen' ? 'replaying' : undefined
  // This does not wait for leaders, because an offline partition may need the new state to get one.
  await cutover.store(({ ends }) => (state === 'mirroring' ? { state } : { state, step, ends }))
  return namesOf(selected.topics)
}

/** Gives up the way back, so that a quorum recovery has no return to lose. */
export async function finishMirrors(target: ClusterClient, { topics, confirm }: CutoverOptions) {
  const all = await describeMirrors(target)
  const selected = matchMirrors(all, ['promoted', 'suspended'], topics)
  const unconfirmed = listNames(namesOf(all.filter(each => each.state === 'unconfirmed')))
  const suspended = listNames(namesOf(selected.filter(needsConfirmation)))
  const risk = `${suspended} will become writable. Unless the source is retired, run trimaran mirror recover instead.`
  const loss = `trimaran mirror back will no longer be possible for ${listNames(namesOf(selected))}.`
  const effects = [...describeLifting(selected.map(withDetails)), loss]
  const lost = listNames(namesOf(selected.filter(each => withDetails(each).sourceLostAtMs)))
  if (lost !== '')
    effects.push(
      `trimaran mirror salvage will no longer be possible for ${lost}. If the source can still return, first compare it with trimaran mirror status.`,
    )
  if (unconfirmed !== '')
    effects.push(`${unconfirmed} will remain unconfirmed and read-only. ${recoveryAdvice}`)
  if (!(await confirm(suspended === '' ? effects : [...effects, risk])))
    throw new Rejection('Nothing was changed. To consent without a prompt, add --yes.')
  const changes = selected.map(each => {
    const details = JSON.stringify({ epochs: withDetails(each).epochs })
    return { ...each, state: 'none' as const, details }
  })
  return namesOf(await alterMirrors(target, changes))
}
