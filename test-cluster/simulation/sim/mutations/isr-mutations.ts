import { at, type Mutation, testIn } from './mutation.ts'

const leader = at('replication/src/leader/leader-state.ts')
const progress = at('replication/src/leader/replica-progress.ts')
const unreachable = at('replication/src/leader/unreachable-followers.ts')
const catchUpTest = testIn('server/test/follower-catch-up.heavy.test.ts')
const partitionTest = testIn('server/test/partial-partitions.ci.test.ts')

/** These mutations break the rules on when a leader waits for a follower, and when it gives up. */
export const isrMutations = {
  catchUpAwaited: {
    row: null,
    rule: 'the high watermark waits for any replica that was caught up within the lag time',
    edits: [
      leader(
        'nowMs <= (replica.catchUp?.joinDeadlineMs ?? -Infinity)',
        'this.isCaughtUp(replica, nowMs)',
      ),
    ],
    focus: 'pauses',
  },
  joinLagFixed: {
    row: null,
    rule: 'a follower with a long round trip never rejoins the ISR under load',
    edits: [progress('catchUp.lagLimitMs += joinLagStepMs', 'catchUp.lagLimitMs += 0')],
    isBeyondSeeds: true,
    test: catchUpTest('a follower with a round trip of %i ms rejoins under load'),
  },
  fragmentsOnlyInCatchUp: {
    row: null,
    rule: 'a follower that joins the ISR in the middle of a fragmented batch never gets the rest',
    edits: [
      at('replication/src/leader/response-draft.ts')(
        'session.fragmented?.position.fetchClass',
        "session.fragmented ? 'catchUp' : undefined",
      ),
    ],
    focus: 'rejoins',
  },
  lagCountsFromBeforeJoin: {
    row: null,
    rule: 'a follower that has just joined the ISR is removed for the time that it spent catching up',
    edits: [progress('null\n  replica.lastCaughtUpMs = nowMs', 'null')],
    focus: 'rejoins',
    test: testIn('replication/test/leader.test.ts')(
      'a replica that joins below the log end gets the full lag time (P30)',
    ),
  },
  unreachableAwaited: {
    row: null,
    rule: 'a follower that only its leader cannot reach stays in the ISR for the lag time',
    edits: [unreachable('suspect.renewals++', 'suspect.renewals = 0')],
    focus: 'pauses',
  },
  unreachableBelowMinIsr: {
    row: null,
    rule: 'an unreachable follower is removed early from an ISR that cannot commit without it',
    edits: [leader('if (isr.size - suspects.length < this.effectiveMinIsr) return', '')],
    focus: 'pauses',
    test: partitionTest('an ISR that needs the follower keeps it for the lag time (P28)'),
  },
  isolatedLeaderShrinks: {
    row: null,
    rule: 'a leader removes a follower whose link is still recovering from the leader’s own outage',
    edits: [unreachable('const linkRecoveryMs = 3_000', 'const linkRecoveryMs = 0')],
    focus: 'pauses',
    test: partitionTest('an outage of all links for %i ms shrinks no ISR, even afterwards (P28)'),
  },
  shrinkWithoutLease: {
    row: null,
    rule: 'a leader removes an unreachable follower without a confirmation from the quorum',
    edits: [unreachable('await lease.whenValid(renewalTimeoutMs, clock.monotonicMs())', 'true')],
    isBeyondSeeds: true,
    test: partitionTest('a leader that has not noticed its isolation yet proposes nothing (P28)'),
  },
} as const satisfies Record<string, Mutation>
