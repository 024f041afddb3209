/** Failures during a burst of input, when the application has much work in flight. */
import { isCommit, producedBatches } from '../../scripts.lazy.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import { failWrite } from './produce-outage.ts'
import { baselineOf } from './rounds.ts'

/** Lets input accumulate behind a write, within the request timeouts that applications set. */
const fillMs = 2500
/** Later records can overtake a single failure. Only a lasting one reaches all queued records. */
const errorRounds = [
  { delayMs: fillMs, outageMs: 0 },
  { delayMs: 300, outageMs: 0 },
  { delayMs: 300, outageMs: 1000 },
]
/** The progress before each crash varies, so that no batch size aligns with all of them. */
const stepsBeforeCrashes = [2, 1, 3]
/** A running application that writes nothing for longer has finished the burst. */
const nextWriteMsMax = 6000
/** An instance is killed only once it is ready, for which it may need its write to succeed. */
const killMsMax = 1000
/** An active fault suspends the start timeout, which reports an instance that is never ready. */
const readyMsMax = 30_000
/** An application that has stopped writing must fail on its missing output. */
export const firstWriteMsMax = 15_000

/** Kafka accepts any sequence from an unknown producer, so it cannot keep this batch in order. */
const startsSequence = ({ exchange }: Call): boolean =>
  exchange.entry.transactionalIds.length === 0 &&
  producedBatches(exchange).some(each => each.producerId >= 0 && each.baseSequence === 0)

/** A restart can take as long as the run without faults, as for a JVM on a busy machine. */
async function awaitWrite(
  fault: InjectedFault,
  hasWritten: () => boolean,
  isFirst: boolean,
): Promise<void> {
  await fault.until(hasWritten, isFirst ? firstWriteMsMax : nextWriteMsMax)
  if (fault.host.instances.all.some(each => each.isFenced))
    await fault.until(hasWritten, baselineOf(fault).durationMs)
}

/** Delays one write and then fails it. Resolves with false if there is none. */
async function failNextWrite(
  fault: InjectedFault,
  delayMs: number,
  isFirst: boolean,
): Promise<boolean> {
  let delaying: Promise<void> | undefined
  let skipped = isFirst ? 0 : 2
  fault.onProduce = call => {
    if (delaying !== undefined || skipped-- > 0 || startsSequence(call)) return call.execute()
    fault.note(`a write is delayed for ${delayMs} ms, and then fails`)
    delaying = fault.sleep(delayMs)
    return call.exchange.hold(delaying, () => failWrite(fault, call, {}))
  }
  await awaitWrite(fault, () => delaying !== undefined, isFirst)
  await delaying
  return delaying !== undefined
}

export async function failWritesInBurst(fault: InjectedFault): Promise<void> {
  for (const [round, { delayMs, outageMs }] of errorRounds.entries()) {
    if (!(await failNextWrite(fault, delayMs, round === 0))) break
    if (outageMs === 0) continue
    fault.note(`writes fail for ${outageMs} ms`)
    fault.onProduce = call => (startsSequence(call) ? call.execute() : failWrite(fault, call, {}))
    await fault.sleep(outageMs)
  }
  fault.onProduce = null
  fault.allowBackoff()
}

/**
 * Crashes the application at the write that follows `steps` transactions or, without those, writes.
 * Resolves with false if there is none.
 */
async function crashAfter(fault: InjectedFault, steps: number, delayMs: number): Promise<boolean> {
  const { usesTransactions } = baselineOf(fault)
  let left = steps
  let filling: Promise<unknown> | undefined
  let isFilled = false
  let restarting: Promise<unknown> | undefined
  let hasStopped = false
  fault.onRequest = ({ exchange, execute }) => {
    if (exchange.entry.api === 'endTxn' && isCommit(exchange)) left--
    return execute()
  }
  fault.onProduce = ({ exchange, execute }) => {
    // Counting the concurrent requests to other leaders would crash it before any progress.
    if (filling !== undefined && !isFilled) return exchange.hold(filling, execute)
    if (left > 0) {
      if (!usesTransactions) left--
      filling ??= fault.sleep(delayMs).then(() => (isFilled = true))
      return exchange.hold(filling, execute)
    }
    restarting ??= fault.restart('crash').then(() => (hasStopped = true))
    return exchange.hold(fault.sleep(killMsMax), execute)
  }
  await awaitWrite(fault, () => filling !== undefined, delayMs > 0)
  await filling
  if (filling !== undefined) await fault.until(() => restarting !== undefined, nextWriteMsMax)
  if (restarting !== undefined) await fault.until(() => hasStopped, readyMsMax)
  fault.onProduce = fault.onRequest = null
  return hasStopped
}

/** A source must resume in the middle of a unit of work, such as a file or a page of rows. */
export async function crashInBurst(fault: InjectedFault): Promise<void> {
  for (const [round, steps] of stepsBeforeCrashes.entries()) {
    if (!(await crashAfter(fault, steps, round === 0 ? fillMs : 0))) break
    fault.confirm()
  }
  fault.allowBackoff()
}
