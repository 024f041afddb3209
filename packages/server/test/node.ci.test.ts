import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { AssertionError, concatBytes, type NodeId, Prng } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { apis, encodeRequest } from '@trimaran/protocol'
import type { QuorumStore } from '@trimaran/raft'
import { loadConfig } from '../../config/src/server-config.ts'
import { ClosableConnectionContext } from '../../listener/src/connection-context.ts'
import { ClusterNode } from '../src/node.ts'
import { MemoryDisk } from '../../storage/src/memory-disk.ts'
import { MemoryQuorumStore } from '../../storage/src/quorum-store/memory-quorum-store.ts'
import { decodeEnvelope, encodeEnvelope, type Envelope } from '../../transport/src/rpc/envelope.ts'
import type { PeerReceiver } from '../../transport/src/rpc/peer-links.ts'

/** One node in virtual time, without sockets: a minimal version of the simulator. */
class World {
  readonly clock = new SimClock()
  readonly medium: MemoryQuorumStore
  readonly sent: { to: NodeId; envelope: Envelope }[] = []
  readonly fatal: unknown[] = []
  readonly node: ClusterNode
  receiver: PeerReceiver | null = null

  constructor(
    settings: Record<string, string> = {},
    storeOf = (store: QuorumStore): QuorumStore => store,
    medium = new MemoryQuorumStore(),
    disk = new MemoryDisk(),
  ) {
    this.medium = medium
    const { durable, store } = this.medium.open()
    const { properties } = loadConfig({ overrides: settings })
    this.node = new ClusterNode({
      config: {
        nodeId: 1,
        clusterId: 'cluster-a',
        directoryId: 'AAAAAAAAAAAAAAAAAAAAAQ',
        roles: { broker: true, controller: true },
        voters: [{ nodeId: 1, host: 'node1', port: 9093 }],
        endpoints: [
          { listener: 'PLAINTEXT', host: 'node1', port: 9092, securityProtocol: 'PLAINTEXT' },
        ],
        nodeHost: 'node1',
        nodePort: 9093,
        logDirectory: 'logs',
        properties,
      },
      clock: this.clock,
      random: new Prng(1),
      disk,
      durable,
      store: storeOf(store),
      links: {
        send: (to, frame) => {
          this.sent.push({ to, envelope: decodeEnvelope(concatBytes(frame)) })
          return true
        },
        learn: () => {},
        start: receiver => (this.receiver = receiver),
      },
      logEvent: () => {},
      onFatal: error => this.fatal.push(error),
    })
  }

  async started(): Promise<this> {
    this.node.start()
    await this.run(500)
    return this
  }

  async run(forMs: number): Promise<void> {
    for (let passedMs = 0; passedMs < forMs; passedMs += 5) {
      this.clock.advance(5)
      await nextTurn()
    }
  }
}

test('a node that is its own quorum leads, registers its broker and serves', async () => {
  const world = await new World().started()
  expect(world.node.status()).toMatchObject({
    controllerId: 1,
    broker: { state: 'RUNNING', fenced: false },
  })
  expect(world.node.metrics.prometheusText()).toContain(
    'kafka_controller_kafkacontroller_activebrokercount 1',
  )
  expect(world.fatal).toEqual([])
})

test('a broken invariant halts the node: it is reported once, and nothing runs or is sent afterwards', async () => {
  const world = await new World({}, () => ({
    write: () => {
      throw new AssertionError('a vote went back')
    },
  })).started()
  expect(world.fatal).toEqual([new AssertionError('a vote went back')])
  const sent = world.sent.length
  world.receiver?.reachable(2)
  await world.run(1000)
  expect(world.sent).toHaveLength(sent)
  const context = new ClosableConnectionContext(1, 'PLAINTEXT', '127.0.0.1')
  await expect(world.node.handle(context, new Uint8Array(8))).rejects.toThrow(
    'the node is stopping',
  )
})

test('a peer that acts for another broker is rejected (R1g)', async () => {
  const world = await new World().started()
  const body = {
    brokerId: 3,
    brokerEpoch: 1,
    metadataOffset: 0,
    wantFence: false,
    wantShutDown: false,
  }
  world.receiver?.frame(
    2,
    concatBytes(encodeEnvelope({ kind: 'request', id: 4, call: 'heartbeat', body })),
  )
  await nextTurn()
  expect(world.sent.at(-1)).toMatchObject({
    to: 2,
    envelope: {
      kind: 'failure',
      failure: { id: 4, code: 'RPC_INVALID', message: 'node 2 sent a request on behalf of node 3' },
    },
  })
  expect(world.fatal).toEqual([])
})

test('an undecodable frame is dropped, and nothing else happens', async () => {
  const world = await new World().started()
  const prng = new Prng(9)
  for (let round = 0; round < 500; round++)
    world.receiver?.frame(2, prng.bytes(prng.between(0, 60)))
  await world.run(100)
  expect(world.fatal).toEqual([])
  expect(world.node.status().controllerId).toBe(1)
})

test('a snapshot truncates the metadata log at the configured size, and is loaded on restart', async () => {
  const world = await new World({
    'metadata.log.max.record.bytes.between.snapshots': '2000',
  }).started()
  for (let index = 0; index < 60; index++) {
    const topic = {
      name: `topic-${index}`,
      partitionCount: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }
    void world.node.controllerChannel.request('createTopics', {
      client: null,
      validateOnly: false,
      topics: [topic],
    })
    await world.run(10)
  }
  const { durable } = world.medium.open()
  expect(durable.snapshot).not.toBe(null)
  expect(durable.logStartOffset).toBe(durable.snapshot?.id.endOffset)
  expect(durable.entries.length).toBeLessThan(60)
  world.node.halt()
  const again = await new World({}, undefined, world.medium).started()
  expect(again.node.image.topicsByName.size).toBe(60)
})

// Otherwise a node whose disk has failed could still acknowledge records.
test('a node that halts while handling a request sends no response', async () => {
  const world = await new World().started()
  const context = new ClosableConnectionContext(1, 'PLAINTEXT', '127.0.0.1')
  const header = { correlationId: 7, clientId: 'test' }
  const request = encodeRequest(apis.describeCluster, 1, header, {
    includeClusterAuthorizedOperations: false,
    endpointType: 1,
  })
  const frame = concatBytes(request).subarray(4)
  await expect(world.node.handle(context, frame)).resolves.not.toBeNull()
  const response = world.node.handle(context, frame)
  world.node.halt()
  await expect(response).rejects.toThrow('the node is stopping')
})

test('a halted node leaves no timer behind, so that its process can exit', async () => {
  const world = await new World().started()
  expect(world.clock.step()).toBe(true)
  world.node.halt()
  expect(world.clock.step()).toBe(false)
  await world.run(1000)
  expect(world.clock.step()).toBe(false)
})

test('a shutdown in progress completes if the node halts', async () => {
  const world = await new World().started()
  // The leadership transfer waits for a response that will never arrive.
  const stopped = world.node.shutdown()
  world.node.halt()
  await expect(Promise.race([stopped.then(() => 'ended'), world.run(500)])).resolves.toBe('ended')
})
