import { at, type Mutation, testIn } from './mutation.ts'

const unreadable = at('replication/src/repair/health-machine.ts')
const corrupted = at('replication/src/repair/copy-survey.ts')
const headers = at('log/src/segment/header-validator.ts')
const situations = at('replication/src/repair/situations.ts')
const hungDisks = at('controller/src/brokers/hung-disks.ts')
const readErrorTest = testIn('server/test/read-errors.ci.test.ts')

export const diskMutations = {
  hungDiskLeads: {
    row: null,
    rule: 'a broker whose disk is hung keeps its leaderships',
    edits: [hungDisks('if (hung?.isHung !== true) return []', 'return []')],
    focus: 'badDisks',
  },
  unreadableLeads: {
    row: null,
    rule: 'a replica that cannot read its records keeps leading and is never repaired',
    edits: [unreadable("if (error.unreadable !== 'records') return", 'return')],
    focus: 'badDisks',
    test: readErrorTest('a leader that gets %s fails over and is repaired'),
  },
  repairsAllAtOnce: {
    row: null,
    rule: 'a corrupt replica quarantines its log although it has the last good copy of some records',
    edits: [corrupted('this.#badOnAll(fresh).length === 0', 'true')],
    test: testIn('server/test/replica-health.ci.test.ts')(
      'two replicas that are %s in different ranges keep their logs',
    ),
    isBeyondSeeds: true,
  },
  baseOffsetUnchecked: {
    row: null,
    rule: 'a batch is trusted although its base offset, which no checksum covers, is corrupt',
    edits: [
      headers('this.#offsetProblem(header, position, neighbor) ?? ', ''),
      headers("recorded === 'corrupt'", 'false'),
    ],
    focus: 'corruption',
  },
  leaderEpochUnchecked: {
    row: null,
    rule: 'a batch is trusted although its leader epoch, which no checksum covers, is corrupt',
    edits: [
      headers(' ?? this.#epochProblem(header, neighbor)', ''),
      headers("recorded === 'corrupt'", 'false'),
    ],
    focus: 'corruption',
  },
  corruptAgainLeads: {
    row: null,
    rule: 'a replica that is corrupt again soon after its rebuild keeps leading',
    edits: [
      situations('hasBetterLeader: ', 'hasBetterLeader: !broker.rebuilds.wasRecent(partition) && '),
    ],
    focus: 'operators',
  },
} as const satisfies Record<string, Mutation>
