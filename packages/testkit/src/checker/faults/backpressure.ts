/** Stalls an application's output during a backlog, so that its queues and buffers fill up. */
import { errorCodes } from '@trimaran/protocol'
import type { Response } from '../../cluster/requests/exchange.ts'
import { errorResponse } from '../../cluster/requests/injected-response.ts'
import { dependencyOutage } from './dependency-script.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import type { Scenario } from '../scenario.ts'
import type { Script } from './scripts.ts'

/** Exceeds a commit timer, but not the 10 s after which kafka-go repeats a write. */
const stallMs = 6000
/** The time for a member to rejoin and receive records, if it does not wait for its writes. */
const rejoinMs = 3000
const deliveryMsMax = 1000
const handoverMs = 100
/** An application that has stopped writing must fail on its missing output. */
export const firstWriteMsMax = 15_000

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

/** The test body fires it, just before a burst. */
export function stalledOutput(scenario: Partial<Scenario>): Script {
  const outage = scenario.dependency && dependencyOutage(scenario)
  return {
    ...outage,
    triggers: [],
    start: async fault => {
      const hasWrites = fault.host.traffic.outputs.size > 0 && scenario.failure !== 'slow requests'
      await Promise.all([outage?.start?.(fault), hasWrites && stallWrites(fault)])
    },
  }
}

/** Even a fast consumer is in its backlog, and one that pauses its partitions has paused them. */
export async function rebalanceInBacklog(fault: InjectedFault, call: Call): Promise<Response> {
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
    return exchange.entry.api === 'heartbeat'
      ? errorResponse(exchange, errorCodes.REBALANCE_IN_PROGRESS)
      : execute()
  }
  return errorResponse(call.exchange, errorCodes.REBALANCE_IN_PROGRESS)
}
