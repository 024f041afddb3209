/** Finds a cluster's processes and measures their memory and CPU time. Linux only. */
import { lookup } from 'node:dns/promises'
import { writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { processFields } from '@trimaran/local-cluster/processes/state'
import { findListener, memoryBytes, procText, residentBytes } from '../support/proc.ts'
import type { Address } from './client.ts'

/** Process ids, each once, or why they are not known. */
export type Processes = { readonly pids: readonly number[] } | { readonly why: string }

/** USER_HZ, in which /proc counts, is 100 on every machine that Node runs on. */
const tickMs = 10
const megabyte = 1_000_000
export const pidsOf = (processes: Processes): readonly number[] | null =>
  'pids' in processes ? processes.pids : null

/** Port forwarders for containers, whose resource usage is not the node's. */
const forwarders: ReadonlySet<string> = new Set(['docker-proxy', 'rootlessport', 'slirp4netns'])

/**
 * Returns the processes that listen at these addresses, if they are local and their open files can
 * be read.
 */
export async function processesAt(addresses: readonly Address[]): Promise<Processes> {
  for (const { host } of addresses) {
    if (!(await isThisMachine(host))) return { why: `${host} is not this machine` }
  }
  const pids = new Set<number>()
  for (const { port } of addresses) {
    const pid = findListener(port)
    if (pid === null)
      return { why: `the process that listens on port ${port} cannot be seen from here` }
    if (forwarders.has(commandOf(pid)))
      return { why: `port ${port} is forwarded to a container by ${commandOf(pid)}` }
    pids.add(pid)
  }
  return { pids: [...pids] }
}

async function isThisMachine(host: string): Promise<boolean> {
  const own = Object.values(networkInterfaces()).flatMap(each => each ?? [])
  try {
    const { address } = await lookup(host.replace(/^\[|\]$/g, ''))
    return address.startsWith('127.') || own.some(each => each.address === address)
  } catch {
    return false
  }
}

const commandOf = (pid: number): string => procText(`${pid}/comm`).trim()

function statOf(pid: number): readonly string[] {
  const fields = processFields(pid)
  if (fields.length === 0) throw new Error(`process ${pid} has ended, or this system has no /proc`)
  return fields
}

/** Returns the process's user and system CPU time. */
export function processorMs(pid: number): number {
  const stat = statOf(pid)
  return (Number(stat[11]) + Number(stat[12])) * tickMs
}

export function ageMsOf(pid: number): number {
  const upSeconds = Number(procText('uptime').split(' ')[0])
  return upSeconds * 1000 - Number(statOf(pid)[19]) * tickMs
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0)

export const residentMegabytes = (pids: readonly number[]): number =>
  sum(pids.map(residentBytes)) / megabyte

/** Written to /proc/PID/clear_refs, this resets the peak of the resident memory. */
const resetPeak = '5'

/** Resets the kernel's peak RSS for these processes, so that no polling is needed. */
export function watchPeaks(pids: readonly number[]): void {
  for (const pid of pids) writeFileSync(`/proc/${pid}/clear_refs`, resetPeak)
}

/** Returns the sum of the peaks since `watchPeaks`, an upper bound on their combined usage. */
export const peakMegabytes = (pids: readonly number[]): number =>
  sum(pids.map(pid => memoryBytes(pid, 'VmHWM'))) / megabyte

/** Returns their combined CPU usage in cores. */
export async function busyCores(pids: readonly number[], durationMs: number): Promise<number> {
  const startMs = performance.now()
  const before = sum(pids.map(processorMs))
  await sleep(durationMs)
  return (sum(pids.map(processorMs)) - before) / (performance.now() - startMs)
}
