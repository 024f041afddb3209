import { at, type Mutation, testIn } from './mutation.ts'

const acks = at('replication/src/leader/leader-acks.ts')
const leaderState = at('replication/src/leader/leader-state.ts')
const elections = at('controller/src/partitions/partition-state-machine.ts')
const isComplete = 'const isComplete = (id: BrokerId): boolean => !incompleteReplicas.includes(id)'

/** All but the last endanger acks=1 records (P29). The last leaves a partition offline (P33). */
export const acksOneMutations = {
  acksOneOnLocalWrite: {
    row: null,
    rule: 'a leader acknowledges acks=1 on its local write',
    edits: [
      acks(
        'if (!this.appliesTo(partition))\n      return partition',
        'if (leader) return partition',
      ),
    ],
    focus: 'pauses',
  },
  skipsBeforeRecorded: {
    row: null,
    rule: 'a leader skips a follower before the metadata records it as incomplete',
    edits: [
      leaderState(
        'replica.isRecordedIncomplete &&= incomplete',
        'replica.isRecordedIncomplete = incomplete',
      ),
    ],
    focus: 'pauses',
  },
  skipsDuringWithdrawal: {
    row: null,
    rule: 'a leader keeps skipping a follower after it has proposed to record it as complete',
    edits: [
      leaderState(
        'replica.isRecordedIncomplete &&= incomplete.includes(replica.brokerId)',
        'void replica',
      ),
    ],
    isBeyondSeeds: true,
    test: testIn('replication/test/incomplete-proposals.test.ts')(
      'a follower is not skipped while its withdrawal may still commit (P29)',
    ),
  },
  acksOneIgnoresElr: {
    row: null,
    rule: 'acks=1 does not wait for an ELR member that is recorded as complete',
    edits: [acks('if (replica.isElectable && !replica.isRecordedIncomplete) return true', '')],
    focus: 'maintenance',
  },
  joinsUnrecorded: {
    row: null,
    rule: 'a replica that lacks acks=1 records joins the ISR without being recorded as incomplete',
    edits: [
      leaderState('replica.isRecordedIncomplete || this.hasAcknowledgedRecords(replica)', 'true'),
    ],
    focus: 'maintenance',
  },
  withdrawsTooEarly: {
    row: null,
    rule: 'a leader records a follower as complete before it has caught up',
    edits: [acks('!isInSync || !leader.hasAcknowledgedRecords(replica)', '!isInSync')],
    focus: 'maintenance',
  },
  electsIncompleteReplica: {
    row: null,
    rule: 'the controller elects a replica that is recorded as incomplete',
    edits: [
      elections(isComplete, 'const isComplete = (): boolean => true'),
      at('controller/src/partitions/incomplete-replicas.ts')(
        isComplete,
        'const isComplete = (): boolean => true',
      ),
    ],
    focus: 'maintenance',
  },
  incompleteReplicaBlocksElection: {
    row: null,
    rule: 'one incomplete replica keeps the controller from electing the complete ones',
    edits: [
      elections(isComplete, 'const isComplete = (): boolean => incompleteReplicas.length === 0'),
    ],
    focus: 'maintenance',
  },
} as const satisfies Record<string, Mutation>
