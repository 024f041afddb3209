/** Describes the events that a real controller records for topics. */
import { TestCluster, uuid } from '@trimaran/test-support/controller/harness'
import { expect, test } from 'vitest'
import { buildIncidents } from '../src/incidents.ts'
import { buildTimelineLanes } from '../src/timeline.ts'

const asker = { principal: 'User:ops', clientId: 'deploy', host: '10.0.0.7', isImplicit: false }

async function start() {
  const formatVersions = () => new Map([1, 2].map(id => [id, 5]))
  const cluster = await TestCluster.of([1, 2], { config: { formatVersions } })
  await cluster.topic('orders', [[1, 2]])
  const count = cluster.journal.length
  const topic = () => cluster.image.topicsByName.get('orders')
  const events = () => cluster.journal.slice(count)
  const sentences = () =>
    buildIncidents(events(), { about: { topic: 'orders' } }).flatMap(({ steps }) =>
      steps.map(({ sentence }) => sentence),
    )
  return { cluster, topic, events, sentences }
}

test('each change of a mirror state is on the timeline once', async () => {
  const { cluster, topic, events, sentences } = await start()
  const states = 'preparing mirroring mirroring promoted frozen promoted frozen returned none'
  for (const [index, state] of states.split(' ').entries()) {
    const { id: topicId, mirror } = topic()
    const source = { sourceClusterId: 'old', sourceTopicId: uuid(7) }
    const change = { topicId, expectedRevision: mirror?.revision ?? 0, state, details: `${index}` }
    const topics = [{ ...change, ...source }]
    await cluster.request('alterMirrors', { validateOnly: false, topics, asker })
  }
  expect(sentences()).toEqual([
    'Topic orders was made a read-only mirror of cluster old',
    'Topic orders was promoted from a mirror of cluster old',
    'Topic orders was made read-only, in order to move back to cluster old',
    'Topic orders was made writable again, instead of moving back to cluster old',
    'Topic orders was made read-only, in order to move back to cluster old',
    'Topic orders was moved back to cluster old',
    'Topic orders was detached from cluster old',
  ])
  expect(events().at(-1).by).toBe('User:ops')
  const { marks } = buildTimelineLanes(events()).find(({ key }) => key === 'changes')
  expect(marks).toHaveLength(7)
})

test('a deletion lists each node once as having deleted its replicas', async () => {
  const { cluster, topic, sentences } = await start()
  const topicIds = [topic().id]
  await cluster.request('deleteTopics', { topics: [{ name: 'orders', topicId: null }], asker })
  for (const brokerId of [1, 2]) {
    const brokerEpoch = cluster.epoch(brokerId)
    await cluster.request('replicasDeleted', { brokerId, brokerEpoch, topicIds })
  }
  expect(sentences()).toEqual([
    'Topic orders was deleted',
    'Nodes 1 and 2 are deleting their replicas of orders',
    'Node 1 has deleted its replicas of orders',
    'Node 2 has deleted its replicas of orders',
  ])
})
