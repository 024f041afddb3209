import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { apis, encodeRequest } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import { framed, listening } from '@trimaran/test-support/listener/listening'

const encode = (api, version, correlationId, body) =>
  Buffer.concat(encodeRequest(api, version, { correlationId, clientId: 'test' }, body))
const produce = (id, { acks = 0, version = 7, transactionalId = null } = {}) =>
  encode(apis.produce, version, id, { transactionalId, acks, timeoutMs: 1000, topicData: [] })
const metadata = id => encode(apis.metadata, 1, id, { topics: [] })
const range = count => Array.from({ length: count }, (_, index) => index)

/** Sends the frames to a listener whose requests complete only when the test says so. */
async function connect(frames, onRequest = () => {}) {
  const state = { nowMs: 0, context: null, handled: [], arrivals: [], pending: [] }
  const { listener, dial } = await listening(
    (context, frame) => {
      state.context = context
      state.handled.push(Buffer.from(frame).readInt32BE(4))
      state.arrivals.push(context.requestArrivedMs)
      onRequest(context)
      return new Promise((resolve, reject) => state.pending.push({ resolve, reject }))
    },
    {},
    { loopUtilization: () => 0, clock: { monotonicMs: () => state.nowMs } },
  )
  const client = dial()
  const send = async bytes => {
    const expected = listener.requestBytes + Math.min(bytes.length, 60_000)
    client.send(bytes)
    while (listener.requestBytes < expected) await nextTurn()
  }
  await send(Buffer.concat(frames))
  const reset = async () => {
    client.socket.resetAndDestroy()
    while (!state.context.closed) await nextTurn()
  }
  const completeAll = async () => {
    for (let idleTurns = 0; idleTurns < 20; idleTurns++) {
      if (state.pending.length > 0) idleTurns = 0
      for (const { resolve } of state.pending.splice(0)) resolve(null)
      await nextTurn()
    }
  }
  return Object.assign(state, { listener, client, send, reset, completeAll })
}

test.for([7, 12])('acks=0 requests of v%i are handled in order after a reset', async version => {
  const frames = range(100).map(id => produce(id, { version }))
  const { listener, handled, reset, completeAll } = await connect([
    ...frames,
    produce(100).subarray(0, 10),
  ])
  await reset()
  expect(handled).toHaveLength(21)
  expect(listener.requestBytes).toBeGreaterThan(Buffer.concat(frames).length)
  await completeAll()
  expect(handled).toEqual(range(100))
  expect([listener.requestBytes, listener.connectionCount]).toEqual([0, 0])
})

test('acks=0 requests that a paused socket has not read are handled after a reset', async () => {
  const { client, handled, completeAll } = await connect([produce(0)])
  const frames = range(3000).map(id => produce(id + 1))
  await new Promise(resolve => client.socket.write(Buffer.concat(frames), resolve))
  for (let turn = 0; turn < 20; turn++) await nextTurn()
  client.socket.resetAndDestroy()
  await completeAll()
  expect(handled).toEqual(range(3001))
})

test('requests that need a response are skipped after a reset', async () => {
  const { listener, handled, pending, reset, completeAll } = await connect([
    metadata(0),
    produce(1, { acks: -1 }),
    produce(2),
    metadata(3),
    produce(4, { transactionalId: 'billing' }),
    produce(5),
  ])
  await reset()
  pending.shift().reject(new CloseConnection('the client has disconnected'))
  await completeAll()
  expect(handled).toEqual([0, 2, 5])
  expect([listener.requestBytes, listener.unreadBytes]).toEqual([0, 0])
})

test.for([
  ['a malformed request', framed(Buffer.from([0, 0]))],
  ['an invalid size', Buffer.alloc(4)],
  ['a re-authentication', encode(apis.saslHandshake, 1, 9, { mechanism: 'PLAIN' })],
])('nothing behind %s is handled after a reset', async ([, frame]) => {
  const { listener, handled, reset, completeAll } = await connect([
    metadata(0),
    produce(1),
    frame,
    produce(2),
  ])
  await reset()
  await completeAll()
  expect(handled).toEqual([0, 1])
  expect([listener.requestBytes, listener.connectionCount]).toEqual([0, 0])
})

test.for([
  ['a produce fails', ({ pending }) => pending.shift().reject(new CloseConnection('denied'))],
  ['the listener closes', ({ listener }) => listener.close()],
  ['the listener is destroyed', ({ listener }) => listener.destroy()],
])('the requests of a reset connection are dropped if %s', async ([, end]) => {
  const connection = await connect(range(100).map(id => produce(id)))
  await connection.reset()
  await end(connection)
  await connection.completeAll()
  const { handled, listener } = connection
  expect([handled.length, listener.requestBytes, listener.connectionCount]).toEqual([21, 0, 0])
})

test('a quota still delays the requests of a reset connection', async () => {
  let mutedForMs = 1
  const { handled, reset, completeAll } = await connect(
    [produce(0), produce(1)],
    context => (context.mutedForMs = () => mutedForMs),
  )
  await reset()
  await completeAll()
  expect(handled).toEqual([0])
  mutedForMs = 0
  await expect.poll(() => handled).toEqual([0, 1])
})

test('a request keeps the arrival time of its first byte while it waits', async () => {
  const connection = await connect([metadata(0), metadata(1), metadata(2).subarray(0, 6)])
  connection.nowMs = 10
  await connection.send(Buffer.concat([metadata(2).subarray(6), metadata(3)]))
  connection.nowMs = 20
  await connection.send(metadata(4))
  connection.nowMs = 30
  await connection.completeAll()
  await connection.send(metadata(5))
  expect(connection.arrivals).toEqual([0, 0, 0, 10, 20, 30])
})
