import { brokerConfigs, trimaranConfigs } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { classifyIneffectiveKey } from '../src/keys/ineffective-keys.ts'
import { loadConfig } from '../src/server-config.ts'

const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const listeners = `listeners=SSL://:9092,SASL_SSL://:9094
sasl.enabled.mechanisms=OAUTHBEARER
sasl.oauthbearer.jwks.endpoint.url=file:/keys.json
`
const load = (lines, environment = {}) => loadConfig({ file: listeners + lines, environment })
const loadAcls = (rest, environment = {}) =>
  load(
    `authorizer.class.name=${authorizer}\ninitial.acls=ALLOW User:* ALL Topic:*${rest}`,
    environment,
  )
const warningsOf = ({ notices }) => JSON.stringify(notices.filter(({ level }) => level === 'warn'))

test('the only security keys without effect are those reviewed here', () => {
  const reviewed = [
    // GSSAPI is never offered.
    /^sasl\.kerberos\./,
    // A Kafka broker uses these to authenticate as a client.
    /^sasl\.(?:client|login|oauthbearer\.(?:assertion|client|jwt\.retriever|token))\./,
    // StandardAuthorizer does not use scopes.
    /^sasl\.oauthbearer\.scope/,
    // ssl.enabled.protocols sets the lowest version. A custom trust manager is rejected.
    /^ssl\.(?:protocol|(?:key|trust)manager\.algorithm|secure\.random\.implementation)$/,
  ]
  const security = /ssl|sasl|secur|auth|principal|token|provider|acl|users|policy|node\.link/
  const unreviewed = [...brokerConfigs.keys(), ...trimaranConfigs.keys()]
    .filter(key => security.test(key) && classifyIneffectiveKey(key) !== null)
    .filter(key => !reviewed.some(pattern => pattern.test(key)))
  expect(unreviewed).toEqual([])
})

test.each([
  ['authoriser.class.name', 'authorizer.class.name', authorizer],
  ['authorizer.class', 'authorizer.class.name', authorizer],
  ['listener.name.ssl.authorizer.class.name', 'authorizer.class.name', authorizer],
  ['ssl.clientAuth', 'ssl.client.auth', 'required'],
  ['listener.name.SSL.ssl.client.auth', 'listener.name.ssl.ssl.client.auth', 'required'],
  ['listener.name.sasl.ssl.ssl.client.auth', 'listener.name.sasl_ssl.ssl.client.auth', 'required'],
  ['sasl.oauthbearer.expected.isuer', 'sasl.oauthbearer.expected.issuer', 'https://issuer'],
  ['node.links.secret', 'node.link.secret', 'sixteen-characters'],
  ['http.trust.lopback', 'http.trust.loopback', 'false'],
  ['console.readonly', 'console.read.only', 'true'],
])('%s prevents startup, and is only a warning next to %s', (key, intended, value) => {
  expect(() => load(`${key}=${value}`)).toThrow(`rename it to ${intended} `)
  expect(warningsOf(load(`${key}=${value}\n${intended}=${value}`))).toContain(`"${key}"`)
})

test.each([
  ['extrenal', 'a misspelled name'],
  ['ssl', 'the name of the protocol'],
])('client authentication for the listener %s, %s, prevents startup', name => {
  const file = `listeners=EXTERNAL://:9092
listener.security.protocol.map=EXTERNAL:SSL,SSL:SSL
listener.name.${name}.ssl.client.auth=required
`
  const key = 'listener.name.external.ssl.client.auth'
  expect(() => loadConfig({ file })).toThrow(`set ${key}=required`)
  expect(() => loadConfig({ file: `${file}ssl.client.auth=none` })).toThrow(key)
  for (const line of [`${key}=required`, `${key}=none`, 'ssl.client.auth=required'])
    expect(() => loadConfig({ file: file + line })).not.toThrow()
})

test('denying access without ACLs prevents startup, unless there is an authorizer', () => {
  const line = 'allow.everyone.if.no.acl.found=false'
  expect(() => load(line)).toThrow(`set authorizer.class.name=${authorizer}`)
  expect(() => load(`${line}\nauthorizer.class.name=${authorizer}`)).not.toThrow()
})

test.each([
  'ssl.clientAuth=none',
  'node.link.securty=auto',
  'ssl.truststore.locaton=ca.pem',
  'listener.name.ssl2.ssl.client.auth=required\nlistener.security.protocol.map=SSL2:SSL',
  'listener.name.ssl2.ssl.client.auth=requested',
  'listener.name.sasl_ssl.ssl.client.auth=required',
  'listener.name.http.ssl.client.auth=required',
  'allow.everyone.if.no.acl.found=true',
  'listener.name.ssl.ssl.client.auth=none\nssl.client.auth=required',
  'ssl.password=a variable for a provider',
  'ssl.trustmanager.algorithm=SunX509\nssl.client.auth=required',
  'allow.plaintext.listener=yes',
  'allow.user.topics=yes',
  'plugin.default=deny',
])('%j does not prevent startup', lines => {
  expect(() => load(lines)).not.toThrow()
})

test.each([
  ['ssl.trustmanager.algorithm=Spiffe', {}, 'custom trust manager'],
  ['', { KAFKA_OPTS: '-Dcom.sun.net.ssl.checkRevocation=true' }, 'revoked'],
])('%s %j prevents startup only with client authentication', (line, environment, why) => {
  expect(() => load(line, environment)).not.toThrow()
  expect(() => load(`${line}\nssl.client.auth=required`, environment)).toThrow(why)
})

test('ignored JAAS options are named without their values', () => {
  const key = 'listener.name.sasl_ssl.oauthbearer.sasl.jaas.config'
  const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required'
  const { notices } = load(
    `${key}=${module} clientId="a" unsecuredValidatorRequiredScope="b" other="c";`,
  )
  expect(notices.map(({ fields }) => fields)).toContainEqual({
    key,
    options: ['unsecuredValidatorRequiredScope', '[hidden]'],
  })
})

test.each([
  '\n  DENY User:shop WRITE Topic:private',
  ';\ndeny shop',
  '\n; DENY User:shop WRITE Topic:private',
  '\nDNEY User:shop WRITE Topic:private',
  '\nALLOW User:a READ Topic:a; DENY User:b READ Topic:a\nALLOW User:c READ Topic:a',
  '; \\ \nDENY User:shop WRITE Topic:private',
  ' \\\nDENY User:shop WRITE Topic:private',
  '\ninitial.acls.2=DENY User:shop WRITE Topic:private',
  '; DENY User:shop WRITE Topic:private\ninitial.acls=ALLOW User:* ALL Topic:*',
])('a rule that the properties syntax would drop prevents startup: %j', rest => {
  expect(() => loadAcls(rest)).toThrow('initial.acls')
})

test.each([
  'user:shop WRITE Topic:a',
  'Group:staff WRITE Topic:a',
  'User: WRITE Topic:a',
  'User:shop* WRITE Topic:a',
  'User:a,User:b WRITE Topic:a',
  'User:"shop" WRITE Topic:a',
  'User:shop WRITE Topic:a,b',
  'User:shop WRITE Topic:PREFIX:a',
  'User:shop WRITE Topic:PREFIXED:*',
  'User:shop READ Group:a*',
  'User:${SHOP} READ Topic:a',
  'User:CN=${SHOP} READ Topic:a',
  'User:shop READ Group:${GROUP}',
  'User:shop READ Group:PREFIX:a',
  'User:shop WRITE Topic:a 0.0.0.0',
  'User:shop WRITE Group:a',
  'User:shop READ,WRITE Cluster',
])('%s is an error for DENY and a warning for ALLOW', rule => {
  expect(() => loadAcls(`; DENY ${rule}`)).toThrow('initial.acls')
  expect(warningsOf(loadAcls(`; ALLOW ${rule}`))).toContain('unlikely to match')
})

test.each([
  'User:CN=*.example.com,O=Shop WRITE Topic:*',
  '"User:a,b*" READ "Group:a*"',
  'User:* ALL Cluster ::1',
  'User:shop DELETE Cluster',
])('DENY %s is accepted on a continuation line', rule => {
  expect(loadAcls(`; \\\n  DENY ${rule}`).initialSecurity.acls).toHaveLength(2)
})

test('replacing the DENY rules of the file by a variable is a warning', () => {
  const config = loadAcls('; DENY User:a ALL Cluster', { KAFKA_INITIAL_ACLS: '' })
  expect(warningsOf(config)).toContain('DENY rules is replaced')
})

test('a DENY rule of which only some operations apply is a warning', () => {
  const warnings = warningsOf(loadAcls('; DENY User:shop READ,WRITE Group:a'))
  expect(warnings).toContain('GROUP resources have no operation WRITE;')
})

test.each(['ssl.truststore.locaton', 'listener.name.SSL.ssl.truststore.location'])(
  '%s prevents startup if client certificates from public authorities would be trusted',
  key => {
    const lines = `ssl.client.auth=required\n${key}=ca.pem`
    expect(() => load(lines)).toThrow(/rename it to \S*ssl.truststore.location /)
    expect(() => load(`${lines}\nssl.truststore.location=ca.pem`)).not.toThrow()
    expect(() => load(lines, { KAFKA_OPTS: '-Djavax.net.ssl.trustStore=ca.jks' })).not.toThrow()
  },
)
