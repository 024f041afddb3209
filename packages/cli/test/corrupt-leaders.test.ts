import { privateApis } from '@trimaran/protocol'
import { ConnectionError } from '@trimaran/client'
import { expect, test } from 'vitest'
import { findCorruptLeaders, findLeaderless } from '../src/commands/leaderless.ts'

test('a corrupt leader is found among in-sync replicas, beside an unresponsive one', async () => {
  const partitions = [{ partitionIndex: 0, partitionSize: 1, offsetLag: 2, isFutureKey: false }]
  const results = [{ errorCode: 0, logDir: 'data', topics: [{ name: 'orders', partitions }] }]
  const connection = { versionOf: () => null, request: async () => ({ errorCode: 0, results }) }
  const client = {
    broker: id => (id === 1 ? Promise.resolve(connection) : new Promise(() => {})),
    doubt: () => {},
  }
  const ledBy = leaderId => ({ partitionIndex: leaderId - 1, leaderId, isrNodes: [1, 2] })
  const topics = [{ name: 'orders', partitions: [1, 2].map(ledBy) }]
  expect(await findCorruptLeaders(client, topics, null, { waitMs: 20 })).toMatchObject([
    { partition: 0, choice: { command: expect.stringContaining('elect --type unclean') } },
  ])
})

test.each([
  [findCorruptLeaders, 1],
  [findLeaderless, -1],
])('%o offers no unclean election for a mirror', async (find, leaderId) => {
  const stored = [{ partitionIndex: 0, partitionSize: 1, offsetLag: 2, isFutureKey: false }]
  const results = [
    { errorCode: 0, logDir: 'data', topics: [{ name: 'orders', partitions: stored }] },
  ]
  const topic = {
    name: 'orders',
    mirror: { state: 'mirroring' },
    replicas: [],
    electionBlockers: [],
  }
  const request = async api => {
    if (api === privateApis.describeNode) return { errorCode: 0, topics: [topic], nextCursor: null }
    if (api.name === 'DescribeLogDirs') return { errorCode: 0, results }
    throw new ConnectionError(`${api.name} is not supported`)
  }
  const broker = async () => ({ versionOf: () => 0, request })
  const partitions = [
    { partitionIndex: 0, leaderId, replicaNodes: [1, 2], isrNodes: [2], offlineReplicas: [2] },
  ]
  expect(
    await find({ broker, anyBroker: broker }, [{ name: 'orders', partitions }], null),
  ).toMatchObject([{ choice: null, why: expect.stringContaining('copy it again') }])
})
