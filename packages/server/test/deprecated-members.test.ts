/** Uses a node as programs did that were written against earlier releases. */
import { concatBytes } from '@trimaran/common'
import { apis, encodeRequest } from '@trimaran/protocol'
import { SaslSession } from '@trimaran/protocol/sasl'
import { decodeEnvelope } from '@trimaran/transport/rpc/envelope'
import { expect, test } from 'vitest'
import { Nodes } from './support/nodes.ts'

async function startNode() {
  const nodes = new Nodes()
  const node = nodes.start(1, [1])
  await nodes.run(3000)
  return { nodes, node }
}

const legacyConnection = () => ({
  id: 1,
  listenerName: 'PLAINTEXT',
  remoteAddress: '127.0.0.1',
  closed: false,
  onClose: () => () => {},
})
const header = { correlationId: 7, clientId: 'test' }
const body = { includeClusterAuthorizedOperations: false, endpointType: 1 }
const frame = concatBytes(encodeRequest(apis.describeCluster, 1, header, body)).subarray(4)

test('the status of the quorum and the broker has its earlier names', async () => {
  const alone = new Nodes().start(1, [1, 2, 3])
  expect(alone.raft.status).toMatchObject({ isFounding: true, hasHeardLeader: false })
  expect(alone.broker.isAdmitted).toBe(false)
  const { node } = await startNode()
  const { status } = node.raft
  expect(status).toMatchObject({ isFounding: false, hasHeardLeader: true, asideBecause: null })
  expect(status.strangers).toBe(status.foreignPeers)
  expect([node.raft.standsAside, node.broker.isAdmitted]).toEqual([false, true])
  expect(node.broker.transactions.status().markersDue).toBe(0)
  expect(node.broker.cleanStopEpoch).toBe(node.broker.brokerEpoch)
  node.broker.replicas.incompleteReplicas = () => [{ partition: 3, isCorrupt: true }]
  expect(node.broker.replicas.lacking()).toMatchObject([{ partition: 3, isDamaged: true }])
})

test('the journal has tell, tellDeath and swapStart', async () => {
  const { journal } = (await startNode()).node
  const { tell } = journal
  const id = tell({ kind: 'node.stopping', about: { nodes: [1] }, facts: {} })
  journal.tellDeath({ kind: 'node.died', about: { nodes: [1] }, facts: { message: 'test' } })
  expect(journal.events().slice(-2)).toMatchObject([{ id }, { kind: 'node.died' }])
  journal.swapStart({ version: 'first', settings: {} })
  expect(journal.swapStart({ version: 'second', settings: {} }).version).toBe('first')
})

test('the metrics have counted, look, endOf and forget', () => {
  const { metrics } = new Nodes().start(1, [1])
  const name = { domain: 'app', type: 'Orders', name: 'Placed', help: 'Orders' }
  const labels = { shop: 'north' }
  const histogram = metrics.histogram({ ...name, name: 'Size' }, { smallest: 1, count: 8 })
  expect(histogram.endOf(3)).toBe(8)
  metrics.look(1000)
  metrics.counted(name, () => 10, labels)
  histogram.record(1)
  metrics.look(2000)
  const meter = metrics.meterOf(name, labels)
  expect(meter.meanRate).toBe(10)
  meter.look(3000, 40)
  expect(meter.meanRate).toBe(20)
  const { recent } = [...metrics.families]
    .flatMap(({ series }) => [...series.values()])
    .find(({ metric }) => metric === histogram)
  histogram.record(64)
  recent.look(3000)
  expect(recent.quantile(0.99)).toBeGreaterThan(32)
  expect(metrics.prometheusText()).toContain('north')
  metrics.forget('shop', 'north')
  expect(metrics.prometheusText()).not.toContain('north')
})

test('handle treats a connection without a principal as anonymous', async () => {
  const { node } = await startNode()
  const connection = { ...legacyConnection(), produceGate: Promise.resolve() }
  const { produceGate } = connection
  for (const _ of ['completes the connection', 'reuses it'])
    expect(Buffer.concat(await node.handle(connection, frame)).toString()).toContain('cluster-a')
  expect(connection).toMatchObject({ principal: 'User:ANONYMOUS', securityProtocol: 'PLAINTEXT' })
  expect(connection.pendingProduce).toBe(produceGate)
  connection.pendingProduce = undefined
  expect(connection.produceGate).toBeUndefined()
})

test('handle still rejects a connection whose authentication is pending', async () => {
  const { node } = await startNode()
  const connection = { ...legacyConnection(), principal: null }
  await expect(node.handle(connection, frame)).rejects.toMatchObject({ name: 'CloseConnection' })
})

test('a SASL session has admit and readsImage', () => {
  const listener = { mechanisms: new Map([['SCRAM-SHA-256', {}]]) }
  const sasl = new SaslSession(listener, { principal: null })
  sasl.admit(apis.saslHandshake.key, 0)
  expect(() => sasl.admit(apis.metadata.key, 0)).toThrow('before authentication')
  expect(sasl.readsImage).toBe(false)
  void sasl.handshake('SCRAM-SHA-256', 1, {})
  expect(sasl.readsImage).toBe(true)
})

test('relay accepts a request without registryTopic, and grants no registry access', async () => {
  const nodes = new Nodes()
  const [node] = [1, 2].map(nodeId => nodes.start(nodeId, [1, 2]))
  await nodes.run(3000)
  const sent = []
  nodes.onTheWay = (_from, _to, bytes) => {
    sent.push(decodeEnvelope(bytes))
    return bytes
  }
  const origin = { listenerName: 'PLAINTEXT', principal: 'User:app', remoteAddress: '127.0.0.1' }
  const response = node.relay(2, { ...origin, frame, ceiling: null, isObserver: false }, 1000)
  await nodes.run(100)
  await response
  const { body: relayed } = sent.find(({ call }) => call === 'clientRequest')
  expect(relayed).toMatchObject({ ...origin, registryTopic: null })
})
