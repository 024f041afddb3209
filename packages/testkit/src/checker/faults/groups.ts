/** The faults that disturb a consumer group. */
import { errorCodes } from '@trimaran/protocol'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import { errorResponse } from '../../scripts.lazy.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import type { Fault } from '../plan/fault.ts'
import { atHeartbeats, atMemberCommits, forEach, inRounds } from '../plan/points.ts'
import { commits, joins, joinsClassicGroup } from '../plan/preconditions.ts'
import { awaitHeartbeat, deliverStage, fetchMs, rebalanceAt, rejoinMsMax } from './rounds.ts'

async function evict(fault: InjectedFault, exchange: Exchange): Promise<void> {
  if ((await fault.evictMembers(fault.placement.groups)) === 0) fault.rearm(exchange)
}

/** Unlike an evicted member, this one can still commit when its partitions are revoked. */
async function rebalance(fault: InjectedFault, { exchange }: Call): Promise<Response> {
  fault.host.input.advance()
  await fault.sleep(fetchMs)
  return errorResponse(exchange, errorCodes.REBALANCE_IN_PROGRESS)
}

/** Finds recovery code that works only once. */
async function evictRepeatedly(fault: InjectedFault): Promise<void> {
  const evictOnce = async (): Promise<void> => {
    if ((await fault.evictMembers(fault.placement.groups)) === 0)
      fault.missReason = 'the application was not a group member at each eviction'
    await rebalanceAt(fault, [], rejoinMsMax)
  }
  await evictOnce()
  await deliverStage(fault)
  await evictOnce()
  await deliverStage(fault)
  await rebalanceAt(fault, ['heartbeat', 'syncGroup'], 2 * rejoinMsMax)
}

export const groupFaults: readonly Fault[] = [
  {
    name: 'eviction',
    description: 'The consumers are removed from their group as they receive records.',
    finds: 'A consumer does not rejoin',
    kind: 'rebalance',
    triggers: ['group delivery'],
    requires: [joins],
    variants: [
      {
        plan: facts => forEach('groups', facts, 'group delivery', each => each.protocol !== null),
        act: evict,
        causesRejoin: true,
      },
      {
        summary: 'The consumers are removed twice, and a later rebalance is interrupted',
        only: 'command',
        plan: facts =>
          inRounds(
            'repeated evictions',
            'rounds',
            forEach('groups', facts, 'group delivery', each => each.protocol === 'classic'),
          ),
        start: evictRepeatedly,
      },
    ],
  },
  {
    name: 'redelivery',
    description: 'A rebalance precedes an offset commit, so its records are delivered again.',
    finds: 'A side effect repeats',
    kind: 'rebalance',
    triggers: ['offsets'],
    requires: [joins, commits],
    variants: [{ plan: atMemberCommits, act: evict, causesRejoin: true }],
  },
  {
    name: 'rebalance',
    description: 'The group rebalances while its consumers are processing records.',
    finds: 'A revocation commits unfinished work',
    kind: 'rebalance',
    requires: [joinsClassicGroup],
    variants: [
      { plan: atHeartbeats, prepare: awaitHeartbeat, respond: rebalance, causesRejoin: true },
    ],
  },
  {
    name: 'failed-commit',
    description: 'An offset commit fails with UNKNOWN_SERVER_ERROR, without a rebalance.',
    finds: 'A failed commit stops the consumer',
    // It overlaps `redelivery`.
    optIn: '--all-faults',
    requires: [joins, commits],
    variants: [
      {
        plan: atMemberCommits,
        respond: (_, { exchange }) => errorResponse(exchange, errorCodes.UNKNOWN_SERVER_ERROR),
      },
    ],
  },
]
