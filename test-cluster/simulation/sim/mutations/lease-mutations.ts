import { at, type Mutation, testIn } from './mutation.ts'

const acks = at('replication/src/leader/leader-acks.ts')
const leaseTest = testIn('server/test/leader-lease.ci.test.ts')

export const leaseMutations = {
  acksOneOnLocalWrite: {
    row: null,
    rule: 'a leader under fast failure detection acknowledges acks=1 on its local write',
    edits: [acks('&& this.#context.lease.isRequired', '&& false')],
    focus: 'pauses',
  },
  followerSkippedWithoutLease: {
    row: null,
    rule: 'acks=1 skips a lagging follower although the leader may be the one that is partitioned',
    edits: [acks('return lease.holdsSession(sinceMs)', 'return true')],
    focus: 'pauses',
  },
  leaseFromReceiveTime: {
    row: null,
    rule: 'a lease counts from the arrival of its confirmation',
    edits: [
      at('server/src/node/quorum-lease.ts')(
        'this.#confirmedMs = round.sentMs',
        'this.#confirmedMs = this.#options.clock.monotonicMs()',
      ),
    ],
    isBeyondSeeds: true,
    test: leaseTest('a confirmation that was delayed in a socket is no lease'),
  },
} as const satisfies Record<string, Mutation>
