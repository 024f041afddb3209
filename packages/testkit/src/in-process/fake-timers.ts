import { ClusterError } from '@trimaran/common'

/** The real timer, in case a test replaces it later. */
const realSetTimeout = setTimeout
/** Fake timers that advance by themselves do so every 20 ms, which shows within this time. */
const patienceMs = 200

/**
 * Rejects if the test has frozen the timers of this process. The nodes run in the same process and would be frozen as
 * well, so a wait for the cluster would never end. Fake timers that advance by themselves do no harm.
 */
export async function timersMove(): Promise<void> {
  if (!('clock' in setTimeout)) return
  let isMoving = false
  setTimeout(() => {
    isMoving = true
  }, 1)
  if (!('clock' in realSetTimeout)) {
    await new Promise(resolve => realSetTimeout(resolve, patienceMs))
  }
  if (isMoving) return
  const text =
    'the test has frozen the timers of this process, and its cluster with them: fake the date alone, ' +
    "with vi.useFakeTimers({ toFake: ['Date'] })"
  throw new ClusterError('BAD_CONFIG', text)
}
