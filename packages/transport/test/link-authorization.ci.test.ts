import { writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { concatBytes } from '@trimaran/common'
import { controllerCalls, emptyImage } from '@trimaran/metadata'
import { parseCredentials } from '@trimaran/config/initial-users'
import { calls, decodeEnvelope, encodeEnvelope } from '../src/rpc/envelope.ts'
import { delimitedTag, encodePieces } from '../src/rpc/wire.ts'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { closePeers, frame } from '@trimaran/test-support/transport/peers'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import {
  authorizer,
  configOf,
  controllerOnly,
  dial,
  login,
  node,
  protocols,
  stores,
} from '@trimaran/test-support/transport/secured-peers'

afterEach(closePeers)
vi.setConfig({ testTimeout: 60_000 })

const scratch = scratchDirectory()
const slowly = { timeout: 30_000 }
const secret = { 'node.link.secret': 'a secret of all nodes' }
const sasl = protocols('SASL_PLAINTEXT')
const bothSasl = protocols('SASL_PLAINTEXT', 'SASL_PLAINTEXT')
const certificate = stores('node')
const brokerLogin = login('b', { b: 'word-b' })
const controllerLogin = login('c', { c: 'word-c' }, 'controller')

/** Returns a request or response whose fields all have their defaults. */
const frameOfCall = (call: string, kind = 'request') =>
  encodePieces(writer => {
    writer.uint32(delimitedTag(kind === 'request' ? 3 : 4)).fork()
    writer.uint32(delimitedTag(calls[call].number)).uint32(0)
    writer.ldelim()
  })

async function connect(from, to): Promise<void> {
  const linked = [from.next(`reachable ${to.nodeId}`), to.next(`reachable ${from.nodeId}`)]
  to.links.learn({ nodeId: from.nodeId, host: '127.0.0.1', port: from.port })
  from.links.suggestAddresses([{ nodeId: to.nodeId, host: '127.0.0.1', port: to.port }])
  await Promise.all(linked)
}

const scopesOf = (at, peer): string[] => [
  ...(at.links.send(peer.nodeId, frameOfCall('replicaFetch')) ? ['inter-broker'] : []),
  ...(at.links.send(peer.nodeId, frame(1)) ? ['controller'] : []),
]
const both = ['inter-broker', 'controller']
const certificateAndPassword = {
  ...protocols('SASL_PLAINTEXT', 'SSL'),
  ...certificate,
  ...brokerLogin,
}
const certificateOnly = { ...protocols('PLAINTEXT', 'SSL'), ...stores('other') }
const twoPasswords = { ...bothSasl, ...brokerLogin, ...controllerLogin }
const oneLogin = { ...twoPasswords, ...login(null, { b: 'word-b' }) }
const fallback = { ...secret, 'node.link.secret.fallback': 'true' }

test.for([
  ['only the certificate', ['controller'], certificateAndPassword, certificateOnly],
  ['the certificate and the password', both, certificateAndPassword, certificateAndPassword],
  [
    'only the controller password',
    ['controller'],
    twoPasswords,
    { ...twoPasswords, ...login('b', { b: 'wrong' }) },
  ],
  ['only the inter-broker password', ['inter-broker'], twoPasswords, { ...sasl, ...brokerLogin }],
  ['the only login of two SASL listeners', both, oneLogin, oneLogin],
  ['both passwords', both, twoPasswords, twoPasswords],
  ['the only credential that is configured', both, certificateOnly, certificateOnly],
  [
    'the secret without required TLS',
    ['controller'],
    { ...protocols('SSL'), ...certificate, ...secret },
    secret,
  ],
  ['the secret without optional TLS', both, { ...certificate, ...secret }, secret],
  [
    'only the certificate, under accept',
    both,
    { ...certificateAndPassword, 'node.link.security': 'accept' },
    certificateOnly,
  ],
  ['the passwords, during a migration', both, { ...twoPasswords, ...fallback }, twoPasswords],
  [
    'the secret, during a migration',
    both,
    { ...twoPasswords, ...fallback },
    { ...twoPasswords, ...secret },
  ],
  [
    'the certificate, during a migration',
    both,
    { ...certificateOnly, ...fallback },
    certificateOnly,
  ],
])('a peer with %s gets %j, whichever side connects', async ([, scopes, own, ofPeer]) => {
  const [a, b, c] = [await node(1, own), await node(2, ofPeer), await node(3, ofPeer)]
  await connect(a, b)
  await connect(c, a)
  expect([scopesOf(a, b), scopesOf(a, c)]).toEqual([scopes, scopes])
})

test('the controller scope admits no RPC that reads or writes partitions, in either direction', async () => {
  const [a, b] = [await node(1, certificateAndPassword), await node(2, certificateOnly)]
  await connect(b, a)
  const names = Object.keys(calls)
  const allowed = [...Object.keys(controllerCalls), 'awaitMetadata']
  const received = async (kind: string) => {
    a.frames.length = 0
    for (const call of names) expect(b.links.send(1, frameOfCall(call, kind))).toBe(true)
    b.links.send(1, [Buffer.of(0x7a, 0)])
    b.links.send(1, frame(1))
    await expect.poll(() => decodeEnvelope(a.frames.at(-1)).kind, slowly).toBe('quorum')
    return a.frames.slice(0, -1).map(each => decodeEnvelope(each).call)
  }
  expect(await received('request')).toEqual(allowed)
  await expect.poll(() => b.frames, slowly).toHaveLength(names.length - allowed.length)
  expect(decodeEnvelope(b.frames[0]).failure.message).toMatch(/node 2 has not .* inter-broker/)
  expect(await received('response')).toEqual([...allowed, 'clientRequest'])

  const sent = (kind: string) => names.filter(call => a.links.send(2, frameOfCall(call, kind)))
  expect(sent('response')).toEqual(allowed)
  expect(sent('request')).toEqual([...allowed, 'clientRequest'])
  const relayed = decodeEnvelope(concatBytes(frameOfCall('clientRequest')))
  const forBroker = { ...relayed, body: { ...relayed.body, listenerName: 'CLIENT' } }
  expect(a.links.send(2, encodeEnvelope(forBroker))).toBe(false)
  expect(a.links.warnings()).toEqual([expect.stringMatching(/^Inter-node requests are denied/)])
  expect(a.log.filter(({ phrase }) => phrase === 'inter-node request denied')).toHaveLength(1)
})

test('a controller without credentials gets only the controller scope', async () => {
  const controller = await node(1, { ...protocols('SSL'), ...controllerOnly })
  const broker = await node(4, { ...protocols('SSL'), ...certificate })
  await connect(broker, controller)
  expect(scopesOf(broker, controller)).toEqual(['controller'])
})

test('a peer without the controller scope cannot change the address of a node', async () => {
  const [a, b] = [await node(1, twoPasswords), await node(2, { ...sasl, ...brokerLogin })]
  const linked = a.next('reachable 2')
  b.links.suggestAddresses([{ nodeId: 1, host: '127.0.0.1', port: a.port }])
  await linked
  expect(a.links.addressOf(2)).toBeNull()
})

test("a broker that does not know the controller's password reconnects with its own", async () => {
  const controller = await node(1, {
    ...twoPasswords,
    ...login('c', { c: 'word-c', four: 'word-4' }, 'controller'),
  })
  const broker = await node(4, {
    ...twoPasswords,
    ...login('four', { four: 'word-4' }, 'controller'),
  })
  await connect(controller, broker)
  const scopes = () => [scopesOf(broker, controller), scopesOf(controller, broker)]
  await expect.poll(scopes, slowly).toEqual([both, both])
})

function metadataWith(users: string[], mechanism = 'SCRAM-SHA-512') {
  const scramCredentials = new Map()
  for (const user of users) {
    const [credential] = parseCredentials(
      'test',
      `${mechanism}=[name=${user},password=word-${user}]`,
    )
    scramCredentials.set(user, new Map([[mechanism, credential]]))
  }
  return { ...emptyImage, scramCredentials }
}

const stored = metadataWith(['old', 'new', 'alice'])

async function scramNode(
  nodeId,
  user,
  { image = stored, password = `word-${user}`, mechanism = 'SCRAM-SHA-512', ...settings } = {},
) {
  const opened = await node(nodeId, {
    ...sasl,
    ...authorizer,
    'super.users': 'User:old;User:new;User:deleted',
    ...settings,
    'listener.name.inner.sasl.enabled.mechanisms': mechanism,
    'sasl.mechanism.inter.broker.protocol': mechanism,
    [`listener.name.inner.${mechanism.toLowerCase()}.sasl.jaas.config`]: `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${password}";`,
  })
  opened.authenticator.useMetadata(() => image)
  return opened
}

test.for([
  ['SCRAM-SHA-512', {}],
  [
    'SCRAM-SHA-256',
    { mechanism: 'SCRAM-SHA-256', image: metadataWith(['old', 'new'], 'SCRAM-SHA-256') },
  ],
  ['TLS', { ...protocols('SASL_SSL'), ...certificate }],
  ['a shared controller password', { ...bothSasl, ...controllerLogin }],
])('different SCRAM users get both scopes with %s', async ([, options]) => {
  const [a, b] = [await scramNode(1, 'old', options), await scramNode(2, 'new', options)]
  await connect(a, b)
  expect([scopesOf(a, b), scopesOf(b, a)]).toEqual([both, both])
})

const tooSlow = new Map([
  [
    'SCRAM-SHA-512',
    { ...stored.scramCredentials.get('new').get('SCRAM-SHA-512'), iterations: 2 ** 30 },
  ],
])

test.for([
  ['a wrong password', 'new', { password: 'wrong' }, {}],
  ['a deleted user', 'deleted', {}, {}],
  ['a client', 'alice', {}, {}],
  [
    'a client that no ACL restricts',
    'alice',
    {},
    { 'super.users': '', 'allow.everyone.if.no.acl.found': 'true' },
  ],
  ['a super user outside node.link.principals', 'new', {}, { 'node.link.principals': 'User:old' }],
  [
    'an iteration count out of range',
    'new',
    {},
    {
      image: { ...stored, scramCredentials: new Map(stored.scramCredentials).set('new', tooSlow) },
    },
  ],
])('SCRAM rejects %s', async ([, user, ofPeer, own]) => {
  const outcome = await dial(await scramNode(2, user, ofPeer), await scramNode(1, 'old', own))
  expect(outcome).toContain(`user ${user} is not a node user, or its password is wrong`)
})

test('an acceptor with the metadata but without a valid password gets no records', async () => {
  const [a, b] = [await scramNode(1, 'old'), await scramNode(2, 'new', { password: 'wrong' })]
  await connect(a, b)
  expect(scopesOf(a, b)).toEqual(['controller'])
  expect(a.links.warnings()).toHaveLength(1)
})

test('a node with an empty disk fetches the metadata, and then authenticates its peer again', async () => {
  const [a, b] = [await scramNode(1, 'old'), await scramNode(2, 'new', { image: emptyImage })]
  await connect(b, a)
  expect(scopesOf(b, a)).toEqual(['controller'])
  b.authenticator.useMetadata(() => stored)
  await expect.poll(() => [scopesOf(b, a), scopesOf(a, b)], slowly).toEqual([both, both])
  expect(b.links.warnings()).toEqual([])
})

test.for([
  ['initiator', 0],
  ['acceptor', 1],
])('the %s reads no credential until its snapshot has loaded', async ([, side]) => {
  const [a, b] = [await scramNode(1, 'old'), await scramNode(2, 'new')]
  const { authenticator } = [a, b][side]
  let [pollsLeft, earlyReads] = [4, 0]
  const image = () => {
    if (pollsLeft > 0) earlyReads++
    return stored
  }
  authenticator.useMetadata(image, () => --pollsLeft > 0)
  await connect(a, b)
  expect([earlyReads, scopesOf(a, b), scopesOf(b, a)]).toEqual([0, both, both])
})

test('the handshake timeout is extended until the snapshot has loaded', async () => {
  const { authenticator } = await scramNode(1, 'old')
  let isLoading = true
  authenticator.useMetadata(
    () => stored,
    () => isLoading,
  )
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const socket = new Socket()
  authenticator.watchUnauthenticated(socket)
  vi.advanceTimersByTime(35_000)
  expect(socket.destroyed).toBe(false)
  isLoading = false
  vi.advanceTimersByTime(10_000)
  expect(socket.destroyed).toBe(true)
})

function secretFile(...secrets: string[]) {
  const file = join(scratch, secrets.join('-'))
  writeFileSync(file, secrets.map(name => `the ${name} secret of the links\n`).join(''))
  return { 'node.link.secret.file': file }
}
const plain = (options: string) => ({
  ...sasl,
  ...brokerLogin,
  'listener.name.inner.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${options};`,
})

test.for([
  [
    'a secret',
    () => [
      secretFile('old'),
      secretFile('old', 'new'),
      secretFile('new', 'old'),
      secretFile('new'),
    ],
  ],
  [
    'a PLAIN user',
    () => [
      plain('username="old" password="1" user_old="1"'),
      plain('username="old" password="1" user_old="1" user_new="2"'),
      plain('username="new" password="2" user_old="1" user_new="2"'),
      plain('username="new" password="2" user_new="2"'),
    ],
  ],
  [
    'passwords to a secret',
    () => [twoPasswords, { ...twoPasswords, ...fallback }, { ...twoPasswords, ...secret }],
  ],
])(
  'in the rotation of %s adjacent steps link, and the last rejects the first',
  async ([, stepsOf]) => {
    const steps = stepsOf()
    for (const [at, step] of steps.slice(1).entries()) {
      const updated = await node(1, step)
      expect(await dial(updated, await node(2, steps[at]))).toBe('linked')
      expect(await dial(await node(3, steps[at]), updated)).toBe('linked')
    }
    expect(await dial(await node(1, steps[0]), await node(2, steps.at(-1)))).toMatch(
      /not authenticated/,
    )
  },
)

test('node.link.secret.fallback warns while it is set, and needs both credentials', async () => {
  const { links } = await node(1, { ...twoPasswords, ...fallback })
  expect(links.warnings()).toEqual([expect.stringMatching(/^node.link.secret.fallback=true/)])
  expect(() => configOf(1, { ...certificate, ...fallback })).toThrow(
    /no credentials to fall back to/,
  )
  expect(() => configOf(1, { ...twoPasswords, ...fallback, 'node.link.secret': '' })).toThrow(
    /fallback needs node.link.secret;/,
  )
})

test("links trust the JVM's store, but do not take it for a private CA", async () => {
  const file = join(scratch, 'jvm.pem')
  writeFileSync(file, certificate['ssl.truststore.certificates'])
  const KAFKA_OPTS = `-Djavax.net.ssl.trustStore=${file} -Djavax.net.ssl.trustStoreType=PEM`
  const start = (nodeId, settings) => {
    const { 'ssl.truststore.certificates': _, ...keys } = stores(`node-${nodeId}`)
    return node(nodeId, { ...keys, ...settings, environment: { KAFKA_OPTS } })
  }
  const outcome = async settings => dial(await start(1, settings), await start(2, settings))
  expect(await outcome(protocols('SSL'))).toBe('linked')
  expect(await outcome({ 'node.link.security': 'require' })).toMatch(/is not a node principal/)
})

const unnamed = (name: string) => stores([], { hosts: [name] })
const noSubject = /has an empty subject/
const unmapped = { 'ssl.principal.mapping.rules': 'RULE:.*//', ...stores('one', { hosts: [] }) }

test.for([
  ['another name', {}, unnamed('application'), noSubject],
  ['User: as a super user', { 'super.users': 'User:' }, unnamed('application'), noSubject],
  ['User: as a node', { 'node.link.principals': 'User:' }, unnamed('application'), noSubject],
  ['a rule that maps to no name', unmapped, stores('application', { hosts: [] }), noSubject],
  ['the same names', {}, unnamed('one'), /^linked/],
  ['a listed name', { 'node.link.principals': 'DNS:one;DNS:two' }, unnamed('two'), /^linked/],
])('an empty subject is not an identity: %s', async ([, settings, ofPeer, outcome]) => {
  const a = await node(1, { ...protocols('SSL'), ...authorizer, ...unnamed('one'), ...settings })
  const peer = { ...protocols('SSL'), ...ofPeer }
  expect(await dial(a, await node(2, peer))).toMatch(outcome)
  expect(await dial(await node(3, peer), a)).toMatch(outcome)
  const hasWarned = a.log.some(({ phrase }) => noSubject.test(phrase))
  expect(hasWarned).toBe(settings['node.link.principals']?.includes('DNS:') !== true)
})

test.for([
  [
    'a validator of signed tokens',
    {
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': 'file:///keys.json',
      'listener.name.inner.oauthbearer.sasl.jaas.config':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="b" clientSecret="word-b" unsecuredLoginStringClaim_sub="unused";',
    },
  ],
  ['a password that contains the word', login('b', { b: 'unsecuredLogin' })],
])('unsecuredLogin does not open the links with %s', async ([, settings]) => {
  const a = await node(1, { ...sasl, ...settings })
  expect(await dial(await node(2, {}), a)).toMatch(/connected in plaintext/)
  expect(await dial(await node(3, { ...sasl, ...settings }), a)).toBe('linked')
})
