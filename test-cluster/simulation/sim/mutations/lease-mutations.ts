import { at, type Mutation, testIn } from './mutation.ts'

const leaseTest = testIn('server/test/leader-lease.ci.test.ts')

export const leaseMutations = {
  leaseFromReceiveTime: {
    row: null,
    rule: 'a lease counts from the arrival of its confirmation',
    edits: [
      at('raft/src/quorum-lease.ts')(
        'this.#confirmedMs = round.sentMs',
        'this.#confirmedMs = this.#options.clock.monotonicMs()',
      ),
    ],
    isBeyondSeeds: true,
    test: leaseTest('a confirmation that was delayed in a socket is no lease'),
  },
} as const satisfies Record<string, Mutation>
