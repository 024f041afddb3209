/** Tests what the journal's leader changes record about acks=1 records. */
import { expect, test } from 'vitest'
import { brokerSettingsOf } from '@trimaran/metadata'
import { TestCluster } from '@trimaran/test-support/controller/harness'

const optOut = new Map([['acks.one.wait.for.followers', 'false']])

test.each([
  ['the default settings', brokerSettingsOf(new Map()), 'kept'],
  ['acks.one.wait.for.followers=false', brokerSettingsOf(optOut), 'unprotected'],
  ['a leader of 0.7.0', null, 'unprotected'],
])('a failover with %s', async (_, settings, acksOne) => {
  const cluster = await TestCluster.of([])
  await cluster.start(1, { settings })
  for (const id of [2, 3]) await cluster.start(id, { settings: [] })
  await cluster.topic('orders', [[1, 2, 3]])
  cluster.kill(1)
  const election = cluster.journal.findLast(({ kind }) => kind === 'partition.leader')
  expect(election.facts).toMatchObject({ from: [1], acksOne })
})
