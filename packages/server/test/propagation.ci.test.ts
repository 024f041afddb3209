import { expect, test } from 'vitest'
import { concatBytes } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { TestClient } from '@trimaran/test-support/broker/client'
import { decodeEnvelope, encodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { Nodes } from './support/nodes.ts'

/**
 * Starts three nodes. `queried` receives the client requests, and `other` is the node that is
 * neither `queried` nor the controller.
 */
async function threeNodes(onTheWay = (_from, _to, frame) => frame) {
  const nodes = new Nodes()
  nodes.onTheWay = onTheWay
  for (const nodeId of [1, 2, 3]) nodes.start(nodeId, [1, 2, 3])
  await nodes.run(4000)
  const { leaderId } = nodes.running.get(1).raft.status
  const [queried, other] = [1, 2, 3].filter(nodeId => nodeId !== leaderId)
  const client = new TestClient(nodes.running.get(queried))
  /** Returns the response time. */
  const call = async (api, version, request) => {
    const startMs = nodes.clock.monotonicMs()
    let hasResponse = false
    void client.call(api, version, request).then(() => (hasResponse = true))
    while (!hasResponse) await nodes.run(5)
    return nodes.clock.monotonicMs() - startMs
  }
  const create = name => {
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
    return call(apis.createTopics, 4, { topics, timeoutMs: 5000, validateOnly: false })
  }
  const delayMetadata = delayMs => {
    nodes.onTheWay = (from, to, frame) => {
      if (from !== leaderId || to !== other) return frame
      nodes.clock.after(delayMs, () => nodes.receiver(to).frame(from, frame))
      return null
    }
  }
  return { nodes, other, call, create, delayMetadata }
}

test('a lagging broker has applied a change by the time the admin request completes', async () => {
  const { nodes, other, call, create, delayMetadata } = await threeNodes()
  const image = () => nodes.running.get(other).image
  delayMetadata(100)
  await create('orders')
  expect(nodes.topicsOn(other)).toEqual(['orders'])
  const topics = [{ name: 'orders', count: 3, assignments: null }]
  await call(apis.createPartitions, 1, { topics, timeoutMs: 5000, validateOnly: false })
  expect(image().topicsByName.get('orders').partitions).toHaveLength(3)
  const configs = [{ name: 'retention.ms', configOperation: 0, value: '7' }]
  const resources = [{ resourceType: 2, resourceName: 'orders', configs }]
  await call(apis.incrementalAlterConfigs, 0, { resources, validateOnly: false })
  expect(image().configs.get('topic:orders').get('retention.ms')).toBe('7')
  await call(apis.deleteTopics, 3, { topicNames: ['orders'], timeoutMs: 5000 })
  expect(nodes.topicsOn(other)).toEqual([])
  await call(apis.metadata, 1, { topics: [{ name: 'automatic' }] })
  expect(nodes.topicsOn(other)).toEqual(['automatic'])
})

test('an unresponsive broker delays one response by a second, and is waited for again once it has caught up', async () => {
  const { nodes, other, create, delayMetadata } = await threeNodes()
  delayMetadata(1500)
  expect(await create('first')).toBeLessThan(1100)
  expect(await create('second')).toBeLessThan(100)
  expect(nodes.topicsOn(other)).toEqual([])
  delayMetadata(100)
  await nodes.run(4000)
  await create('third')
  expect(nodes.topicsOn(other)).toEqual(['first', 'second', 'third'])
})

test('a dead broker delays no response', async () => {
  const { nodes, other, create } = await threeNodes()
  nodes.kill(other)
  expect(await create('orders')).toBeLessThan(100)
})

test('nodes of format 1 are not sent a call that they do not know', async () => {
  const calls = new Set()
  const { nodes, create } = await threeNodes((_from, to, frame) => {
    const envelope = decodeEnvelope(frame)
    if (envelope.kind === 'request') calls.add(`${envelope.call} to ${to}`)
    if (envelope.message?.formatVersion === undefined) return frame
    const message = { ...envelope.message, formatVersion: 0 }
    return concatBytes(encodeEnvelope({ kind: 'quorum', message }))
  })
  expect(await create('orders')).toBeLessThan(100)
  const { leaderId } = nodes.running.get(1).raft.status
  expect([...calls].filter(call => call.startsWith('awaitMetadata'))).toEqual([
    `awaitMetadata to ${leaderId}`,
  ])
})
