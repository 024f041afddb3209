import { channel } from 'node:diagnostics_channel'
import { connect } from 'node:http2'
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net'
import { afterEach, expect, test, vi } from 'vitest'
import { freeBuffer, isOwned, markOwned } from '@trimaran/common'
import { GrpcTransport } from '../src/grpc-transport.ts'
import { systemClock } from '../../runtime/src/clock.ts'
import { systemRandom } from '../../runtime/src/random.ts'
import { decodeEnvelope } from '../src/rpc/envelope.ts'
import { closePeers, frame, peer, type Peer } from '@trimaran/test-support/transport/peers'

afterEach(closePeers)

async function linkedPair(): Promise<[Peer, Peer]> {
  const [a, b] = [await peer(1), await peer(2)]
  const up = [a.next('reachable 2'), b.next('reachable 1')]
  a.links.learn({ nodeId: 2, host: '127.0.0.1', port: b.port })
  expect(a.links.send(2, frame(0))).toBe(false)
  await Promise.all(up)
  return [a, b]
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await new Promise(resolve => server.once('listening', resolve))
  const { port } = server.address() as AddressInfo
  await new Promise(resolve => server.close(resolve))
  return port
}

test('frames travel both ways, in order, on the link that the first sender dialled', async () => {
  const [a, b] = await linkedPair()
  const last = b.next('frame 1')
  for (let epoch = 1; epoch <= 100; epoch++) expect(a.links.send(2, frame(epoch))).toBe(true)
  await last
  while (b.frames.length < 100) await b.next('frame 1')
  const epochs = b.frames
    .map(bytes => decodeEnvelope(bytes))
    .map(e => e.kind === 'quorum' && e.message.epoch)
  expect(epochs).toEqual(Array.from({ length: 100 }, (_, index) => index + 1))
  const pending = a.next('frame 2')
  expect(b.links.send(1, frame(7))).toBe(true)
  await pending
})

test('a peer with an address override is dialed there, whatever it advertises', async () => {
  const b = await peer(2)
  const addressOverrides = [{ nodeId: 2, host: '127.0.0.1', port: b.port }]
  const a = await peer(1, { addressOverrides })
  const up = a.next('reachable 2')
  a.links.learn({ nodeId: 2, host: '127.0.0.1', port: await freePort() })
  expect(a.links.send(2, frame(0))).toBe(false)
  await up
})

test('frames larger than a message and the kernel buffers cross in both directions, and arrive intact', async () => {
  const [a, b] = await linkedPair()
  const large = systemRandom().bytes(5 * 1024 * 1024 + 17)
  large[0] = 0x12
  // Records that were read from a file are passed on, and must outlive the first chunk.
  const arrived = [b.next('frame 1'), a.next('frame 2')]
  expect(a.links.send(2, [large.subarray(0, 70_000), large.subarray(70_000)])).toBe(true)
  expect(b.links.send(1, [markOwned(Buffer.from(large))])).toBe(true)
  await Promise.all(arrived)
  for (const { frames } of [a, b]) expect(Buffer.compare(frames[0] as Uint8Array, large)).toBe(0)
})

test('a link frees the buffers that it has sent, and passes on ownership of those that it has received', async () => {
  const [a, b] = await linkedPair()
  for (const [from, to, toId, fromId] of [
    [a, b, 2, 1],
    [b, a, 1, 2],
  ] as const) {
    const count = 40
    const sent = Array.from({ length: count }, (_, index) => {
      const bytes = markOwned(Buffer.alloc(900_000, index))
      bytes[0] = 0x12
      return bytes
    })
    const before = to.frames.length
    for (const bytes of sent) expect(from.links.send(toId, [bytes])).toBe(true)
    while (to.frames.length < before + count) await to.next(`frame ${fromId}`)
    for (const [index, frame] of to.frames.slice(before).entries()) {
      expect([frame.length, frame[1], frame[899_999]]).toEqual([900_000, index, index])
      expect(isOwned(frame)).toBe(true)
      freeBuffer(frame)
    }
    // A write can complete after the peer has received its bytes.
    await expect.poll(() => sent.filter(({ length }) => length > 0).length).toBe(0)
  }
})

// Retried because detection must take less than a second of wall-clock time.
test(
  'a peer whose stream breaks and whose port refuses connections is gone without waiting for a timeout',
  { retry: 1 },
  async () => {
    const [a, b] = await linkedPair()
    const gone = a.next('gone 2')
    const brokeAtMs = performance.now()
    b.links.close()
    await gone
    expect(performance.now() - brokeAtMs).toBeLessThan(1_000)
    expect(a.links.send(2, frame(1))).toBe(false)
  },
)

test('a peer that disappears without responding to a dial is gone after 200 ms', async () => {
  const [a, b] = await linkedPair()
  const gone = a.next('gone 2')
  b.links.close()
  // The port now belongs to a server that accepts connections and never responds.
  const hole = createServer(() => {}).listen(b.port, '127.0.0.1')
  await gone
  hole.close()
  expect(a.links.send(2, frame(1))).toBe(false)
})

test('a peer that was gone is reachable again by itself when it comes back', async () => {
  const [a, b] = await linkedPair()
  const gone = a.next('gone 2')
  b.links.close()
  await gone
  const back = a.next('reachable 2')
  a.links.send(2, frame(1))
  await peer(2, { port: b.port })
  await back
  expect(a.links.send(2, frame(2))).toBe(true)
})

test('a peer that was never reached does not count as gone: there was no stream that broke', async () => {
  const a = await peer(1)
  a.links.learn({ nodeId: 2, host: '127.0.0.1', port: await freePort() })
  for (let dial = 0; dial < 3; dial++) {
    const failed = a.next('dial failed')
    expect(a.links.send(2, frame(1))).toBe(false)
    await failed
  }
  expect(a.seen.filter(event => event.startsWith('gone'))).toEqual([])
})

test('a node that knows only an address discovers which node is there, and redials it later', async () => {
  const [a, b] = [await peer(1), await peer(2)]
  const up = [a.next('reachable 2'), b.next('reachable 1')]
  a.links.seek([
    { host: '127.0.0.1', port: await freePort() },
    { host: '127.0.0.1', port: b.port },
  ])
  await Promise.all(up)
  expect(a.links.addressOf(2)).toMatchObject({ host: '127.0.0.1', port: b.port })
  expect(a.links.addressOf(3)).toBe(null)
  expect(a.links.send(2, frame(1))).toBe(true)
  const gone = a.next('gone 2')
  b.links.close()
  await gone
  // The address now belongs to another node id. That is fine, because the dial was for any node.
  const found = a.next('reachable 3')
  await peer(3, { port: b.port })
  await found
})

test('a node that finds another cluster at its bootstrap server logs that once', async () => {
  const [a, b] = [await peer(1), await peer(2, { clusterId: 'cluster-b' })]
  const rejected = a.next('link refused')
  a.links.seek([{ host: '127.0.0.1', port: b.port }])
  await rejected
  await new Promise(resolve => setTimeout(resolve, 1200))
  expect(a.log.filter(({ phrase }) => phrase === 'link refused')).toHaveLength(1)
  expect(a.seen.filter(event => event.startsWith('reachable'))).toEqual([])
})

test('a node of another cluster is rejected, and both sides log it once', async () => {
  const [a, b] = [await peer(1), await peer(2, { clusterId: 'cluster-b' })]
  const reported = [a.next('link refused'), b.next('link refused')]
  a.links.learn({ nodeId: 2, host: '127.0.0.1', port: b.port })
  a.links.send(2, frame(1))
  await Promise.all(reported)
  expect(String(a.log[0]?.fields?.['reason'])).toContain('cluster-a')
  expect(String(b.log[0]?.fields?.['reason'])).toContain('cluster-b')
  expect(a.seen).toContain('other cluster 2')
  expect(a.links.send(2, frame(1))).toBe(false)
})

test('a node that is not the one that was dialed is rejected', async () => {
  const [a, b] = [await peer(1), await peer(3)]
  const reported = [a.next('link refused'), b.next('link refused')]
  a.links.learn({ nodeId: 2, host: '127.0.0.1', port: b.port })
  a.links.send(2, frame(1))
  await Promise.all(reported)
  expect(a.seen.filter(event => event.startsWith('reachable'))).toEqual([])
})

test('a stream that sends frames before its hello is closed', async () => {
  const a = await peer(1)
  const transport = await GrpcTransport.load()
  const stream = transport.dial('127.0.0.1', a.port)
  const closed = new Promise(resolve => stream.onClose(resolve))
  stream.onMessage(() => {})
  stream.write(frame(1))
  await closed
  expect(a.frames).toEqual([])
  transport.close()
})

test('a stream without a link id is rejected', async () => {
  const session = connect(`http://127.0.0.1:${(await peer(1)).port}`)
  const stream = session.request({
    ':method': 'POST',
    ':path': '/trimaran.Peer/Link',
    'content-type': 'application/grpc+proto',
  })
  const trailers = await new Promise(ended => stream.resume().on('trailers', ended))
  expect(decodeURI(trailers['grpc-message'])).toMatch(/^refused: .*upgrade all nodes to/)
  session.destroy()
})

test('a stream whose other half never comes is closed', async () => {
  const session = connect(`http://127.0.0.1:${(await peer(1)).port}`)
  const stream = session.request({
    ':method': 'POST',
    ':path': '/trimaran.Peer/LinkBack',
    'content-type': 'application/grpc+proto',
    'trimaran-link-id': 'alone',
  })
  expect(await new Promise(ended => stream.resume().on('trailers', ended))).toHaveProperty(
    'grpc-status',
    '0',
  )
  session.destroy()
})

test('an empty host listens on every interface, as in Kafka', async () => {
  const transport = await GrpcTransport.load()
  const accepted = Promise.withResolvers<void>()
  const port = await transport.listen(
    { host: '', port: 0 },
    { accept: () => accepted.resolve(), clients: socket => socket.destroy(), logEvent: () => {} },
  )
  transport.dial('127.0.0.1', port).onMessage(() => {})
  await expect(accepted.promise).resolves.toBeUndefined()
  transport.close()
})

test('both windows of a link are raised from HTTP/2’s 64 KiB: a megabyte does not wait for acknowledgements', async () => {
  const { port } = await peer(1)
  const session = connect(`http://127.0.0.1:${port}`)
  try {
    const settings = new Promise<number | undefined>(resolve => {
      session.on('remoteSettings', ({ initialWindowSize }) => {
        // Every connection begins with the default settings, which are not the ones to wait for.
        if (initialWindowSize !== 65_535) resolve(initialWindowSize)
      })
    })
    const stream = session.request({
      ':method': 'POST',
      ':path': '/trimaran.Peer/Link',
      'content-type': 'application/grpc+proto',
      te: 'trailers',
    })
    stream.on('error', () => {})
    expect(await settings).toBe(16 * 1024 * 1024)
    while ((session.state.remoteWindowSize ?? 0) < 16 * 1024 * 1024)
      await new Promise(resolve => setImmediate(resolve))
  } finally {
    session.destroy()
  }
})

test('the frames of one event share a write to the HTTP/2 stream, whichever side has dialled', async () => {
  const streams = []
  const channels = ['client', 'server'].map(side => channel(`http2.${side}.stream.created`))
  const created = ({ stream }) => streams.push(stream)
  for (const each of channels) each.subscribe(created)
  const [a, b] = await linkedPair()
  for (const each of channels) each.unsubscribe(created)
  for (const [from, to, fromId, toId] of [
    [a, b, 1, 2],
    [b, a, 2, 1],
  ]) {
    const writes = streams.map(stream => vi.spyOn(stream, 'write').mockClear())
    for (let epoch = 1; epoch <= 10; epoch++) from.links.send(toId, frame(epoch))
    while (to.frames.length < 10) await to.next(`frame ${fromId}`)
    // A ping and a pong, with their gRPC prefixes, can be written at any time.
    const calls = writes.flatMap(({ mock }) => mock.calls)
    const isKeepalive = ([bytes]) =>
      /^(0000000002(4a|52)00)+$/.test(Buffer.from(bytes).toString('hex'))
    expect(calls.filter(call => !isKeepalive(call))).toHaveLength(1)
  }
})

test('links that cannot listen leave nothing behind', async () => {
  const taken = createServer()
  await new Promise<void>(resolve => taken.listen(0, '127.0.0.1', resolve))
  const { port } = taken.address() as AddressInfo
  try {
    await expect(peer(1, { port })).rejects.toMatchObject({ code: 'CANNOT_LISTEN' })
    expect(channel('http2.server.stream.created').hasSubscribers).toBe(false)
  } finally {
    taken.close()
  }
})

/** A clock that runs 20 times too fast, for waits of seconds. */
const fastClock = {
  ...systemClock,
  monotonicMs: () => performance.now() * 20,
  wakeAt: (deadlineMs, wake) => systemClock.wakeAt(deadlineMs / 20, wake),
}

/** A name server that the test controls. */
function nameServer() {
  const requests = []
  const lookUp = host => new Promise((resolve, reject) => requests.push({ host, resolve, reject }))
  return { requests, lookUp }
}

test.each(['peer', 'bootstrap server'])(
  'a %s is dialed when its name has resolved, however long the single lookup takes',
  async kind => {
    const { requests, lookUp } = nameServer()
    let aheadMs = 0
    const clock = {
      ...systemClock,
      monotonicMs: () => performance.now() + aheadMs,
      wakeAt: (deadlineMs, wake) => systemClock.wakeAt(deadlineMs - aheadMs, wake),
    }
    const [a, b] = [await peer(1, { lookUp, clock }), await peer(2)]
    const address = { nodeId: 2, host: 'two.test', port: b.port }
    if (kind === 'peer') {
      a.links.learn(address)
      a.links.send(2, frame(0))
    } else a.links.seek([address])
    aheadMs = 6_000
    await a.next(`${kind} is unreachable`)
    expect(a.links.unreachable()).toMatchObject([
      {
        address: `two.test:${b.port}`,
        reason: 'the DNS lookup of two.test has not finished yet',
      },
    ])
    expect(requests).toHaveLength(1)
    // Nothing listens at the first address.
    requests[0].resolve(['127.0.0.2', '127.0.0.1'])
    await a.next('peer is reachable again')
    expect(a.links.unreachable()).toEqual([])
  },
)

// Only Linux routes all of 127.0.0.0/8 to loopback.
test(
  'a peer is dialed at its last address while DNS is unresponsive, and later at its new one',
  { tags: 'needs-linux' },
  async () => {
    const { requests, lookUp } = nameServer()
    const [a, b] = [await peer(1, { lookUp }), await peer(2)]
    a.links.learn({ nodeId: 2, host: 'two.test', port: b.port })
    a.links.send(2, frame(0))
    requests[0].resolve(['127.0.0.1'])
    await a.next('reachable 2')
    b.links.close()
    await a.next('gone 2')
    await expect.poll(() => requests.length).toBe(2)
    const back = a.next('reachable 2')
    const again = await peer(2, { port: b.port })
    await back
    again.links.close()
    await peer(2, { port: b.port, host: '127.0.0.2' })
    expect(requests).toHaveLength(2)
    requests[1].resolve(['127.0.0.2'])
    await a.next('reachable 2')
  },
)

test('an unreachable member is logged once with the reason, and a non-member is forgotten', async () => {
  const lookUp = () => Promise.reject(Object.assign(new Error('no'), { code: 'ENOTFOUND' }))
  const a = await peer(1, { lookUp, clock: fastClock })
  for (const nodeId of [2, 9]) {
    a.links.learn({ nodeId, host: 'nobody.test', port: 1 })
    a.links.send(nodeId, frame(0))
  }
  await expect
    .poll(() => a.links.unreachable()[0]?.forMs, { timeout: 5_000 })
    .toBeGreaterThan(15_000)
  await expect
    .poll(() => a.links.unreachable())
    .toMatchObject([{ nodeId: 2, reason: 'the name nobody.test does not resolve (ENOTFOUND)' }])
  const warned = a.log.filter(({ phrase }) => phrase === 'peer is unreachable')
  expect(warned.filter(({ fields }) => fields.peer === 2)).toHaveLength(1)
})

test('a peer is linked although every dial takes more than a second', async () => {
  const [a, b] = [await peer(1), await peer(2)]
  const proxy = createServer(near => {
    near.on('error', () => {})
    setTimeout(() => {
      const far = connectTcp(b.port, '127.0.0.1').on('error', () => near.destroy())
      near.pipe(far).pipe(near)
    }, 1_100)
  }).listen(0, '127.0.0.1')
  await new Promise(resolve => proxy.once('listening', resolve))
  a.links.learn({ nodeId: 2, host: '127.0.0.1', port: proxy.address().port })
  a.links.send(2, frame(0))
  await a.next('reachable 2')
  proxy.close()
  expect(a.links.send(2, frame(1))).toBe(true)
})

test('a frame that is dropped is logged with the reason', async () => {
  const [a] = await linkedPair()
  const huge = Array.from({ length: 113 }).fill(new Uint8Array(1024 * 1024))
  expect(a.links.send(2, huge, 'controller')).toBe(false)
  expect(a.log.at(-1)).toMatchObject({ phrase: 'frame dropped', fields: { peer: 2 } })
})
