/** Describes event loop stalls. */
import type { StallFacts } from '@trimaran/common'
import { displayName, formatDuration, pluralize } from '../format.ts'
import type { DescriptionDraft } from './description.ts'

function jobText({ job, client }: StallFacts): string {
  const name = displayName(job ?? 'a job')
  return client === undefined
    ? name
    : `${name} from ${displayName(client.id || 'a client')} at ${displayName(client.host)}`
}

function explain(stall: StallFacts): { readonly cause: string; readonly rule: string | null } {
  switch (stall.reason) {
    case 'job':
      return {
        cause: `, running ${jobText(stall)}`,
        rule: 'A node serves all clients on one event loop, and this job did not yield it.',
      }
    case 'otherWork':
      return {
        cause: ', busy with unidentified work',
        rule: 'It used CPU time, but no single job took most of it. The node may be overloaded.',
      }
    case 'garbageCollection':
      return {
        cause: ' in garbage collection',
        rule: 'Collections take longer with a large heap, and are more frequent near the memory limit.',
      }
    case 'cpuStarvation':
      return {
        cause: ', waiting for CPU time',
        rule: "It was runnable, but had no CPU. Check the machine's load and the container's CPU limit.",
      }
    case 'notRunning':
      return {
        cause: `, ${stall.cpuWaitMs === null ? 'suspended, blocked or waiting for CPU time' : 'suspended or blocked'}`,
        rule: 'It used little CPU time. Typical causes are SIGSTOP, a suspended machine and swapping.',
      }
    default:
      // A newer release has added a reason.
      return { cause: '', rule: null }
  }
}

/** `opening` is the part of the sentence that precedes the cause. */
export function describeStall(
  subject: string,
  stall: StallFacts,
  opening = `${subject} stalled for ${formatDuration(stall.durationMs)}`,
): DescriptionDraft {
  const { reason, job, cpuMs, cpuWaitMs, gcMs, majorPageFaults } = stall
  const { cause, rule } = explain(stall)
  const measurements = [
    reason !== 'job' && job !== null && `during ${jobText(stall)}`,
    `CPU time ${formatDuration(cpuMs)}`,
    cpuWaitMs && `CPU wait ${formatDuration(cpuWaitMs)}`,
    gcMs && `garbage collection ${formatDuration(gcMs)}`,
    majorPageFaults && pluralize(majorPageFaults, 'major page fault'),
  ]
  return {
    sentence: opening + cause,
    detail: measurements.filter(Boolean).join(', '),
    rule,
  }
}
