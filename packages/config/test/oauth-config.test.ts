import { expect, test } from 'vitest'
import { loadConfig } from '../src/server-config.ts'
import { findTokenRisks } from '../src/oauth/token-risks.ts'

const oauth = 'org.apache.kafka.common.security.oauthbearer'
const handlerKey = 'listener.name.out.oauthbearer.sasl.server.callback.handler.class'
const strimzi = {
  [handlerKey]: 'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler',
}
const unsecuredHandler = {
  [handlerKey]: `${oauth}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
}
const kafkaHandler = { [handlerKey]: `${oauth}.OAuthBearerValidatorCallbackHandler` }
const url = 'https://login.example/keys'
const kafkaUrl = { 'sasl.oauthbearer.jwks.endpoint.url': url }
const usual = `oauth.jwks.endpoint.uri="${url}" oauth.valid.issuer.uri="issuer"`
const withScram = { 'sasl.enabled.mechanisms': 'OAUTHBEARER,SCRAM-SHA-512' }

/** OAUTHBEARER is the only mechanism of the only listener, and has the plugin's placeholder. */
function load(options: string, overrides = {}, environment = {}) {
  const config = loadConfig({
    environment,
    overrides: {
      listeners: 'OUT://:9092,CONTROLLER://:9093',
      'listener.security.protocol.map': 'OUT:SASL_SSL,CONTROLLER:SSL',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.out.oauthbearer.sasl.jaas.config': `${oauth}.OAuthBearerLoginModule required ${options} unsecuredLoginStringClaim_sub="unused";`,
      ...overrides,
    },
  })
  const listener = config.sasl.get('OUT')
  return {
    bearer: listener.mechanisms.find(each => each.bearer)?.bearer,
    reason: listener.disabled[0]?.reason,
    risks: findTokenRisks(listener).map(({ id }) => id),
    warnings: JSON.stringify(config.notices.filter(({ level }) => level === 'warn')),
  }
}

/** A node whose only listener is closed does not start. */
function kindOfListener(...args: Parameters<typeof load>) {
  try {
    return load(...args).bearer.kind
  } catch (error) {
    if (error.code !== 'BAD_CONFIG') throw error
    return 'closed'
  }
}

const verificationSettings: [string, string, object?, object?][] = [
  ['signed', usual],
  ['signed', '', kafkaUrl],
  ['signed', '', {}, { OAUTH_JWKS_ENDPOINT_URI: url, OAUTH_VALID_ISSUER_URI: 'issuer' }],
  ['closed', '', { ...kafkaUrl, 'listener.name.out.sasl.oauthbearer.jwks.endpoint.url': '' }],
  ['closed', '', {}, { KAFKA_OPTS: `-Doauth.jwks.endpoint.uri=${url}` }],
  ['closed', '', {}, { OAUTH_INTROSPECTION_ENDPOINT_URI: url }],
  ['closed', '', {}, { KAFKA_OAUTH_JWKS_ENDPOINT_URI: url }],
  ['closed', '', { 'listener.name.out.oauth.jwks.endpoint.uri': url }],
  ['closed', `oauth.introspection.endpoint.uri="${url}"`],
  ['closed', 'oauth.client.id="kafka"'],
  ['closed', 'oauth.jwks.endpoint.uri="no URL"'],
  ['closed', `OAUTH_JWKS_ENDPOINT_URI="${url}"`],
  ['closed', `sasl.oauthbearer.jwks.endpoint.url="${url}"`],
  ['closed', 'publicKeyPath="/keys/public.pem"'],
  ['closed', 'oauth.jwks.endpoint.uri=""'],
  ['closed', '', {}, { KAFKA_OPTS: '-Doauth.valid.issuer.uri=issuer' }],
  ['closed', '', {}, { OAUTH_VALID_ISSUER_URI: 'issuer' }],
  ['closed', '', {}, { OAUTH_JWKS_ENDPOINT_URL: url }],
  ['closed', '', { 'listener.name.out.oauthbearer.oauth.valid.issuer.uri': 'issuer' }],
  ...['JDK_JAVA_OPTIONS', 'KAFKA_JVM_PERFORMANCE_OPTS', 'KAFKA_JMX_OPTS'].map(
    (name): [string, string, object, object] => [
      'closed',
      '',
      {},
      { [name]: `-Doauth.jwks.endpoint.uri=${url}` },
    ],
  ),
]

test.each(verificationSettings)(
  'a listener is %s, and never accepts unsigned tokens, with %s %j %j',
  (kind, options, overrides = {}, environment = {}) => {
    for (const handler of [{}, unsecuredHandler]) {
      expect(kindOfListener(options, { ...overrides, ...handler }, environment)).toBe(kind)
    }
  },
)

test('a malformed key URL prevents startup, even with the handler for unsigned tokens', () => {
  const overrides = {
    ...unsecuredHandler,
    'sasl.oauthbearer.jwks.endpoint.url': 'no URL',
    'inter.broker.listener.name': 'OUT',
    'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
  }
  expect(() => load('', overrides)).toThrow('the URL must start with')
})

test("another program's OAUTH variables do not turn off unsigned tokens", () => {
  const environment = { OAUTH_CLIENT_ID: 'shop', OAUTH_REDIRECT: 'x' }
  expect(load('', {}, environment).risks).toEqual(['unsigned-tokens'])
  expect(load(usual, strimzi, environment).bearer.kind).toBe('signed')
})

test('a system property overrides a variable, and that the JAAS option', () => {
  const variable = { OAUTH_VALID_ISSUER_URI: 'variable' }
  const property = { ...variable, KAFKA_OPTS: '-Doauth.valid.issuer.uri=property' }
  const issuers = [{}, variable, property].map(each => load(usual, strimzi, each).bearer.issuer)
  expect(issuers).toEqual(['issuer', 'variable', 'property'])
})

test.each<[string, string, object?]>([
  [`oauth.custom.claim.check="@.secret == 1"`, 'oauth.custom.claim.check in listener.name.out'],
  ['', 'OAUTH_CUSTOM_CLAIM_CHECK: this option', { OAUTH_CUSTOM_CLAIM_CHECK: '@.secret == 1' }],
  [`oauth.introspection.endpoint.uri="https://a:secret@b"`, 'is not supported'],
  ['oauth.check.audiences="true"', 'check its spelling'],
  ['oauth.check.audience="true"', 'oauth.client.id must be set'],
  ['oauth.check.audience="secret"', 'must be true or false'],
  ['oauth.access.token.is.jwt="false"', 'opaque tokens'],
  ['oauth.jwks.refresh.seconds="0"', 'positive number'],
  ['oauth.jwks.expiry.seconds="300"', 'must be less than'],
  ['oauth.username.prefix="a"', 'oauth.username.claim must also be set'],
  ['oauth.fallback.username.claim="a"', 'requires oauth.username.claim'],
  [`oauth.username.claim="['names'][0]"`, 'the only supported JSONPath'],
])('%s disables the mechanism', (options, expected, environment = {}) => {
  const { bearer, reason } = load(`${usual} ${options}`, { ...strimzi, ...withScram }, environment)
  expect([bearer, reason]).toEqual([undefined, expect.stringContaining(expected)])
  expect(reason).not.toContain('secret')
})

test("restrictions in Strimzi's options also apply with Kafka's validator", () => {
  const checks = 'oauth.check.audience=true oauth.client.id=kafka oauth.check.access.token.type=y'
  const { bearer, warnings } = load(`${usual} ${checks} oauth.username.claim=sub`, kafkaUrl)
  expect(bearer).toMatchObject({ issuer: 'issuer', audiences: ['kafka'], requiresBearerType: true })
  expect(warnings).toContain('["oauth.jwks.endpoint.uri"]')
  expect(() => load('oauth.custom.claim.check="@.a"', kafkaUrl)).toThrow('is not supported')
  expect(load('oauth.check.audience=false', kafkaUrl).bearer.allowsUnverifiedAudience).toBe(false)
})

test("only options without effect cause a warning, and not the broker's own credentials", () => {
  const login = 'oauth.client.id=a oauth.client.secret=b oauth.token.endpoint.uri="https://c"'
  expect(load(`${usual} ${login}`, strimzi).warnings).toBe('[]')
  expect(load(`${usual} oauth.groups.claim=g`, strimzi).warnings).toContain('oauth.groups.claim')
  expect(load(usual.replace('https', 'http'), strimzi).warnings).toContain('fetched over HTTP')
})

const keys = (settings: object) =>
  Object.fromEntries(
    Object.entries(settings).map(([key, text]) => [`sasl.oauthbearer.${key}`, text]),
  )

test.each<[string, object, string[]]>([
  ['', kafkaUrl, ['issuer', 'audience']],
  ['', { ...kafkaUrl, ...keys({ 'expected.audience': 'a', 'expected.issuer': ' ' }) }, ['issuer']],
  ['', { ...kafkaUrl, ...keys({ 'expected.issuer': 'i' }) }, ['audience']],
  ['', { ...kafkaUrl, ...keys({ 'allow.unverified.issuer': 'true' }) }, ['audience']],
  ['', { ...kafkaUrl, ...keys({ 'allow.unverified.audience': 'true' }) }, ['issuer']],
  ['oauth.check.issuer=false', kafkaUrl, ['issuer', 'audience']],
  [usual, strimzi, ['audience']],
  [usual, { ...strimzi, ...keys({ 'allow.unverified.audience': 'true' }) }, ['audience']],
  [usual, { ...strimzi, ...keys({ 'expected.audience': 'a' }) }, []],
  [`${usual} oauth.check.audience=false`, strimzi, []],
  [`oauth.jwks.endpoint.uri="${url}" oauth.check.issuer=false`, strimzi, ['audience']],
])('%s %j leaves %j unverified without consent', (options, overrides, claims) => {
  expect(load(options, overrides).risks).toEqual(claims.map(claim => `unverified-${claim}`))
})

test.each([strimzi, kafkaHandler])(
  'an opt-out does not override oauth.check.issuer: %j',
  handler => {
    const overrides = {
      ...handler,
      ...kafkaUrl,
      ...withScram,
      ...keys({ 'allow.unverified.issuer': 'true' }),
    }
    const { reason } = load(`oauth.jwks.endpoint.uri="${url}" oauth.check.issuer=true`, overrides)
    expect(reason).toContain('oauth.valid.issuer.uri is not set')
  },
)

test.each([
  'oauth.username.claim=name',
  'oauth.username.claim=sub oauth.username.prefix="ext-"',
  'oauth.username.claim=sub oauth.fallback.username.claim=client_id',
])("%s disables Kafka's validator", options => {
  for (const handler of [{}, kafkaHandler])
    expect(load(options, { ...kafkaUrl, ...withScram, ...handler }).reason).toContain(
      strimzi[handlerKey],
    )
})

test("Kafka's validator checks the token type if the plugin's validator was configured", () => {
  const options = [usual, `${usual} oauth.check.access.token.type=false`, 'oauth.client.id=a', '']
  const checks = options.map(each => load(each, kafkaUrl).bearer.requiresBearerType)
  expect(checks).toEqual([true, false, false, false])
})

test.each<[string, object, object]>([
  ['OAUTH_VALID_ISSUER_URI', {}, { OAUTH_VALID_ISSUER_URI: 'issuer' }],
  ['-Doauth.valid.issuer.uri', {}, { KAFKA_JMX_OPTS: '-Doauth.valid.issuer.uri=issuer' }],
  ['out.oauth.valid.issuer.uri', { 'listener.name.out.oauth.valid.issuer.uri': 'issuer' }, {}],
])("%s applies without a handler, and causes a warning with Kafka's", (key, given, environment) => {
  expect(load('', { ...kafkaUrl, ...given }, environment).bearer.issuer).toBe('issuer')
  const { bearer, warnings } = load('', { ...kafkaUrl, ...kafkaHandler, ...given }, environment)
  expect(bearer.issuer).toBeNull()
  expect(warnings).toMatch(new RegExp(`handler does not read[^}]*${key}`))
})

test('an unsupported restriction in a variable prevents startup without another mechanism', () => {
  expect(() => load('', kafkaUrl, { OAUTH_CUSTOM_CLAIM_CHECK: '@.a' })).toThrow('not supported')
})

test("sub.claim.name causes a warning under Strimzi's rules", () => {
  const { warnings } = load(usual, { ...strimzi, ...keys({ 'sub.claim.name': 'email' }) })
  expect(warnings).toMatch(/sub\.claim\.name.*oauth\.username\.claim/)
})

test.each([strimzi, kafkaUrl])('conflicting expected claims cause a warning: %j', validator => {
  const options = `${usual} oauth.check.audience=true oauth.client.id=k`
  const warningsWith = (given: object) => load(options, { ...validator, ...keys(given) }).warnings
  expect(warningsWith({ 'expected.audience': 'z' })).toContain('audience settings conflict')
  expect(warningsWith({ 'expected.issuer': 'z' })).toContain('issuer settings conflict')
  expect(warningsWith({ 'expected.audience': 'k', 'expected.issuer': 'issuer' })).not.toContain(
    'conflict',
  )
})

test('an empty variable counts as unset', () => {
  const environment = { OAUTH_INTROSPECTION_ENDPOINT_URI: '', OAUTH_VALID_ISSUER_URI: '' }
  expect(load(usual, strimzi, environment).bearer.issuer).toBe('issuer')
  expect(load('', {}, environment).risks).toEqual(['unsigned-tokens'])
})

test.each([{}, kafkaHandler])(
  "setting Strimzi's handler as advised enables the mechanism, and disables no other: %j",
  handler => {
    const options = `${usual} oauth.username.claim=name`
    const overrides = { ...kafkaUrl, ...withScram, ...handler }
    const [, key, value] = /set (\S+) to (\S+)$/.exec(load(options, overrides).reason)
    const { bearer, reason } = load(options, { ...overrides, [key]: value })
    expect([bearer?.kind, reason]).toEqual(['signed', undefined])
  },
)
