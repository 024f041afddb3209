import { setTimeout as sleep } from 'node:timers/promises'
import { encodeConsumerSubscription, apis, errorCodes } from '@trimaran/protocol'
import type { Cluster } from '@trimaran/testkit'
import { clientOf } from './clusters.ts'
import type { KafkaClient } from '../server/kafka-client.ts'

/** A consumer that has joined its group but reads nothing, for tests of group inspection. */
export interface GroupMember {
  commit(topic: string, offsets: Readonly<Record<number, number>>): Promise<void>
  /** Resolves with the error code, which is 0 while the coordinator knows the member. */
  heartbeat(): Promise<number>
}

export async function joinGroup(
  cluster: Cluster,
  groupId: string,
  topic: string,
): Promise<GroupMember> {
  const client = await coordinatorClient(cluster, groupId)
  const metadata = encodeConsumerSubscription({
    topics: [topic],
    userData: null,
    ownedPartitions: [],
  })
  const { errorCode, generationId, memberId } = await client.request(apis.joinGroup, 3, {
    groupId,
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 30_000,
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata }],
  })
  if (errorCode !== errorCodes.NONE) throw new Error(`join: error ${errorCode}`)
  const member = { groupId, generationId, memberId }
  const assignments = [{ memberId, assignment: new Uint8Array(0) }]
  const synced = await client.request(apis.syncGroup, 2, { ...member, assignments })
  if (synced.errorCode !== errorCodes.NONE) throw new Error(`sync: error ${synced.errorCode}`)
  return {
    async commit(name, offsets) {
      const { topics } = await client.request(apis.offsetCommit, 6, {
        groupId,
        generationIdOrMemberEpoch: generationId,
        memberId,
        topics: [
          {
            name,
            partitions: Object.entries(offsets).map(([partition, committedOffset]) => ({
              partitionIndex: Number(partition),
              committedOffset,
              committedMetadata: '',
            })),
          },
        ],
      })
      const failed = topics[0]?.partitions.find(each => each.errorCode !== errorCodes.NONE)
      if (failed !== undefined) throw new Error(`commit: error ${failed.errorCode}`)
    },
    heartbeat: async () => (await client.request(apis.heartbeat, 2, member)).errorCode,
  }
}

/** Retries until there is a coordinator, as clients do. */
async function coordinatorClient(cluster: Cluster, key: string): Promise<KafkaClient> {
  for (;;) {
    const response = await clientOf(cluster, 1).request(apis.findCoordinator, 3, {
      key,
      keyType: 0,
    })
    if (response.errorCode === errorCodes.NONE) return clientOf(cluster, response.nodeId)
    await sleep(5)
  }
}
