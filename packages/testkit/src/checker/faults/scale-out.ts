/** Adds members that take partitions from the application, and neither consume nor commit. */
import { must } from '@trimaran/common'
import type { GroupCoordinator } from '@trimaran/coordinator'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import { realClock } from '../../support/real-clock.ts'
import { evictWhere } from '../../scripts.lazy.ts'
import type { InjectedFault } from '../injection/injected-fault.ts'
import { awaitHeartbeat, awaitStage, deliverStage, fetchMs, rejoinMsMax } from './rounds.ts'
import type { Script } from '../injection/script.ts'
import type { Facts, Fault, Variant } from '../plan/fault.ts'
import { atHeartbeats, inRounds } from '../plan/points.ts'
import { joinsClassicGroup } from '../plan/preconditions.ts'
import type { Scenario } from '../scenario.ts'
import type { JoinRequest } from '../injection/traffic.ts'

/** Assignors sort by member ID, so this member also gets a topic's only partition. */
const clientId = '!trimaran-scale-out'
const heartbeatIntervalMs = 50
/** Outlasts a default commit timer, and the wait for a cooperative assignor's second rebalance. */
const stayMs = 6000
const stepMs = 1000
/** Ends the fault in a group that never becomes stable. */
const rebalancesMax = 20

class IdleMember {
  /** Infinity during a rebalance. */
  stableSinceMs = Infinity
  readonly #coordinator: GroupCoordinator
  readonly #request: JoinRequest
  #id: { groupId: string; memberId: string; groupInstanceId: null; generationId: number }

  constructor(coordinator: GroupCoordinator, request: JoinRequest) {
    this.#coordinator = coordinator
    this.#request = request
    this.#id = { groupId: request.groupId, memberId: '', groupInstanceId: null, generationId: -1 }
  }

  get memberId(): string {
    return this.#id.memberId
  }

  get partitions(): string[] {
    return this.#coordinator
      .assignmentsOf(this.#id.groupId)
      .filter(({ memberId }) => memberId === this.#id.memberId)
      .flatMap(({ assigned }) => assigned)
      .flatMap(({ topicName, partitions }) => partitions.map(index => `${topicName}-${index}`))
  }

  /** Resolves with an error code, or with null if the application no longer leads the group. */
  async join(): Promise<number | null> {
    const { errorCode, memberId, generationId, leader } = await this.#coordinator.joinGroup({
      ...this.#request,
      ...this.#id,
      clientId,
      clientHost: '',
      reason: 'scale-out',
      requireKnownMemberId: false,
      supportsSkippingAssignment: false,
    })
    if (errorCode !== errorCodes.NONE) return errorCode
    if (leader === memberId) return null
    this.#id = { ...this.#id, memberId, generationId }
    const request = { ...this.#id, protocolType: null, protocolName: null, assignments: [] }
    return (await this.#coordinator.syncGroup(request)).errorCode
  }

  async heartbeat(): Promise<number> {
    return (await this.#coordinator.heartbeat(this.#id)).errorCode
  }
}

class IdleMembers {
  readonly #fault: InjectedFault
  readonly #group: string
  readonly #members: IdleMember[] = []
  #hasEnded = false
  #failure: { readonly error: unknown } | null = null

  constructor(fault: InjectedFault) {
    this.#fault = fault
    this.#group = must(fault.placement.groups[0], 'a group triggered the fault')
  }

  /** With this many members, a range or round-robin assignor leaves the application nothing. */
  get partitionCount(): number {
    const { traffic, parts } = this.#fault.host
    return [...(traffic.groups.get(this.#group)?.topics ?? [])]
      .map(topic => parts.admin.nodes.image?.topicsByName.get(topic)?.partitions.length ?? 0)
      .reduce((sum, count) => sum + count, 0)
  }

  growTo(count: number): void {
    const { parts, traffic } = this.#fault.host
    const group = this.#group
    while (this.#members.length < count && !this.#hasEnded && !this.#fault.isDisarmed) {
      const member = new IdleMember(
        must(parts.groups.coordinator(group), `group ${group} has no coordinator`),
        must(traffic.groups.get(group)?.firstJoin, `no member has joined group ${group}`),
      )
      this.#members.push(member)
      // A join waits for the application, which may be gone when the run ends.
      void this.#stayInGroup(member)
        .catch((error: unknown) => (this.#failure = { error }))
        .then(() => (this.#hasEnded ||= this.#members.includes(member)))
    }
  }

  async shrinkTo(count: number): Promise<void> {
    const ids = this.#members.splice(count).map(({ memberId }) => memberId)
    if (ids.length === 0 || this.#fault.isCancelled) return
    for (const member of this.#members) member.stableSinceMs = Infinity
    await evictWhere(this.#fault.host.parts, this.#group, each => ids.includes(each.memberId))
  }

  async leave(): Promise<void> {
    const [fault, group] = [this.#fault, this.#group]
    this.#members.length = 0
    if (fault.isCancelled) return
    fault.expect([{ api: 'syncGroup', group }], rejoinMsMax)
    await evictWhere(fault.host.parts, group, each => each.clientId === clientId)
    fault.note('the new members left')
    if (this.#failure !== null) throw this.#failure.error
  }

  untilStableFor(durationMs: number): Promise<void> {
    const isStable = ({ stableSinceMs }: IdleMember): boolean =>
      realClock.monotonicMs() >= stableSinceMs + durationMs
    return this.#fault.until(() => this.#hasEnded || this.#members.every(isStable))
  }

  async #stayInGroup(member: IdleMember): Promise<void> {
    const fault = this.#fault
    const isOver = (): boolean => fault.isDisarmed || !this.#members.includes(member)
    for (let round = 0; round < rebalancesMax; round++) {
      member.stableSinceMs = Infinity
      let code = await member.join()
      if (isOver()) return
      if (code === null) return fault.note('the application left the group')
      if (code === errorCodes.NONE && member.partitions.length > 0) {
        fault.confirm()
        fault.note(`the new member owns ${member.partitions.join(', ')}`)
      }
      member.stableSinceMs = realClock.monotonicMs()
      while (code === errorCodes.NONE) {
        await fault.sleep(heartbeatIntervalMs)
        if (!isOver()) code = await member.heartbeat()
        if (isOver()) return
      }
      if (code !== errorCodes.REBALANCE_IN_PROGRESS)
        return fault.note(`the new member got ${errorInfo(code).name}`)
    }
  }
}

/** Records arrive just before the heartbeat's response, and are in progress at the revocation. */
const atHeartbeat = (
  run: (members: IdleMembers, fault: InjectedFault) => Promise<void>,
): Script => ({
  unconfirmed: 'the application assigned no partition to the new member',
  prepare: awaitHeartbeat,
  start: async fault => {
    fault.host.input.advance()
    const members = new IdleMembers(fault)
    await run(members, fault).finally(() => members.leave())
  },
  holdMs: fetchMs,
  causesRejoin: true,
})

async function addMember(members: IdleMembers): Promise<void> {
  members.growTo(1)
  await members.untilStableFor(stayMs)
}

/** The partitions leave and return in two steps each, so a cooperative callback gets only some. */
async function scaleOutInSteps(members: IdleMembers, fault: InjectedFault): Promise<void> {
  members.growTo(1)
  await members.untilStableFor(stepMs)
  await deliverStage(fault)
  members.growTo(members.partitionCount)
  await members.untilStableFor(2 * stepMs)
  await members.shrinkTo(1)
  await members.untilStableFor(stepMs)
  await deliverStage(fault)
}

/** Work that the revocation commits too early would still complete, if the process lived on. */
async function revokeAndCrash(members: IdleMembers, fault: InjectedFault): Promise<void> {
  const crashing = (async () => {
    // Some clients send heartbeats between their fetches, and have no records at the first.
    await awaitStage(fault)
    members.growTo(members.partitionCount)
    // A correct application delays the rebalance while its writes are pending.
    await fault.until(() => fault.missReason === null, stayMs)
    fault.crash()
  })()
  fault.onProduce = ({ exchange, execute }) => exchange.hold(crashing, execute)
  await crashing
  fault.onProduce = null
  fault.confirm()
}

const atJoinableGroups = (facts: Facts): Scenario[] =>
  atHeartbeats(facts).filter(
    ({ target }) => target && facts.groups[target.index]?.hasStandardAssignor,
  )

export const crashAfterRevocation: Variant = {
  summary: 'The application crashes just after its partitions are revoked',
  only: 'command',
  adds: ['scale-out'],
  plan: facts => inRounds('after a revocation', 'mid-stream', atJoinableGroups(facts)),
  ...atHeartbeat(revokeAndCrash),
}

export const scaleOut: Fault = {
  name: 'scale-out',
  description: 'Another member joins the group, takes partitions for a while, and leaves.',
  finds: 'Revoked partitions are still committed, or never resumed',
  kind: 'scale-out',
  seconds: 45,
  requires: [
    facts =>
      facts.supervision === 'command' || facts.isRequested('scale-out')
        ? null
        : { reason: 'it is opt-in unless the application is a command' },
    joinsClassicGroup,
    ({ groups }) =>
      groups.some(each => each.hasStandardAssignor)
        ? null
        : { reason: 'no other member can join a group that has a custom assignor' },
  ],
  variants: [
    { plan: atJoinableGroups, ...atHeartbeat(addMember) },
    {
      summary: 'The other member takes all partitions in steps, and then returns them',
      only: 'command',
      plan: facts => inRounds('all partitions move', 'rounds', atJoinableGroups(facts)),
      ...atHeartbeat(scaleOutInSteps),
    },
  ],
}
