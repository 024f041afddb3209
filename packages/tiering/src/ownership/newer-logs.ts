/** Finds the uploads that stale metadata lack. A tier is one cluster's key prefix in the bucket. */
import { partitionKey, Semaphore } from '@trimaran/common'
import { emptyRemoteLog, type RemoteLog, type TopicImage } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { findNewestManifest, listDirectories, listPartitionNumbers } from '../format/discovery.ts'
import { isInTier, parseKey, topicsPrefix } from '../format/keys.ts'
import { type Manifest, readManifest, readPage } from '../format/manifest.ts'
import { nullIfLost } from '../operational-error.ts'

/**
 * Partitions are looked up concurrently, because they are offline until adoption ends. At 50 ms per
 * request, 10,000 of them take about a minute.
 */
const partitionsPerBatch = 16

interface Partition {
  readonly topic: TopicImage
  readonly partition: number
}

/** Yields batches of logs. `tierIds` are the successive tiers of one cluster, oldest first. */
export async function* findNewerLogs(
  context: TierContext,
  tierIds: readonly string[],
): AsyncGenerator<RemoteLog[]> {
  const partitions = await listPartitions(context, tierIds)
  for (let index = 0; index < partitions.length; index += partitionsPerBatch) {
    const batch = partitions.slice(index, index + partitionsPerBatch)
    const found = await Promise.all(batch.map(each => findNewerLog(context, tierIds, each)))
    yield found.filter(log => log !== null)
  }
}

/** Includes the partitions that only the bucket has, in ascending order within each topic. */
async function listPartitions(
  context: TierContext,
  tierIds: readonly string[],
): Promise<Partition[]> {
  const { topicsById, remoteLogs } = context.image()
  const topicIds = new Set(Array.from(remoteLogs.values(), log => log.topicId))
  for (const tierId of tierIds)
    for await (const topicId of listDirectories(context.store, topicsPrefix(tierId)))
      if (topicsById.has(topicId)) topicIds.add(topicId)
  const slots = new Semaphore(partitionsPerBatch)
  const partitionsOf = async (topic: TopicImage): Promise<Partition[]> => {
    const listIn = (tierId: string): Promise<number[]> =>
      slots.run(() => listPartitionNumbers(context.store, `${topicsPrefix(tierId)}${topic.id}/`))
    const stored = (await Promise.all(tierIds.map(listIn))).flat()
    const numbers = [...new Set([...topic.partitions.keys(), ...stored])]
    return numbers.toSorted((a, b) => a - b).map(partition => ({ topic, partition }))
  }
  const topics = [...topicsById.values()].filter(topic => topicIds.has(topic.id))
  return (await Promise.all(topics.map(partitionsOf))).flat()
}

async function findNewerLog(
  context: TierContext,
  tierIds: readonly string[],
  { topic, partition }: Partition,
): Promise<RemoteLog | null> {
  const empty = emptyRemoteLog(topic.id, partition)
  const recorded = context.image().remoteLogs.get(partitionKey(topic.id, partition)) ?? empty
  let newest: Manifest | null = null
  for (const tierId of tierIds.toReversed())
    newest ??= await findNewestManifest(context.store, [tierId], topic.id, partition)
  if (newest?.log.sequence === recorded.sequence) return null
  if (newest !== null && newest.log.sequence > recorded.sequence) {
    if (!(await isOtherHistory(context, recorded, newest))) return newest.log
    const fields = { topic: topic.name, partition, manifest: newest.log.manifestKey }
    context.logEvent('warn', 'uploads that contradict the committed ones are not adopted', fields)
    return null
  }
  const { manifestKey } = recorded
  if (manifestKey === null || !tierIds.some(id => isInTier(manifestKey, id))) return null
  if ((await context.store.get(manifestKey)) !== null) return null
  // The lost metadata disabled tiering or deleted the topic, and its objects have been swept.
  const fields = { topic: topic.name, partition, manifest: manifestKey }
  context.logEvent('warn', 'the tiered data was deleted before the quorum was recovered', fields)
  return { ...empty, sequence: recorded.sequence + 1 }
}

/**
 * True if the manifest has another upload in the place of the last committed one. A clone or a
 * rolled-back history wrote it, and adopting it would replace records that may no longer be local.
 */
async function isOtherHistory(
  { store }: TierContext,
  recorded: RemoteLog,
  newest: Manifest,
): Promise<boolean> {
  if (recorded.manifestKey === null) return false
  const last = (await readManifest(store, recorded.manifestKey).catch(nullIfLost))?.segments.at(-1)
  if (last === undefined) return false
  const page = newest.pages.find(({ endOffset }) => endOffset >= last.endOffset)
  const segments = page ? await readPage(store, page).catch(nullIfLost) : newest.segments
  const sequence = parseKey(last.key)?.sequence
  const rivals = (segments ?? []).filter(({ key }) => parseKey(key)?.sequence === sequence)
  return rivals.length > 0 && rivals.every(({ key }) => key !== last.key)
}
