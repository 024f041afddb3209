import type { ClusterClient } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, vi } from 'vitest'

const until = (read: () => Promise<unknown>, wanted: unknown) =>
  vi.waitFor(async () => expect(await read()).toEqual(wanted), { timeout: 10_000 })

/**
 * Leaves a consumer group mid-reconciliation: `old` still owns both partitions, and `new` waits for
 * the second.
 */
export async function handOver(client: ClusterClient, groupId: string, topic: string) {
  const epochs = new Map<string, number>()
  const beat = async (memberId: string) => {
    const memberEpoch = epochs.get(memberId) ?? 0
    const joining = {
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: [topic],
      topicPartitions: [],
    }
    const response = await (
      await client.coordinator(groupId)
    ).request(apis.consumerGroupHeartbeat, {
      groupId,
      memberId,
      memberEpoch,
      instanceId: null,
      rackId: null,
      serverAssignor: null,
      subscribedTopicRegex: null,
      ...(memberEpoch === 0
        ? joining
        : { rebalanceTimeoutMs: -1, subscribedTopicNames: null, topicPartitions: null }),
    })
    if (response.errorCode === errorCodes.NONE) epochs.set(memberId, response.memberEpoch)
    return response.assignment?.topicPartitions[0]?.partitions
  }
  await until(() => beat('old'), [0, 1])
  await beat('new')
  await until(() => beat('old'), [0])
  await beat('new')
}

/** Joins a share group as the member `worker`, which fetches nothing. */
export async function joinShareGroup(client: ClusterClient, groupId: string, topic: string) {
  let memberEpoch = 0
  const beat = async () => {
    const request = {
      groupId,
      memberId: 'worker',
      memberEpoch,
      rackId: null,
      subscribedTopicNames: [topic],
    }
    const response = await (
      await client.coordinator(groupId)
    ).request(apis.shareGroupHeartbeat, request)
    if (response.errorCode === errorCodes.NONE) memberEpoch = response.memberEpoch
    return response.assignment?.topicPartitions.length
  }
  await until(beat, 1)
}
