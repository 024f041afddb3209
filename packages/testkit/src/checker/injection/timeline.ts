import type { LoggedRequest } from '../../cluster/fault-api.ts'

export interface Step {
  readonly atMs: number
  readonly text: string
}

/** The requests shown before and after the fault starts. */
const requestsBeforeMax = 4
const requestsAfterMax = 12
/** Other requests are shown only if they fail. */
const shownApis = new Set([
  'produce',
  'offsetCommit',
  'txnOffsetCommit',
  'endTxn',
  'syncGroup',
  'leaveGroup',
])

function describe({
  api,
  clientId,
  nodeId,
  groups,
  topics,
  errors,
  outcome,
  fault,
}: LoggedRequest): string {
  const partitions = topics.flatMap(each => each.partitions.map(index => `${each.topic}-${index}`))
  const subject = [
    api,
    ...groups,
    ...partitions.slice(0, 3),
    ...(partitions.length > 3 ? ['…'] : []),
  ]
  const result =
    errors.join(', ') ||
    { pending: 'no response', completed: 'ok', closed: 'connection closed' }[outcome]
  return `${subject.join(' ')}, from ${clientId} to node ${nodeId}: ${result}${fault === null ? '' : ` (${fault})`}`
}

/** Formats a fault's steps with the requests around the first one. Times are relative to it. */
export function formatTimeline(
  steps: readonly Step[],
  requests: readonly LoggedRequest[],
): string[] {
  const lines: (Step & { count: number })[] = []
  for (const request of requests) {
    const { api, atMs, errors, fault } = request
    // Every first join gets this error.
    const hasFailed = errors.some(error => error !== 'MEMBER_ID_REQUIRED')
    if (!shownApis.has(api) && !hasFailed && fault === null) continue
    const text = describe(request)
    const last = lines.at(-1)
    // A repetition after a step of the fault may be what that step has caused.
    const isRepeat =
      last?.text === text && !steps.some(step => step.atMs > last.atMs && step.atMs <= atMs)
    if (isRepeat) last.count++
    else lines.push({ atMs, text, count: 1 })
  }
  const startMs = steps[0]?.atMs ?? lines[0]?.atMs ?? 0
  const before = lines.filter(({ atMs }) => atMs < startMs).slice(-requestsBeforeMax)
  const after = lines.filter(({ atMs }) => atMs >= startMs)
  const shown = [
    ...before,
    ...after.slice(0, requestsAfterMax),
    ...steps.map(step => ({ ...step, count: 1 })),
  ]
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(
      ({ atMs, text, count }) =>
        `${String(atMs - startMs).padStart(6)} ms  ${text}${count > 1 ? `, ${count} times` : ''}`,
    )
  return after.length > requestsAfterMax
    ? [...shown, 'Later requests are omitted. In a test, cluster.requests.all() has them.']
    : shown
}
