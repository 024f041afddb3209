import { withClient } from '@trimaran/client'
import { zeroUuid } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test, vi } from 'vitest'
import { RegistryThread } from '../../src/registry/registry-thread.ts'
import { codeOf, eventually, openHost, start } from './support.ts'

const name = '_schemas'

test('clients cannot destroy the topic, and a loss is reported until it is accepted', async () => {
  await using cluster = await startCluster({ nodes: 1, registry: true })
  const call = async (method, path, schema?) =>
    (await fetch(cluster.registryUrl + path, { method, body: JSON.stringify({ schema }) })).json()
  const send = (api, body) =>
    withClient({ bootstrapServer: cluster.bootstrapServers }, async client =>
      JSON.stringify(await client.request(api, { timeoutMs: 5000, validateOnly: false, ...body })),
    )
  const report = () => JSON.stringify(cluster.explain())
  await call('POST', '/subjects/a/versions', '"int"')
  expect(await call('DELETE', '/schemas/lost')).toEqual({ lost: 0 })

  const alter = (...configs) => ({ resources: [{ resourceType: 2, resourceName: name, configs }] })
  const policy = (configOperation, value) =>
    alter({ name: 'cleanup.policy', configOperation, value })
  for (const [api, body] of [
    [apis.deleteTopics, { topics: [{ name, topicId: zeroUuid }], topicNames: [] }],
    [apis.createPartitions, { topics: [{ name, count: 2, assignments: null }] }],
    [apis.incrementalAlterConfigs, policy(2, 'delete')],
    [apis.alterConfigs, alter()],
  ])
    expect(await send(api, body)).toContain('first remove schema.registry.listener')
  expect(await send(apis.incrementalAlterConfigs, policy(0, 'compact'))).toContain('"errorCode":0')

  // The restart discards the copy in memory, and the test kit's deletion bypasses the brokers.
  await cluster.restart(1)
  await cluster.deleteTopic(name)
  expect(report()).toContain('has lost 1 of 1 schema IDs')
  expect(await call('POST', '/subjects/b/versions', '"long"')).toMatchObject({ id: 100_002 })
  expect(report()).toContain('has lost 1 of 1 schema IDs')
  expect(await call('DELETE', '/schemas/lost')).toEqual({ lost: 1 })
  await expect.poll(report).not.toContain('has lost')
}, 60_000)

test('nodes that do not lead the topic also load it without a request', async () => {
  using calls = vi.spyOn(RegistryThread.prototype, 'call')
  await using cluster = await startCluster({ nodes: 2, registry: true })
  await cluster.createTopic({ name, configs: { 'cleanup.policy': 'compact' } })
  await expect.poll(() => new Set(calls.mock.contexts).size, { timeout: 30_000 }).toBe(2)
}, 60_000)

async function deleteTopic(bootstrapServer: string, nodeId: number, topic: string) {
  return withClient({ bootstrapServer }, async client => {
    const request = {
      topics: [{ name: topic, topicId: zeroUuid }],
      topicNames: [],
      timeoutMs: 5000,
    }
    return (await (await client.broker(nodeId)).request(apis.deleteTopics, request)).responses[0]
  })
}

test('a broker without a registry protects the topic that another broker uses', async () => {
  const hosts = await Promise.all([
    openHost({ 'node.id': '1', 'schema.registry.topic': 'ours' }),
    openHost({ 'node.id': '2', 'schema.registry.listener': '' }),
  ])
  onTestFinished(() => Promise.all(hosts.map(each => each.kill())))
  await start(...hosts)
  expect(await codeOf(hosts[0], 'POST /subjects/a/versions', { body: { schema: '"int"' } })).toBe(
    200,
  )
  const bootstrapServer = `127.0.0.1:${hosts[1].endpoints[0].port}`
  // Another registry, such as Confluent's, has the default topic.
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
  await withClient({ bootstrapServer }, client =>
    client.request(apis.createTopics, { topics, timeoutMs: 5000, validateOnly: false }),
  )
  await expect.poll(() => hosts[1].node.image.topicsByName.has(name), eventually).toBe(true)
  expect((await deleteTopic(bootstrapServer, 2, 'ours')).errorMessage).toContain(
    'first remove schema.registry.listener',
  )
  expect((await deleteTopic(bootstrapServer, 2, name)).errorCode).toBe(errorCodes.NONE)
}, 60_000)
