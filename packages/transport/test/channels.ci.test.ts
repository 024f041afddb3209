import { setImmediate as nextTurn } from 'node:timers/promises'
import { beforeEach, expect, test } from 'vitest'
import { ClusterError, concatBytes, type NodeId, Prng, zeroUuid } from '@trimaran/common'
import { errorCodes } from '@trimaran/common/error-codes'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { type ControllerRequests } from '@trimaran/metadata'
import { PeerControllerChannel } from '../src/rpc/controller-channel.ts'
import { decodeEnvelope, encodeEnvelope, type Envelope } from '../src/rpc/envelope.ts'
import { PeerRpc } from '../src/rpc/peer-rpc.ts'
import { PeerBrokerChannel } from '../src/rpc/broker-channel.ts'
import { markerResultsToWire } from '../src/rpc/transaction-codec.ts'

type Unregistered = ControllerRequests['unregisterBroker']['response']
type SentCall = { to: NodeId; envelope: Extract<Envelope, { id: number }> }
const ok: Unregistered = { errorCode: errorCodes.NONE, errorMessage: null }

/**
 * One node's side of its links. It records what it sends, and the test supplies what it receives.
 */
class Side {
  readonly clock = new SimClock()
  readonly sent: { to: NodeId; envelope: Envelope }[] = []
  readonly up = new Set<NodeId>([2, 3])
  readonly served: string[] = []
  readonly transfers = new Map()
  readonly rpc: PeerRpc

  constructor(seed = 1) {
    this.rpc = new PeerRpc({
      clock: this.clock,
      random: new Prng(seed),
      send: (to, frame) => {
        if (!this.up.has(to)) return false
        this.sent.push({ to, envelope: decodeEnvelope(concatBytes(frame)) })
        return true
      },
      serve: (from, call) => {
        this.served.push(`${call} of ${from}`)
        return call === 'unregisterBroker'
          ? Promise.resolve(ok as never)
          : Promise.reject(new ClusterError('NOT_CONTROLLER', 'not me'))
      },
      logEvent: () => {},
      history: () => null,
      transfer: (_peer, lane, direction) => this.transfers.get(`${lane} ${direction}`) ?? null,
      socketTimeoutMs: 30_000,
    })
  }

  respond(at: number, response: unknown = ok): void {
    const { to, envelope } = this.sent[at] as SentCall
    this.#receive(to, { kind: 'response', id: envelope.id, call: envelope.call, body: response })
  }

  fail(at: number, code: string): void {
    const { to, envelope } = this.sent[at] as SentCall
    this.#receive(to, { kind: 'failure', failure: { id: envelope.id, code, message: 'no' } })
  }

  channel(local: ((kind: string) => Promise<unknown>) | null = null): PeerControllerChannel {
    const controller =
      local === null ? null : { request: (kind: string) => local(kind) as Promise<never> }
    return new PeerControllerChannel({
      clock: this.clock,
      nodeId: 1,
      rpc: this.rpc,
      local: controller,
    })
  }

  #receive(from: NodeId, envelope: Envelope): void {
    this.rpc.receive(from, decodeEnvelope(concatBytes(encodeEnvelope(envelope))))
  }
}

const codeOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'responded',
    (error: unknown) => (error as ClusterError).code,
  )

const unregister = (from: Side, to: NodeId = 2, timeoutMs = 1000): Promise<Unregistered> =>
  from.rpc.request(to, 'unregisterBroker', { brokerId: 9 }, timeoutMs)

const fetchFrom2 = () =>
  new PeerBrokerChannel(side.rpc).fetch(2, {
    replicaId: 1,
    brokerEpoch: 5,
    sessionId: 1,
    sessionEpoch: 0,
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 1000,
    partitions: [],
    forgotten: [],
    diskState: 'hasRoom',
    fullLogDirs: [],
    leaderIncarnationId: null,
    pipeline: { depth: 1, responseCount: 0, freeBytes: 1000, paused: [] },
    machineId: null,
  })

let side: Side
beforeEach(() => {
  side = new Side()
})

test('responses are matched to their requests in any order', async () => {
  const [first, second] = [unregister(side), unregister(side)]
  side.respond(1, { errorCode: 2, errorMessage: null })
  side.respond(0, { errorCode: 1, errorMessage: null })
  expect([(await first).errorCode, (await second).errorCode]).toEqual([1, 2])
})

test('a response from the wrong peer is ignored', async () => {
  const pending = codeOf(unregister(side))
  const { id } = (side.sent[0] as SentCall).envelope
  side.rpc.receive(3, { kind: 'response', id, call: 'unregisterBroker', body: ok })
  side.clock.advance(1000)
  expect(await pending).toBe('RPC_TIMEOUT')
})

test('a request fails with its link, and an unsent one is sent on the next link', async () => {
  const sent = codeOf(unregister(side))
  side.up.delete(2)
  const waiting = codeOf(unregister(side))
  side.up.add(2)
  side.rpc.onPeerReachable(2)
  expect(await sent).toBe('RPC_UNAVAILABLE')
  side.respond(1)
  expect(await waiting).toBe('responded')
})

test('all requests to a peer that is gone fail immediately', async () => {
  const toGone = codeOf(unregister(side, 2))
  const toOther = codeOf(unregister(side, 3))
  side.rpc.onPeerDown(2)
  expect(await toGone).toBe('RPC_UNAVAILABLE')
  side.respond(1)
  expect(await toOther).toBe('responded')
})

test('peer requests get responses on their link, and errors keep their code', async () => {
  side.rpc.receive(2, { kind: 'request', id: 7, call: 'unregisterBroker', body: { brokerId: 1 } })
  side.rpc.receive(3, { kind: 'request', id: 8, call: 'describeQuorum', body: {} })
  await nextTurn()
  expect(side.served).toEqual(['unregisterBroker of 2', 'describeQuorum of 3'])
  expect(side.sent).toEqual([
    { to: 2, envelope: { kind: 'response', id: 7, call: 'unregisterBroker', body: ok } },
    {
      to: 3,
      envelope: { kind: 'failure', failure: { id: 8, code: 'NOT_CONTROLLER', message: 'not me' } },
    },
  ])
})

test('a follower fetch waits for its long poll and a margin, no longer', async () => {
  const fetch = codeOf(fetchFrom2())
  side.clock.advance(2499)
  await nextTurn()
  expect(side.sent).toHaveLength(1)
  side.clock.advance(1)
  expect(await fetch).toBe('RPC_TIMEOUT')
})

test("a rejected marker returns the partition's producer state, and a dropped call times out", async () => {
  const channel = new PeerBrokerChannel(side.rpc)
  const request = { brokerId: 1, brokerEpoch: 5, sequence: 1, writes: [] }
  const producer = { producerEpoch: 0, coordinatorEpoch: 4, hasOpenTransaction: true }
  const results = [
    { errorCode: errorCodes.NONE },
    { errorCode: errorCodes.TRANSACTION_COORDINATOR_FENCED, producer },
  ]
  const pending = channel.writeMarkers(2, request)
  const dropped = codeOf(channel.writeMarkers(3, request))
  side.respond(0, markerResultsToWire({ results }))
  expect(await pending).toStrictEqual({ results })
  side.clock.advance(3000)
  expect(await dropped).toBe('RPC_TIMEOUT')
})

test('a raised share.coordinator.write.timeout.ms lets a slow write complete', async () => {
  const channel = new PeerBrokerChannel(side.rpc)
  const raised = channel.shareState(2, { operations: [] }, 30_000)
  const usual = codeOf(channel.shareState(3, { operations: [] }, 5000))
  side.clock.advance(2000)
  expect(await usual).toBe('RPC_TIMEOUT')
  side.clock.advance(20_000)
  side.respond(0, { results: [] })
  expect(await raised).toEqual({ results: [] })
})

test('a local controller is called directly', async () => {
  const channel = side.channel(() => Promise.resolve(ok))
  channel.leaderChanged(1)
  expect(await channel.request('unregisterBroker', { brokerId: 9 })).toEqual(ok)
  expect(side.sent).toEqual([])
})

test('a request waits for a known leader, and is resent to a new one immediately', async () => {
  const channel = side.channel()
  const pending = channel.request('unregisterBroker', { brokerId: 9 })
  expect(side.sent).toEqual([])
  channel.leaderChanged(2)
  channel.leaderChanged(3)
  expect(side.sent.map(({ to }) => to)).toEqual([2, 3])
  side.respond(0, { errorCode: 99, errorMessage: null })
  await nextTurn()
  side.respond(1)
  expect(await pending).toEqual(ok)
})

test('a node that is not the controller yet is retried after a backoff', async () => {
  const channel = side.channel()
  channel.leaderChanged(2)
  const pending = channel.request('unregisterBroker', { brokerId: 9 })
  side.fail(0, 'NOT_CONTROLLER')
  await nextTurn()
  side.clock.advance(20)
  expect(side.sent).toHaveLength(2)
  side.respond(1)
  expect(await pending).toEqual(ok)
})

test('an already applied change is success for a retried request, and an error for a first attempt', async () => {
  const channel = side.channel()
  const gone = { errorCode: errorCodes.VOTER_NOT_FOUND, errorMessage: 'no voter' }
  const remove = () =>
    channel.request('removeRaftVoter', { clusterId: null, nodeId: 2, directoryId: zeroUuid }, 1000)
  channel.leaderChanged(2)
  const first = remove()
  side.respond(0, gone)
  expect(await first).toEqual(gone)
  const repeated = remove()
  channel.leaderChanged(3)
  side.respond(2, gone)
  expect(await repeated).toEqual(ok)

  const topic = { name: 'a', topicId: zeroUuid, errorMessage: null }
  const missing = { ...topic, errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION }
  const rejected = { ...topic, errorCode: errorCodes.TOPIC_DELETION_DISABLED }
  const deleted = channel.request(
    'deleteTopics',
    { topics: [{ name: 'a', topicId: null }], client: null },
    1000,
  )
  channel.leaderChanged(2)
  side.respond(4, { topics: [missing, rejected], throttleTimeMs: 0 })
  expect((await deleted).topics).toEqual([{ ...topic, errorCode: errorCodes.NONE }, rejected])
})

test('a request that got NOT_CONTROLLER does not count as repeated', async () => {
  const channel = side.channel()
  channel.leaderChanged(2)
  const removed = channel.request(
    'removeRaftVoter',
    { clusterId: null, nodeId: 9, directoryId: zeroUuid },
    1000,
  )
  side.fail(0, 'NOT_CONTROLLER')
  await nextTurn()
  side.clock.advance(100)
  const gone = { errorCode: errorCodes.VOTER_NOT_FOUND, errorMessage: 'no voter' }
  side.respond(1, gone)
  expect(await removed).toEqual(gone)
})

test('a timeout reports the last error, and nothing is sent afterwards', async () => {
  const channel = side.channel()
  const unknown = codeOf(channel.request('unregisterBroker', { brokerId: 9 }, 100))
  side.clock.advance(100)
  expect(await unknown).toBe('RPC_UNAVAILABLE')
  channel.leaderChanged(2)
  const rejected = codeOf(channel.request('unregisterBroker', { brokerId: 9 }, 100))
  side.fail(0, 'NOT_CONTROLLER')
  await nextTurn()
  side.clock.advance(100)
  expect(await rejected).toBe('NOT_CONTROLLER')
  const sent = side.sent.length
  channel.leaderChanged(3)
  side.clock.advance(10_000)
  expect(side.sent).toHaveLength(sent)
})

test('a stop fails pending requests, and a halt leaves them unsettled', async () => {
  const [stopped, halted] = [new Side(), new Side()]
  const pending = codeOf(unregister(stopped))
  stopped.rpc.stop()
  expect(await pending).toBe('STOPPING')
  let isNotified = false
  void codeOf(unregister(halted)).then(() => (isNotified = true))
  halted.rpc.halt()
  halted.clock.advance(10_000)
  await nextTurn()
  expect(isNotified).toBe(false)
})

// A mismatched response can keep a restarted follower out of the ISR without any error.
test('a response to a request from before a restart does not match a new request', async () => {
  const before = new Side(1)
  void unregister(before)
  const { envelope } = before.sent[0] as SentCall
  const now = new Side(2)
  const pending = unregister(now)
  // The peer responds late, over its current link.
  const late: Envelope = { kind: 'response', id: envelope.id, call: envelope.call, body: ok }
  now.rpc.receive(2, decodeEnvelope(concatBytes(encodeEnvelope(late))))
  now.respond(0, { errorCode: 7, errorMessage: null })
  expect(await pending).toMatchObject({ errorCode: 7 })
})

const stateOf = (code: Promise<string>) => Promise.race([code, nextTurn().then(() => 'pending')])

function move(lane: string, seconds: number): void {
  for (let second = 0; second < seconds; second++) {
    side.transfers.set(lane, { movedMs: side.clock.monotonicMs(), isUnfinished: true })
    side.clock.advance(1000)
  }
}

test.each(['records incoming', 'broker outgoing'])(
  'a fetch waits while %s progresses, and for replica.socket.timeout.ms when it stalls',
  async lane => {
    const fetch = codeOf(fetchFrom2())
    move(lane, 100)
    side.clock.advance(28_999)
    expect(await stateOf(fetch)).toBe('pending')
    side.clock.advance(1)
    expect(await stateOf(fetch)).toBe('RPC_TIMEOUT')
  },
)

test('a lost fetch times out on schedule while other frames progress', async () => {
  const lost = codeOf(fetchFrom2())
  move('records outgoing', 3)
  expect(await stateOf(lost)).toBe('RPC_TIMEOUT')
  const overtaken = codeOf(fetchFrom2())
  void fetchFrom2()
  side.respond(2, { sessionUnknown: false, partitions: [] })
  move('records incoming', 3)
  expect(await stateOf(overtaken)).toBe('RPC_TIMEOUT')
})

test("a controller request's timeout is extended while it is being transferred", async () => {
  const channel = side.channel()
  channel.leaderChanged(2)
  const pending = codeOf(channel.request('unregisterBroker', { brokerId: 9 }, 1500))
  move('controller outgoing', 10)
  side.respond(0)
  expect([await pending, side.sent.length]).toEqual(['responded', 1])
})
