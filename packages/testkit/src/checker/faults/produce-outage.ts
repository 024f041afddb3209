/** Produce errors that persist, while all other requests succeed. */
import { errorCodes } from '@trimaran/protocol'
import { realClock } from '../../support/real-clock.ts'
import type { Response } from '../../cluster/requests/exchange.ts'
import { injectedResponse } from '../../scripts.lazy.ts'
import type { Selector } from '../../cluster/requests/selector.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import type { Fault, Variant } from '../plan/fault.ts'
import {
  atLatestWrites,
  atStreamDeliveries,
  atWrites,
  forEach,
  inRounds,
  isEarly,
} from '../plan/points.ts'
import { writes } from '../plan/preconditions.ts'
import { defaultRetriesMs, lasting } from '../plan/timing.ts'
import { baselineOf, heartbeatMsMax, rebalanceAt } from './rounds.ts'
import { isNewResource } from '../scenario.ts'

/** Keeps a client that retries without backoff from starving the test. */
const errorDelayMs = 10
/** The time for the requests of one flush to reach all leaders. */
const flushMs = 200
const partitionOutageMs = 2000
/** The second outage is brief, because exits after the fault count toward a crash loop. */
const recurrenceMs = 500
/** Shorter than most flush intervals, so that the shutdown finds records in the buffer. */
const bufferMs = 300
/** Exceeds a flush timeout of 5 s, and leaves time to commit before the default SIGKILL. */
const flushTimeoutMs = 7000

/** Most clients hide retriable errors from the application for minutes, so the default is fatal. */
export async function failWrite(
  fault: InjectedFault,
  { exchange }: Call,
  selector: Selector,
  errorCode: number = errorCodes.UNKNOWN_SERVER_ERROR,
): Promise<Response> {
  exchange.entry.fault = fault.definition.name
  fault.confirm()
  const response = await injectedResponse(exchange, { selector, errorCode, executesRequest: false })
  await fault.sleep(errorDelayMs)
  return response
}

function targetPartitionsIn(fault: InjectedFault, { exchange }: Call): readonly number[] {
  const target = fault.placement.targetTopicIn(exchange)
  return exchange.entry.topics.find(({ topic }) => topic === target)?.partitions ?? []
}

/** A topic that is written only under the fault fails too, which tests the dead-letter path. */
function failTarget(fault: InjectedFault, call: Call, partition?: number): Promise<Response> {
  const { outputs } = baselineOf(fault)
  const written = [...fault.host.traffic.outputs.keys()]
  const isNew = (name: string): boolean => isNewResource(name, outputs, written)
  if (call.exchange.entry.topics.some(({ topic }) => isNew(topic)))
    return failWrite(fault, call, {})
  const topic = fault.placement.targetTopicIn(call.exchange)
  if (topic === undefined) return call.execute()
  if (partition === undefined) return failWrite(fault, call, { topic })
  return targetPartitionsIn(fault, call).includes(partition)
    ? failWrite(fault, call, { topic, partition })
    : call.execute()
}

async function duringOutage(
  fault: InjectedFault,
  onProduce: (call: Call) => Promise<Response>,
  wait: () => Promise<void>,
): Promise<void> {
  fault.onProduce = onProduce
  await wait()
  fault.onProduce = null
  fault.allowBackoff()
  fault.note('writes succeed again')
}

/** The rebalance comes last, because it may reset the application's count of retries. */
const failTopic = (fault: InjectedFault): Promise<void> =>
  duringOutage(
    fault,
    call => failTarget(fault, call),
    async () => {
      await fault.awaitReaction()
      if (baselineOf(fault).groups.some(({ protocol }) => protocol === 'classic'))
        await rebalanceAt(fault, ['heartbeat'], heartbeatMsMax)
    },
  )

/** `choose` selects among the partitions of the first flush, whose requests arrive in any order. */
function failPartition(
  fault: InjectedFault,
  choose: (...partitions: number[]) => number,
): Promise<void> {
  const candidates: number[] = []
  let partition: number | undefined
  const choosing = fault.sleep(flushMs).then(() => (partition = choose(...candidates)))
  const onProduce = (call: Call): Promise<Response> => {
    const proceed = (): Promise<Response> => failTarget(fault, call, partition)
    if (partition !== undefined) return proceed()
    candidates.push(...targetPartitionsIn(fault, call))
    return call.exchange.hold(choosing, proceed)
  }
  return duringOutage(fault, onProduce, async () => {
    fault.note(`only partition ${await choosing} fails`)
    await fault.sleep(partitionOutageMs)
  })
}

/** The errors return once the application has recovered, which it may be able to do only once. */
async function failPartitionAndRecur(fault: InjectedFault): Promise<void> {
  await failPartition(fault, Math.max)
  let count = 0
  let endMs = 0
  fault.onProduce = call => {
    const nowMs = realClock.monotonicMs()
    if (targetPartitionsIn(fault, call).length > 0 && ++count === 2) endMs = nowMs + recurrenceMs
    return nowMs < endMs ? failTarget(fault, call) : call.execute()
  }
}

/** The error is retriable at first, so the final flush times out if it can, and otherwise fails. */
function failFinalFlush(fault: InjectedFault): Promise<void> {
  const fatalFromMs = realClock.monotonicMs() + flushTimeoutMs
  const onProduce = (call: Call): Promise<Response> =>
    realClock.monotonicMs() < fatalFromMs
      ? failWrite(fault, call, {}, errorCodes.NOT_ENOUGH_REPLICAS)
      : failWrite(fault, call, {})
  return duringOutage(fault, onProduce, async () => {
    await fault.sleep(bufferMs)
    await fault.restart('graceful')
  })
}

const outage = {
  unconfirmed: 'the application wrote nothing during the outage',
}

/**
 * A held write blocks its connection, so the first flush may show only one partition. Each scenario
 * therefore starts at a write to its own half of the partitions.
 */
function halfOf(partitions: readonly number[], end: 'lowest' | 'highest'): readonly number[] {
  const count = Math.max(1, Math.floor(partitions.length / 2))
  return end === 'lowest' ? partitions.slice(0, count) : partitions.slice(-count)
}

const ofPartition = (
  end: 'lowest' | 'highest',
  start: (fault: InjectedFault) => Promise<void>,
): Variant => ({
  ...outage,
  plan: facts =>
    forEach('outputs', facts, 'produce', ({ records }) => records > 1)
      .filter(isEarly)
      .map(each => ({
        ...each,
        label: `${each.label}, ${end} partition`,
        partitions: halfOf(facts.outputs[each.target?.index ?? 0]?.writtenPartitions ?? [], end),
        extraMs: 2 * defaultRetriesMs,
      })),
  start,
})

export const produceOutage: Fault = {
  name: 'produce-outage',
  description: 'Writes to a topic or partition keep failing, while other requests succeed.',
  finds: 'A record is dropped after its retries',
  kind: 'write error',
  only: 'command',
  seconds: 100,
  requires: [writes],
  variants: [
    ofPartition('lowest', fault => failPartition(fault, Math.min)),
    ofPartition('highest', failPartitionAndRecur),
    {
      ...outage,
      plan: facts =>
        atLatestWrites(facts).map(each => ({
          ...each,
          ...lasting(facts, defaultRetriesMs, true),
        })),
      start: failTopic,
    },
    {
      ...outage,
      summary: 'The application is stopped, and the writes that it flushes at shutdown fail',
      adds: ['graceful restart', 'crash'],
      // Only input from a topic can be read again after a failed flush.
      plan: facts =>
        facts.callCount === 0 && atWrites(facts).length > 0
          ? inRounds('final flush', 'early', atStreamDeliveries(facts))
          : [],
      start: failFinalFlush,
    },
  ],
}
