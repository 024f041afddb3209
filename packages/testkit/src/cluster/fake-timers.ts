import { ClusterError } from '@trimaran/common'

/** The real timer, in case a test replaces it later. */
const realSetTimeout = setTimeout
/** Auto-advancing fake timers tick every 20 ms, so they fire well within this time. */
const tickTimeoutMs = 200

/**
 * Rejects if the test has frozen this process's timers. The nodes' clock keeps running, but quotas
 * and client timeouts use the global timers, so a wait could hang. Auto-advancing timers are fine.
 */
export async function requireRunningTimers(): Promise<void> {
  // The fake timers of Sinon, Jest and vitest add a `clock` property to the functions they replace.
  if (!('clock' in setTimeout)) return
  let hasFired = false
  setTimeout(() => {
    hasFired = true
  }, 1)
  if (!('clock' in realSetTimeout)) {
    await new Promise(resolve => realSetTimeout(resolve, tickTimeoutMs))
  }
  if (hasFired) return
  const text =
    'fake timers have frozen the cluster, which runs in this process; fake only the date, ' +
    "with vi.useFakeTimers({ toFake: ['Date'] })"
  throw new ClusterError('BAD_CONFIG', text)
}
