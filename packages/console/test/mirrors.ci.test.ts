import { ClusterClient, clientSecurityOf } from '@trimaran/client'
import { errorCodes, privateApis } from '@trimaran/protocol'
import { testConsole } from '@trimaran/test-support/console/console-api'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test } from 'vitest'
import { createSampler } from '../src/sampler.ts'
import { topicRows } from '../src/topics/rows.ts'

test('a mirror is shown as healthy and read-only, and changing it needs ALTER on the cluster', async () => {
  const users = {
    owner: { password: 'a password', acls: [{ allow: 'all', topic: 'orders' }] },
    monitor: { password: 'a password', acls: [{ allow: 'describe', cluster: true }] },
  }
  await using cluster = await startCluster({ nodes: 1, security: { users } })
  await cluster.createTopic({ name: 'orders' })
  const [admin, owner, monitor] = await Promise.all(
    [undefined, 'owner', 'monitor'].map(async user => {
      const security = await clientSecurityOf(cluster.credentials(user).librdkafka)
      const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers, security })
      onTestFinished(() => client.close())
      return client
    }),
  )
  const { topicId } = await admin.topic('orders')
  const source = { sourceClusterId: 'old', sourceTopicId: topicId }
  const change = {
    validateOnly: false,
    topics: [{ topicId, ...source, expectedRevision: 0, state: 'preparing', details: '' }],
  }
  const query = {
    topicId,
    partition: 0,
    expectedEndOffset: -1,
    records: null,
    padToOffset: -1,
    logStartOffset: -1,
  }
  const denied = { errorCode: errorCodes.CLUSTER_AUTHORIZATION_FAILED }
  await admin.request(privateApis.alterMirrors, change)
  for (const client of [owner, monitor]) {
    const responses = await Promise.all([
      client.request(privateApis.alterMirrors, change),
      client.request(privateApis.appendAt, { timeoutMs: 0, partitions: [query] }),
      client.request(privateApis.commitMirrorOffsets, {
        groupId: 'g',
        isShareGroup: false,
        topics: [],
      }),
    ])
    expect(responses).toMatchObject([denied, { partitions: [denied] }, denied])
  }
  const described = [admin, owner, monitor].map(client =>
    client.request(privateApis.describeMirrors, { topics: null }),
  )
  expect(await Promise.all(described)).toMatchObject([
    { topics: [source] },
    denied,
    { errorCode: 0, topics: [] },
  ])

  const ended = new AbortController()
  onTestFinished(() => ended.abort())
  const sampler = createSampler({ client: admin, signal: ended.signal })
  expect(await topicRows({ client: owner, shared: () => sampler })).toMatchObject([
    {
      state: { tone: 'good' },
      mirror: { isReadOnly: true, text: 'read-only mirror of cluster old', cutover: null },
    },
  ])
})

test('an interrupted cutover is the verdict, and its topic is listed first', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  for (const name of ['another', 'orders']) await cluster.createTopic({ name })
  const { bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers })
  onTestFinished(() => client.close())
  const { topicId } = await client.topic('orders')
  const source = { sourceClusterId: 'old', sourceTopicId: topicId }
  const changes = [
    { state: 'preparing', details: '' },
    { state: 'mirroring', details: '{"step":"promoting"}' },
  ]
  for (const [expectedRevision, change] of changes.entries()) {
    const topics = [{ topicId, ...source, expectedRevision, ...change }]
    await client.request(privateApis.alterMirrors, { validateOnly: false, topics })
  }
  await client.request(privateApis.describeMirrors, { topics: [] })

  const { api } = await testConsole({ bootstrapServers })
  const mirror = { isReadOnly: true, cutover: { isRunning: false, text: 'promotion interrupted' } }
  const rows = [{ name: 'orders', mirror }, { name: 'another' }]
  expect(await api.request('overview')).toMatchObject({
    verdict: { rule: 'cutoverInterrupted', sentence: 'The promotion of orders was interrupted.' },
    topics: { rows },
  })
  expect(await api.request('topics')).toMatchObject({ rows })
  expect(await api.request('topics?filter=interrupted')).toMatchObject({ rows: [rows[0]] })
})
