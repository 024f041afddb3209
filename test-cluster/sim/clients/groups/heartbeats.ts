import type { NodeId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type PartitionName, partitionNames } from '../../../checkers/groups/records.ts'
import type { Participant } from '../../../checkers/groups/told-members.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { Coordinator } from '../transactions/coordinators.ts'
import { type GroupScene, slips } from './scene.ts'

export interface HeartbeatResponse {
  readonly errorCode: number
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  readonly assignment: { readonly topicPartitions: Parameters<typeof partitionNames>[0] } | null
}

export interface Heartbeat {
  readonly epoch: number
  /** False if the request may leave out what has not changed. */
  readonly isFull: boolean
  /** This is null if they have not changed. */
  readonly owned: readonly PartitionName[] | null
}

export interface Heartbeater extends Participant {
  send(client: KafkaClient, nodeId: NodeId, heartbeat: Heartbeat): Promise<HeartbeatResponse>
  /** A response has come, or the member is out of the group. */
  assignmentChanged?(): void
}

/** No group gets this far. */
const futureEpochs = 1_000
const tickMs = 20

/** Keeps a member in its group, on a connection of its own as real clients do. Both new protocols work in this way. */
export class Heartbeats {
  /** This is 0 while the member is not in the group. */
  epoch = 0
  assigned: readonly PartitionName[] = []
  /** Until then the whole process stands still. */
  pausedUntilUs = 0
  /** While this is true, the member does nothing that would have it fenced. */
  isSteady = false
  readonly #client: KafkaClient
  readonly #scene: GroupScene
  readonly #member: Heartbeater
  readonly #coordinator: Coordinator
  #isFull = true
  /** The subscription has changed since the last request was built. */
  #hasNews = false
  #reported = ''
  #dueUs = 0

  constructor(client: KafkaClient, scene: GroupScene, member: Heartbeater) {
    this.#client = client
    this.#scene = scene
    this.#member = member
    this.#coordinator = new Coordinator(client, 'group', member.group)
  }

  /** The subscription has changed. */
  sendAll(): void {
    this.#hasNews = true
  }

  async run(isOver: () => boolean): Promise<void> {
    const client = this.#client
    while (!isOver()) {
      const { held } = this.#member
      // A fenced member gives up its partitions before it joins again, and one that has revoked some says so at once.
      const isDue = client.nowUs >= this.#dueUs || held.join() !== this.#reported
      const mayBeat = client.nowUs >= this.pausedUntilUs && (this.epoch > 0 || held.length === 0)
      if (isDue && mayBeat) await this.#beat()
      await client.sleep(tickMs)
    }
  }

  /** Sends one more heartbeat, whose response changes nothing. The member must hold no partition. */
  async sendLast(epoch: number): Promise<void> {
    await this.#ask(epoch)
    this.#client.close()
  }

  async #beat(): Promise<void> {
    const client = this.#client
    if (!this.isSteady && slips(client, 120)) {
      const forMs = client.random.between(0, 2 * this.#scene.profile.sessionTimeoutMs)
      this.pausedUntilUs = client.nowUs + forMs * 1000
      return
    }
    const told = await this.#ask(
      this.epoch + (this.epoch > 0 && !this.isSteady && slips(client, 150) ? futureEpochs : 0),
    )
    // The response is lost, so the member repeats its request with the epoch that it had.
    if (told.isOutdated || (told.errorCode === errorCodes.NONE && slips(client, 10))) return
    const isIn = told.errorCode === errorCodes.NONE
    this.#isFull = !isIn
    this.#dueUs =
      client.nowUs + (isIn ? told.heartbeatIntervalMs : client.random.between(20, 300)) * 1000
    this.epoch = isIn ? told.memberEpoch : 0
    this.assigned = isIn ? told.assigned : []
    this.#member.assignmentChanged?.()
  }

  #ask(epoch: number) {
    const member = this.#member
    return this.#coordinator.ask(async (client, nodeId) => {
      const isFull = this.#isFull || this.#hasNews || epoch <= 0
      this.#hasNews = false
      const owned = isFull || member.held.join() !== this.#reported ? member.held : null
      this.#reported = member.held.join()
      this.#isFull = true
      const check = this.#scene.checker.members.heartbeat(nodeId, member, { epoch, owned })
      const response = await member.send(client, nodeId, { epoch, isFull, owned })
      const { errorCode, memberEpoch, assignment } = response
      client.shared.marks.told(`${member.type} heartbeat`, errorCode)
      const assigned = assignment ? partitionNames(assignment.topicPartitions) : this.assigned
      return {
        ...response,
        assigned,
        isOutdated: !check({ errorCode, epoch: memberEpoch, assigned }),
      }
    })
  }
}
