/** Produce errors that persist, while all other requests succeed. */
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { realClock } from '../../support/real-clock.ts'
import type { Response } from '../../cluster/requests/exchange.ts'
import { injectedResponse } from '../../cluster/requests/injected-response.ts'
import type { Selector } from '../../cluster/requests/selector.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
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
  fault.missReason = null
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
  const startMs = realClock.monotonicMs()
  fault.missReason = 'the application wrote nothing during the outage'
  fault.onProduce = onProduce
  await wait()
  fault.onProduce = null
  fault.allowBackoff(startMs)
  fault.note('writes succeed again')
}

/** The rebalance comes last, because it may reset the application's count of retries. */
export const failTopic = (fault: InjectedFault): Promise<void> =>
  duringOutage(
    fault,
    call => failTarget(fault, call),
    async () => {
      await fault.sleep(must(fault.host.setup.outageMs, 'the outage has no duration'))
      if (baselineOf(fault).groups.some(({ protocol }) => protocol === 'classic'))
        await rebalanceAt(fault, ['heartbeat'], heartbeatMsMax)
    },
  )

/** `choose` selects among the partitions of the first flush, whose requests arrive in any order. */
export function failPartition(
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
export async function failPartitionAndRecur(fault: InjectedFault): Promise<void> {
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
export function failFinalFlush(fault: InjectedFault): Promise<void> {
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
