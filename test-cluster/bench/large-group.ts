/** Forms a consumer group of thousands of members that heartbeat but do not fetch. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import { type Address, connect, untilGiven, withConnection } from './client.ts'

const membersPerConnection = 10
const rebalanceTimeoutMs = 300_000
const lookPauseMs = 20

interface Member {
  readonly memberId: string
  readonly connection: KafkaConnection
  epoch: number
  owned: readonly { readonly topicId: string; readonly partitions: readonly number[] }[]
}

export interface GroupShape {
  readonly groupId: string
  readonly topic: string
  readonly partitions: number
  readonly members: number
}

/**
 * Runs `measured` around the time from the first heartbeat until the group is stable. Then the
 * members leave.
 */
export async function formLargeGroup<T>(
  addresses: readonly Address[],
  shape: GroupShape,
  measured: (form: () => Promise<void>) => Promise<T>,
): Promise<T> {
  const coordinator = await coordinatorOf(addresses, shape.groupId)
  const members: Member[] = []
  const stop = new AbortController()
  let beating: Promise<unknown> = Promise.resolve()
  try {
    while (members.length < shape.members) {
      const connection = await connect(coordinator)
      for (let count = 0; count < membersPerConnection; count++)
        members.push({ memberId: randomUUID(), connection, epoch: 0, owned: [] })
    }
    const result = await measured(async () => {
      beating = Promise.all(members.map(each => beat(shape, each, AbortSignal.any([stop.signal]))))
      const isFormed = async () => (stop.signal.aborted || isStable(shape, members) ? true : null)
      await Promise.race([beating, untilGiven('the group is stable', isFormed, lookPauseMs)])
    })
    stop.abort()
    await beating
    await Promise.all(members.map(member => heartbeat(shape, { ...member, epoch: -1 }, false)))
    return result
  } finally {
    stop.abort()
    for (const { connection } of members) connection.close()
  }
}

function coordinatorOf(addresses: readonly Address[], groupId: string): Promise<Address> {
  const request = { key: groupId, keyType: 0, coordinatorKeys: [groupId] }
  return withConnection(addresses, connection =>
    untilGiven('the group has a coordinator', async () => {
      const [found] = (await connection.request(apis.findCoordinator, request)).coordinators
      return found?.errorCode === errorCodes.NONE ? { host: found.host, port: found.port } : null
    }),
  )
}

function isStable({ partitions }: GroupShape, members: readonly Member[]): boolean {
  const epoch = members[0]?.epoch ?? 0
  if (epoch === 0 || members.some(member => member.epoch !== epoch)) return false
  return members.flatMap(({ owned }) => owned[0]?.partitions ?? []).length === partitions
}

/**
 * Heartbeats at the coordinator's interval and acknowledges assignments immediately, like a real
 * client.
 */
async function beat(shape: GroupShape, member: Member, signal: AbortSignal): Promise<void> {
  for (let isChanged = true; !signal.aborted;) {
    const { memberEpoch, assignment, heartbeatIntervalMs } = await heartbeat(
      shape,
      member,
      isChanged,
    )
    const owned = assignment?.topicPartitions ?? member.owned
    isChanged = JSON.stringify(owned) !== JSON.stringify(member.owned)
    member.epoch = memberEpoch
    member.owned = owned
    if (!isChanged) await sleep(heartbeatIntervalMs, null, { signal }).catch(() => null)
  }
}

async function heartbeat({ groupId, topic }: GroupShape, member: Member, isChanged: boolean) {
  const isJoining = member.epoch === 0
  const response = await member.connection.request(apis.consumerGroupHeartbeat, {
    groupId,
    memberId: member.memberId,
    memberEpoch: member.epoch,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: isJoining ? rebalanceTimeoutMs : -1,
    subscribedTopicNames: isJoining ? [topic] : null,
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: isChanged ? member.owned : null,
  })
  if (response.errorCode !== errorCodes.NONE)
    throw new Error(`heartbeat failed with ${errorInfo(response.errorCode).name}`)
  return response
}
