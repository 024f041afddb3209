import { at, type Mutation, testIn } from './mutation.ts'

const defaultsTest = testIn('controller/test/replication-defaults.test.ts')

/** With each of these, default settings leave a committed record on only one disk (P32). */
export const defaultReplicationMutations = {
  defaultMinIsrIsOne: {
    row: null,
    rule: 'an unconfigured min.insync.replicas is 1, however many replicas a partition has',
    edits: [
      at('metadata/src/partitions/min-isr.ts')('>= fullReplicationFactor ? 2 : 1', '>= 0 ? 1 : 1'),
    ],
    test: defaultsTest('only a partition with three replicas stops committing with one in sync'),
  },
  defaultedTopicsNeverGrow: {
    row: null,
    rule: 'a topic that was created before the other brokers joined keeps its one replica',
    edits: [
      at('controller/src/topics/replication-factors.ts')(
        'partition.replicas.length >= factor',
        'true',
      ),
    ],
    test: defaultsTest('defaulted topics gain replicas, and topics with a chosen factor do not'),
  },
} as const satisfies Record<string, Mutation>
