/** Former Trimaran bugs that the simulator found in about one seed in a thousand. */
import { at, type Mutation, testIn } from './mutation.ts'

const epochTest = testIn('log/test/epoch-durability.test.ts')

export const regressionMutations = {
  flushIgnoresFailure: {
    row: null,
    rule: 'a flush succeeds although its log directory has failed meanwhile',
    edits: [at('log/src/flusher.ts')('if (failed !== null) throw failed', '')],
    focus: 'logDirs',
    isBeyondSeeds: true,
    test: epochTest('a flush fails if its directory fails while the leader epoch file is written'),
  },
  earlyEpochsLost: {
    row: null,
    rule: 'deleted records that reappear after a power loss have no leader epoch',
    edits: [
      at('log/src/recovery/epoch-recovery.ts')(
        'if (first <= logStartOffset) return false',
        'return false',
      ),
    ],
    focus: 'blackouts',
    isBeyondSeeds: true,
    test: epochTest('deleted records that reappear after a power loss regain their leader epochs'),
  },
  moveTargetReportsLoss: {
    row: null,
    rule: 'the target of an uncommitted move reports its discarded copy as data loss',
    edits: [at('log/src/jbod/reconcile.ts')('wasTarget || ', '')],
    focus: 'logDirs',
    isBeyondSeeds: true,
    test: testIn('server/test/jbod/uncommitted-moves.ci.test.ts')(
      'the target of an uncommitted move reports no loss if the source loses its tail',
    ),
  },
} as const satisfies Record<string, Mutation>
