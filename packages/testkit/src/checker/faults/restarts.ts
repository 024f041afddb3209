/** The faults that end the application's instances. */
import { realTimers } from '@trimaran/runtime/real-timers'
import type { Response } from '../../cluster/requests/exchange.ts'
import { realClock } from '../../support/real-clock.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import type { Facts, Fault, Variant } from '../plan/fault.ts'
import {
  atDeliveries,
  atStreamDeliveries,
  atWrites,
  firstOf,
  forEach,
  inRounds,
  isEarly,
  latest,
} from '../plan/points.ts'
import { commitIsKnown, commits, reads, works } from '../plan/preconditions.ts'
import { commitTimeoutMs } from '../plan/timing.ts'
import type { Scenario } from '../scenario.ts'
import { awaitCommit, baselineOf, deliverStage } from './rounds.ts'
import { crashAfterRevocation } from './scale-out.ts'

const delays = {
  // Writes stay pending for longer than an exit without a flush takes, but not a flush's timeout.
  command: { handoverMs: 30, pendingWriteMs: 2000 },
  'in-process': { handoverMs: 5, pendingWriteMs: 100 },
}
/** The shortest default request timeout, that of kafka-go, is 10 s. */
const retryMsMin = 9000
/** The time for an instance that has fetched nothing to finish its startup. */
const idleMs = 500
/** Limits the time that slow writes add to a service that awaits each one. */
const slowWritesMax = 10
/** Intervals are configured in round numbers, so rounding removes the measurement's jitter. */
const roundInterval = (ms: number): number => {
  const stepMs = ms < 750 ? 100 : 500
  return Math.round(ms / stepMs) * stepMs
}

const delaysOf = (fault: InjectedFault): (typeof delays)['command'] =>
  delays[baselineOf(fault).supervision ?? 'in-process']

export async function crashAfterCommit(fault: InjectedFault, call: Call): Promise<Response> {
  const { exchange, sender } = call
  if (sender?.isProcess) {
    // A process would finish its work while the commit is stored, so the signal is sent first.
    fault.host.restart.resolve('crash')
    await new Promise(resolve => realTimers.setImmediate(resolve))
  }
  const committing = call.execute()
  if (sender?.isProcess) fault.crash()
  const response = await committing
  if (exchange.errorsIn(response).length === 0) {
    // The timeline shows the error that the application received, which suggests otherwise.
    fault.note('the commit was stored')
    if (!sender?.isProcess) fault.crash()
  } else if (!sender?.isProcess) fault.rearm(exchange)
  return response
}

async function crashWithHeldWrite(fault: InjectedFault): Promise<void> {
  const { traffic } = fault.host
  const { commitCount } = traffic
  const waiting = awaitCommit(fault)
  // A slow commit timer outlasts the client's request timeout, and the retry must not succeed.
  fault.onProduce = ({ exchange, execute }) =>
    fault.elapsedMs < retryMsMin
      ? execute()
      : exchange.hold(
          waiting.then(() => fault.sleep(1)),
          execute,
        )
  await waiting
  fault.onProduce = null
  if (traffic.commitCount > commitCount) fault.note('offsets were committed with a write pending')
  fault.crash()
}

/** Measures the interval between two commits, and delivers the rest just before the third. */
async function deliverBeforeCommit(
  fault: InjectedFault,
  leadsMs: readonly number[],
): Promise<void> {
  const { traffic, input } = fault.host
  const timeoutMs = commitTimeoutMs(baselineOf(fault))
  const nextCommit = async (): Promise<number> => {
    await fault.until(() => input.deliveredStage === input.stage)
    await fault.until(() => traffic.isCommitted(), timeoutMs)
    return traffic.lastCommitMs
  }
  const firstMs = await nextCommit()
  input.advance()
  const secondMs = await nextCommit()
  const intervalMs = Math.min(roundInterval(secondMs - firstMs), timeoutMs)
  // A request can arrive late but never early, so the earlier estimate is the better one.
  const thirdMs = Math.min(firstMs + intervalMs, secondMs) + intervalMs
  for (const leadMs of leadsMs) {
    await fault.sleep(thirdMs - leadMs - realClock.monotonicMs())
    input.advance()
  }
}

async function crashAfterDelivery(fault: InjectedFault): Promise<void> {
  await fault.sleep(delaysOf(fault).handoverMs)
  fault.crash()
}

export async function restartGracefully(fault: InjectedFault): Promise<void> {
  const { handoverMs, pendingWriteMs } = delaysOf(fault)
  const pending = fault.sleep(handoverMs).then(() => {
    fault.note('the application is asked to stop')
    fault.host.restart.resolve('graceful')
    return fault.until(() => !fault.isInProgress, pendingWriteMs)
  })
  fault.onProduce = ({ exchange, execute }) => exchange.hold(pending, execute)
  await fault.until(() => !fault.isInProgress)
  fault.onProduce = null
}

/** Keeps the writes of a service that does not await them pending until the restart. */
async function slowDownWrites(fault: InjectedFault): Promise<void> {
  let count = 0
  fault.onProduce = ({ exchange, execute }) =>
    count++ < slowWritesMax
      ? exchange.hold(fault.sleep(delays['in-process'].pendingWriteMs), execute)
      : execute()
}

/** The second instance has a record in only one partition, and the third has none. */
async function restartRepeatedly(fault: InjectedFault): Promise<void> {
  const restart = async (): Promise<void> => {
    await fault.restart('graceful')
    await fault.until(() => !fault.expectsRestart)
  }
  await awaitCommit(fault)
  await restart()
  await deliverStage(fault)
  await awaitCommit(fault)
  await restart()
  await fault.sleep(idleMs)
  await fault.restart('graceful')
}

const atCommits = (facts: Facts): Scenario[] =>
  firstOf(
    forEach('groups', facts, 'commit', group => group.commits),
    facts.usesTransactions ? [{ label: 'first transaction', phase: 'early' }] : [],
  )

/** The cluster cannot hold a write to a database, so some scenarios aim at the commit instead. */
const hasEffects = ({ inputs, outputs, asserts }: Facts): boolean =>
  inputs.length > 0 && (asserts === 'effects' || outputs.length === 0)

const beforeTimer = (...leadsMs: number[]): Variant => ({
  plan: facts =>
    hasEffects(facts) && facts.inputs.some(({ records, isCommitted }) => isCommitted && records > 2)
      ? [
          {
            label: `input in the ${leadsMs[0]} ms before a commit`,
            trigger: 'commit',
            phase: 'commit timer',
          },
        ]
      : [],
  prepare: fault => deliverBeforeCommit(fault, leadsMs),
  respond: crashAfterCommit,
})

function planGracefulRestarts(facts: Facts): Scenario[] {
  const writes = atWrites(facts)
  if (facts.inputs.length > 0)
    return [...writes, ...atDeliveries(facts).filter(each => isEarly(each) || !writes[0])]
  // A test calls an in-process service through the instance that a restart would stop.
  return facts.supervision === 'command' ? writes : []
}

export const restartFaults: readonly Fault[] = [
  {
    name: 'crash-before-commit',
    description: 'The application crashes just before a commit is stored.',
    finds: 'A restart skips to the latest offset',
    kind: 'crash',
    triggers: ['commit'],
    requires: [commits],
    variants: [{ plan: atCommits, act: async fault => fault.crash() }],
  },
  {
    name: 'crash-after-commit',
    description: 'The application crashes just after a commit is stored.',
    finds: 'An offset is committed before processing',
    kind: 'crash',
    triggers: ['commit'],
    requires: [commits],
    variants: [{ plan: atCommits, respond: crashAfterCommit }],
  },
  {
    name: 'crash-in-flight',
    description: 'The application crashes with work in flight, after a chance to commit it.',
    finds: 'A timer commits records that are still being processed',
    kind: 'crash',
    isStricterIfRequested: true,
    seconds: 40,
    requires: [
      facts => {
        const skip = facts.isRequested('crash-in-flight') ? works(facts) : reads(facts)
        // Many producers accept that a crash loses their buffer.
        const hint = ' (to crash a service that only produces, use include or --all-faults)'
        return skip && { ...skip, reason: skip.reason + hint }
      },
    ],
    prefers: commitIsKnown,
    variants: [
      {
        plan: facts =>
          facts.commitsAllInput && (hasEffects(facts) || facts.writesAfterCommit)
            ? [{ label: 'all input committed', trigger: 'full commit' }]
            : [],
        respond: crashAfterCommit,
      },
      // A fast handler is at work only briefly, and a busy machine is late in starting it.
      beforeTimer(120, 40, 10),
      beforeTimer(300, 100, 70),
      { plan: atWrites, act: crashWithHeldWrite },
      {
        plan: facts => (hasEffects(facts) ? latest(atDeliveries(facts)) : []),
        start: crashAfterDelivery,
      },
      crashAfterRevocation,
    ],
  },
  {
    name: 'graceful-restart',
    description: 'The application is stopped during its work and started again.',
    finds: 'A shutdown skips a batch or does not flush',
    kind: 'graceful restart',
    seconds: 30,
    requires: [
      ({ canStopGracefully }) => (canStopGracefully ? null : { reason: 'Windows has no SIGTERM' }),
      works,
    ],
    variants: [
      { plan: planGracefulRestarts, start: restartGracefully },
      {
        plan: facts => {
          if (facts.inputs.length > 0 || atWrites(facts).length === 0) return []
          return facts.asserts === null
            ? {
                reason: 'nothing shows when the input is accepted',
                fix: 'End the test with cluster.assert',
              }
            : [{ label: 'after accepting input', trigger: 'accepted' }]
        },
        prepare: slowDownWrites,
        start: restartGracefully,
      },
      {
        summary: 'The application is restarted three times, with little or no input in between',
        only: 'command',
        plan: facts => inRounds('repeated restarts', 'restarts', atStreamDeliveries(facts)),
        start: restartRepeatedly,
      },
    ],
  },
]
