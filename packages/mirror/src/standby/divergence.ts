/** Compares a source that has returned with the topics that were promoted without it. */
import { encodeBatch } from '@trimaran/protocol'
import { ClusterLogs } from '../cluster-logs.ts'
import type { MirrorContext } from '../context.ts'
import { readCheckpoints } from '../copy/checkpoints.ts'
import { isTruncated } from '../copy/positions.ts'
import { onSource, type Route } from '../copy/routes.ts'
import { type CutoverTopic, withDetails } from '../cutover/details.ts'
import { promotionEnd } from '../cutover/later-writes.ts'
import {
  byPartition,
  checkResponse,
  type LogBounds,
  requestBounds,
  requestEpochEnds,
  withLeader,
} from '../requests.ts'

export interface Divergence {
  /**
   * - `uncopied`: the source has records from `offset` on that the target lacks.
   * - `truncated`: the source has lost records below `offset` that the mirror had read.
   * - `recreated`: the source topic has another ID, so `offset` is 0.
   * - `open-transaction`: the source's records from `offset` on cannot be read yet.
   */
  readonly kind: 'uncopied' | 'truncated' | 'recreated' | 'open-transaction'
  readonly offset: number
  /** Names the partition, and says what to do. */
  readonly message: string
}

export interface SourceComparison {
  /** The source's high watermark. */
  readonly sourceEndOffset: number
  readonly divergence: Divergence | null
}

const causes = {
  uncopied: (offset: number) =>
    `the source has records from offset ${offset} on that the target lacks. Copy them with trimaran mirror salvage. Do not produce them yourself: in a compacted topic, their old values would replace newer ones`,
  truncated: (offset: number) =>
    `the source has lost records below offset ${offset} that the mirror had read`,
  recreated: () => 'the topic was deleted and created again on the source',
}

const diverged = ({ name }: Route, kind: keyof typeof causes, offset: number): Divergence => ({
  kind,
  offset,
  message: `${name} has diverged since its promotion with --source-lost: ${causes[kind](offset)}. The same offsets can hold other records on the source, so keep all applications away from it.`,
})

/** A crash leaves transactions open until their timeouts, and they hide the records after them. */
const blocked = ({ name }: Route, offset: number): Divergence => ({
  kind: 'open-transaction',
  offset,
  message: `${name} has an open transaction at offset ${offset} on the source, so its later records cannot be compared, and the target may lack them. Check again once that transaction has ended or timed out.`,
})

type Logs = Readonly<Record<'source' | 'target', ClusterLogs>>

/**
 * Compares the records from the promotion's end on, because a running copier can append more until
 * the moment of the promotion. `uncopied` is the offset of the source's first committed record that
 * the target lacks, or null. The target's records from `copiedEnd` on are its own.
 */
export async function compareTails(logs: Logs, source: LogBounds, from: number) {
  let copiedEnd = from
  if (Math.max(from, source.start) >= source.stable) return { copiedEnd, uncopied: null }
  const [target] = await logs.target.requestLeaders([source], requestBounds)
  const copies = logs.target.records(source, Math.max(from, target!.start), target!.stable)
  let copy = await copies.next()
  for await (const record of logs.source.records(
    source,
    Math.max(from, source.start),
    source.stable,
  )) {
    // The source may have compacted records that the target still has.
    while (!copy.done && copy.value.offset < record.offset) copy = await copies.next()
    if (copy.done || copy.value.offset > record.offset)
      return { copiedEnd, uncopied: record.offset }
    const [original, copied] = [record, copy.value].map(each => encodeBatch({ records: [each] }))
    if (Buffer.compare(original!, copied!) !== 0) return { copiedEnd, uncopied: record.offset }
    copiedEnd = record.offset + 1
  }
  return { copiedEnd, uncopied: null }
}

/** Returns the first offset of the source from which the target may lack records. */
async function findUncopied(logs: Logs, source: LogBounds, topic: CutoverTopic) {
  const end = promotionEnd(topic, source.partition)
  const from = Math.max(end, topic.salvagedEnds?.[source.partition] ?? 0)
  // Deleted offsets cannot be inspected, and may have held records.
  if (from < source.start) return from
  if (from === end && source.partition < topic.partitionCount)
    return (await compareTails(logs, source, from)).uncopied
  return (await logs.source.records(source, from, source.stable).next()).value?.offset ?? null
}

/**
 * Returns a result for each route, in order. The routes must have the same source leader, and their
 * topics must have `sourceLostAtMs`. Throws if either cluster is unavailable.
 */
export async function compareReturnedSource(
  context: MirrorContext,
  routes: readonly Route[],
): Promise<SourceComparison[]> {
  const checkpoints = await readCheckpoints(context.target, routes)
  const epochs = routes.map((route, index) => ({
    ...onSource(route),
    leaderEpoch: checkpoints[index]!.epoch,
  }))
  const [sources, epochEnds] = await withLeader(
    context,
    ['source', routes[0]!.sourceLeaderId],
    leader =>
      Promise.all([
        requestBounds(leader, routes),
        requestEpochEnds(leader, epochs).then(byPartition),
      ]),
  )
  const intact = [...new Set(routes.flatMap(each => (each.stop === null ? each.mirror : [])))]
  const topics = new Map(intact.map(each => [each.name, withDetails(each)]))
  const logs = {
    source: new ClusterLogs(context.source, 'source', intact),
    target: new ClusterLogs(context.target, 'target', intact),
  }
  const compare = async (route: Route, index: number): Promise<Divergence | null> => {
    const [topic, source] = [topics.get(route.topic), sources[index]!]
    const epochEnd = epochEnds.get(route.name)
    checkResponse(`${route.name} on the source`, source)
    if (topic === undefined) return diverged(route, 'recreated', 0)
    if (epochEnd !== undefined) checkResponse(`${route.name} on the source`, epochEnd)
    const end = promotionEnd(topic, route.partition)
    // The checkpoint expires some days after the promotion. The end offset alone remains then.
    const checkpoint = checkpoints[index]!
    if (source.end < end || isTruncated(checkpoint, source, epochEnd))
      return diverged(route, 'truncated', Math.max(end, checkpoint.readEndOffset ?? 0))
    const offset = await findUncopied(logs, source, topic)
    if (offset !== null) return diverged(route, 'uncopied', offset)
    return source.stable < source.end ? blocked(route, source.stable) : null
  }
  const results: SourceComparison[] = []
  for (const [index, route] of routes.entries())
    results.push({ sourceEndOffset: sources[index]!.end, divergence: await compare(route, index) })
  return results
}
