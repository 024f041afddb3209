import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createCertificateAuthority } from '@trimaran/security/test-certificates'
import { afterEach, expect, test } from 'vitest'
import { openLinkAuthenticator } from '../src/link-security/open-authenticator.ts'
import { closePeers, peer } from '@trimaran/test-support/transport/peers'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import {
  authority,
  authorizer,
  configOf,
  controllerOnly,
  dial,
  login,
  node,
  protocols,
  rejectionsOf,
  stores,
} from '@trimaran/test-support/transport/secured-peers'

afterEach(closePeers)

const scratch = scratchDirectory()
const ssl = protocols('SSL')
const sasl = protocols('SASL_PLAINTEXT')
const secret = { 'node.link.secret': 'a secret of all nodes' }
const users = { one: 'word-1', two: 'word-2', alice: 'word-a' }
const [one, two] = [stores('one'), stores('two')]
const supers = { ...authorizer, 'super.users': 'User:CN=one;User:CN=two;User:one;User:two' }
const onlyServer = { usages: ['server'] }
const intermediate = createCertificateAuthority({ issuer: authority })
const brokerOnly = 4

test.for([
  ['one certificate for all, and an authorizer', { ...ssl, ...authorizer }, one, one],
  ['a certificate each, and no authorizer', ssl, one, two],
  ['a certificate each, and those as super users', { ...ssl, ...supers }, one, two],
  [
    'mapping rules',
    {
      ...ssl,
      ...authorizer,
      'super.users': 'User:ONE;User:TWO',
      'ssl.principal.mapping.rules': 'RULE:CN=(.*)/$1/U',
    },
    one,
    two,
  ],
  [
    'brokers that are anonymous to Kafka',
    { ...ssl, ...authorizer, 'super.users': 'User:ANONYMOUS' },
    one,
    two,
  ],
  [
    'brokers that no ACL forbids anything',
    { ...ssl, ...authorizer, 'allow.everyone.if.no.acl.found': 'true' },
    one,
    two,
  ],
  [
    'node.link.principals',
    { ...ssl, ...authorizer, 'node.link.principals': 'User:CN=one;User:CN=two' },
    one,
    two,
  ],
  [
    'certificates that are only for servers',
    ssl,
    stores('one', onlyServer),
    stores('two', onlyServer),
  ],
  [
    'such a certificate of an intermediate authority',
    ssl,
    stores('one', { ...onlyServer, chain: intermediate.certificate }, intermediate),
    two,
  ],
  [
    'certificates that lack the host of a plaintext controller listener',
    ssl,
    one,
    stores('two', { hosts: ['two'] }),
  ],
  ['TLS on the controller listener alone', protocols('PLAINTEXT', 'SSL'), one, two],
  [
    'host names that are not verified',
    { ...protocols('SSL', 'SSL'), 'ssl.endpoint.identification.algorithm': '' },
    one,
    stores('two', { hosts: ['two'] }),
  ],
  ['one user for all', { ...sasl, ...authorizer }, login('one', users), login('one', users)],
  ['a user each, and no authorizer', sasl, login('one', users), login('two', users)],
  [
    'a user each, and those as super users',
    { ...sasl, ...supers },
    login('one', users),
    login('two', users),
  ],
  [
    'SASL_SSL, where only the user is a super user',
    { ...protocols('SASL_SSL'), ...authorizer, 'super.users': 'User:one', ...login('one', users) },
    one,
    two,
  ],
  [
    'users who do not know each other, and one for the controllers',
    {
      ...protocols('SASL_PLAINTEXT', 'SASL_PLAINTEXT'),
      ...login('c', { c: 'word-c' }, 'controller'),
    },
    login('one', { one: 'word-1' }),
    login('two', { two: 'word-2' }),
  ],
  ['a secret', secret, {}, {}],
  [
    'a secret, and certificates that nobody trusts',
    secret,
    stores('one', {}, null),
    stores('two', {}, null),
  ],
  ['plaintext listeners, a key store and require', { 'node.link.security': 'require' }, one, two],
  [
    'a controller that knows only its own listener',
    { ...protocols('SSL', 'SASL_PLAINTEXT'), ...login('c', { c: 'word-c' }, 'controller') },
    one,
    controllerOnly,
  ],
  [
    'a controller that lists users and has no login',
    protocols('PLAINTEXT', 'SASL_PLAINTEXT'),
    login('one', users, 'controller'),
    { ...controllerOnly, ...login(null, users, 'controller') },
  ],
  ['a controller with the keys of the brokers', ssl, one, { ...two, ...controllerOnly }],
])('nodes are linked securely with %s', async ([, both, first, second]) => {
  const [a, b] = [await node(1, { ...both, ...first }), await node(2, { ...both, ...second })]
  expect(await dial(a, b)).toBe('linked')
  expect([a.authenticator, b.authenticator]).not.toContain(null)
  expect([...a.links.warnings(), ...b.links.warnings()]).toEqual([])
})

test('a broker authenticates to a controller from a JAAS file, with a mechanism that it does not serve', async () => {
  const file = join(scratch, 'jaas.conf')
  const modules = 'org.apache.kafka.common.security'
  writeFileSync(
    file,
    `KafkaServer {
      ${modules}.scram.ScramLoginModule required username="one" password="word-1";
      ${modules}.plain.PlainLoginModule required username="c" password="word-c" user_c="word-c";
    };`,
  )
  const both = {
    ...protocols('SASL_PLAINTEXT', 'SASL_PLAINTEXT'),
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256',
    environment: { KAFKA_OPTS: `-Djava.security.auth.login.config=${file}` },
  }
  const controller = await node(1, {
    ...both,
    ...controllerOnly,
    'sasl.enabled.mechanisms': 'PLAIN',
  })
  const broker = await node(brokerOnly, { ...both, 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' })
  expect(await dial(broker, controller)).toBe('linked')
})

test("nodes prove the passwords of Bitnami's variables", async () => {
  const withPassword = password => ({
    ...sasl,
    environment: { KAFKA_INTER_BROKER_USER: 'inner', KAFKA_INTER_BROKER_PASSWORD: password },
  })
  const b = await node(2, withPassword('word-1'))
  expect(await dial(await node(1, withPassword('word-1')), b)).toBe('linked')
  expect(await dial(await node(3, withPassword('word-3')), b)).toMatch(
    /user inner is not a node user/,
  )
})

const other = createCertificateAuthority()
const impostor = createCertificateAuthority({ subject: 'ours' })
const ours = createCertificateAuthority({ subject: 'ours' })
const trustOurs = { 'ssl.truststore.certificates': ours.certificate }
const leaf = stores('leaf')
const asIssuer = {
  key: leaf['ssl.keystore.key'],
  certificate: leaf['ssl.keystore.certificate.chain'],
}

test.for([
  [
    "a client's certificate",
    { ...ssl, ...supers },
    stores('alice'),
    two,
    /User:CN=alice, which is not a node principal; if .*, add it to node.link.principals/,
  ],
  [
    "a client's certificate, where ACLs allow much",
    { ...ssl, ...supers, 'allow.everyone.if.no.acl.found': 'true' },
    stores('alice'),
    two,
    /User:CN=alice/,
  ],
  [
    'a certificate that is only for clients',
    ssl,
    stores('alice', { usages: ['client'] }),
    two,
    /only for clients/,
  ],
  [
    'a super user who is not in node.link.principals',
    { ...ssl, ...supers },
    one,
    { ...two, 'node.link.principals': 'User:CN=three' },
    /User:CN=one/,
  ],
  [
    'a certificate of another authority',
    ssl,
    stores('two', {}, other),
    two,
    /not from an issuer in the trust store/,
  ],
  [
    'a self-signed certificate for servers',
    ssl,
    stores('two', onlyServer, null),
    two,
    /not from an issuer/,
  ],
  [
    'a certificate for servers of an authority with the same name',
    { ...ssl },
    { ...stores('two', { ...onlyServer, chain: impostor.certificate }, impostor), ...trustOurs },
    { ...stores('two', {}, ours), ...trustOurs },
    /not from an issuer/,
  ],
  [
    'a certificate for servers that a client has issued',
    ssl,
    stores('two', { ...onlyServer, chain: asIssuer.certificate }, asIssuer),
    two,
    /not from an issuer/,
  ],
  [
    'a wrong password',
    sasl,
    login('one', { one: 'other' }),
    login('one', users),
    /user one is not a node user, or its password is wrong/,
  ],
  [
    "a client's password",
    { ...sasl, ...supers },
    login('alice', users),
    login('two', users),
    /user alice is not a node user/,
  ],
  [
    'the right password, and no certificate of a node',
    { ...protocols('SASL_PLAINTEXT', 'SSL'), ...supers, ...login('one', users) },
    stores('alice'),
    two,
    /User:CN=alice/,
  ],
  [
    'another secret',
    {},
    { 'node.link.secret': 'a secret of another cluster' },
    secret,
    /a different node.link.secret/,
  ],
  [
    'other protocols',
    {},
    { ...sasl, ...login('one', users) },
    { ...ssl, ...two },
    /offers 'inter-broker password', but 'inter-broker TLS\+certificate' is required/,
  ],
  ['no security', {}, {}, { ...ssl, ...two }, /connected in plaintext.*give it the same ssl/],
])(
  'a peer with %s is rejected, and both sides report why',
  async ([, both, first, second, reason]) => {
    const [a, b] = [await node(1, { ...both, ...first }), await node(2, { ...both, ...second })]
    expect(await dial(a, b)).toMatch(reason)
    expect(b.log.find(({ phrase }) => phrase === 'link refused')?.fields).toEqual({
      peer: 1,
      remoteAddress: '127.0.0.1',
      reason: expect.stringMatching(reason),
    })
    expect([...a.seen, ...b.seen].filter(event => /^(reachable|frame|gone)/.test(event))).toEqual(
      [],
    )
    expect(JSON.stringify([a.log, b.log])).not.toMatch(/word-|a secret of|PRIVATE KEY/)
  },
)

test.for([
  ["a client's certificate", { ...ssl, ...supers }, one, stores('alice'), /User:CN=alice/],
  [
    'a certificate for another host',
    protocols('SSL', 'SSL'),
    one,
    stores('two', { hosts: ['two'] }),
    /not valid for the host 127.0.0.1/,
  ],
  [
    'a certificate of another authority, before a password is proved to it',
    { ...protocols('SASL_SSL'), ...login('one', users) },
    one,
    stores('two', {}, other),
    /not from an issuer/,
  ],
  [
    'no security',
    {},
    { ...ssl, ...one },
    {},
    /peer's links are not secured.*'inter-broker TLS\+certificate'/,
  ],
])(
  'a node does not connect to a peer that responds with %s',
  async ([, both, first, second, reason]) => {
    const [a, b] = [await node(1, { ...both, ...first }), await node(2, { ...both, ...second })]
    expect(await dial(a, b)).toMatch(reason)
    expect(b.seen).not.toContain('reachable 1')
  },
)

test('a broker dials a controller without credentials in plaintext, as configured, and reports it', async () => {
  const controller = await node(1, { ...ssl, ...controllerOnly })
  const broker = await node(brokerOnly, { ...ssl, ...one })
  expect(await dial(broker, controller)).toBe('linked')
  expect(broker.links.warnings()).toEqual([
    'The link to node 1 is in plaintext: that node has no secured links.',
  ])
  expect(await dial(await node(2, {}), broker)).toMatch(/connected in plaintext/)
})

test.for([
  ['with require', { 'node.link.security': 'require' }, []],
  ['if the peer is a broker', {}, [1]],
])('a broker does not dial in plaintext %s', async ([, settings, brokers]) => {
  const broker = await node(brokerOnly, { ...ssl, ...one, ...settings }, { brokers })
  expect(await dial(broker, await node(1, {}))).toMatch(
    /give the peer the same ssl.\* keys.*running cluster, do not restart the peer yet/,
  )
})

const scram = {
  ...sasl,
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256',
  'listener.name.inner.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
}

test.for([
  [
    { 'node.link.security': 'yes' },
    /node.link.security: 'yes' is not one of auto, none, accept, require/,
  ],
  [
    { 'node.link.security': 'require' },
    /node.link.security=require needs.*node.link.secret.*ssl.keystore.location/,
  ],
  [{ 'node.link.security': 'accept', ...controllerOnly }, /node.link.security=accept needs/],
  [{ 'node.link.secret': 'short' }, /^node.link.secret needs a secret of 16 characters or more/],
  [{ ...secret, 'node.link.secret.file': '/x' }, /both set/],
  [
    { 'node.link.secret.file': '/no/such/file' },
    /node.link.secret.file: cannot read \/no\/such\/file \(ENOENT\)/,
  ],
  [
    { 'node.link.principals': 'broker' },
    /node.link.principals: 'broker' is not a valid node principal/,
  ],
  [ssl, /listener INNER requires TLS between nodes.*ssl.keystore.location/],
  [scram, /listener INNER requires SASL between nodes.*no username and password/],
])('security that cannot be provided prevents startup: %o', async ([settings, message]) => {
  const open = async () => openLinkAuthenticator(configOf(1, settings), () => {})
  await expect(open()).rejects.toThrow(message)
})

test('a sole voter without a login starts, and accepts no links', async () => {
  const config = configOf(1, { ...scram, 'controller.quorum.voters': '1@127.0.0.1:1' })
  const reason = /no username and password/
  const lone = {
    ...(await peer(1, { authenticator: logEvent => openLinkAuthenticator(config, logEvent) })),
    nodeId: 1,
  }
  expect(await dial(await node(2, {}), lone)).toMatch(reason)
  expect(await dial(await node(3, secret), lone)).toMatch(reason)
  expect(rejectionsOf(lone)).toHaveLength(2)
})
