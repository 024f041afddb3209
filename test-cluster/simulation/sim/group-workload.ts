import type { Prng } from '@trimaran/common'
import type { GroupChecker } from '../checkers/groups/group-checker.ts'
import { GroupMember } from './clients/group-member.ts'
import { ConsumerMember } from './clients/groups/consumer-member.ts'
import { GroupAdmin } from './clients/groups/group-admin.ts'
import { OffsetKeeper } from './clients/groups/offset-keeper.ts'
import { type GroupContext, type MemberProcess, misbehaves } from './clients/groups/context.ts'
import { shareGroup, ShareMember } from './clients/groups/share-member.ts'
import { streamsGroup, StreamsMember } from './clients/groups/streams-member.ts'
import { type ClientWorld, KafkaClient } from './clients/kafka-client.ts'
import type { GroupProfile } from './group-profile.ts'

export interface GroupSetting {
  readonly profile: GroupProfile
  readonly checker: GroupChecker
  readonly random: Prng
}

const consumerGroup = 'consumers'
const clientNames: Readonly<Record<string, string>> = {
  [consumerGroup]: 'reader',
  [shareGroup]: 'worker',
  [streamsGroup]: 'thread',
}

/**
 * Runs the members of a consumer group, a share group and a streams group. Each group has a fixed
 * number of slots (seats), and a member that exits is replaced in its slot. Members keep running
 * after all other clients finish, until all groups have processed every record.
 */
export class GroupWorkload {
  readonly scene: GroupContext
  readonly admin: GroupAdmin
  readonly #shared: ClientWorld
  readonly #random: Prng
  /** The member in each slot of each group, or null while it is being replaced. */
  readonly #seats = new Map<string, (MemberProcess | null)[]>()
  #streams = 0
  #running = 0
  /** True while the share group is kept empty for an offset reset. */
  #isQueueClosed = false
  #isOver = false

  constructor(shared: ClientWorld, topics: readonly string[], setting: GroupSetting) {
    const { profile, checker, random } = setting
    this.#shared = shared
    this.#random = random
    this.scene = { profile, checker, topics }
    this.admin = new GroupAdmin(this.#client('group admin'), this.scene)
  }

  get isIdle(): boolean {
    return this.#running === 0
  }

  start(): void {
    const { consumers, workers, streams } = this.scene.profile
    for (let at = 0; at < consumers; at++) this.#spawn(this.#sit(consumerGroup, at))
    for (let at = 0; at < workers; at++) this.#spawn(this.#sit(shareGroup, at))
    for (let at = 0; at < (streams?.threads ?? 0); at++)
      this.#spawn(this.#sit(streamsGroup, at, streams?.startDelayMaxMs))
    if (this.#seats.size > 0) this.#spawn(this.#administer())
  }

  /** Makes the members leave once the groups are stable. */
  stop(): void {
    for (const group of this.#seats.keys()) this.scene.checker.rebalances.atEnd(group)
    this.#isOver = true
  }

  /** Returns the reason why a group is not yet stable and caught up, or null. */
  unsettled(): string | null {
    for (const [group, seats] of this.#seats) {
      const lives = seats.filter(life => life !== null)
      if (lives.length < seats.length) return `a member of ${group} has not been replaced yet`
      const { checker } = this.scene
      // A new coordinator commits its predecessor's last records before it loads the group and can
      // emit its event.
      const missing =
        checker.unsettled(group, lives) ?? checker.rebalances.findUnreportedState(group)
      if (missing !== null) return missing
    }
    return null
  }

  async #sit(group: string, at: number, delayMaxMs = 0): Promise<void> {
    const shared = this.#shared
    const { lifeMs } = this.scene.profile
    const seats = this.#seats.get(group) ?? []
    this.#seats.set(group, seats)
    const isShare = group === shareGroup
    const isClosed = (): boolean => this.#isOver || (isShare && this.#isQueueClosed)
    seats[at] = null
    if (delayMaxMs > 0) await this.#awaitNodeFailure(delayMaxMs)
    while (!this.#isOver) {
      const client = this.#client(`${clientNames[group]}-${at}.${this.#streams}`)
      const isClassic = group === consumerGroup && this.#isClassicTurn(at)
      const life = isShare
        ? new ShareMember(client, this.scene)
        : group === streamsGroup
          ? this.#streamThread(client, at)
          : this.#consumer(client, at, isClassic)
      const endUs =
        client.nowUs + (lifeMs === 0 ? Infinity : client.random.between(500, 1_500) * lifeMs)
      // While draining, the first slot uses KIP-848, because a classic leader would miss new
      // partitions.
      const isOld = (): boolean =>
        shared.isDraining ? isClassic && at === 0 : client.nowUs >= endUs
      let hasEnded = false
      seats[at] = life
      await life.run(() => (hasEnded ||= isClosed() || isOld()))
      seats[at] = null
      do await client.sleep(client.random.pick([1, 50, 400]))
      while (isClosed() && !this.#isOver)
    }
  }

  async #awaitNodeFailure(timeoutMs: number): Promise<void> {
    const client = this.#client('starter')
    const { nodes, world } = this.#shared
    const endMs = world.nowMs + timeoutMs
    while (world.nowMs < endMs && [...nodes.values()].every(node => node.isUp))
      await client.sleep(50)
  }

  /**
   * Alternates protocols at 1.5 times the member lifetime, so that the group migrates both ways.
   */
  #isClassicTurn(at: number): boolean {
    const { migrates, lifeMs } = this.scene.profile
    if (!migrates || this.#shared.isDraining) return false
    return lifeMs === 0 ? at > 0 : Math.floor(this.#shared.world.nowMs / (1.5 * lifeMs)) % 2 === 0
  }

  #consumer(client: KafkaClient, at: number, isClassic: boolean): MemberProcess {
    const { profile, topics } = this.scene
    const group = consumerGroup
    const instanceId = profile.hasStaticMembers && at !== 1 ? `instance-${at}` : null
    if (!isClassic)
      return new ConsumerMember(client, this.scene, { ...profile, group, instanceId, topics })
    const [topic = ''] = topics
    const member = new GroupMember(
      client,
      {
        ...profile,
        group,
        topic,
        instanceId,
        heartbeatIntervalMs: 200,
        lifeMs: 0,
        isConvertible: true,
      },
      new OffsetKeeper(client, this.scene, group, () => null),
    )
    return {
      get memberId() {
        return member.memberId
      },
      subscribes: name => name === topic,
      run: async isOver => {
        await member.run(isOver)
        await member.die()
        client.close()
      },
    }
  }

  #streamThread(client: KafkaClient, at: number): MemberProcess {
    const { streams, hasStaticMembers } = this.scene.profile
    const instanceId = hasStaticMembers && at !== 1 ? `instance-${at}` : null
    // A static member may return in another process, which may have its tasks in another role.
    const moved = instanceId !== null && misbehaves(client, 3) ? 1 : 0
    const process = (at + moved) % (streams?.processes ?? 1)
    return new StreamsMember(client, this.scene, { instanceId, process })
  }

  async #administer(): Promise<void> {
    const client = this.#client('group operator')
    // Members need no such expectation, because G6, G7 and Q5 require more of them.
    this.#shared.progress.expect('admin request', 'group admin')
    const { resets, workers, sessionTimeoutMs } = this.scene.profile
    while (!this.#shared.isDraining) {
      await client.sleep(client.random.between(200, 1_500))
      await this.admin.describe(client.random.pick([...this.#seats.keys()]))
      if (!resets || workers === 0 || !client.random.chance(1, 4)) continue
      this.#isQueueClosed = true
      while (this.#seats.get(shareGroup)?.some(life => life !== null)) await client.sleep(20)
      await client.sleep(client.random.pick([0, 0, sessionTimeoutMs]))
      await this.admin.reset()
      this.#isQueueClosed = false
    }
  }

  #client(name: string): KafkaClient {
    return new KafkaClient(this.#shared, name, this.#random.fork(++this.#streams))
  }

  #spawn(task: Promise<void>): void {
    this.#running++
    task.then(() => this.#running--, this.#shared.fail)
  }
}
