import { uuidFromBytes } from '@trimaran/common'
import { expect, test } from 'vitest'
import {
  explainLeaderless,
  explainLeaderlessFromStatus,
  leaderlessLines,
  type ReportedReplica,
  type LeaderlessPartition,
} from '../src/leaderless.ts'
import type { PartitionStatus } from '../../server/src/node/status/node-status.ts'

const ends = (of: Readonly<Record<number, number>>): readonly ReportedReplica[] =>
  Object.entries(of).map(([id, logEndOffset]) => ({
    nodeId: Number(id),
    logEndOffset,
    sizeBytes: logEndOffset * 70,
  }))
const sizes = (of: Readonly<Record<number, number>>): readonly ReportedReplica[] =>
  Object.entries(of).map(([id, sizeBytes]) => ({ nodeId: Number(id), sizeBytes }))

const orders = (what: Partial<LeaderlessPartition>): LeaderlessPartition => ({
  topic: 'orders',
  partition: 0,
  replicas: [1, 2, 3],
  isr: [1],
  liveBrokers: [],
  replicaReports: [],
  ...what,
})

interface Case extends Partial<LeaderlessPartition> {
  readonly it: string
  readonly state: string
  /** The text after "orders-0 has no leader". */
  readonly why: string
  /** The text after "To elect", or null if no replica can be elected. */
  readonly means: string | null
}

const cases: readonly Case[] = [
  {
    it: 'the only copy is corrupt',
    replicas: [1],
    lastKnownElr: [1],
    liveBrokers: [1],
    replicaReports: [{ nodeId: 1, sizeBytes: 9000, missingCount: 1200 }],
    state: 'needsChoice',
    why: '. Node 1 has lost at least 1,200 offsets to missing or corrupt files.',
    means: 'node 1 with its intact records and lose the missing records',
  },
  {
    it: 'the last complete replica has lost its files, and another one is down',
    lastKnownElr: [1],
    liveBrokers: [1, 2],
    replicaReports: [{ nodeId: 1, sizeBytes: 0, missingCount: 1000 }, ...ends({ 2: 900 })],
    state: 'waitsForAll',
    why: ': it is waiting for node 3, which may have more records. Node 1 has lost at least 1,000 offsets to missing or corrupt files. Node 2 has records up to offset 899.',
    means: 'node 2 and lose any records stored only on node 3',
  },
  {
    it: 'the last complete replica is down',
    liveBrokers: [2, 3],
    replicaReports: ends({ 2: 900, 3: 0 }),
    state: 'waitsForWhole',
    why: ': it is waiting for node 1, the only replica known to have all of its records. Node 2 has records up to offset 899 and node 3 has no records.',
    means: 'node 2 and lose the records stored only on node 1',
  },
  {
    it: 'the last complete replica is isolated, and reports its high watermark',
    liveBrokers: [2],
    replicaReports: [...ends({ 2: 900 }), { ...ends({ 1: 1000 })[0]!, highWatermark: 990 }],
    state: 'waitsForWhole',
    why: ': it is waiting for node 1, the only replica known to have all of its records. Node 2 has records up to offset 899.',
    means: 'node 2 and lose the records stored only on node 1 (at least offsets 900 to 989)',
  },
  {
    it: 'several whole replicas are down, and nothing is known of the last copy',
    isr: [1],
    elr: [3],
    liveBrokers: [2],
    state: 'waitsForWhole',
    why: ': it is waiting for one of nodes 1 and 3, which have all of its records.',
    means: 'node 2 and lose the records stored only on nodes 1 and 3',
  },
  {
    it: 'every replica is down',
    isr: [1, 2, 3],
    state: 'waitsForWhole',
    why: ': it is waiting for one of nodes 1, 2 and 3, which have all of its records.',
    means: null,
  },
  {
    it: 'a complete replica has just come back',
    elr: [2],
    liveBrokers: [2, 3],
    state: 'electing',
    why: ': node 2 has all of its records, and an election is in progress.',
    means: null,
  },
  {
    it: 'one of several copies in doubt is down',
    lastKnownElr: [1, 3],
    liveBrokers: [1, 2],
    replicaReports: ends({ 1: 950, 2: 700 }),
    state: 'waitsForAll',
    why: ': it is waiting for node 3. Nodes 1 and 3 had all of its records, but may have lost the latest ones. When all of them are back, the replica with the longest log will be elected. Node 2 has records up to offset 699.',
    means:
      'the most complete replica among nodes 1 and 2 and lose any records stored only on node 3',
  },
  {
    it: 'the only copy in doubt is down',
    lastKnownElr: [1],
    liveBrokers: [2],
    state: 'waitsForAll',
    why: ': it is waiting for node 1. Node 1 had all of its records, but may have lost the latest ones. When it is back, the replica with the longest log will be elected.',
    means: 'node 2 and lose any records stored only on node 1',
  },
  {
    it: 'the replica that lost its disk is down again',
    lastKnownElr: [1],
    recovering: true,
    liveBrokers: [2],
    state: 'waitsForAll',
    why: ': it is waiting for node 1. Node 1 had all of its records, but may have lost them in a disk failure.',
    means: 'node 2 and lose any records stored only on node 1',
  },
  {
    it: 'the last complete replica has lost its disk',
    replicas: [1, 2],
    lastKnownElr: [1],
    recovering: true,
    liveBrokers: [1, 2],
    replicaReports: ends({ 1: 0, 2: 1000 }),
    state: 'needsChoice',
    why: '. Node 1, which had all of its records, came back with an empty disk. Node 2 has records up to offset 999.',
    means: 'node 2 and lose the records that only node 1 had',
  },
  {
    it: 'the last complete replica has lost its disk, as seen through the protocol of Kafka',
    replicas: [1, 2],
    lastKnownElr: [1],
    liveBrokers: [1, 2],
    replicaReports: sizes({ 1: 0, 2: 15_230 }),
    state: 'needsChoice',
    why: '. Node 1, which had all of its records, came back without them. Node 2 has 15,230 bytes of records.',
    means: 'node 2 and lose the records that only node 1 had',
  },
  {
    it: 'only the empty disk is up',
    replicas: [1, 2],
    lastKnownElr: [1],
    recovering: true,
    liveBrokers: [1],
    replicaReports: ends({ 1: 0 }),
    state: 'needsChoice',
    why: '. Node 1, which had all of its records, came back with an empty disk. Node 2 is down and may have some of the records.',
    means:
      'an empty replica and lose the records that only node 1 had and any stored only on node 2',
  },
  {
    it: 'all replicas are corrupt',
    replicas: [1, 2],
    lastKnownElr: [1, 2],
    liveBrokers: [1, 2],
    state: 'needsChoice',
    why: '. Nodes 1 and 2, which had all of its records, cannot be elected: a replica is empty, corrupt or still being checked.',
    means: 'the most complete replica among nodes 1 and 2 and lose the missing records',
  },
  {
    it: 'an older Kafka has an empty ISR',
    isr: [],
    liveBrokers: [2],
    state: 'needsChoice',
    why: ', and no node is known to have all of its records.',
    means: 'node 2 and lose the records that only other replicas had',
  },
  {
    it: 'there is no controller',
    liveBrokers: [1, 2],
    hasController: false,
    state: 'noController',
    why: ', and none can be elected while the cluster has no active controller.',
    means: null,
  },
]

test.each(cases)('$it', ({ it: _, state, why, means, ...what }) => {
  const account = explainLeaderless(orders(what), null)
  expect(account).toEqual({
    topic: 'orders',
    partition: 0,
    state,
    why: `orders-0 has no leader${why}`,
    choice:
      means === null
        ? null
        : {
            means: `To elect ${means}`,
            command: 'trimaran elect --type unclean --topic orders --partition 0',
          },
  })
})

test('handles the smaller /status of 0.1.0, and does not explain a partition that has a leader', () => {
  const reported = {
    ...orders({ isr: [1, 2] }),
    topicId: uuidFromBytes(new Uint8Array(16)),
    leader: -1,
    leaderEpoch: 3,
    partitionEpoch: 4,
    local: null,
  }
  const explain = (partition: object) =>
    explainLeaderlessFromStatus({
      partition: partition as PartitionStatus,
      brokers: [],
      hasController: true,
      replicaReports: [],
      bootstrapServers: 'a:1',
    })
  expect(explain(reported)).toMatchObject({
    state: 'waitsForWhole',
    why: 'orders-0 has no leader: it is waiting for one of nodes 1 and 2, which have all of its records.',
    choice: null,
  })
  expect(explain({ ...reported, leader: 1 })).toBe(null)
})

test('the suggested command includes the bootstrap servers, quoted for the shell', () => {
  const commandWith = (servers: string): string | undefined =>
    explainLeaderless(orders({ liveBrokers: [2] }), servers).choice?.command
  expect(commandWith('a:1,b:2')).toMatch(/ -b a:1,b:2$/)
  expect(commandWith('[::1]:9092, b:2')).toMatch(/ -b '\[::1\]:9092, b:2'$/)
})

const many = (topic: string, count: number, what: Partial<LeaderlessPartition> = {}) =>
  Array.from({ length: count }, (_, partition) =>
    explainLeaderless(orders({ topic, partition, liveBrokers: [2], ...what }), 'a:1'),
  )

test('a few partitions are explained one by one, each with its command', () => {
  expect(leaderlessLines([], null)).toEqual([])
  const lines = leaderlessLines(
    [...many('orders', 1), ...many('quiet', 1, { liveBrokers: [] })],
    'a:1',
  )
  expect(lines).toEqual([
    expect.stringMatching(/^orders-0 has no leader: /),
    '  To lose nothing, bring back a node that has all of the records.',
    '  To elect node 2 and lose the records stored only on node 1: trimaran elect --type unclean --topic orders --partition 0 -b a:1',
    expect.stringMatching(/^quiet-0 has no leader: /),
  ])
})

test('of many partitions a few are explained, first those that need a choice, and there is a command for each topic', () => {
  const lost = many('lost', 1, {
    lastKnownElr: [1],
    liveBrokers: [1, 2],
    replicaReports: ends({ 1: 0, 2: 5 }),
  })
  const lines = leaderlessLines([...many('orders', 17), ...lost], 'a:1')
  expect(lines).toEqual([
    expect.stringMatching(/^lost-0 has no leader/),
    expect.stringMatching(/^orders-0 has no leader/),
    expect.stringMatching(/^orders-1 has no leader/),
    '15 more partitions have no leader.',
    'To lose nothing, bring back a node that has all of the records.',
    'To elect the most complete running replicas and lose the records that they lack:',
    '  trimaran elect --type unclean --topic orders -b a:1',
    '  trimaran elect --type unclean --topic lost -b a:1',
  ])
  const topics = ['a', 'b', 'c', 'd', 'e'].flatMap(topic => many(topic, 1))
  expect(leaderlessLines(topics, null).at(-1)).toBe('  and the same for 2 more topics')
  expect(leaderlessLines(many('orders', 4, { liveBrokers: [] }), null).at(-1)).toBe(
    '1 more partition has no leader.',
  )
})

test.each([
  ['recordsMayBeMissing', [3], 'waitsForAll', 'it is waiting for node 3, which may have more'],
  ['diverged', [1, 2], 'needsChoice', 'The logs of nodes 1 and 2 diverge'],
  ['corrupt', [2], 'needsChoice', 'Node 2 has lost records'],
  ['unreported', [2], 'electing', 'replica report of node 2'],
  ['ofANewerRelease', [2], 'needsChoice', 'Node 3 is down'],
])(
  "the controller's reason %s is explained, and a stale one ignored",
  (reason, nodes, state, text) => {
    const replicaReports = [
      { nodeId: 1, sizeBytes: 0, electionBlocker: { reason: 'inDoubtDown', nodes: [2] } },
      { nodeId: 2, sizeBytes: 0, electionBlocker: { reason, nodes } },
    ]
    const report = explainLeaderless(
      orders({ lastKnownElr: [1, 2], liveBrokers: [1, 2], replicaReports }),
      null,
    )
    expect(report).toMatchObject({ state, why: expect.stringContaining(text) })
    expect(report.choice === null).toBe(state === 'electing')
  },
)

test('an unclean election of a tiered partition keeps the uploaded records', () => {
  const empty = { nodeId: 2, sizeBytes: 0, logEndOffset: 0, tieredEndOffset: 90 }
  const down = { nodeId: 1, sizeBytes: 700, logEndOffset: 100, highWatermark: 100 }
  const partition = orders({ liveBrokers: [2], replicaReports: [empty, down] })
  expect(explainLeaderless(partition, null).choice?.means).toMatch(
    /^To elect node 2, keep the uploaded records below offset 90, .*offsets 90 to 99/,
  )
})
