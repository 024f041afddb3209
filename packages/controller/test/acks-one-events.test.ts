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

/** Returns a cluster in which broker 1 leads `orders`, and broker 2 is recorded as incomplete. */
async function withIncompleteFollower(): Promise<TestCluster> {
  const cluster = await TestCluster.of([])
  for (const id of [1, 2, 3]) await cluster.start(id, { settings: [] })
  await cluster.topic('orders', [[1, 2]])
  await cluster.alterIsr('orders', [1, 2], { incomplete: [2] })
  return cluster
}

const lastElection = (cluster: TestCluster) =>
  cluster.journal.findLast(({ kind }) => kind === 'partition.leader')

test('a reassignment that completes when its target has caught up loses nothing', async () => {
  const cluster = await withIncompleteFollower()
  await cluster.reassign('orders', [2])
  await cluster.alterIsr('orders', [1, 2], { incomplete: [] })
  const { facts, cause } = lastElection(cluster)
  expect(facts).toMatchObject({ to: [2], acksOne: 'kept', reason: 'reassignment' })
  expect(cluster.journal.find(({ id }) => id === cause).kind).toBe('reassign.completed')
})

test('a damaged leader that names an incomplete successor loses records', async () => {
  const cluster = await withIncompleteFollower()
  await cluster.alterIsr('orders', [2], { successor: 2 })
  expect(lastElection(cluster).facts).toMatchObject({ to: [2], acksOne: 'incomplete' })
  expect(cluster.partition('orders', 0).incompleteReplicas).toBeUndefined()
})
