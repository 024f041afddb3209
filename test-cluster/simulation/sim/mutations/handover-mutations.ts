import { at, type Mutation } from './mutation.ts'

const leaderState = at('replication/src/leader/leader-state.ts')

/** Each of these lets a planned leader change lose acknowledged records (P29). */
export const handoverMutations = {
  inSyncMeansComplete: {
    row: null,
    rule: 'ISR membership is taken as proof of having every acknowledged record',
    edits: [
      leaderState(
        'if (endOffset > this.#requiredEndOffset) this.#requiredEndOffset = endOffset',
        '',
      ),
    ],
    focus: 'maintenance',
  },
  handoverKeepsAcknowledging: {
    row: null,
    rule: 'a leader acknowledges acks=1 records that its reported successors lack',
    edits: [leaderState('if (nowMs < this.#holdsAcksUntilMs) return true', '')],
    focus: 'maintenance',
  },
  shutdownElectsIncompleteReplica: {
    row: null,
    rule: 'a stopping leader without a complete successor is replaced anyway',
    edits: [
      at('controller/src/partitions/partition-changes.ts')(
        'isLeaderStopping !== true || unclean',
        'true',
      ),
    ],
    focus: 'maintenance',
  },
} as const satisfies Record<string, Mutation>
