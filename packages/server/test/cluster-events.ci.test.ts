import { runToCompletion } from '@trimaran/common'
import { ClusterClient } from '../../client/src/index.ts'
import { apis } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { start, until } from '@trimaran/test-support/testkit/clusters'

const replicated = (cluster, nodeId) =>
  runToCompletion(cluster.node(nodeId).journal.eventsInSteps()).filter(({ id }) =>
    id.startsWith('m'),
  )

async function waitForEvent(cluster, nodeId, fits) {
  await until(() => replicated(cluster, nodeId).some(fits))
  return replicated(cluster, nodeId).find(fits)
}

test('both survivors of a killed controller report the same events, starting with its failure', async () => {
  const cluster = await start({ nodes: 3 })
  await cluster.createTopic({ name: 'orders', partitions: 9 })
  const former = cluster.node(1).raft.status.leaderId
  const survivors = [1, 2, 3].filter(id => id !== former)
  await cluster.kill(former)
  for (const id of survivors) await waitForEvent(cluster, id, ({ kind }) => kind === 'isr.shrunk')
  const [events, others] = survivors.map(id => replicated(cluster, id))
  expect(others).toEqual(events)
  const lost = events.find(({ kind }) => kind === 'node.lost')
  const effectsOf = ({ id }) => events.filter(({ cause }) => cause === id)
  const treeOf = event => [event.kind, ...effectsOf(event).map(treeOf)]
  expect(treeOf(lost)).toEqual([
    'node.lost',
    ['quorum.leader', ['controller.active']],
    ['broker.fenced', ['partition.leader'], ['isr.shrunk']],
  ])
  expect(effectsOf(lost)[0].facts).toMatchObject({ former, reason: 'linkBroken', votes: survivors })
})

test('every node attributes a change to its client, whichever node received the request', async () => {
  const cluster = await start({ nodes: 3 })
  await cluster.createTopic({ name: 'orders' })
  const client = new ClusterClient({
    bootstrapServers: cluster.bootstrapServers,
    clientId: 'deploy',
  })
  onTestFinished(() => client.close())
  const configs = [{ name: 'retention.ms', configOperation: 0, value: '5' }]
  const resources = [{ resourceType: 2, resourceName: 'orders', configs }]
  await client.request(apis.incrementalAlterConfigs, { resources, validateOnly: false })
  await client.request(apis.metadata, { topics: [{ name: 'typo' }], allowAutoTopicCreation: true })
  const request = { by: 'User:ANONYMOUS', facts: { client: { id: 'deploy', host: '127.0.0.1' } } }
  for (const id of [1, 2, 3]) {
    expect(await waitForEvent(cluster, id, ({ kind }) => kind === 'config.changed')).toMatchObject(
      request,
    )
    expect(await waitForEvent(cluster, id, ({ facts }) => facts.isAutomatic)).toMatchObject(request)
  }
})

test('a stopping controller records why it resigned, and its successor cites the shutdown', async () => {
  const cluster = await start({ nodes: 3 })
  const former = cluster.node(1).raft.status.leaderId
  const { journal } = cluster.node(former)
  await cluster.stop(former)
  const resigned = runToCompletion(journal.eventsInSteps()).find(
    ({ kind }) => kind === 'controller.resigned',
  )
  expect(resigned.facts.reason).toBe('stopping')
  const next = await waitForEvent(cluster, (former % 3) + 1, ({ facts }) => facts.former === former)
  expect(next.facts.reason).toBe('handedOver')
})
