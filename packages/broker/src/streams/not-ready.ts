import type { HandlerContext } from '../dispatch/context.ts'

/** Members retry several times a second, and clients choose the group IDs. */
const repeatAfterMs = 60_000
const groupsMax = 100

/** For each broker, when each group was last reported, oldest first. */
const reportsByBroker = new WeakMap<object, Map<string, number>>()

/** Writes why a streams group cannot run to the log and the journal, at most once a minute. */
export function reportNotReady(
  { groups, clock, emit, logEvent }: HandlerContext,
  groupId: string,
  reason: 'missingInternalTopics' | 'formatUpgrade',
  detail: string,
): void {
  const reports = reportsByBroker.get(groups) ?? new Map<string, number>()
  reportsByBroker.set(groups, reports)
  const nowMs = clock.monotonicMs()
  for (const [id, reportedMs] of reports) {
    if (nowMs - reportedMs < repeatAfterMs) break
    reports.delete(id)
  }
  const key = `${reason} ${groupId}`
  if (reports.has(key) || reports.size > groupsMax) return
  reports.set(key, nowMs)
  if (reports.size > groupsMax) {
    const hint = `only ${groupsMax} are reported per minute; \`trimaran groups list\` shows all`
    return logEvent('warn', 'more streams groups are not ready', { hint })
  }
  emit({ kind: 'group.notReady', about: { group: groupId }, facts: { reason, detail } })
  logEvent('warn', 'streams group not ready', { groupId, reason, detail })
}
