import { createHmac, pbkdf2Sync } from 'node:crypto'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { connect as connectTls, TLSSocket } from 'node:tls'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import * as fc from 'fast-check'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { encodeFrame, messages, readMessage } from '../src/link-security/messages.ts'
import { emptyResult } from '../src/link-security/proof-exchange.ts'
import { systemRandom } from '../../runtime/src/random.ts'
import { closePeers, frame } from '@trimaran/test-support/transport/peers'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import {
  authorizer,
  dial,
  login,
  node,
  protocols,
  rejectionsOf,
  stores,
} from '@trimaran/test-support/transport/secured-peers'

afterEach(closePeers)

const secret = { 'node.link.secret': 'a secret of all nodes' }
const tls = { ...protocols('SSL'), ...stores('node') }
const accept = { 'node.link.security': 'accept' }
const preface = Buffer.from('TRMN')

/** Listens on a free port. Its sockets are closed with the test. */
async function listen(handle, port = 0): Promise<number> {
  const server = createServer(socket => {
    onTestFinished(() => void socket.destroy())
    void Promise.resolve(handle(socket.on('error', () => {}))).catch(() => {})
  }).listen(port, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return server.address().port
}

function open(port) {
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  onTestFinished(() => void socket.destroy())
  return socket
}

const closed = socket => new Promise(resolve => socket.resume().once('close', resolve))

/** Proxies connections to a port, and records what the dialing side sends on each. */
async function tap(port) {
  const sent = []
  const tapped = await listen(socket => {
    const chunks = []
    sent.push(chunks)
    socket
      .on('data', chunk => chunks.push(chunk))
      .pipe(open(port))
      .pipe(socket)
  })
  return { port: tapped, sent: () => sent.map(chunks => Buffer.concat(chunks)) }
}

async function offerOf(socket) {
  await once(socket, 'readable')
  socket.read(preface.length)
  return (await readMessage(socket, messages.offer)).message
}

test('a recorded handshake is rejected on replay, and contains no secret', async () => {
  const [a, b] = [await node(1, secret), await node(2, secret)]
  const tapped = await tap(b.port)
  expect(await dial(a, b, tapped.port)).toBe('linked')
  const recorded = tapped.sent()
  expect(Buffer.concat(recorded).includes(secret['node.link.secret'])).toBe(false)
  const gone = b.next('link closed')
  a.links.close()
  await gone
  await Promise.all(recorded.map(bytes => closed(open(b.port).end(bytes))))
  expect(rejectionsOf(b)).toEqual(['it has a different node.link.secret'])
  expect(b.frames).toHaveLength(1)
})

test("a peer that reflects a node's nonce and proof is rejected", async () => {
  const port = await listen(async socket => {
    const { nonce, methods } = await offerOf(socket)
    socket.write(
      encodeFrame(messages.choice, { nonce, version: 2, method: methods[0], authError: '' }),
    )
    const [{ mac }] = (await readMessage(socket, messages.proofs)).message.proofs
    socket.write(encodeFrame(messages.result, { ...emptyResult, mac }))
  })
  expect(await dial(await node(1, secret), { nodeId: 2, port })).toMatch(
    /does not know the password or secret/,
  )
})

test.for([
  ['b', 2, ['inter-broker']],
  ['c', 2, ['controller']],
  ['b', 0, expect.stringMatching(/runs a release before/)],
])(
  'an acceptor gets only the scope of the password that it proves: user %s, version %i',
  async ([user, version, outcome]) => {
    // This acceptor follows docs/reference/inter-node-protocol.md, so it also pins the key
    // derivation.
    const port = await listen(async socket => {
      const offer = await offerOf(socket)
      const choice = encodeFrame(messages.choice, {
        nonce: Buffer.alloc(32),
        method: 'inter-broker password',
        authError: '',
        version,
      })
      socket.write(choice)
      await readMessage(socket, messages.proofs)
      const key = pbkdf2Sync(`word-${user}`, `trimaran link ${user}`, 4096, 32, 'sha256')
      const transcript = [Buffer.from('accepting\0'), encodeFrame(messages.offer, offer), choice]
      const mac = createHmac('sha256', key).update(Buffer.concat(transcript)).digest()
      socket.write(encodeFrame(messages.result, { ...emptyResult, mac }))
    })
    const { authenticator } = await node(1, {
      ...protocols('SASL_PLAINTEXT', 'SASL_PLAINTEXT'),
      ...login('b', { b: 'word-b' }),
      ...login('c', { c: 'word-c' }, 'controller'),
    })
    const claim = { clusterId: 'cluster-a', nodeId: 1, toNodeId: 2 }
    const connecting = authenticator.connect(
      open(port),
      { claim, onResponse() {} },
      new AbortController().signal,
    )
    expect(await connecting.then(({ grant }) => grant.scopes, String)).toEqual(outcome)
  },
)

test('a dial that is redirected to its own node, or to a third, opens no link', async () => {
  const [a, third] = [await node(1, secret), await node(3, secret)]
  expect(await dial(a, { nodeId: 2, port: a.port })).toMatch(
    /node id 1 is also used by another process/,
  )
  expect(await dial(await node(1, secret), { nodeId: 2, port: third.port })).toMatch(
    /node 1 dialed node 2, but reached node 3/,
  )
  expect([...a.seen, ...third.seen].filter(event => event.startsWith('reachable'))).toEqual([])
})

/** Sends node 3 an offer that is meant for node 2. */
async function sendOffer(version) {
  const socket = open((await node(3, secret)).port)
  const claim = { clusterId: 'cluster-a', nodeId: 1, toNodeId: 2 }
  const methods = ['inter-broker secret']
  const offer = encodeFrame(messages.offer, { ...claim, nonce: Buffer.alloc(32), methods, version })
  socket.write(Buffer.concat([preface, offer]))
  return { socket, offer, choice: await readMessage(socket, messages.choice) }
}

/** Returns node 3's result for that offer, and the MACs that the manual specifies. */
async function rejectedOffer() {
  const { socket, offer, choice } = await sendOffer(2)
  const macOf = secretMac(offer, choice.frame)
  const proofs = [{ user: '', mac: macOf('dialling') }]
  socket.write(encodeFrame(messages.proofs, { proofs, scram: [] }))
  const { mac, identityError } = (await readMessage(socket, messages.result)).message
  expect(identityError).toBe('node 1 dialed node 2, but reached node 3')
  return { mac: Buffer.from(mac), identityError, macOf }
}

const secretMac =
  (offer, choice) =>
  (label, reason = '') =>
    createHmac(
      'sha256',
      pbkdf2Sync(secret['node.link.secret'], 'trimaran link ', 4096, 32, 'sha256'),
    )
      .update(Buffer.concat([Buffer.from(`${label}\0`), offer, choice, Buffer.from(reason)]))
      .digest()

test('the MAC of a rejection covers its reason', async () => {
  const { mac, macOf, identityError } = await rejectedOffer()
  expect(mac).toEqual(macOf('rejecting', identityError))
})

test.for([0, 1])('an offer of version %i is rejected with upgrade advice', async version => {
  const { message } = (await sendOffer(version)).choice
  expect(message.method).toBe('')
  expect(message.authError).toMatch(/runs a release before .*stop all nodes/)
})

test.for([
  [2, ['rejecting', 'wrong node'], 'wrong node', /wrong node/],
  [2, ['rejecting', 'wrong node'], '', /does not know the password/],
  [2, ['rejecting', 'wrong node'], 'cluster id x', /does not know the password/],
  [2, ['accepting'], 'cluster id x', /does not know the password/],
  [1, ['accepting'], 'wrong node', /runs a release before/],
])(
  'an acceptor of version %i that signs %j and reports "%s" yields %s',
  async ([version, signed, identityError, outcome]) => {
    const port = await listen(async socket => {
      const offer = await offerOf(socket)
      const fields = { nonce: Buffer.alloc(32), method: offer.methods[0], authError: '', version }
      const choice = encodeFrame(messages.choice, fields)
      socket.write(choice)
      await readMessage(socket, messages.proofs)
      const mac = secretMac(encodeFrame(messages.offer, offer), choice)(...signed)
      socket.write(encodeFrame(messages.result, { ...emptyResult, mac, identityError }))
    })
    expect(await dial(await node(1, secret), { nodeId: 2, port })).toMatch(outcome)
  },
)

test('an offer from which TLS was stripped in transit is rejected', async () => {
  const both = { ...secret, ...stores('node') }
  const b = await node(2, both)
  const port = await listen(async socket => {
    const offer = await offerOf(socket)
    const onward = open(b.port)
    onward.write(
      Buffer.concat([
        preface,
        encodeFrame(messages.offer, { ...offer, methods: offer.methods.slice(1) }),
      ]),
    )
    socket.pipe(onward).pipe(socket)
  })
  expect(await dial(await node(1, both), b, port)).toMatch(/a different node.link.secret/)
})

test('a proof is useless to a proxy that terminates TLS', async () => {
  const both = { ...secret, ...stores('node') }
  const b = await node(2, both)
  const { 'ssl.keystore.key': key, 'ssl.keystore.certificate.chain': cert } = stores('proxy')
  const port = await listen(async socket => {
    const offer = await offerOf(socket)
    const onward = open(b.port)
    onward.write(Buffer.concat([preface, encodeFrame(messages.offer, offer)]))
    socket.write((await readMessage(onward, messages.choice)).frame)
    const front = new TLSSocket(socket, { isServer: true, key, cert })
    const back = connectTls({ socket: onward, rejectUnauthorized: false })
    for (const end of [front, back]) end.on('error', () => {})
    front.pipe(back).pipe(front)
  })
  expect(await dial(await node(1, both), b, port)).toMatch(/a different node.link.secret/)
})

test('a peer that presents no certificate is rejected', async () => {
  const b = await node(2, tls)
  const socket = open(b.port)
  const offer = {
    nonce: Buffer.alloc(32),
    methods: ['inter-broker TLS+certificate'],
    clusterId: 'cluster-a',
    nodeId: 1,
    toNodeId: 2,
    version: 2,
  }
  socket.write(Buffer.concat([preface, encodeFrame(messages.offer, offer)]))
  await readMessage(socket, messages.choice)
  const secured = connectTls({ socket, rejectUnauthorized: false })
  secured.write(encodeFrame(messages.proofs, { proofs: [], scram: [] }))
  expect((await readMessage(secured, messages.result)).message.authError).toMatch(
    /presented no certificate/,
  )
})

test.for([
  ['both', {}],
  ['servers only', { usages: ['server'] }],
])('a certificate for %s that has expired since startup is rejected', async ([, options]) => {
  const brief = stores('node', { ...options, notAfter: new Date(Date.now() - 60_000) })
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - 120_000 })
  const a = await node(1, { ...tls, ...brief }).finally(() => vi.useRealTimers())
  expect(await dial(a, await node(2, tls))).toMatch(/expired or not yet valid \(CERT_HAS_EXPIRED\)/)
  expect(a.links.warnings()).toEqual([expect.stringMatching(/^New inter-node links will fail/)])
})

test('only an authenticated peer is trusted to report another cluster id', async () => {
  const a = await node(1, secret)
  const authError = 'cluster id x\u001b[2J'
  const port = await listen(socket =>
    socket.write(
      encodeFrame(messages.choice, { nonce: Buffer.alloc(0), version: 1, method: '', authError }),
    ),
  )
  expect(await dial(a, { nodeId: 3, port })).toMatch(/cluster id x\?\[2J$/)
  expect(a.seen).not.toContain('other cluster 3')
  await dial(a, await node(2, secret, { clusterId: 'cluster-b' }))
  expect(a.seen).toContain('other cluster 2')
})

test('any garbage after the preface closes the connection, and the node keeps running', async () => {
  const b = await node(2, { ...secret, ...stores('node') })
  const framed = fc
    .uint8Array({ maxLength: 60 })
    .map(body => Buffer.concat([Buffer.of(0, body.length), body]))
  const offer = fc.constantFrom('inter-broker TLS+secret', 'controller secret').map(method =>
    encodeFrame(messages.offer, {
      nonce: Buffer.alloc(0),
      methods: [method],
      clusterId: '',
      nodeId: 1,
      toNodeId: 2,
      version: 2,
    }),
  )
  await fc.assert(
    fc.property(
      fc.array(fc.oneof(framed, offer, fc.uint8Array()), { maxLength: 3 }),
      async pieces => {
        await closed(open(b.port).end(Buffer.concat([preface, ...pieces])))
      },
    ),
    { seed: 37, numRuns: 150 },
  )
  expect(b.seen.filter(event => event.startsWith('reachable'))).toEqual([])
  expect(await dial(await node(1, secret), b)).toBe('linked')
})

test('stalled unauthenticated connections are evicted for a node, and do not flood the log (bound: unauthenticated inter-node connections)', async () => {
  const b = await node(2, secret)
  const offerAs = nodeId =>
    encodeFrame(messages.offer, {
      nonce: Buffer.alloc(0),
      methods: [],
      clusterId: '',
      nodeId,
      toNodeId: 2,
      version: 2,
    })
  await Promise.all(
    Array.from({ length: 30 }, (_, id) =>
      closed(open(b.port).end(Buffer.concat([preface, offerAs(id)]))),
    ),
  )
  expect(rejectionsOf(b)).toHaveLength(10)
  let closedCount = 0
  for (let count = 0; count < 300; count++) {
    const socket = open(b.port)
    socket.write(preface)
    void closed(socket).then(() => closedCount++)
    await once(socket, 'connect')
  }
  await expect.poll(() => closedCount).toBe(300 - 256)
  expect(await dial(await node(1, secret), b)).toBe('linked')
})

test('with TLS nothing of a link is readable, large frames cross, and the windows are raised', async () => {
  const sessions = []
  const note = ({ stream, headers }) =>
    headers[':path'].endsWith('/Link') && sessions.push(stream.session)
  subscribe('http2.server.stream.created', note)
  onTestFinished(() => void unsubscribe('http2.server.stream.created', note))
  const [a, b] = [await node(1, tls), await node(2, tls)]
  const tapped = await tap(b.port)
  await dial(a, b, tapped.port)
  expect(Buffer.concat(tapped.sent()).includes('PRI * HTTP/2')).toBe(false)
  const large = systemRandom().bytes(5 * 1024 * 1024)
  large[0] = 0x12
  const arrived = [b.next('frame 1'), a.next('frame 2')]
  a.links.send(2, [large])
  b.links.send(1, [large])
  await Promise.all(arrived)
  for (const { frames } of [a, b]) expect(Buffer.compare(frames.at(-1), large)).toBe(0)
  const [{ encrypted, localSettings, state }] = sessions
  expect([encrypted, localSettings.initialWindowSize, state.effectiveLocalWindowSize]).toEqual([
    true,
    16 << 20,
    16 << 20,
  ])
})

/** Connects a node in virtual time to a peer through a port that the test can later reassign. */
async function linkThatBreaks(settings) {
  const clock = new SimClock()
  const [a, b] = [await node(1, settings, { clock }), await node(2, settings)]
  const sockets = []
  let handle = socket => socket.pipe(open(b.port)).pipe(socket)
  const port = await listen(socket => (sockets.push(socket), handle(socket)))
  await dial(a, b, port)
  const breakAnd = next => {
    handle = next
    b.links.close()
    for (const socket of sockets) socket.destroy()
  }
  return { clock, a, breakAnd }
}

test('a secured peer whose port closes every connection is gone immediately', async () => {
  const { a, breakAnd } = await linkThatBreaks(tls)
  const gone = a.next('gone 2')
  breakAnd(socket => socket.destroy())
  await gone
  expect(rejectionsOf(a)).toEqual([])
})

test('a secured peer has 200 ms for its first response, and the dial timeout for its handshake', async () => {
  const roundTripMs = ({ links }) => links.statuses()[0].roundTripMs ?? 0
  const unresponsive = await linkThatBreaks(tls)
  await new Promise(resolve => unresponsive.breakAnd(resolve))
  unresponsive.clock.advance(201 + 4 * roundTripMs(unresponsive.a))
  expect(unresponsive.a.seen).toContain('gone 2')

  const { clock, a, breakAnd } = await linkThatBreaks(tls)
  await new Promise(resolve =>
    breakAnd(async socket => {
      const { nonce, methods } = await offerOf(socket)
      socket.write(
        encodeFrame(messages.choice, { nonce, version: 2, method: methods[0], authError: '' }),
      )
      socket.once('data', resolve)
    }),
  )
  clock.advance(900)
  expect(a.seen).not.toContain('gone 2')
  clock.advance(101 + 10 * roundTripMs(a))
  expect(a.seen).toContain('gone 2')
})

test('a rejected peer is not gone, and is reported as unreachable with the reason', async () => {
  const { clock, a, breakAnd } = await linkThatBreaks(secret)
  const changed = await node(2, { 'node.link.secret': 'a secret of another day' })
  const rejected = a.next('link refused')
  breakAnd(socket => socket.pipe(open(changed.port)).pipe(socket))
  await rejected
  // Each redial is rejected in real time, before the next backoff passes.
  for (let passedMs = 0; passedMs < 5_000; passedMs += 500) {
    const failed = a.next('dial failed')
    clock.advance(500)
    await failed
  }
  expect(a.seen).toContain('peer is unreachable')
  expect(a.seen).not.toContain('gone 2')
  expect(a.links.unreachable()).toMatchObject([
    { nodeId: 2, reason: expect.stringMatching(/a different node.link.secret/) },
  ])
})

test('accept mode connects to every kind of peer, and reports plaintext links', async () => {
  const a = await node(1, { ...tls, ...accept, ...authorizer })
  expect(await dial(a, await node(2, {}))).toBe('linked')
  expect(await dial(await node(3, {}), a)).toBe('linked')
  expect(await dial(a, await node(4, tls))).toBe('linked')
  expect(await dial(await node(5, tls), a)).toBe('linked')
  expect(await dial(a, await node(6, { ...tls, ...accept, ...stores('alice') }))).toBe('linked')
  expect(a.links.warnings()).toEqual([
    'The link to node 2 is in plaintext: that node has no secured links.',
    'The link to node 3 is in plaintext: that node connected without authentication.',
    expect.stringMatching(/^The link to node 6 is in plaintext: .*User:CN=alice/),
    expect.stringMatching(/^node.link.security=accept lets anyone act as a node/),
  ])
})

const directory = scratchDirectory()

test('a new key store applies to new links, a truncated one does not, and existing links stay open', async () => {
  const file = join(directory, 'keys.pem')
  const pemOf = made => made['ssl.keystore.key'] + made['ssl.keystore.certificate.chain']
  const { 'ssl.keystore.key': _key, 'ssl.keystore.certificate.chain': _chain, ...trust } = tls
  const naming = name => ({ ...tls, 'node.link.principals': `User:CN=${name}` })
  writeFileSync(file, pemOf(stores('old')))
  const a = await node(1, { ...trust, 'ssl.keystore.location': file })
  const first = await node(2, naming('old'))
  expect(await dial(a, first)).toBe('linked')
  writeFileSync(file, pemOf(stores('new')).slice(0, 400))
  await a.authenticator.reload()
  expect(a.links.warnings()).toEqual([
    expect.stringMatching(/^New links still use the previous credentials: ssl.keystore.location/),
  ])
  expect(await dial(a, await node(3, naming('old')))).toBe('linked')
  writeFileSync(file, pemOf(stores('new')))
  await a.authenticator.reload()
  expect(await dial(a, await node(4, naming('new')))).toBe('linked')
  expect(await dial(await node(5, naming('new')), a)).toBe('linked')
  expect(a.links.warnings()).toEqual([])
  const arrived = first.next('frame 1')
  a.links.send(2, frame(3))
  await arrived
})

test('a dynamically configured key store applies to new links', async () => {
  const a = await node(1, tls)
  const renewed = Object.entries(stores('renewed')).filter(([key]) => key.includes('keystore'))
  a.authenticator.applyDynamicConfig(
    new Map(renewed.map(([key, value]) => [`listener.name.inner.${key}`, value])),
  )
  await a.authenticator.reload()
  const b = await node(2, { ...tls, ...stores('other'), 'node.link.principals': 'User:CN=renewed' })
  expect(await dial(a, b)).toBe('linked')
})

test('every line of the file of secrets is accepted, also one that was added while the node ran', async () => {
  const file = join(directory, 'secrets')
  writeFileSync(file, `${secret['node.link.secret']}\n`)
  const a = await node(1, { 'node.link.secret.file': file })
  writeFileSync(file, `${secret['node.link.secret']}\r\nthe secret of next year\r\n`)
  await a.authenticator.reload()
  expect(await dial(await node(2, { 'node.link.secret': 'the secret of next year' }), a)).toBe(
    'linked',
  )
  expect(await dial(a, await node(3, secret))).toBe('linked')
})
