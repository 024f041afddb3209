/** The table of side doors: what a node does with each, and what `security check` says of it. */
import { loadConfig } from '@trimaran/config/server-config'
import { emptyImage } from '@trimaran/metadata'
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
import { describe, expect, test } from 'vitest'
import { checkExposure, checkStartup } from '../src/exposure/check.ts'
import { checkDoorsBeforeStart, requireClosedDoors } from '../src/exposure/decide.ts'
import {
  knownBrokersOf,
  noBrokers,
  rejectsRemoteAnonymous,
  rejectsRemoteLinks,
} from '../src/exposure/strangers.ts'

const secret = { 'node.link.secret': 'a secret of all nodes' }
const saslClients = protocols('PLAINTEXT', 'PLAINTEXT', 'SASL_PLAINTEXT')
const scram = { ...saslClients, 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' }
const plain = (user: string | null) => ({
  ...saslClients,
  ...login(user, { admin: 'a', shop: 's' }, 'client'),
})
const superUser = { ...authorizer, 'super.users': 'User:admin' }
const soleVoter = { 'controller.quorum.voters': '1@127.0.0.1:1' }
const onLoopback = { listeners: 'CLIENT://:0,INNER://:0,CONTROLLER://127.0.0.1:0' }
const certificate = stores('node')
const noTrustStore = { ...certificate, 'ssl.truststore.certificates': '' }
const tokens = (listener: string, settings = {}) => ({
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  [`listener.name.${listener}.oauthbearer.sasl.jaas.config`]:
    'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="a";',
  ...settings,
})
const keys = { 'sasl.oauthbearer.jwks.endpoint.url': 'https://127.0.0.1:1/keys' }
const issuer = { 'sasl.oauthbearer.expected.issuer': 'provider' }
const audience = { 'sasl.oauthbearer.expected.audience': 'kafka' }
const verified = {
  ...keys,
  ...issuer,
  ...audience,
  'sasl.login.callback.handler.class': '',
  'listener.name.inner.oauthbearer.sasl.server.callback.handler.class':
    'org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler',
}
const registry = {
  ...scram,
  ...secret,
  ...certificate,
  ...protocols('PLAINTEXT', 'PLAINTEXT', 'SASL_SSL'),
  'schema.registry.listener': 'http://:0',
}

const linksOf = async (settings: object): Promise<string> =>
  (await requireClosedDoors(configOf(1, settings))).links.kind

test.for([
  ['no security', 'open', {}],
  [
    'TLS without client certificates',
    'open',
    { ...protocols('PLAINTEXT', 'PLAINTEXT', 'SSL'), ...certificate },
  ],
  ['only unsigned tokens', 'open', { ...protocols('SASL_PLAINTEXT'), ...tokens('inner') }],
  ['links on loopback', 'open', { ...plain('admin'), ...onLoopback }],
  ['a sole voter with links on loopback', 'open', { ...scram, ...soleVoter, ...onLoopback }],
  ['a sole voter', 'closed', { ...scram, ...superUser, ...soleVoter }],
  ["the broker's own PLAIN user", 'secured', plain('admin')],
  ["a super user's PLAIN password", 'secured', { ...plain(null), ...superUser }],
  ['a rolling change', 'secured', { ...scram, ...secret, 'node.link.security': 'accept' }],
] as const)('with %s, a node starts and its links are %s', async ([, kind, settings]) => {
  expect(await linksOf(settings)).toBe(kind)
})

test('a node with TLS that names no quorum accepts no links', async () => {
  const overrides = { ...certificate, listeners: 'SSL://:0,PLAINTEXT://127.0.0.1:0' }
  expect((await requireClosedDoors(loadConfig({ overrides }))).links.kind).toBe('closed')
})

const linkSettings = [secret, { 'node.link.security': 'none' }]
const nodeSettings = [{ 'node.link.principals': 'User:CN=node' }, { 'node.link.security': 'none' }]
const oauth = { ...saslClients, ...secret, 'sasl.enabled.mechanisms': 'OAUTHBEARER', ...keys }

/** The last column has the fix and the opt-out. */
const openDoors = [
  ['SCRAM clients', 'inter-node-open', scram, linkSettings],
  ['an authorizer', 'inter-node-open', authorizer, linkSettings],
  ['only ordinary PLAIN users', 'inter-node-open', plain(null), linkSettings],
  [
    'a broker user that ACLs restrict',
    'inter-node-open',
    { ...plain('shop'), ...authorizer },
    linkSettings,
  ],
  [
    "a super user's initial SCRAM password",
    'inter-node-open',
    {
      ...scram,
      ...superUser,
      'initial.scram.credentials': 'SCRAM-SHA-512=[name=admin,password=a]',
    },
    linkSettings,
  ],
  [
    'links on loopback, but a controller on another machine',
    'inter-node-open',
    { ...scram, ...onLoopback, 'controller.quorum.voters': '1@127.0.0.1:1,2@controller-2:2' },
    linkSettings,
  ],
  [
    'a sole controller with ACLs',
    'inter-node-open',
    { ...controllerOnly, ...soleVoter, ...authorizer },
    linkSettings,
  ],
  [
    'a controller of brokers with SASL',
    'inter-node-open',
    { ...controllerOnly, ...protocols('SASL_SSL') },
    linkSettings,
  ],
  [
    'unsecuredLogin beside verified tokens',
    'inter-node-open',
    { ...protocols('SASL_PLAINTEXT'), ...tokens('inner', verified) },
    linkSettings,
  ],
  [
    'unsecuredLogin beside verified tokens and TLS',
    'clients-as-nodes',
    { ...protocols('SASL_SSL'), ...certificate, ...tokens('inner', verified) },
    nodeSettings,
  ],
  [
    'ACLs that any certificate could bypass',
    'clients-as-nodes',
    { ...protocols('SSL'), ...certificate, ...authorizer, 'super.users': 'User:ANONYMOUS' },
    nodeSettings,
  ],
  [
    'no issuer',
    'unverified-issuer',
    { ...oauth, ...audience },
    [issuer, { 'sasl.oauthbearer.allow.unverified.issuer': 'true' }],
  ],
  [
    'no issuer, and its opt-out set to false',
    'unverified-issuer',
    { ...oauth, ...audience, 'sasl.oauthbearer.allow.unverified.issuer': 'false' },
    [issuer],
  ],
  [
    'no audience',
    'unverified-audience',
    { ...oauth, ...issuer },
    [audience, { 'sasl.oauthbearer.allow.unverified.audience': 'true' }],
  ],
  [
    'an http:// registry',
    'registry-plaintext-passwords',
    registry,
    [{ 'schema.registry.listener': 'https://:0' }, { 'schema.registry.allow.plaintext': 'true' }],
  ],
] as const

test.for(openDoors)(
  'a node with %s does not start, and names the fix and the opt-out',
  async ([, id, settings, remedies]) => {
    const config = configOf(1, settings)
    const error = await requireClosedDoors(config).catch(thrown => thrown)
    expect(error).toMatchObject({ code: 'BAD_CONFIG' })
    await expect(checkStartup(config, 'a file')).rejects.toThrow(error.message)
    const { findings } = await checkExposure(config)
    const refusals = findings.filter(({ details }) => 'preventsStartup' in details)
    expect(refusals).toMatchObject([{ id, severity: 'error' }])
    for (const remedy of remedies) {
      expect(error.message).toContain(Object.keys(remedy)[0])
      await linksOf({ ...settings, ...remedy })
    }
  },
)

test.for([
  [
    'a Kafka listener',
    { ...protocols('PLAINTEXT', 'PLAINTEXT', 'SSL'), 'ssl.client.auth': 'requested' },
  ],
  [
    'the HTTP port',
    {
      'http.listener': '127.0.0.1:0',
      'http.ssl.enable': 'true',
      'listener.name.http.ssl.client.auth': 'required',
    },
  ],
] as const)(
  'client certificates on %s need a trust store, even on loopback',
  async ([, settings]) => {
    const local = { ...settings, listeners: 'CLIENT://127.0.0.1:0,INNER://127.0.0.1:0' }
    await expect(linksOf({ ...local, ...noTrustStore })).rejects.toThrow(
      'set ssl.truststore.location',
    )
    await linksOf({ ...local, ...certificate })
  },
)

test('an http:// registry on loopback may take the passwords of a TLS listener', async () => {
  expect(await linksOf({ ...registry, 'schema.registry.listener': 'http://127.0.0.1:0' })).toBe(
    'secured',
  )
})

describe('the running controllers', () => {
  const saslBroker = { ...protocols('SASL_PLAINTEXT'), ...login('admin', { admin: 'a' }) }
  const check = (port: number, settings: object): Promise<void> =>
    checkDoorsBeforeStart(
      configOf(4, { ...settings, 'controller.quorum.voters': `1@127.0.0.1:${port}` }),
    )

  test.for([
    ['the inter-broker password', saslBroker],
    ["an administrator's password", plain('admin')],
  ] as const)(
    'prevent the start of a broker with %s if their links are open',
    async ([, settings]) => {
      const open = await node(1, controllerOnly)
      await expect(check(open.port, settings)).rejects.toThrow(
        /node\.link\.security=\w+ accepts this risk.* node\.link\.secret/,
      )
      await check(open.port, { ...settings, ...secret, 'node.link.secret.fallback': 'true' })
      await check((await node(1, settings)).port, settings)
      open.links.close()
      await check(open.port, settings)
    },
  )

  test('are met by advice that keeps a broker linked to those not yet restarted', async () => {
    const [open, running] = [await node(1, controllerOnly), await node(5, saslBroker)]
    const { message } = await check(open.port, saslBroker).catch(thrown => thrown)
    const named = (text: string) =>
      Object.fromEntries(Array.from(text.matchAll(/([\w.]+)=(\w+)/g), each => each.slice(1)))
    const [optOut, fix] = message.split('to fix it')
    for (const remedy of [named(optOut), { ...secret, ...named(fix) }]) {
      await check(open.port, { ...saslBroker, ...remedy })
      const restarted = await node(4, { ...saslBroker, ...remedy })
      expect(await dial(restarted, running)).toBe('linked')
      restarted.links.close()
    }
  })

  test('do not include the node itself, which start --check finds still running', async () => {
    const { port } = await node(1, controllerOnly)
    const config = configOf(1, {
      ...plain('admin'),
      listeners: `CLIENT://:0,INNER://:0,CONTROLLER://:${port}`,
      'process.roles': 'broker,controller',
      'controller.quorum.voters': '',
      'controller.quorum.bootstrap.servers': `localhost:${port},localhost:1`,
    })
    await expect(checkDoorsBeforeStart(config)).resolves.toBeUndefined()
  })
})

const brokerWith = (securityProtocol: string, nodeHost = '127.0.0.1') => ({
  isComplete: true,
  brokers: new Map([[4, { nodeHost, endpoints: [{ securityProtocol }] }]]),
})

const stillLoading = { ...noBrokers, isComplete: false }

test.for([
  ['no security', false, {}, noBrokers],
  ['SASL clients', true, scram, noBrokers],
  [
    'User:ANONYMOUS as a super user',
    true,
    { ...authorizer, 'super.users': 'User:ANONYMOUS' },
    noBrokers,
  ],
  ['the opt-out', false, { ...scram, 'controller.listener.allow.anonymous': 'true' }, noBrokers],
  ['a dedicated controller with a secret', true, { ...controllerOnly, ...secret }, noBrokers],
  ['a dedicated controller of a SASL broker', true, controllerOnly, brokerWith('SASL_SSL')],
  ['a dedicated controller of a local TLS broker', true, controllerOnly, brokerWith('SSL')],
  ['a dedicated controller of a remote TLS broker', false, controllerOnly, brokerWith('SSL', 'b')],
  ['a dedicated controller that is loading', true, controllerOnly, stillLoading],
  ['a dedicated controller of an open broker', false, controllerOnly, brokerWith('PLAINTEXT')],
] as const)(
  'with %s, rejecting remote anonymous clients at the controller port is %s',
  ([, expected, settings, known]) => {
    const config = configOf(1, settings)
    expect(rejectsRemoteAnonymous(config, known, 'CONTROLLER')).toBe(expected)
    expect(rejectsRemoteAnonymous(config, known, 'INNER')).toBe(false)
  },
)

test('an open controller rejects remote links only if a broker is secured and no member is remote', () => {
  const config = configOf(1, controllerOnly)
  expect(rejectsRemoteLinks(config, brokerWith('SASL_SSL'))).toBe(true)
  expect(rejectsRemoteLinks(config, brokerWith('SSL'))).toBe(true)
  expect(rejectsRemoteLinks(config, brokerWith('PLAINTEXT'))).toBe(false)
  expect(rejectsRemoteLinks(config, brokerWith('SASL_SSL', 'broker-4'))).toBe(false)
  const optedOut = configOf(1, { ...controllerOnly, 'node.link.security': 'none' })
  expect(rejectsRemoteLinks(optedOut, brokerWith('SASL_SSL'))).toBe(false)
})

test('an open controller on loopback accepts no remote links until it has applied its log', () => {
  const rejects = (raft: object, settings = {}): boolean =>
    rejectsRemoteLinks(
      configOf(1, { ...controllerOnly, ...settings }),
      knownBrokersOf({ image: emptyImage, raft }),
    )
  const restarted = { history: {}, status: { hasCaughtUp: false } }
  expect(rejects(restarted)).toBe(true)
  expect(rejects({ ...restarted, status: { hasCaughtUp: true } })).toBe(false)
  expect(rejects({ ...restarted, history: null })).toBe(false)
  // It needs the other voters to catch up.
  expect(rejects(restarted, { 'controller.quorum.voters': '1@localhost:1,2@b:2' })).toBe(false)
})
