/** An outage that lasts until the application's first `connect()` has failed. */
import { CloseConnection } from '@trimaran/protocol/connection'
import type { InjectedFault } from '../injection/injected-fault.ts'
import type { Variant } from '../plan/fault.ts'
import { defaultRetriesMs, lasting } from '../plan/timing.ts'

/** Exceeds the first retry backoff of common clients. */
const backoffMs = 1200

/** A client has given up if it pauses for much longer than it did between its attempts. */
async function failUntilRejected(fault: InjectedFault): Promise<void> {
  const { endCount, host } = fault
  let [lastMs, pauseMsMax] = [0, 0]
  fault.onRequest = () => {
    pauseMsMax = Math.max(pauseMsMax, fault.elapsedMs - lastMs)
    lastMs = fault.elapsedMs
    return Promise.reject(new CloseConnection('the cluster is down'))
  }
  await fault.until(
    () => fault.endCount > endCount || fault.elapsedMs > lastMs + backoffMs + 3 * pauseMsMax,
    host.setup.scenario?.outageMs,
  )
  fault.onRequest = null
  fault.allowBackoff(backoffMs + 3 * pauseMsMax)
  fault.note('the cluster works again')
}

export const rejectedConnect: Variant = {
  summary: "The first `connect()` in the test's process fails until its client gives up",
  // With a command or with Kafka's timing, the outage at startup already lasts this long.
  plan: facts =>
    facts.supervision === 'command' || facts.hasKafkaTiming
      ? []
      : [{ label: 'a rejected connect', trigger: 'request', ...lasting(facts, defaultRetriesMs) }],
  mayEndTest: true,
  start: failUntilRejected,
}
