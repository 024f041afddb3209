/** Reads the CPU time and memory of processes. Linux only. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { processFields } from '@trimaran/runtime/platform/process-info'
import { memoryBytes, procText, residentBytes } from '../../support/proc.ts'

/** USER_HZ, the unit of /proc/PID/stat, is 100 on every platform that Node supports. */
export const tickMs = 10
const megabyte = 1_000_000

/** Returns the user and system CPU time of all threads. */
export function cpuTimeMs(pid: number): number {
  const stat = processFields(pid)
  if (stat.length === 0) throw new Error(`process ${pid} has exited, or this system has no /proc`)
  return (Number(stat[11]) + Number(stat[12])) * tickMs
}

/** Returns 0 for a process that has exited. */
export const userTimeMs = (pid: number): number => Number(processFields(pid)[11] ?? 0) * tickMs

const parseSchedstatMs = (text: string): number => Number(text.split(' ')[0]) / 1e6

/** Node.js runs its event loop on the main thread, whose ID is the process ID. */
export const mainThreadTimeMs = (pid: number): number =>
  parseSchedstatMs(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8'))

/** Returns the CPU time of a JVM's JIT compiler threads, or of the threads on which V8 compiles. */
export const jitTimeMs = (pid: number): number =>
  sum(
    readdirSync(`/proc/${pid}/task`)
      .filter(thread => /^C[12] Compiler|V8Worker/.test(procText(`${pid}/task/${thread}/comm`)))
      .map(thread => parseSchedstatMs(procText(`${pid}/task/${thread}/schedstat`))),
  )

export const sum = (numbers: readonly number[]): number =>
  numbers.reduce((all, each) => all + each, 0)

export const residentMegabytes = (pids: readonly number[]): number =>
  sum(pids.map(residentBytes)) / megabyte

/** Written to /proc/PID/clear_refs, this resets the peak of the resident memory. */
const resetPeak = '5'

/** Resets the kernel's peak RSS for these processes, so that no polling is needed. */
export function resetPeakMemory(pids: readonly number[]): void {
  for (const pid of pids) writeFileSync(`/proc/${pid}/clear_refs`, resetPeak)
}

/** Returns the sum of the peaks since `resetPeakMemory`, an upper bound on their combined usage. */
export const peakMegabytes = (pids: readonly number[]): number =>
  sum(pids.map(pid => memoryBytes(pid, 'VmHWM'))) / megabyte
