import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterEach, expect, test } from 'vitest'
import { concatBytes } from '@trimaran/common'
import { apis, encodeRequest } from '@trimaran/protocol'
import {
  ResponseBudget,
  FetchReservation,
} from '../../listener/src/flow-control/response-budget.ts'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { echo, framed, listening, text } from '@trimaran/test-support/listener/listening'
import { Nodes } from './support/nodes.ts'

const KiB = 1024
const MiB = 1024 * KiB
const longPoll = { maxWaitMs: 60_000, minBytes: 1 }

const fetchOf = (topic, offset, wait = longPoll) => ({
  ...wait,
  replicaId: -1,
  maxBytes: 50 * MiB,
  isolationLevel: 0,
  topics: [
    { topic, partitions: [{ partition: 0, fetchOffset: offset, partitionMaxBytes: 4 * MiB }] },
  ],
})
const frameOf = (api, version, body) =>
  concatBytes(encodeRequest(api, version, { correlationId: 1, clientId: 'test' }, body))

let isOver = false
afterEach(() => (isOver = true))

/**
 * A node in virtual time behind real sockets. The listener's clock advances only under test
 * control.
 */
async function served(limits) {
  const nodes = new Nodes()
  const node = nodes.start(1, [1])
  await nodes.run(1_000)
  for (const topic of ['busy', 'quiet']) await nodes.createTopic(1, topic)
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs }
  const ports = await listening((from, frame) => node.handle(from, frame), limits, { clock })
  const state = { peakBytes: 0 }
  isOver = false
  void (async () => {
    for (;;) {
      if (isOver) return
      nodes.clock.advance(1)
      await new Promise(resolve => setTimeout(resolve, 1))
      state.peakBytes = Math.max(state.peakBytes, ports.listener.unreadBytes)
    }
  })()
  return { ...ports, clock, state, client: new KafkaClient(ports.port) }
}

test('a client that connects behind a crowd of consumers does not wait for all their fetches', async () => {
  const handled = []
  const { dial } = await listening((from, frame) => {
    handled.push(frame[1])
    return echo(from, frame)
  })
  const fetch = frameOf(apis.fetch, 4, fetchOf('busy', 0))
  const crowd = Array.from({ length: 100 }, dial)
  for (const consumer of crowd) consumer.send(fetch)
  const leaving = dial()
  leaving.socket.end(fetch)
  dial().send(frameOf(apis.apiVersions, 0, {}))
  await Promise.all([...crowd, leaving].map(consumer => consumer.receive(fetch.length)))
  await expect.poll(() => handled.length).toBe(102)
  // The fetches do not starve either.
  expect(handled.indexOf(apis.apiVersions.key)).toBeGreaterThan(2)
  expect(handled.indexOf(apis.apiVersions.key)).toBeLessThan(20)
})

test('consumers that do not read hold no more than the limit, delay no other request, and are disconnected (bound: unread responses)', async () => {
  const { dial, listener, client, clock, state, log } = await served({
    unreadResponseMaxBytes: 8 * MiB,
  })
  for (let at = 0; at < 6; at++)
    expect(await client.produce('busy', 0, 'x'.repeat(700 * KiB), 0)).toMatchObject({
      errorCode: 0,
    })
  await client.produce('quiet', 0, 'small', 0)
  const frame = frameOf(apis.fetch, 4, fetchOf('busy', 0))
  for (let at = 0; at < 20; at++) {
    const deaf = dial()
    deaf.socket.pause()
    deaf.send(Buffer.concat(Array.from({ length: 40 }, () => frame)))
  }
  await expect.poll(() => listener.unreadBytes, { timeout: 20_000 }).toBeGreaterThan(7 * MiB)
  expect((await client.metadata()).topics).toHaveLength(2)
  expect((await client.consume('quiet', 0)).values).toEqual(['small'])
  expect(await client.consume('busy', 0)).toMatchObject({ errorCode: 0, values: [] })
  expect(state.peakBytes).toBeLessThan(8 * MiB)
  const reading = client.request(apis.fetch, 4, fetchOf('busy', 0))
  clock.nowMs += 11_000
  expect((await reading).responses[0].partitions[0].records.length).toBeGreaterThan(700 * KiB)
  expect(log[0].fields.reason).toMatch(/has not read its response/)
  listener.destroy()
  await expect.poll(() => listener.unreadBytes + listener.requestBytes).toBe(0)
}, 60_000)

test('long polls that wake together complete as memory allows, and all eventually (bound: records in responses)', async () => {
  const nodes = new Nodes()
  const node = nodes.start(1, [1])
  await nodes.run(1_000)
  await nodes.createTopic(1, 'busy')
  const budget = new ResponseBudget(8 * MiB)
  const responded = []
  for (let id = 0; id < 100; id++) {
    const recordRoom = new FetchReservation(budget)
    const from = {
      id,
      listenerName: 'PLAINTEXT',
      securityProtocol: 'PLAINTEXT',
      principal: 'User:ANONYMOUS',
      closed: false,
      onClose: () => () => {},
      recordRoom,
    }
    const frame = frameOf(apis.fetch, 4, fetchOf('busy', 0)).subarray(4)
    void node.handle(from, frame).then(() => responded.push(recordRoom))
  }
  await nodes.run(20)
  expect(budget.usedBytes, 'a long poll holds nothing').toBe(0)
  const { port } = await listening((from, frame) => node.handle(from, frame))
  const produced = new KafkaClient(port).produce('busy', 0, 'x'.repeat(512 * KiB), 0)
  while (responded.length === 0) await nodes.run(5)
  await nodes.run(50)
  expect(await produced).toMatchObject({ errorCode: 0 })
  expect(responded).toHaveLength(14)
  for (let read = 0; read < 100; read++) {
    responded[read].keep(0)
    await nodes.run(10)
    expect(budget.usedBytes).toBeLessThan(8 * MiB)
  }
})

test("a share fetch alternates with a fetch for its connection's memory budget, and releases it", async () => {
  const held = []
  const { dial, listener } = await listening(async (from, frame) => {
    held.push(listener.unreadBytes)
    from.recordRoom.keep(MiB)
    await nextTurn()
    return echo(from, frame)
  })
  const frames = Buffer.concat(
    [apis.fetch, apis.shareFetch].map(({ key }) => Uint8Array.of(0, 0, 0, 2, 0, key)),
  )
  const consumer = dial()
  consumer.send(frames)
  await consumer.receive(frames.length)
  expect(held.map(bytes => bytes >= MiB)).toEqual([false, false])
  await expect.poll(() => listener.unreadBytes).toBe(0)
})

test('heartbeats of all group types are served while the memory budget is exhausted', async () => {
  const { dial } = await listening(
    (from, frame) => {
      if (frame[1] !== apis.fetch.key) return echo(from, frame)
      from.recordRoom.keep(2 * MiB)
      filled.resolve()
      return new Promise(() => {})
    },
    { unreadResponseMaxBytes: MiB },
  )
  const filled = Promise.withResolvers()
  dial().send(frameOf(apis.fetch, 4, fetchOf('busy', 0)))
  await filled.promise
  for (const { key } of [apis.heartbeat, apis.consumerGroupHeartbeat, apis.shareGroupHeartbeat]) {
    const member = dial()
    member.send(Uint8Array.of(0, 0, 0, 2, 0, key))
    expect((await member.receive(6))[5]).toBe(key)
  }
})

test('a fetch reserves memory for a full batch, and fetches get less as the budget fills', () => {
  const budget = new ResponseBudget(64 * MiB)
  const reserve = batchBytes => new FetchReservation(budget).reserve(4 * MiB, batchBytes, () => {})
  const granted = Array.from({ length: 5 }, () => reserve(2 ** 31))
  expect(granted.map(bytes => bytes / MiB)).toEqual([4, 4, 3.5, 1.75, 0])
})

test('requests that waited for memory are handled one by one, so that each response is counted', async () => {
  const budget = new ResponseBudget(100)
  budget.adjustUsedBytes(100)
  let handled = 0
  for (let at = 0; at < 10; at++) {
    budget.wait({}, () => {
      handled++
      queueMicrotask(() => budget.adjustUsedBytes(60))
    })
  }
  budget.adjustUsedBytes(-100)
  for (let turn = 0; turn < 10; turn++) await nextTurn()
  expect(handled).toBe(2)
})

test('clients that send half a frame delay others only once they exhaust the budget, never delay small requests, and are disconnected together (bound: unfinished requests)', async () => {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs }
  const { dial, listener, log } = await listening(echo, { queuedMaxBytes: 2 * MiB }, { clock })
  const whole = framed(Buffer.alloc(400 * KiB, 1))
  for (let at = 1; at <= 5; at++) {
    dial().send(whole.subarray(0, 200 * KiB))
    await expect.poll(() => listener.requestBytes).toBe(at * 200 * KiB)
  }
  for (let at = 6; at <= 9; at++) {
    const passing = dial()
    passing.send(whole)
    await passing.receive(whole.length)
    dial().send(whole.subarray(0, 200 * KiB))
    await expect.poll(() => listener.requestBytes).toBe(at * 200 * KiB)
  }
  const [small, large] = [dial(), dial()]
  large.send(whole)
  for (let round = 1; round <= 20; round++) {
    small.send(text('heartbeat'))
    await small.receive(round * 13)
  }
  expect(large.received).toHaveLength(0)
  clock.nowMs += 6_000
  await large.receive(whole.length)
  expect(log.length).toBeGreaterThanOrEqual(5)
  expect(log[0].fields.reason).toMatch(/has made no progress sending its request/)
})

test('large requests wait while the connection or the node has enough of them (bound: bytes of requests being handled)', async () => {
  const request = framed(Buffer.alloc(3 * MiB))
  for (const { clientCount, queuedMaxBytes, handledMax } of [
    { clientCount: 1, queuedMaxBytes: 100 * MiB, handledMax: 3 },
    { clientCount: 4, queuedMaxBytes: 4 * MiB, handledMax: 1 },
  ]) {
    const responses = []
    const { dial, listener } = await listening(
      () => new Promise(resolve => responses.push(() => resolve([text('')]))),
      { requestMaxBytes: 4 * MiB, queuedMaxBytes },
    )
    const clients = Array.from({ length: clientCount }, dial)
    for (let at = 0; at < 4; at++) clients[at % clientCount].send(request)
    await expect.poll(() => responses.length).toBe(handledMax)
    for (let turn = 0; turn < 200; turn++) await nextTurn()
    expect(responses).toHaveLength(handledMax)
    expect(listener.requestBytes).toBeLessThan(queuedMaxBytes + request.length)
    for (let at = 0; at < 4; at++) {
      await expect.poll(() => responses.length).toBeGreaterThan(at)
      responses[at]()
    }
  }
})

/** Starts a listener whose produces are not in the log before `append` is called. */
async function withWaitingProduce() {
  const handled = []
  const { promise, resolve: append } = Promise.withResolvers<void>()
  const { dial, listener } = await listening((connection, frame) => {
    handled.push(frame[1])
    if (frame[1] !== 0) return echo(connection, frame)
    connection.pendingProduce = promise.then(() => (connection.pendingProduce = undefined))
    return connection.pendingProduce.then(() => echo(connection, frame))
  })
  const client = dial()
  client.send(Buffer.concat([0, 0, 2].map(apiKey => framed(Buffer.from([0, apiKey])))))
  await expect.poll(() => handled.length).toBeGreaterThan(0)
  return { listener, client, handled, append }
}

test('of the requests behind a produce that is not in the log yet, only produces are handled', async () => {
  const { client, handled, append } = await withWaitingProduce()
  expect(handled).toEqual([0, 0])
  append()
  await client.receive(18)
  expect(handled).toEqual([0, 0, 2])
})

test('produces that are not in the log yet count against the memory after their connection is gone', async () => {
  const { listener, client, append } = await withWaitingProduce()
  client.socket.resetAndDestroy()
  await expect.poll(() => listener.connectionCount).toBe(0)
  expect(listener.requestBytes).toBe(12)
  append()
  await expect.poll(() => listener.requestBytes).toBe(0)
})
