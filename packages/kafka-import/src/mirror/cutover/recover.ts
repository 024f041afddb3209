/**
 * Restores the states of mirrors after `quorum recover`. A promotion without later records leaves
 * no trace in the logs, so the user supplies the state, and this refuses if the logs contradict it.
 */
import { groupByTopic } from '@trimaran/admin/partitions'
import { toPartitionName } from '@trimaran/client/partition-name'
import type { MirrorContext } from '../context.ts'
import { readCheckpoints } from '../copy/checkpoints.ts'
import { namesOf, refuseIfAny } from '../refusal.ts'
import { awaitMirrors } from '../target-state.ts'
import { type Cutover, type CutoverOptions, selectMirrors } from './cutover.ts'
import { isFence } from './details.ts'
import { agreedConfigs } from './fence.ts'
import { findLaterWrites } from './later-writes.ts'

interface RecoverOptions extends Pick<CutoverOptions, 'topics' | 'fence'> {
  readonly state: 'promoted' | 'mirroring'
}

/** Where the copy ended, by topic and partition. */
type Ends = ReadonlyMap<string, readonly number[]>

/** The checkpoints are group offsets, so they survive the loss of metadata. */
async function readCopiedEnds({ target }: Cutover): Promise<Ends> {
  const partitions = await target.partitions()
  const checkpoints = await readCheckpoints(target.client, partitions)
  const ends = partitions.map((each, index) => ({ ...each, ...checkpoints[index]! }))
  const topics = groupByTopic(ends, each => each.readEndOffset ?? 0)
  return new Map(topics.map(each => [each.name, each.partitions]))
}

async function requireOnlyCopies({ target, topics }: Cutover, ends: Ends): Promise<void> {
  const reasons = (await awaitMirrors(target.client, topics)).flatMap(each => {
    const end = ends.get(each.topic)?.[each.partition] ?? 0
    if (each.logEndOffset <= end) return []
    return `${toPartitionName(each)} has records from offset ${end} on that no checkpoint of the mirror covers.`
  })
  refuseIfAny(
    reasons,
    'Applications may have written them after a promotion. To keep them, select these topics with --topic and pass --state promoted. Only if a topic was never promoted, delete it and copy it again.',
  )
}

async function requireFencedSource(cutover: Cutover, ends: Ends): Promise<void> {
  const { source } = cutover
  const advice =
    'If a topic was not promoted, select it with --topic and pass --state mirroring. If it was, block its producers on the source, and add --source-fenced.'
  const unfenced = [...(await agreedConfigs(source))]
    .filter(([, configs]) => !isFence(configs['max.message.bytes']?.value))
    .map(([name]) => `The source topic "${name}" is not fenced.`)
  refuseIfAny(unfenced, advice)
  const bounds = await source.bounds()
  const uncopied = await cutover.flatMap('Checking the source', bounds, async ([name, each]) => {
    const { laterWrites } = await findLaterWrites(source, { ends: ends.get(each.topic) }, each)
    return laterWrites > 0 ? [`${name} has records on the source that were not copied.`] : []
  })
  refuseIfAny(uncopied, advice)
}

export async function recoverMirrors(context: MirrorContext, options: RecoverOptions) {
  const { state } = options
  const skipsSource = options.fence === 'external'
  const { selected } = await selectMirrors(context, options, ['unconfirmed', state], {
    skipsSource,
  })
  const cutover = selected.filter(each => each.state === 'unconfirmed')
  if (cutover.topics.length === 0) return namesOf(selected.topics)
  const ends = await readCopiedEnds(cutover)
  if (state === 'mirroring') await requireOnlyCopies(cutover, ends)
  else if (!skipsSource) await requireFencedSource(cutover, ends)
  // This does not wait for leaders, because an offline partition may need the new state to get one.
  await cutover.store(({ name }) =>
    state === 'promoted' ? { state, step: undefined, ends: ends.get(name) } : { state },
  )
  return namesOf(selected.topics)
}
