import type { NodeId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type PartitionName, partitionNames } from '../../../checkers/groups/records.ts'
import type { Participant } from '../../../checkers/groups/member-responses.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { Coordinator } from '../transactions/coordinators.ts'
import { type GroupContext, misbehaves } from './context.ts'

export interface HeartbeatResponse {
  readonly errorCode: number
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  readonly assignment: { readonly topicPartitions: Parameters<typeof partitionNames>[0] } | null
}

export interface Heartbeat {
  readonly epoch: number
  /** False if the request may omit unchanged fields. */
  readonly isFull: boolean
  /** This is null if they have not changed. */
  readonly owned: readonly PartitionName[] | null
}

export interface Heartbeater extends Participant {
  send(client: KafkaClient, nodeId: NodeId, heartbeat: Heartbeat): Promise<HeartbeatResponse>
  /** Called after a response, including one that removes the member from the group. */
  assignmentChanged?(): void
}

/** An epoch increment that no simulated group reaches. */
const futureEpochs = 1_000
const tickMs = 20

/** The heartbeat loop of a member. Like real clients, it has its own connection. */
export class Heartbeats {
  /** This is 0 while the member is not in the group. */
  epoch = 0
  assigned: readonly PartitionName[] = []
  /** The whole client process is paused until this time. */
  pausedUntilUs = 0
  /** While true, the member avoids any misbehavior that would get it fenced. */
  isSteady = false
  readonly #client: KafkaClient
  readonly #scene: GroupContext
  readonly #member: Heartbeater
  readonly #coordinator: Coordinator
  #isFull = true
  /** The subscription has changed since the last request was built. */
  #hasNews = false
  #reported = ''
  #dueUs = 0

  constructor(client: KafkaClient, scene: GroupContext, member: Heartbeater) {
    this.#client = client
    this.#scene = scene
    this.#member = member
    this.#coordinator = new Coordinator(client, 'group', member.group)
  }

  /** Call when the subscription changes. */
  sendAll(): void {
    this.#hasNews = true
  }

  async run(isOver: () => boolean): Promise<void> {
    const client = this.#client
    while (!isOver()) {
      const { held } = this.#member
      // A fenced member releases its partitions before rejoining. Revocations are reported
      // immediately.
      const isDue = client.nowUs >= this.#dueUs || held.join() !== this.#reported
      const mayBeat = client.nowUs >= this.pausedUntilUs && (this.epoch > 0 || held.length === 0)
      if (isDue && mayBeat) await this.#beat()
      await client.sleep(tickMs)
    }
  }

  /** Sends a final heartbeat and ignores the response. The member must hold no partitions. */
  async sendLast(epoch: number): Promise<void> {
    await this.#request(epoch)
    this.#client.close()
  }

  async #beat(): Promise<void> {
    const client = this.#client
    if (!this.isSteady && misbehaves(client, 120)) {
      const forMs = client.random.between(0, 2 * this.#scene.profile.sessionTimeoutMs)
      this.pausedUntilUs = client.nowUs + forMs * 1000
      return
    }
    const response = await this.#request(
      this.epoch + (this.epoch > 0 && !this.isSteady && misbehaves(client, 150) ? futureEpochs : 0),
    )
    // Simulate a lost response: the member retries with its previous epoch.
    if (response.isOutdated || (response.errorCode === errorCodes.NONE && misbehaves(client, 10)))
      return
    const isIn = response.errorCode === errorCodes.NONE
    this.#isFull = !isIn
    this.#dueUs =
      client.nowUs + (isIn ? response.heartbeatIntervalMs : client.random.between(20, 300)) * 1000
    this.epoch = isIn ? response.memberEpoch : 0
    this.assigned = isIn ? response.assigned : []
    this.#member.assignmentChanged?.()
  }

  #request(epoch: number) {
    const member = this.#member
    return this.#coordinator.request(async (client, nodeId) => {
      const isFull = this.#isFull || this.#hasNews || epoch <= 0
      this.#hasNews = false
      const owned = isFull || member.held.join() !== this.#reported ? member.held : null
      this.#reported = member.held.join()
      this.#isFull = true
      const check = this.#scene.checker.members.heartbeat(nodeId, member, { epoch, owned })
      const response = await member.send(client, nodeId, { epoch, isFull, owned })
      const { errorCode, memberEpoch, assignment } = response
      client.shared.marks.countResponse(`${member.type} heartbeat`, errorCode)
      const assigned = assignment ? partitionNames(assignment.topicPartitions) : this.assigned
      return {
        ...response,
        assigned,
        isOutdated: !check({ errorCode, epoch: memberEpoch, assigned }),
      }
    })
  }
}
