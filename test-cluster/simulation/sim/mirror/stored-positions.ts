import type { LeaderEpoch } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import type { Dump } from '../../checkers/mirror/history.ts'
import { violated } from '../../checkers/violation.ts'
import type { MirrorCluster } from './cluster.ts'

export function leaderEpochOf(cluster: MirrorCluster, name: string): LeaderEpoch {
  const { topic, partition } = cluster.locate(name)
  return cluster.image.topicsByName.get(topic)?.partitions[partition]?.leaderEpoch ?? -1
}

/** Validates a position after the source's last record on the target, as a consumer does (X4). */
export async function checkStoredPosition(
  target: MirrorCluster,
  name: string,
  { records }: Dump,
  leaderEpoch: LeaderEpoch,
): Promise<void> {
  const offset = (records.at(-1)?.offset ?? -1) + 1
  const position = `${name}@${offset} with the source's epoch ${leaderEpoch}`
  if (leaderEpochOf(target, name) < leaderEpoch)
    violated('X4', `a consumer at ${position} would ignore the target's metadata`)
  const { endOffset } = await target.retry(`OffsetForLeaderEpoch of ${name}`, async () => {
    const { topic, partition, leader } = target.locate(name)
    const currentLeaderEpoch = leaderEpochOf(target, name)
    const topics = [{ topic, partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }]
    const response = await target.request(leader, apis.offsetForLeaderEpoch, { topics })
    return response?.topics[0]?.partitions[0]
  })
  if (endOffset < offset) violated('X4', `a consumer at ${position} is moved to ${endOffset}`)
}
