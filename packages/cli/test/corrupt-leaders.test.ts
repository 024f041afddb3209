import { expect, test } from 'vitest'
import { findCorruptLeaders } from '../src/commands/leaderless.ts'

test('a corrupt leader is found among in-sync replicas, beside an unresponsive one', async () => {
  const partitions = [{ partitionIndex: 0, partitionSize: 1, offsetLag: 2, isFutureKey: false }]
  const results = [{ errorCode: 0, logDir: 'data', topics: [{ name: 'orders', partitions }] }]
  const connection = { request: async () => ({ errorCode: 0, results }) }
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
