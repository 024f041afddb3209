import { at, type Mutation, testIn } from './mutation.ts'

const timing = at('transport/src/link-state/link-timing.ts')
const monitor = at('raft/src/peer-monitor.ts')

export const linkMutations = {
  redialIgnoresRoundTrip: {
    row: null,
    rule: 'a redial gets 200 ms, however distant the peer is',
    edits: [timing('200 + roundTrips(4, roundTripMs)', '200')],
    focus: 'links',
  },
  keepaliveFences: {
    row: null,
    rule: 'a keepalive timeout fences a broker within its configured session',
    edits: [monitor('suggestsCrash && fencesDisconnected(isRefused)', 'true')],
    focus: 'links',
  },
  suspectsDuringRetransmission: {
    row: null,
    rule: 'the suspicion timeout ends before TCP has recovered from an outage of a second',
    edits: [timing('return this.#suspicionMinMs + 100 *', 'return 1500 + 0 *')],
    focus: 'links',
    test: testIn('server/test/failure-detection.ci.test.ts')(
      'an unresponsive follower leaves the ISR after %i ms, and rejoins when it responds again',
    ),
  },
  refusalProvesQuorumLoss: {
    row: null,
    rule: 'a leader whose connections are refused serves reads without a lease at once',
    edits: [
      at('raft/src/quorum-lease.ts')(
        'const sinceMs = clock.monotonicMs() - timeoutMs',
        'const sinceMs = clock.monotonicMs()',
      ),
    ],
    isBeyondSeeds: true,
    test: testIn('raft/test/quorum-lease.test.ts')(
      'refused connections waive the lease only after a session timeout',
    ),
  },
} as const satisfies Record<string, Mutation>
