import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadConfig } from '../src/server-config.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const directory = scratchDirectory()
const security = 'org.apache.kafka.common.security'
const plain = `${security}.plain.PlainLoginModule required`
const oauth = `${security}.oauthbearer.OAuthBearerLoginModule required`
const jaasKey = 'listener.name.out.plain.sasl.jaas.config'
const urlKey = 'sasl.oauthbearer.jwks.endpoint.url'
const ofOut = {
  listeners: 'OUT://:9092,CONTROLLER://:9093',
  'listener.security.protocol.map': 'OUT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
}
const withPlain = { 'sasl.enabled.mechanisms': 'PLAIN', [jaasKey]: `${plain} user_a="secret";` }
const withOauth = { 'sasl.enabled.mechanisms': 'OAUTHBEARER' }
const load = (overrides: object, environment = {}) =>
  loadConfig({ overrides: { ...ofOut, ...overrides }, environment })
const usersOf = (config, listener: string) =>
  Object.fromEntries(config.sasl.get(listener).mechanisms[0].passwords)
const warningsOf = ({ notices }) =>
  notices
    .filter(({ level }) => level === 'warn')
    .map(({ message }) => message)
    .join('\n')

function withFile(text: string, more = '') {
  const path = join(directory, 'jaas.conf')
  writeFileSync(path, text)
  return { KAFKA_OPTS: `-Xmx1g -Djava.security.auth.login.config=${path} ${more}` }
}

test("a listener's key wins over its section of the JAAS file, and that over KafkaServer", () => {
  const config = loadConfig({
    environment: {
      KAFKA_LISTENERS: 'SASL_SSL://:1,SASL_HOST://:2,OTHER://:3,CONTROLLER://:4',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
        'SASL_HOST:SASL_PLAINTEXT,OTHER:SASL_SSL,CONTROLLER:SASL_SSL',
      KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
      KAFKA_LISTENER_NAME_SASL__SSL_PLAIN_SASL_JAAS_CONFIG: `${plain} username="own" password="x" user_key="a;b=\\"c\\",d";`,
      ...withFile(
        `KafkaServer { ${oauth} user_not="x"; ${plain} user_all="\${word}"; ${plain} user_all="late" user_more="y"; };
         sasl_host.KafkaServer { ${plain} user_host="z"; }; Client { org.example.Digest required; };`,
        '-Dword=x',
      ),
    },
  })
  expect([...config.sasl.keys()].map(listener => usersOf(config, listener))).toEqual([
    { key: 'a;b="c",d' },
    { host: 'z' },
    { all: 'x', more: 'y' },
    { all: 'x', more: 'y' },
  ])
  expect(config.notices.map(({ message, fields }) => [message, fields.listener])).toContainEqual([
    'passwords or tokens are sent unencrypted',
    'SASL_HOST',
  ])
  expect(warningsOf(config)).not.toContain('without effect')
})

test("Bitnami's variables set each listener's users and the initial SCRAM users", () => {
  const config = loadConfig({
    environment: {
      KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://:1,INTERNAL://:2,CONTROLLER://:3',
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
      KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-512',
      KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_CONNECTIONS_MAX_REAUTH_MS: '70000',
      KAFKA_CLIENT_LISTENER_NAME: 'SASL_PLAINTEXT',
      KAFKA_CLIENT_USERS: 'a,b',
      KAFKA_CLIENT_PASSWORDS: 'x"=];y',
      KAFKA_INTER_BROKER_USER: 'broker',
      KAFKA_INTER_BROKER_PASSWORD: 'p,q',
      KAFKA_CONTROLLER_PASSWORD: 'r',
    },
  })
  expect([...config.sasl.keys()].map(listener => usersOf(config, listener))).toEqual([
    { a: 'x"=]', b: 'y' },
    { a: 'x"=]', b: 'y', broker: 'p,q' },
    { controller_user: 'r' },
  ])
  expect(
    config.sasl.get('SASL_PLAINTEXT').mechanisms.map(({ sessionMaxMs }) => sessionMaxMs),
  ).toEqual([70_000, 0, 0])
  expect(
    config.initialSecurity.credentials.map(({ name, mechanism }) => name + mechanism).join(),
  ).toBe('a1,b1,a2,b2,broker2')
  expect(config.properties.get('listener.name.internal.scram-sha-512.sasl.jaas.config')).toContain(
    'username="broker" password="p,q"',
  )
  expect(warningsOf(config)).not.toContain('unknown')
})

test.each<[object, RegExp, object?]>([
  [
    {},
    /^sasl.enabled.mechanisms: listener OUT has no mechanism; use one or more of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER/,
  ],
  [
    { ...withPlain, 'listener.name.out.sasl.enabled.mechanisms': 'GSSAPI' },
    /^listener.name.out.sasl.enabled.mechanisms: .*cannot offer GSSAPI/,
  ],
  [
    { 'sasl.enabled.mechanisms': 'PLAIN', 'sasl.jaas.config': `${plain} user_a="secret";` },
    /^listener.name.out.plain.sasl.jaas.config is not set/,
  ],
  [
    { ...withPlain, [jaasKey]: `${plain} user_a="secret"` },
    /^listener.name.out.plain.sasl.jaas.config: .*";"/,
  ],
  [
    { ...withPlain, [jaasKey]: 'com.sun.security.auth.module.JndiLoginModule required;' },
    /JndiLoginModule is a Java class/,
  ],
  [{ ...withPlain, [jaasKey]: 'secret required;' }, /its login module is a Java class/],
  [
    { ...withPlain, 'listener.name.out.plain.sasl.server.callback.handler.class': 'a.Ldap' },
    /handler.class: a.Ldap is a Java class/,
  ],
  [{ ...withPlain, 'connections.max.idle.ms': '100' }, /delay.ms must be less than/],
  [
    { 'sasl.enabled.mechanisms': 'PLAIN' },
    /cannot read .*absent \(ENOENT\)/,
    { KAFKA_OPTS: `-Djava.security.auth.login.config=${directory}/absent` },
  ],
  [
    {},
    /KAFKA_CLIENT_USERS has 2 entries, but KAFKA_CLIENT_PASSWORDS has 1/,
    { KAFKA_CLIENT_USERS: 'a,b', KAFKA_CLIENT_PASSWORDS: 'secret' },
  ],
  [withOauth, /^sasl.oauthbearer.jwks.endpoint.url is not set/],
  [{ ...withOauth, [urlKey]: 'http://a:secret@localhost/keys' }, /can be forged; use https/],
  [{ ...withOauth, [urlKey]: 'secret' }, /the URL must start with/],
])(
  '%j prevents startup, and the message has no password',
  (overrides, message, environment = {}) => {
    expect(() => load(overrides, environment)).toThrow(message)
    expect(() => load(overrides, environment)).not.toThrow('secret')
  },
)

const handlerOfPlain = 'listener.name.out.plain.sasl.server.callback.handler.class'

test.each<[string, object, string]>([
  ['GSSAPI', {}, 'cannot offer GSSAPI'],
  ['PLAIN', {}, 'has no users'],
  ['PLAIN', { [jaasKey]: 'a.LdapLoginModule required user_a="secret";' }, 'is a Java class'],
  ['PLAIN', { ...withPlain, [handlerOfPlain]: 'a.Ldap' }, 'is a Java class'],
  ['OAUTHBEARER', {}, 'cannot verify tokens'],
  ['OAUTHBEARER', { [urlKey]: 'http://a:secret@localhost/keys' }, 'can be forged'],
  [
    'OAUTHBEARER',
    { [urlKey]: 'file:/keys', 'sasl.oauthbearer.jwt.validator.class': 'a.B' },
    'is a Java class',
  ],
])('%s with %j is disabled, unless the nodes authenticate with it', (name, own, reason) => {
  const overrides = { ...own, 'sasl.enabled.mechanisms': `${name},SCRAM-SHA-256` }
  const config = load(overrides)
  expect(config.sasl.get('OUT')).toMatchObject({
    mechanisms: [{ name: 'SCRAM-SHA-256' }],
    disabled: [{ name, reason: expect.stringContaining(reason) }],
  })
  expect(config.sasl.get('OUT').disabled[0].reason).not.toContain('secret')
  expect(warningsOf(config)).toContain('SASL mechanism disabled')
  const interBroker = {
    'inter.broker.listener.name': 'OUT',
    'sasl.mechanism.inter.broker.protocol': name,
  }
  expect(() => load({ ...overrides, ...interBroker })).toThrow(reason)
})

test('malformed JAAS text stops startup even if another mechanism is usable', () => {
  const overrides = { 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256', [jaasKey]: plain }
  expect(() => load(overrides)).toThrow(jaasKey)
})

test('unsigned tokens are accepted only if explicitly configured', () => {
  const unsecured = {
    ...withOauth,
    'listener.name.out.oauthbearer.sasl.jaas.config': `${oauth} unsecuredLoginStringClaim_sub="a";`,
  }
  const handlerKey = 'listener.name.out.oauthbearer.sasl.server.callback.handler.class'
  const kindOf = (overrides: object) => load(overrides).sasl.get('OUT').mechanisms[0].bearer.kind
  expect(kindOf(unsecured)).toBe('unsigned')
  expect(warningsOf(load(unsecured))).toContain('anyone can authenticate as any user')
  expect(
    kindOf({
      ...withOauth,
      [handlerKey]: `${security}.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
    }),
  ).toBe('unsigned')
  expect(kindOf({ ...unsecured, [`listener.name.out.${urlKey}`]: 'https://localhost/keys' })).toBe(
    'signed',
  )
  expect(() =>
    kindOf({
      ...unsecured,
      [handlerKey]: `${security}.oauthbearer.OAuthBearerValidatorCallbackHandler`,
    }),
  ).toThrow(`${urlKey} is not set`)
})

test.each<[object, string, object?]>([
  [{ 'connections.max.reauth.ms': '3000' }, 'sessions shorter than a minute'],
  [
    { [jaasKey]: `${plain} username="a" password="b";` },
    'PLAIN has no users, so no client can authenticate',
  ],
  [{ 'sasl.jaas.config': 'x' }, 'apply to no enabled mechanism'],
  [{ 'listener.name.typo.plain.sasl.jaas.config': 'x' }, 'apply to no enabled mechanism'],
  [{ 'listener.name.out.scram-sha-256.sasl.jaas.config': 'x' }, 'apply to no enabled mechanism'],
  [
    { ...withOauth, [urlKey]: 'http://localhost/k' },
    'are fetched over HTTP',
    { KAFKA_OPTS: '-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=http://localhost/k' },
  ],
])('%j logs a warning', (overrides, message, environment = {}) => {
  expect(warningsOf(load(withPlain))).not.toContain(message)
  expect(warningsOf(load({ ...withPlain, ...overrides }, environment))).toContain(message)
})

test('a node without SASL does not read the JAAS file, which may be for ZooKeeper', () => {
  expect(loadConfig({ environment: withFile('no JAAS') }).sasl.size).toBe(0)
})

test('a broker reads its controller credentials from the JAAS file, for a mechanism that it does not offer to clients', () => {
  const config = load(
    {
      'process.roles': 'broker',
      'controller.quorum.voters': '2@localhost:9093',
      'controller.listener.names': 'CONTROLLER',
      listeners: 'OUT://:9092',
      'listener.security.protocol.map': 'OUT:SASL_SSL,CONTROLLER:SASL_SSL',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      'sasl.mechanism.controller.protocol': 'PLAIN',
    },
    withFile(`KafkaServer { ${plain} username="a" password="b"; };`),
  )
  expect(config.properties.get('listener.name.controller.plain.sasl.jaas.config')).toContain(
    'password="b"',
  )
  expect([[...config.sasl.keys()], warningsOf(config)]).toEqual([['OUT'], ''])
})
