/** Waits for the leaders of an unclean election (`trimaran elect`) to serve requests. */
import { setTimeout as sleep } from 'node:timers/promises'
import { formatDuration } from '@trimaran/common/duration'
import {
  type ClusterClient,
  ConnectionError,
  partitionName,
  type TopicMetadata,
} from '@trimaran/client'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { apis, errorCodes } from '@trimaran/protocol'
import type { PartitionOutcome } from '@trimaran/admin/partitions'
import { findCorruptLeaders } from './leaderless.ts'

/**
 * How long to wait for the new leaders. One with a corrupt log scans the whole log before it serves
 * requests, at a few hundred megabytes per second.
 */
const waitMsMax = 60_000
const pollIntervalMs = 100
/**
 * The ListOffsets timestamp for the earliest offset, which is used to probe a leader. A new leader
 * may refuse to report the latest offset while too few replicas are in sync.
 */
const earliest = -2

/** An election is reported as failed if its partition stays unavailable. */
export async function waitUntilServing<T extends PartitionOutcome>(
  client: ClusterClient,
  outcomes: readonly T[],
  waitMs = waitMsMax,
): Promise<T[]> {
  let waiting = outcomes.filter(({ errorCode }) => errorCode === errorCodes.NONE)
  // Controllers do not serve topic metadata.
  if ((await client.anyBroker()).versionOf(apis.metadata) === null) return [...outcomes]
  for (const deadlineMs = Date.now() + waitMs; waiting.length > 0; await sleep(pollIntervalMs)) {
    const serving = await servingPartitions(client, waiting)
    waiting = waiting.filter(
      ({ topic, partition }) => !serving.has(partitionName(topic, partition)),
    )
    if (waiting.length === 0 || Date.now() >= deadlineMs) break
  }
  const unavailable = new Set(waiting)
  const errorMessage = `A leader was elected but is not serving records after ${formatDuration(waitMs)}. It may still be scanning a corrupt log. Check the node's log, then run \`trimaran topics describe\`.`
  return outcomes.map(each =>
    unavailable.has(each)
      ? { ...each, errorCode: errorCodes.LEADER_NOT_AVAILABLE, errorMessage }
      : each,
  )
}

/** Returns the partitions whose leader responds and reports no corruption. */
async function servingPartitions(
  client: ClusterClient,
  partitions: readonly PartitionOutcome[],
): Promise<Set<string>> {
  const { topics } = await client.metadata([...new Set(partitions.map(({ topic }) => topic))])
  const corrupt = await findCorruptLeaders(client, topics, null, { includesReplicated: false })
  const serving = new Set<string>()
  for (const [leaderId, led] of Map.groupBy(onlinePartitions(topics), each => each.leaderId)) {
    try {
      const results = await requestOffsets(await client.broker(leaderId), led, earliest)
      for (const { topic, partition, errorCode } of results)
        if (errorCode === errorCodes.NONE) serving.add(partitionName(topic, partition))
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
    }
  }
  for (const { topic, partition } of corrupt) serving.delete(partitionName(topic, partition))
  return serving
}

const onlinePartitions = (topics: readonly TopicMetadata[]) =>
  topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ leaderId }) => leaderId >= 0)
      .map(({ partitionIndex, leaderId }) => ({
        topic: name ?? '',
        partition: partitionIndex,
        leaderId,
      })),
  )
