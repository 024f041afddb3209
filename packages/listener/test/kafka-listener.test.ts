import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { AssertionError, markOwned, Prng } from '@trimaran/common'
import { CloseConnection } from '@trimaran/protocol/connection'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import {
  echo,
  framed,
  type Handle,
  limitedBy,
  listening,
  text,
} from '@trimaran/test-support/listener/listening'

/** A frame that starts with the API key of Produce. */
const produce = (name: string) => text(`\0\0${name}`)
const nameOf = (frame: Uint8Array) => Buffer.from(frame).toString().replaceAll('\0', '')

test('a size that is negative, zero or above the limit closes the connection, and no other (K1, K2, K4) (bound: size of a request)', async () => {
  const { dial, log } = await listening(echo)
  const bystander = dial()
  bystander.send(text('before'))
  await bystander.receive(10)
  for (const size of [-1, -(2 ** 31), 0, 1_000_001, 2 ** 31 - 1]) {
    const hostile = dial()
    const bytes = Buffer.alloc(4)
    bytes.writeInt32BE(size)
    hostile.send(bytes)
    await hostile.ended
    expect(hostile.received).toHaveLength(0)
  }
  bystander.send(text('after'))
  expect((await bystander.receive(19)).subarray(14).toString()).toBe('after')
  expect(log.filter(({ phrase }) => phrase === 'connection closed by this broker')).toHaveLength(5)
})

test('TLS and HTTP on a plaintext listener are identified in one log line (K3)', async () => {
  const { dial, log } = await listening(echo)
  const tls = dial()
  tls.send(Buffer.from([0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3]))
  await tls.ended
  const http = dial()
  http.send(Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n'))
  await http.ended
  expect(log.map(({ fields }) => fields?.['reason'])).toEqual([
    'a TLS handshake on a plaintext listener',
    'an HTTP request on a Kafka listener',
  ])
})

test('an announced size allocates nothing (K5)', async () => {
  const { dial } = await listening(echo, {
    requestMaxBytes: 100 * 1024 * 1024,
    queuedMaxBytes: 200 * 1024 * 1024,
  })
  const before = process.memoryUsage().arrayBuffers
  const size = Buffer.alloc(5)
  size.writeInt32BE(100 * 1024 * 1024)
  const hostile = Array.from({ length: 50 }, dial)
  for (const client of hostile) client.send(size)
  const witness = dial()
  witness.send(text('alive'))
  await witness.receive(9)
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(20 * 1024 * 1024)
})

test('frames decode the same when split at every byte or sent a thousand per chunk (K6, K7)', async () => {
  const { dial } = await listening(echo)
  const requests = ['a', 'bc', 'x'.repeat(300)].map(text)
  const expected = Buffer.concat(requests)
  const drip = dial()
  drip.socket.setNoDelay(true)
  for (const byte of expected) {
    drip.send(Buffer.from([byte]))
    await nextTurn()
  }
  expect(await drip.receive(expected.length)).toEqual(expected)
  const flood = dial()
  const many = Buffer.concat(Array.from({ length: 1000 }, (_, index) => text(`request ${index}`)))
  flood.send(many)
  expect(Buffer.compare(await flood.receive(many.length), many)).toBe(0)
})

test('random frames decode the same after random splits', async () => {
  const { dial } = await listening(echo)
  const prng = new Prng(5)
  const stream = Buffer.concat(
    Array.from({ length: 200 }, () => framed(prng.bytes(prng.between(1, 5000)))),
  )
  const client = dial()
  for (let at = 0; at < stream.length;) {
    const end = Math.min(stream.length, at + prng.between(1, 9000))
    client.send(stream.subarray(at, end))
    at = end
  }
  expect(Buffer.compare(await client.receive(stream.length), stream)).toBe(0)
})

test('responses are written in request order, regardless of completion order', async () => {
  const responses: (() => void)[] = []
  const { dial } = await listening(
    (_connection, frame) => new Promise(resolve => responses.push(() => resolve([framed(frame)]))),
  )
  const client = dial()
  client.send(Buffer.concat(['one', 'two', 'six'].map(produce)))
  while (responses.length < 3) await nextTurn()
  responses[2]?.()
  responses[1]?.()
  await nextTurn()
  expect(client.received).toHaveLength(0)
  responses[0]?.()
  expect((await client.receive(27)).toString('latin1').replaceAll(/[^a-z]/g, '')).toBe('onetwosix')
})

test('only consecutive Produce requests are handled concurrently', async () => {
  const pending = new Map<string, () => void>()
  const { dial } = await listening(
    (_connection, frame) =>
      new Promise(resolve => pending.set(nameOf(frame), () => resolve([framed(frame)]))),
  )
  const frames = [
    text('commit'),
    text('fetch'),
    produce('a'),
    produce('b'),
    text('list'),
    produce('c'),
  ]
  dial().send(Buffer.concat(frames))
  for (const expected of [['commit'], ['fetch'], ['a', 'b'], ['b'], ['list'], ['c']]) {
    await expect.poll(() => [...pending.keys()]).toEqual(expected)
    pending.get(expected[0])()
    pending.delete(expected[0])
    await nextTurn()
  }
})

test('unread responses are bounded across all connections', async () => {
  const big = Buffer.alloc(4 * 1024 * 1024, 1)
  let handled = 0
  const { dial } = await listening(
    () => {
      handled++
      return Promise.resolve([framed(big)])
    },
    { unreadResponseMaxBytes: 10 * 1024 * 1024 },
    // In real time, a busy machine would make the listener disconnect the slow readers.
    { clock: new SimClock() },
  )
  const slow = Array.from({ length: 20 }, dial)
  for (const client of slow) {
    client.socket.pause()
    client.send(text('fetch'))
  }
  const witness = dial()
  for (let round = 0; round < 20; round++) {
    witness.send(framed(Buffer.from([0, 0])))
    await witness.waitForBytes((round + 1) * (big.length + 4))
  }
  expect(handled - 20).toBeLessThan(15)
  for (const client of slow) client.socket.resume()
  for (const client of slow) await client.waitForBytes(big.length + 4)
  expect(handled).toBe(40)
})

test('a request without a response does not block later responses', async () => {
  const { dial } = await listening((_connection, frame) =>
    Promise.resolve(frame[0] === 0 ? null : [framed(frame)]),
  )
  const client = dial()
  client.send(
    Buffer.concat([framed(Buffer.from([0])), text('yes'), framed(Buffer.from([0])), text('yes')]),
  )
  expect((await client.receive(14)).length).toBe(14)
})

test('a handler can close its connection, after earlier responses are written (K8)', async () => {
  const { dial, log, failures } = await listening((_connection, frame) =>
    Buffer.from(frame).toString() === 'bad'
      ? Promise.reject(new CloseConnection('unknown api key 9999'))
      : new Promise(resolve => setImmediate(() => resolve([framed(frame)]))),
  )
  const client = dial()
  client.send(Buffer.concat([text('good'), text('bad'), text('never')]))
  await client.ended
  expect(client.received.subarray(4).toString()).toBe('good')
  expect(log[0]?.fields?.['reason']).toBe('unknown api key 9999')
  expect(failures).toEqual([])
})

test('a request that arrives after a failure is dropped, even with an earlier one in flight', async () => {
  const slow = Promise.withResolvers()
  const handled = []
  const { dial } = await listening((_connection, frame) => {
    const name = nameOf(frame)
    handled.push(name)
    if (name === 'bad') return Promise.reject(new CloseConnection('malformed request'))
    return name === 'slow' ? slow.promise : Promise.resolve([framed(frame)])
  })
  const client = dial()
  client.send(Buffer.concat([produce('slow'), produce('bad')]))
  await expect.poll(() => handled).toEqual(['slow', 'bad'])
  client.send(produce('late'))
  // A round trip on a new connection gives the listener time to read that request.
  const witness = dial()
  witness.send(text('ping'))
  await witness.receive(8)
  slow.resolve([text('done')])
  await client.ended
  expect(handled).toEqual(['slow', 'bad', 'ping'])
  expect(client.received).toEqual(text('done'))
})

test('a handler that breaks an invariant is reported and closes its connection', async () => {
  const { dial, failures } = await listening(() =>
    Promise.reject(new AssertionError('high watermark went back')),
  )
  const client = dial()
  client.send(text('x'))
  await client.ended
  expect(failures).toHaveLength(1)
})

test('a client that half-closes still gets its responses, followed by FIN (K19)', async () => {
  const { dial, listener } = await listening(
    (_connection, frame) => new Promise(resolve => setTimeout(() => resolve([framed(frame)]), 5)),
  )
  const client = dial()
  client.socket.end(Buffer.concat([text('one'), text('two')]))
  await client.ended
  expect(client.received.toString('latin1').replaceAll(/[^a-z]/g, '')).toBe('onetwo')
  while (listener.connectionCount > 0) await nextTurn()
})

test('a half-closed connection of a dead client is closed before its long poll ends', async () => {
  const { dial, listener } = await listening(() => new Promise(() => {}), { halfClosedMaxMs: 10 })
  const [gone, waiting] = [dial(), dial()]
  gone.socket.end(text('long poll'))
  waiting.send(text('long poll'))
  await gone.ended
  while (listener.connectionCount > 1) await nextTurn()
  expect(waiting.socket.destroyed).toBe(false)
})

test('a client that half-closes and reads its responses slowly gets all of them', async () => {
  const quarter = 16 * 1024 * 1024
  const response = framed(Buffer.alloc(quarter, 'x'))
  const clock = new SimClock()
  const limits = { halfClosedMaxMs: 2_000 }
  const { dial } = await listening(() => Promise.resolve([response]), limits, { clock })
  const client = dial()
  let received = 0
  let wanted = 0
  client.socket.on('data', chunk => {
    received += chunk.length
    if (received >= wanted && wanted < 4 * quarter) client.socket.pause()
  })
  client.socket.pause()
  client.socket.end(Buffer.concat([1, 2, 3, 4].map(() => text('fetch'))))
  for (wanted = quarter; wanted <= 4 * quarter; wanted += quarter) {
    // The listener looks for stalled connections once per second of real time.
    await new Promise(resolve => setTimeout(resolve, 900))
    clock.advance(900)
    client.socket.resume()
    await client.waitForBytes(wanted)
  }
  await client.ended
  expect(received).toBe(4 * response.length)
})

test('a client that half-closes and reads nothing times out', async () => {
  const response = framed(Buffer.alloc(16 * 1024 * 1024, 'x'))
  const { dial, listener } = await listening(() => Promise.resolve([response]), {
    halfClosedMaxMs: 10,
  })
  const client = dial()
  client.socket.pause()
  client.socket.end(text('fetch'))
  await expect.poll(() => listener.acceptedCount).toBe(1)
  await expect.poll(() => listener.connectionCount).toBe(0)
})

test('a reset while a request is delayed notifies the handler once (K20)', async () => {
  let notifications = 0
  let onDelayed: () => void = () => {}
  const isDelayed = new Promise<void>(resolve => (onDelayed = resolve))
  const closed = Promise.withResolvers<void>()
  const { dial, listener } = await listening(connection => {
    connection.onClose(() => {
      notifications++
      closed.resolve()
    })
    onDelayed()
    return new Promise(() => {})
  })
  const client = dial()
  client.send(text('long poll'))
  await isDelayed
  client.socket.resetAndDestroy()
  await closed.promise
  expect(notifications).toBe(1)
  expect(listener.connectionCount).toBe(0)
})

test('a reset is detected while a request waits behind a delayed one of the same API (K20)', async () => {
  const closed = Promise.withResolvers<void>()
  const { dial, listener } = await listening(connection => {
    connection.onClose(() => closed.resolve())
    return new Promise(() => {})
  })
  const client = dial()
  client.send(Buffer.concat([text('long poll'), text('long poll again')]))
  while (listener.connectionCount === 0) await nextTurn()
  await new Promise(resolve => setTimeout(resolve, 20))
  client.socket.resetAndDestroy()
  await closed.promise
  expect(listener.connectionCount).toBe(0)
})

test('a client that does not read stops being served until it does (bound: unread responses)', async () => {
  const big = Buffer.alloc(256 * 1024, 1)
  let handled = 0
  const { dial } = await listening(() => {
    handled++
    return Promise.resolve([framed(big)])
  })
  const slow = dial()
  slow.socket.pause()
  const count = 300
  slow.send(Buffer.concat(Array.from({ length: count }, () => text('fetch'))))
  const witness = dial()
  for (let round = 0; round < 20; round++) {
    witness.send(text('x'))
    await witness.waitForBytes((round + 1) * (big.length + 4))
  }
  expect(handled - 20).toBeLessThan(count)
  slow.socket.resume()
  await slow.waitForBytes(count * (big.length + 4))
})

test("a response's record buffers are freed only after they are written to the socket", async () => {
  const responses: Uint8Array[] = []
  const shared = Buffer.alloc(3 * 1024 * 1024, 7)
  const { dial } = await listening(() => {
    const records = markOwned(Buffer.alloc(shared.length, 9))
    responses.push(records)
    return Promise.resolve([Buffer.from('head'), records, shared])
  })
  const slow = dial()
  slow.socket.pause()
  const count = 3
  slow.send(Buffer.concat(Array.from({ length: count }, () => text('fetch'))))
  await expect.poll(() => responses.length).toBeGreaterThan(0)
  await new Promise(resolve => setTimeout(resolve, 50))
  expect(responses[0]).toHaveLength(shared.length)
  slow.socket.resume()
  const received = await slow.receive(count * (4 + 2 * shared.length))
  expect(received.subarray(4, 4 + shared.length).every(byte => byte === 9)).toBe(true)
  expect(received.subarray(-shared.length).every(byte => byte === 7)).toBe(true)
  await expect.poll(() => responses.map(({ length }) => length)).toEqual([0, 0, 0])
  expect(shared).toHaveLength(3 * 1024 * 1024)
})

test('connections above the limits are rejected (K27) (bound: connections)', async () => {
  const { dial, log, listener } = await listening(
    echo,
    {},
    limitedBy({ 'max.connections.per.ip': '2' }),
  )
  const [first, second] = [dial(), dial()]
  first.send(text('a'))
  second.send(text('b'))
  await Promise.all([first.receive(5), second.receive(5)])
  const third = dial()
  await third.ended
  expect(listener.connectionCount).toBe(2)
  expect(log.map(({ phrase }) => phrase)).toEqual(['too many connections'])
})

test('an idle connection is closed after connections.max.idle.ms, but not one awaiting a response (K6)', async () => {
  const response = Promise.withResolvers<readonly Uint8Array[]>()
  const clock = new SimClock()
  const handle = vi.fn<Handle>(() => response.promise)
  const { dial } = await listening(handle, { connectionsMaxIdleMs: 10 }, { clock })
  const [idle, waiting] = [dial(), dial()]
  waiting.send(text('long poll'))
  await expect.poll(() => handle).toHaveBeenCalled()
  clock.advance(11)
  await idle.ended
  response.resolve([text('late')])
  expect((await waiting.receive(8)).subarray(4).toString()).toBe('late')
})

test('a stopping listener completes in-flight requests and accepts no more', async () => {
  let finish: () => void = () => {}
  const pending = Promise.withResolvers<void>()
  const { dial, listener } = await listening((_connection, frame) => {
    pending.resolve()
    return new Promise(resolve => (finish = () => resolve([framed(frame)])))
  })
  const client = dial()
  client.send(text('last'))
  await pending.promise
  const closed = listener.close()
  client.send(text('late'))
  finish()
  await client.ended
  expect(client.received.subarray(4).toString()).toBe('last')
  client.socket.end()
  await closed
})

test('pending requests that have released their memory block no other client', async () => {
  const { promise, resolve } = Promise.withResolvers()
  let handledCount = 0
  const handle = async (connection, request) => {
    const reclaim = connection.releaseRequestBytes(request.length)
    handledCount++
    await promise
    reclaim()
    return null
  }
  const { dial, listener } = await listening(handle, { queuedMaxBytes: 2_000_000 })
  const clients = Array.from({ length: 6 }, dial)
  for (const client of clients) client.send(text('x'.repeat(900_000)))
  await expect.poll(() => handledCount, { timeout: 10_000 }).toBe(6)
  clients[0].socket.resetAndDestroy()
  await expect.poll(() => listener.requestBytes).toBe(5 * 4)
  resolve()
  await expect.poll(() => listener.requestBytes).toBe(0)
})
