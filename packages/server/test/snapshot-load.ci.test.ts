import { expect, onTestFinished, test, vi } from 'vitest'
import { concatBytes, runToCompletion } from '@trimaran/common'
import { Delta, emptyImage, encodeRecords } from '@trimaran/metadata'
import { decodeSnapshot, encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { apis, encodeRequest } from '@trimaran/protocol'
import { findAllReplicas } from '../../replication/src/replica-changes.ts'
import { loadConfig } from '../../config/src/server-config.ts'
import { ClusterIndex } from '../../controller/src/cluster-index.ts'
import { ClosableConnectionContext } from '../../listener/src/connection-context.ts'
import { metadataForLinks } from '../src/node/security/stored-metadata.ts'
import { Nodes } from './support/nodes.ts'

const voters = [1, 2, 3]
const { properties } = loadConfig({
  overrides: { 'metadata.log.max.record.bytes.between.snapshots': '1000' },
})
const slow = { steps: 2, pauseMs: 100 }

async function cluster(ids, slices) {
  const nodes = new Nodes()
  nodes.snapshotLoadSlices = slices
  for (const id of ids) nodes.start(id, ids, { properties })
  await nodes.run(1500)
  await nodes.createTopic(1, 'first', 1, 30)
  return nodes
}

async function runUntil(nodes, holds) {
  for (let count = 0; count < 6000 && !holds(); count++) await nodes.run(5)
  expect(holds()).toBe(true)
}

async function restarted(slices, whileDown = () => {}) {
  const nodes = await cluster([1], slices)
  nodes.kill(1)
  whileDown(nodes.machine(1).store)
  return { nodes, node: nodes.start(1, [1], { properties }) }
}

/** A running follower that has fallen behind the leader's snapshot and begun to load it. */
async function loadingFollower(slices) {
  const nodes = await cluster(voters, slices)
  const { leaderId } = nodes.running.get(1).raft.status
  const id = voters.find(each => each !== leaderId)
  const node = nodes.running.get(id)
  nodes.onTheWay = (_from, to, frame) => (to === id ? null : frame)
  await nodes.createTopic(leaderId, 'missed', 1, 30)
  nodes.onTheWay = (_from, _to, frame) => frame
  await runUntil(nodes, () => node.raft.isLoadingSnapshot)
  return { nodes, node, id, leaderId }
}

const newConnection = () => new ClosableConnectionContext(1, 'PLAINTEXT', '127.0.0.1')

function requestMetadata(node, context = newConnection()) {
  const request = encodeRequest(
    apis.metadata,
    1,
    { correlationId: 1, clientId: '' },
    { topics: null },
  )
  return node.handle(context, concatBytes(request).subarray(4))
}

test('a small snapshot is published before start returns', async () => {
  const { nodes, node } = await restarted(undefined)
  expect([nodes.topicsOn(1), node.raft.isLoadingSnapshot]).toEqual([['first'], false])
})

test('a slice replays a bounded number of records, and only the last one publishes', async () => {
  const { nodes, node } = await restarted(slow)
  const replay = vi.spyOn(Delta.prototype, 'replay')
  onTestFinished(() => replay.mockRestore())
  const counts = []
  while (node.raft.isLoadingSnapshot) {
    expect(node.image).toBe(emptyImage)
    expect(node.raft.status).toMatchObject({ role: 'unattached', hasCaughtUp: false })
    replay.mockClear()
    nodes.clock.advance(slow.pauseMs)
    counts.push(replay.mock.calls.length)
  }
  expect(Math.max(...counts)).toBe(slow.steps)
  // Each partition is decoded, indexed and compared in separate steps.
  expect(counts.length * slow.steps).toBeGreaterThan(3 * 30)
  expect(nodes.logged.filter(({ phrase }) => phrase === 'loading metadata snapshot')).toHaveLength(
    2,
  )
  await nodes.run(150)
  expect(node.controller.isActive).toBe(true)
})

test('the controller and the broker process one large topic in many steps', async () => {
  const nodes = await cluster([1])
  await nodes.createTopic(1, 'large', 1, 610)
  const { image } = nodes.running.get(1)
  expect([...ClusterIndex.build(image)]).toHaveLength(2 + 640)
  expect([...findAllReplicas(image, 1)]).toHaveLength(20)
  expect(runToCompletion(findAllReplicas(image, 1)).leaders).toHaveLength(640)
})

test('corruption in a later slice halts the node without publishing', async () => {
  const { nodes, node } = await restarted(slow, store => {
    store.snapshot = { ...store.snapshot, state: store.snapshot.state.subarray(0, -3) }
  })
  expect(nodes.fatal).toEqual([])
  await nodes.run(6000)
  expect(nodes.fatal).toMatchObject([{ code: 'CORRUPT' }])
  expect(node.image).toBe(emptyImage)
})

test('a shutdown abandons the load', async () => {
  const { nodes, node } = await restarted(slow)
  await Promise.all([node.shutdown(), nodes.run(500)])
  expect(nodes.clock.step()).toBe(false)
  expect(node.image).toBe(emptyImage)
  expect(nodes.fatal).toEqual([])
})

test('a loading voter helps to elect a leader and to commit, and applies the entries afterwards', async () => {
  const { nodes, node, id, leaderId } = await loadingFollower(slow)
  const otherId = voters.find(each => each !== id && each !== leaderId)
  await nodes.run(500)
  nodes.kill(leaderId)
  await nodes.run(1000)
  await nodes.createTopic(otherId, 'later')
  expect(nodes.topicsOn(id)).toEqual(['first'])
  await runUntil(nodes, () => !node.raft.isLoadingSnapshot)
  await nodes.run(1000)
  expect(encodeSnapshot(node.image)).toEqual(encodeSnapshot(nodes.running.get(otherId).image))
  expect(nodes.fatal).toEqual([])
})

test('a newer snapshot is downloaded after the current load', async () => {
  const { nodes, node, id, leaderId } = await loadingFollower(slow)
  const { snapshot } = node.raft.status
  nodes.onTheWay = (_from, to, frame) => (to === id ? null : frame)
  await nodes.createTopic(leaderId, 'newer', 1, 30)
  nodes.onTheWay = (_from, _to, frame) => frame
  await nodes.run(4000)
  expect(node.raft.status.snapshot).toBe(snapshot)
  await runUntil(nodes, () => nodes.topicsOn(id).includes('newer'))
  expect(nodes.logged.filter(({ phrase }) => phrase === 'metadata snapshot loaded')).toHaveLength(2)
})

test('a client request during a load is served from the new image', async () => {
  const { nodes, node } = await loadingFollower({ steps: 2, pauseMs: 5 })
  const [response] = await Promise.all([requestMetadata(node), nodes.run(1500)])
  expect(Buffer.concat(response).includes('missed')).toBe(true)
})

test('a timeout also fails the later requests of the same connection', async () => {
  const { nodes, node } = await loadingFollower(slow)
  const connection = newConnection()
  const failed = []
  const send = (name, context) => void requestMetadata(node, context).catch(() => failed.push(name))
  send('first', connection)
  await nodes.run(1500)
  send('second', connection)
  send('other', newConnection())
  await nodes.run(600)
  expect(failed).toEqual(['first', 'second'])
})

test('a broker is fenced during a long load, and unfenced afterwards', async () => {
  const { nodes, node, id, leaderId } = await loadingFollower(slow)
  const isFenced = () => nodes.running.get(leaderId).image.brokers.get(id).fenced
  await nodes.run(1500)
  expect(isFenced()).toBe(false)
  await nodes.run(3000)
  expect([isFenced(), node.raft.isLoadingSnapshot]).toEqual([true, true])
  await runUntil(nodes, () => !isFenced())
  expect([node.raft.isLoadingSnapshot, nodes.fatal]).toEqual([false, []])
})

test('a held request fails if the node halts', async () => {
  const { node } = await loadingFollower(slow)
  const response = requestMetadata(node)
  node.halt()
  await expect(response).rejects.toThrow('has not loaded the metadata')
})

test('links see no SCRAM user during a load, and then those of the snapshot and stored log', () => {
  const [mechanism, key] = ['SCRAM-SHA-256', new Uint8Array(32)]
  const credential = { mechanism, salt: key, storedKey: key, serverKey: key, iterations: 4096 }
  const add = user => ({ kind: 'scramCredential', user, ...credential })
  const payload = encodeRecords([{ kind: 'removeScramCredential', user: 'a', mechanism }, add('c')])
  const raft = { isLoadingSnapshot: true, status: { hasCaughtUp: false } }
  const node = { raft, image: decodeSnapshot(encodeRecords([add('a'), add('b')]), 5) }
  const image = metadataForLinks({ logStartOffset: 5, entries: [{ kind: 'data', payload }] }, node)
  expect(image().scramCredentials.size).toBe(0)
  raft.isLoadingSnapshot = false
  expect([...image().scramCredentials.keys()].toSorted()).toEqual(['b', 'c'])
})
