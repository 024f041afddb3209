import { at, type Mutation } from './mutation.ts'

const causes = at('raft/src/change-reasons.ts')
const partitions = at('journal/src/derive-partitions.ts')
const derive = at('journal/src/derive.ts')
const verdict = at('diagnostics/src/verdict.ts')
const eventCollector = at('controller/src/events/event-collector.ts')

/**
 * These mutations cause missing events, duplicate events, invalid causes and wrong health status.
 */
export const journalMutations = {
  healthyDuringOutage: {
    row: null,
    rule: 'the verdict is healthy whenever the quorum has a leader',
    edits: [
      verdict(
        'const status = deriveHealthStatus(findings, unchecked.length === 0)',
        "const status = cluster.lacksQuorum ? 'unhealthy' : 'healthy'",
      ),
    ],
  },
  healthyAfterDataLoss: {
    row: null,
    rule: 'the verdict ignores lost and quarantined records',
    edits: [
      verdict(
        'deriveHealthStatus(findings, unchecked.length === 0)',
        "deriveHealthStatus(findings.filter(({ rule }) => rule !== 'recordsLost' && rule !== 'quarantined'), !cluster.snapshot?.nodes.some(each => !each.isResponsive))",
      ),
    ],
    focus: 'operators',
  },
  shrinkNotReported: {
    row: null,
    rule: 'an ISR that shrinks together with a change of the leader has no event',
    edits: [
      partitions(
        "  deriveIsr(changed, 'isr.shrunk'",
        "  if (elected === null) deriveIsr(changed, 'isr.shrunk'",
      ),
    ],
  },
  electionReportedTwice: {
    row: null,
    rule: 'a new controller reports its election in each of its first entries',
    edits: [
      causes(
        "if (kind === 'data') break",
        "if (kind === 'data' && offset < log.endOffset - 1) break\n    if (kind === 'data') continue",
      ),
    ],
  },
  causeNeverReported: {
    row: null,
    rule: 'the controller expects its events at the offset after that of their entry',
    edits: [
      eventCollector('replicatedEventId(this.#offset,', 'replicatedEventId(this.#offset + 1,'),
    ],
  },
  eventsByOwnCount: {
    row: null,
    rule: 'an event’s timestamp depends on how many entries its node has read since startup',
    edits: [
      derive(
        '  #startEntry(stamp: AuditHeader): void {',
        '  count = 0\n  #startEntry(stamp: AuditHeader): void {',
      ),
      derive(
        'this.#startEntry(record.stamp)',
        'this.#startEntry({ ...record.stamp, time: this.count++ })',
      ),
    ],
  },
} as const satisfies Record<string, Mutation>
