import { readdirSync, readFileSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'

/** Together, V8's four threads then weigh about as much as the main thread. */
const niceIncrement = 6

/**
 * Lowers the priority of V8's threads for garbage collection and compilation. Linux divides the CPU
 * share of a container or service among its runnable threads. On a busy host, concurrent marking
 * would leave the event loop a fifth of that share for seconds, and the node would miss heartbeats.
 *
 * Only Linux has per-thread priorities.
 */
export function lowerV8WorkerPriority(): void {
  if (process.platform !== 'linux') return
  const priority = Math.min(getPriority() + niceIncrement, constants.priority.PRIORITY_LOW)
  for (const id of ifPermitted(() => readdirSync('/proc/self/task')) ?? []) {
    ifPermitted(() => {
      if (readFileSync(`/proc/self/task/${id}/comm`, 'utf8').trim().endsWith('V8Worker'))
        setPriority(Number(id), priority)
    })
  }
}

/** A sandbox may hide /proc or deny the call, and a thread may have exited. Neither is a fault. */
function ifPermitted<T>(call: () => T): T | undefined {
  try {
    return call()
  } catch {
    return undefined
  }
}
