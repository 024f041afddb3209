/** Detects other work on the machine. A load average would include the benchmark's own. */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { cpuTimeMs, sum, tickMs, userTimeMs } from './processes.ts'

/** A tenth of the smallest machine that can run the benchmark. */
export const backgroundCoresMax = 0.2
const sampleMs = 300
/** Processes are idle if they use no more than this much CPU time in one interval. */
const idle = { cpuMs: 20, intervalMs: 100, timeoutMs: 1_000 }

/** Omits system time, because the kernel writes back a round's data long after it. */
function machineTimeMs(): number {
  const ticks = readFileSync('/proc/stat', 'utf8').split(/\s+/, 9).map(Number)
  const [user, nice, steal] = [ticks[1], ticks[2], ticks[8]]
  return ((user ?? NaN) + (nice ?? NaN) + (steal ?? NaN)) * tickMs
}

/** Returns the cores that other processes use, or that a hypervisor withholds. */
export async function measureBackgroundCores(ownPids: readonly number[]): Promise<number> {
  const otherMs = (): number => machineTimeMs() - sum([process.pid, ...ownPids].map(userTimeMs))
  const [beforeMs, startMs] = [otherMs(), performance.now()]
  await sleep(sampleMs)
  return Math.max(0, otherMs() - beforeMs) / (performance.now() - startMs)
}

/** Keeps one side's garbage collection and compilation out of the next side's round. */
export async function untilIdle(pids: readonly number[]): Promise<void> {
  for (let waitedMs = 0; waitedMs < idle.timeoutMs; waitedMs += idle.intervalMs) {
    const beforeMs = sum(pids.map(cpuTimeMs))
    await sleep(idle.intervalMs)
    if (sum(pids.map(cpuTimeMs)) - beforeMs <= idle.cpuMs) return
  }
}
