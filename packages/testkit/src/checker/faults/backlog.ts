/** Disturbs an application in a backlog, when its queues and buffers are full. */
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Response } from '../../cluster/requests/exchange.ts'
import { errorResponse } from '../../scripts.lazy.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import type { BurstTiming } from '../input/backlog.ts'
import type { Facts, Fault, Variant } from '../plan/fault.ts'
import { hasInput } from '../plan/preconditions.ts'
import type { Scenario } from '../scenario.ts'
import { crashInBurst, failWritesInBurst, firstWriteMsMax } from './burst-scripts.ts'
import { failDependency } from './dependencies.ts'
import { crashAfterCommit, restartGracefully } from './restarts.ts'
import { awaitHeartbeat, heartbeatMsMax } from './rounds.ts'

/** Exceeds a commit timer, but not the 10 s after which kafka-go repeats a write. */
const stallMs = 6000
/** The time for a member to rejoin and receive records, if it does not wait for its writes. */
const rejoinMs = 3000
const deliveryMsMax = 1000
const handoverMs = 100
/** Within the busy timeout of 5 s that many SQLite drivers have, so that a write only blocks. */
const blockedDependencyMs = 4000
const slowDependencyMs = 8000
/** Outlasting the 300 s of librdkafka and the Java client would take too long. */
const rebalanceTimeoutMsMax = 120_000

function holdWrites(fault: InjectedFault, until: () => Promise<void>): void {
  fault.onProduce = ({ exchange, execute }) => exchange.hold(until(), execute)
}

async function releaseWritesAfter(fault: InjectedFault, durationMs: number): Promise<void> {
  await fault.sleep(durationMs)
  fault.onProduce = null
}

/** The time counts from the first write, which a flush timer or a blocked dependency delays. */
async function stallWrites(fault: InjectedFault): Promise<void> {
  let stalling: Promise<void> | undefined
  holdWrites(fault, () => {
    if (stalling === undefined) fault.note(`produce requests are delayed for ${stallMs} ms`)
    return (stalling ??= releaseWritesAfter(fault, stallMs))
  })
  await fault.until(() => stalling !== undefined, firstWriteMsMax)
  await stalling
}

async function stallOutput(fault: InjectedFault): Promise<void> {
  const { setup, traffic } = fault.host
  await Promise.all([
    setup.scenario?.dependency && failDependency.start(fault),
    traffic.outputs.size > 0 && stallWrites(fault),
  ])
}

/** Even a fast consumer is in its backlog, and one that pauses its partitions has paused them. */
async function rebalanceInBacklog(fault: InjectedFault, call: Call): Promise<Response> {
  const { input } = fault.host
  const stalling = releaseWritesAfter(fault, rejoinMs)
  holdWrites(fault, () => stalling)
  input.releaseAll()
  await fault.until(() => input.deliveredStage === input.stage, deliveryMsMax)
  await fault.sleep(handoverMs)
  // As on Kafka, every heartbeat fails until the member rejoins. A handler may send its own.
  fault.onRequest = async ({ exchange, execute }) => {
    if (exchange.body['memberId'] !== call.exchange.body['memberId']) return execute()
    if (exchange.entry.api === 'joinGroup') fault.onRequest = null
    // A failed heartbeat still extends the session.
    const response = await execute()
    return exchange.entry.api === 'heartbeat'
      ? errorResponse(exchange, errorCodes.REBALANCE_IN_PROGRESS)
      : response
  }
  return errorResponse(call.exchange, errorCodes.REBALANCE_IN_PROGRESS)
}

/** The coordinator is unaware of the injected rebalance, so it does not enforce this timeout. */
async function requireRejoin(fault: InjectedFault, group: string): Promise<void> {
  const { traffic } = fault.host
  const { membershipChangeCount } = traffic
  const hasRejoined = (): boolean =>
    (traffic.lastMembershipChanges.get(group) ?? 0) > membershipChangeCount
  const timeoutMs = traffic.groups.get(group)?.firstJoin?.rebalanceTimeoutMs ?? -1
  if (timeoutMs < 0) return
  // The time for which the script holds the member's writes does not count.
  await fault.until(hasRejoined, timeoutMs + rejoinMs)
  if (hasRejoined() || fault.isDisarmed) return
  fault.problem = `The consumer did not rejoin group ${group} within its rebalance timeout of ${timeoutMs} ms, so it would stall the group and then be removed. When a rebalance starts, stop processing queued records, or limit the queue.`
}

/** The burst must still outlast the timeout after the first heartbeat, and if it runs faster. */
function longBurstMs({ groups }: Facts): number | undefined {
  const timeoutsMs = groups.map(each => each.rebalanceTimeoutMs)
  const longestMs = Math.max(...timeoutsMs.filter(ms => ms <= rebalanceTimeoutMsMax))
  return longestMs > 0 ? 1.5 * longestMs + heartbeatMsMax + rejoinMs : undefined
}

/** `place` returns false if the application gives the scenario nothing to disturb. */
const withBurst =
  (
    timing: BurstTiming,
    label: string,
    place: (facts: Facts) => Omit<Scenario, 'label'> | false,
    durationMsOf?: (facts: Facts) => number | undefined,
  ): Variant['plan'] =>
  facts => {
    const backlog = must(facts.inputPlans, 'there is no spec').backlogOf(facts)
    if ('reason' in backlog) return backlog
    const placed = place(facts)
    const input = backlog.input(timing, durationMsOf?.(facts))
    return placed ? [{ ...placed, label, input, isCalibration: timing === 'growing' }] : []
  }

const hasCalls = ({ spec }: Facts): boolean => spec?.inputs.some(each => 'target' in each) === true
const consumes = (facts: Facts): boolean => facts.inputs.length > 0 && !hasCalls(facts)
const unconfirmed = 'the application wrote too little during the burst'

function placeStall(facts: Facts): Omit<Scenario, 'label'> | false {
  const dependency = facts.dependencies.find(({ kind }) => kind === 'tcp' || kind === 'sqlite')
  if (dependency === undefined || facts.forbids('dependency outage'))
    return facts.outputs.length > 0 && {}
  const outageMs = Math.min(facts.outageMs ?? Infinity, blockedDependencyMs)
  return { dependency, outageMs, ...(dependency.kind === 'tcp' && { failure: 'stalled request' }) }
}

function placeSlowRequests({
  dependencies,
  outageMs = Infinity,
}: Facts): Omit<Scenario, 'label'> | false {
  const dependency = dependencies.find(({ kind }) => kind === 'tcp')
  return (
    dependency !== undefined && {
      dependency,
      failure: 'slow requests',
      outageMs: Math.min(outageMs, slowDependencyMs),
    }
  )
}

export const backlog: Fault = {
  name: 'backlog',
  description: 'Up to thousands of records arrive at once.',
  finds: 'A batch outlasts the session, or a full queue drops records',
  only: 'spec',
  isStricterIfRequested: true,
  seconds: 150,
  requires: [hasInput],
  variants: [
    { plan: withBurst('growing', 'growing bursts', () => ({ trigger: 'accepted' })) },
    {
      summary: 'Writes to Kafka or to a dependency stall during the burst',
      plan: withBurst('during a stall', 'stalled output', placeStall),
      holdInput: fault => fault.host.setup.scenario?.dependency && failDependency.holdInput(fault),
      start: stallOutput,
    },
    {
      summary: 'Some requests to a dependency are slow during the burst',
      adds: ['dependency outage'],
      plan: withBurst('during a stall', 'slow requests', placeSlowRequests),
      ...failDependency,
    },
    {
      summary: 'Produce requests are delayed during the burst, and then fail',
      adds: ['write error'],
      plan: withBurst('during failures', 'produce errors', facts => facts.outputs.length > 0 && {}),
      unconfirmed,
      start: failWritesInBurst,
    },
    {
      summary:
        'If `crash-in-flight` is requested, the application crashes repeatedly during a burst of calls',
      adds: ['crash'],
      plan: withBurst(
        'during failures',
        'repeated crashes',
        facts =>
          hasCalls(facts) && facts.isRequested('crash-in-flight') && facts.outputs.length > 0 && {},
      ),
      unconfirmed,
      start: crashInBurst,
    },
    {
      summary: 'The group rebalances while the application works through the backlog',
      adds: ['rebalance'],
      plan: withBurst(
        'at startup',
        'a rebalance',
        facts =>
          consumes(facts) &&
          facts.groups.some(each => each.protocol === 'classic') && {
            trigger: 'heartbeat',
            phase: 'early',
          },
      ),
      prepare: awaitHeartbeat,
      respond: rebalanceInBacklog,
    },
    {
      summary: 'The application crashes after its first commit in the backlog',
      adds: ['crash'],
      plan: withBurst(
        'at startup',
        'a crash after the first commit',
        facts =>
          consumes(facts) && facts.groups.some(each => each.commits) && { trigger: 'commit' },
      ),
      respond: crashAfterCommit,
    },
    {
      summary: 'The application is restarted while it works through the backlog',
      adds: ['graceful restart', 'crash'],
      plan: withBurst(
        'at startup',
        'a graceful restart',
        facts => consumes(facts) && { trigger: 'delivery' },
      ),
      start: restartGracefully,
    },
    {
      summary:
        'If this fault is requested, the group rebalances in a backlog that takes longer to process than the rebalance timeout',
      adds: ['rebalance'],
      plan: withBurst(
        'at startup',
        'a rebalance with a full queue',
        facts =>
          facts.isRequested('backlog') &&
          consumes(facts) &&
          longBurstMs(facts) !== undefined && { trigger: 'heartbeat' },
        longBurstMs,
      ),
      prepare: awaitHeartbeat,
      respond: async (fault, call) => {
        const response = await rebalanceInBacklog(fault, call)
        void requireRejoin(fault, String(call.exchange.body['groupId']))
        return response
      },
    },
  ],
}
