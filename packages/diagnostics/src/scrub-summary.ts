import { formatApproximateDuration, formatNodeList } from './format.ts'
import type { HealthSnapshot } from './health-snapshot.ts'

/** Returns the scrubber's status on each broker that has reported it. */
export const scrubStatuses = (snapshot: HealthSnapshot | null) =>
  snapshot?.nodes.flatMap(({ id, scrub }) => (scrub ? [{ nodeId: id, ...scrub }] : [])) ?? []

/** Describes the age of the last full scrub. Returns null if no node has reported one. */
export function scrubSummary(snapshot: HealthSnapshot | null): string | null {
  const all = scrubStatuses(snapshot)
  const list = (nodes: typeof all): string => formatNodeList(nodes.map(({ nodeId }) => nodeId))
  const done = all.filter(each => each.lastPassAgeMs >= 0)
  const never = all.filter(each => each.lastPassAgeMs < 0)
  const running = all.filter(each => each.isRunning)
  const disabled = all.filter(each => !each.isEnabled)
  const ageMs = Math.max(...done.map(each => each.lastPassAgeMs))
  const parts = [
    done.length > 0 && `${formatApproximateDuration(ageMs)} ago on ${list(done)}`,
    never.length > 0 && `none yet on ${list(never)}`,
    running.length > 0 && `in progress on ${list(running)}`,
    disabled.length > 0 && `the scrubber is disabled on ${list(disabled)}`,
  ]
  return all.length === 0 ? null : `Last full scrub: ${parts.filter(Boolean).join('; ')}.`
}
