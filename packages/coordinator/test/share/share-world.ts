import { errorCodes } from '@trimaran/protocol'
import { ShareGroups, shareStateError, type ShareStateOperation } from '../../src/index.ts'
import { World } from '../world.ts'
import { StateWorld } from './state-world.ts'

/**
 * Two group coordinators in turn, a share coordinator, and the topic `jobs` with three partitions.
 */
export class ShareWorld {
  readonly settings = {
    sessionTimeoutMs: 45_000,
    heartbeatIntervalMs: 5000,
    assignmentIntervalMs: 0,
    maxSize: 200,
  }
  readonly world: World = new World({
    nodes: 2,
    config: {
      settingsOf: () => ({ share: this.settings }),
      submitShareState: operation => this.#submit(operation),
    },
  })
  readonly jobs = this.world.topics.set('jobs', 3)
  readonly state = new StateWorld(this.world)
  /**
   * Runs before an operation reaches the share coordinator. It fails with the code that this
   * returns.
   */
  intercept = (_operation: ShareStateOperation): unknown => errorCodes.NONE
  /** The epoch and assignment that each member last received. */
  readonly members = new Map<string, { memberEpoch: number; partitions: string[] }>()

  static async start(settings = {}): Promise<ShareWorld> {
    const made = new ShareWorld()
    Object.assign(made.settings, settings)
    await made.world.start()
    return made
  }

  get groups(): ShareGroups {
    return new ShareGroups(this.world.coordinator, this.world.clock)
  }

  /** Sends a heartbeat and ignores the response, as if it were lost. */
  send(memberId: string, change = {}) {
    const memberEpoch = this.members.get(memberId)?.memberEpoch ?? 0
    const subscribedTopicNames = memberEpoch === 0 ? ['jobs'] : null
    const client = { rackId: null, clientId: 'client', clientHost: '/host' }
    return this.groups.heartbeat({
      groupId: 'g',
      memberId,
      memberEpoch,
      subscribedTopicNames,
      ...client,
      ...change,
    })
  }

  async note(memberId: string, reply: ReturnType<ShareWorld['send']>) {
    const response = await reply
    const { errorCode, memberEpoch, assignment } = response
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID || memberEpoch < 0) this.members.delete(memberId)
    else if (errorCode === errorCodes.NONE) {
      const assigned = assignment?.topicPartitions.flatMap(({ topicId, partitions }) =>
        partitions.map(partition => `${this.world.topics.view.byId(topicId)?.name}-${partition}`),
      )
      this.members.set(memberId, {
        memberEpoch,
        partitions: assigned?.sort() ?? this.members.get(memberId).partitions,
      })
    }
    return { ...response, partitions: this.members.get(memberId)?.partitions }
  }

  beat(memberId: string, change = {}) {
    return this.world.wait(this.note(memberId, this.send(memberId, change)))
  }

  /** A member has joined and left, so the group is empty and has state. */
  async used(): Promise<this> {
    await this.beat('a')
    await this.beat('a', { memberEpoch: -1 })
    return this
  }

  describe() {
    return this.world.wait(this.groups.describe('g'))
  }

  /** The start offset of each partition at the share coordinator; null if it has no state. */
  startOffsets(topic = this.world.topics.view.byName('jobs')) {
    const summaries = Array.from({ length: topic.partitionCount }, async (_, partition) => {
      const { stateEpoch, startOffset } = await this.state.serve({
        kind: 'summarize',
        topicId: topic.id,
        partition,
      })
      return stateEpoch < 0 ? null : startOffset
    })
    return this.world.wait(Promise.all(summaries))
  }

  alter(offsets: Record<number, number>, topicName = 'jobs') {
    const partitions = Object.entries(offsets).map(([index, startOffset]) => ({
      partitionIndex: Number(index),
      startOffset,
    }))
    return this.world.wait(
      this.groups.alterOffsets({ groupId: 'g', topics: [{ topicName, partitions }] }),
    )
  }

  async deleteGroup() {
    return (await this.world.wait(this.world.coordinator.deleteGroup('g'))).errorCode
  }

  deleteTopic(name: string): void {
    const topic = this.world.topics.delete(name)
    this.world.coordinator.topicDeleted(topic)
    this.state.coordinator.topicsDeleted(new Set([topic.id]))
  }

  async failOver(): Promise<void> {
    this.world.elect(1 - this.world.leader)
    this.world.log.replicate()
    await this.world.clock.run(10)
  }

  /** The last `shareTopics` record in the log. */
  get storedTopics() {
    return [
      ...(this.world.log
        .records()
        .findLast(({ kind }) => kind === 'shareTopics')
        ?.value?.values() ?? []),
    ]
  }

  async #submit(operation: ShareStateOperation) {
    const errorCode = await this.intercept(operation)
    return errorCode ? shareStateError(errorCode) : this.state.coordinator.serve(operation)
  }
}
