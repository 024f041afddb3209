import { at, type Mutation, testIn } from './mutation.ts'

const unreadable = at('replication/src/repair/unreadable-replicas.ts')
const damaged = at('replication/src/repair/corrupt-replicas.ts')
const hungDisks = at('controller/src/hung-disks.ts')
const readErrorTest = testIn('server/test/read-errors.test.ts')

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
    rule: 'a replica with a read error quarantines its log while another one is under repair',
    edits: [damaged('replicas.every(id => id === brokerId || isr.includes(id))', 'true')],
    test: readErrorTest('replicas with different bad sectors repair each other'),
    isBeyondSeeds: true,
  },
} as const satisfies Record<string, Mutation>
