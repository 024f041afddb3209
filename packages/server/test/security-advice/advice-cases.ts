/** Each piece of advice about a node's security settings, with the edit that follows it. */
import { authority, authorizer, stores } from '@trimaran/test-support/transport/secured-peers'
import type { Settings } from './inspect-access.ts'

export interface AdviceCase {
  /** The changes to `hardened` that cause the message. */
  readonly given: Settings
  /** The end of the message. */
  readonly advice: string
  readonly edit: Settings
  /** A tempting edit that the message must not suggest, and the access that it would grant. */
  readonly shortcut?: readonly [edit: Settings, access: string]
}

const security = 'org.apache.kafka.common.security'
const protocolMap = 'listener.security.protocol.map'
const protocols = (client: string, nodes = 'SSL'): Settings => ({
  [protocolMap]: `CLIENT:${client},NODES:${nodes},CONTROLLER:${nodes}`,
})
const trustStore = 'ssl.truststore.certificates'
const withoutTrustStore = { [trustStore]: undefined }
const withTrustStore = { [trustStore]: authority.certificate }
const secret = { 'node.link.secret': 'a-secret-of-at-least-32-characters' }
const allowEveryone = 'allow.everyone.if.no.acl.found'
const withoutAuthorizer = { 'authorizer.class.name': undefined }
const suite = 'TLS_AES_256_GCM_SHA384'

export const hardened: Settings = {
  'node.id': '1',
  'process.roles': 'broker,controller',
  'controller.quorum.voters': '1@127.0.0.1:9093,2@127.0.0.1:9193,3@127.0.0.1:9293',
  'controller.listener.names': 'CONTROLLER',
  'inter.broker.listener.name': 'NODES',
  listeners: 'CLIENT://:9092,NODES://:9094,CONTROLLER://:9093',
  ...protocols('SASL_SSL'),
  ...stores('node'),
  'ssl.client.auth': 'required',
  'ssl.cipher.suites': suite,
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  ...authorizer,
  'super.users': 'User:CN=node',
}

const mechanisms = (names: string): Settings => ({ 'sasl.enabled.mechanisms': names })
const keyOf = (mechanism: string, key: string): string => `listener.name.client.${mechanism}.${key}`
const [plainJaas, oauthJaas] = ['plain', 'oauthbearer'].map(each => keyOf(each, 'sasl.jaas.config'))
const [plainHandler, oauthHandler] = ['plain', 'oauthbearer'].map(each =>
  keyOf(each, 'sasl.server.callback.handler.class'),
)
const oauthOptions = (text: string): Settings => ({
  [oauthJaas]: `${security}.oauthbearer.OAuthBearerLoginModule required ${text};`,
})
const placeholder = 'unsecuredLoginStringClaim_sub="unused"'
const oauth = mechanisms('SCRAM-SHA-512,OAUTHBEARER')
const [urlKey, issuerKey, audienceKey] = [
  'jwks.endpoint.url',
  'expected.issuer',
  'expected.audience',
].map(name => `sasl.oauthbearer.${name}`)
const url = 'https://login.example/keys'
const verified = { [urlKey]: url, [issuerKey]: 'https://login.example', [audienceKey]: 'kafka' }
const strimzi = {
  ...oauth,
  [audienceKey]: 'kafka',
  [oauthHandler]: 'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler',
}
const [strimziUrl, strimziIssuer] = [
  `oauth.jwks.endpoint.uri="${url}"`,
  'oauth.valid.issuer.uri="i"',
]
const strimziUser = `${strimziUrl} ${strimziIssuer} oauth.username.claim=email`
const kafkaHandler = `${security}.oauthbearer.OAuthBearerValidatorCallbackHandler`
const kafkaValidator = `${security}.oauthbearer.BrokerJwtValidator`
const hashedPassword = 'required user_admin="a hash that the plugin compares";'
const closePlain =
  'remove PLAIN from sasl.enabled.mechanisms, and move its clients to another mechanism'

const saslCases: AdviceCase[] = [
  {
    given: { ...oauth, ...oauthOptions(placeholder), [oauthHandler]: 'com.example.Introspection' },
    advice: `set the key to ${kafkaHandler}`,
    edit: { [oauthHandler]: kafkaHandler },
    shortcut: [{ [oauthHandler]: undefined }, 'CLIENT unsigned-tokens'],
  },
  // token-advice.ci.test.ts compares the verdicts and principals after this advice.
  ...[
    { [oauthHandler]: 'com.example.StrimziSubclass' },
    { [oauthHandler]: kafkaHandler },
    { [oauthHandler]: undefined, [urlKey]: url },
  ].map(validator => ({
    given: { ...strimzi, ...oauthOptions(strimziUser), ...validator },
    advice: `to ${strimzi[oauthHandler]}`,
    edit: strimzi,
  })),
  {
    given: {
      ...strimzi,
      ...oauthOptions(`${strimziUrl} ${strimziIssuer}`),
      'sasl.oauthbearer.sub.claim.name': 'email',
    },
    advice: 'set oauth.username.claim in the JAAS config instead',
    edit: oauthOptions(`${strimziUrl} ${strimziIssuer} oauth.username.claim=email`),
  },
  {
    given: { ...oauth, [oauthJaas]: `com.example.OktaLoginModule required ${placeholder};` },
    advice: closePlain.replace('PLAIN', 'OAUTHBEARER'),
    edit: mechanisms('SCRAM-SHA-512'),
    shortcut: [oauthOptions(placeholder), 'CLIENT unsigned-tokens'],
  },
  {
    given: {
      ...mechanisms('SCRAM-SHA-512,PLAIN'),
      [plainJaas]: `${security}.plain.PlainLoginModule ${hashedPassword}`,
      [plainHandler]: 'com.example.HashedPasswords',
    },
    advice: closePlain,
    edit: mechanisms('SCRAM-SHA-512'),
    shortcut: [{ [plainHandler]: undefined }, 'CLIENT password of admin'],
  },
  {
    given: { ...oauth, ...verified, 'sasl.oauthbearer.jwt.validator.class': 'com.example.Jwt' },
    advice: `set the key to ${kafkaValidator}`,
    edit: { 'sasl.oauthbearer.jwt.validator.class': kafkaValidator },
  },
  {
    given: { ...oauth, ...verified, [urlKey]: undefined },
    advice: "set it to the provider's JWKS URL",
    edit: { [urlKey]: url },
    shortcut: [oauthOptions(placeholder), 'CLIENT unsigned-tokens'],
  },
  {
    given: { ...oauth, ...verified, [urlKey]: 'http://login.example/keys' },
    advice: 'use https',
    edit: { [urlKey]: url },
    shortcut: [
      { KAFKA_OPTS: '-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=http://login.example/keys' },
      'CLIENT keys over HTTP',
    ],
  },
  ...[
    oauthOptions(placeholder),
    {
      [oauthHandler]: `${security}.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
    },
  ].map(unsigned => ({
    given: { ...oauth, ...verified, [urlKey]: undefined, ...unsigned },
    advice: `set ${urlKey}`,
    edit: { [urlKey]: url },
  })),
  {
    given: { ...oauth, ...verified, [issuerKey]: undefined },
    advice: `set ${issuerKey} to the iss claim of the provider's tokens`,
    edit: verified,
  },
  {
    given: { ...oauth, ...verified, [audienceKey]: undefined },
    advice: `set ${audienceKey} to the aud claim of this cluster's tokens`,
    edit: verified,
    shortcut: [{ 'sasl.oauthbearer.allow.unverified.audience': 'true' }, 'CLIENT any audience'],
  },
  {
    given: { ...strimzi, ...oauthOptions(`${strimziUrl} ${placeholder}`) },
    advice: "set this JAAS option to the iss claim of the provider's tokens",
    edit: oauthOptions(`${strimziUrl} ${strimziIssuer} ${placeholder}`),
    shortcut: [oauthOptions(`${strimziUrl} oauth.check.issuer=false`), 'CLIENT any issuer'],
  },
  {
    given: { ...strimzi, ...oauthOptions(`${strimziIssuer} ${placeholder}`) },
    advice: "set this JAAS option to the provider's JWKS URL",
    edit: oauthOptions(`${strimziUrl} ${strimziIssuer} ${placeholder}`),
  },
  {
    given: { ...strimzi, ...oauthOptions(`${strimziUrl} oauth.custom.claim.check="@.a == 1"`) },
    advice: 'move the clients to another SASL mechanism',
    edit: mechanisms('SCRAM-SHA-512'),
  },
  {
    given: { 'sasl.server.max.receive.size': '0' },
    advice: 'remove the key to use the default of 524288',
    edit: { 'sasl.server.max.receive.size': undefined },
  },
  {
    given: { ...oauth, ...verified, ...protocols('SASL_PLAINTEXT') },
    advice: 'use SASL_SSL',
    edit: protocols('SASL_SSL'),
  },
]

const trustOnly = 'a trust store with only the certificates to accept, and only then remove the key'
const revocation = { KAFKA_OPTS: '-Dcom.sun.net.ssl.checkRevocation=true' }

const tlsCases: AdviceCase[] = [
  ...['ssl.trustmanager.algorithm', 'ssl.engine.factory.class', 'security.providers'].map(
    (key): AdviceCase => ({
      given: { [key]: 'com.example.Spiffe', ...withoutTrustStore },
      advice: `first configure ${trustOnly}`,
      edit: { ...withTrustStore, [key]: undefined },
      shortcut: [{ [key]: undefined }, 'NODES public-client-certificates'],
    }),
  ),
  {
    given: { ...revocation, ...withoutAuthorizer },
    advice: 'take them out of super.users, and only then remove the option',
    edit: { ...authorizer, 'initial.acls': 'DENY User:CN=old ALL Cluster', KAFKA_OPTS: undefined },
    shortcut: [{ KAFKA_OPTS: undefined }, 'access despite DENY'],
  },
  {
    given: { 'principal.builder.class': 'com.example.Builder' },
    advice: "(oauth.username.claim with Strimzi's options), and only then remove the key",
    edit: { 'ssl.principal.mapping.rules': 'DEFAULT', 'principal.builder.class': undefined },
  },
  {
    given: { 'ssl.enabled.protocols': 'TLSv1.2' },
    advice: 'add one that does',
    edit: { 'ssl.cipher.suites': `${suite},TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384` },
    shortcut: [{ 'ssl.cipher.suites': undefined }, 'default cipher suites'],
  },
  {
    given: { 'ssl.endpoint.identification.algorithm': 'ldaps' },
    advice: 'use https',
    edit: { 'ssl.endpoint.identification.algorithm': 'https' },
    shortcut: [{ 'ssl.endpoint.identification.algorithm': '' }, 'peers with any host name'],
  },
  { given: withoutTrustStore, advice: 'set ssl.truststore.location', edit: withTrustStore },
  {
    given: { 'ssl.client.auth': undefined, 'ssl.clientAuth': 'required', ...secret },
    advice: 'rename it to ssl.client.auth (in an environment variable, write _ as __)',
    edit: { 'ssl.client.auth': 'required', 'ssl.clientAuth': undefined },
    shortcut: [{ 'ssl.clientAuth': undefined }, 'NODES anonymous-with-acls'],
  },
  {
    given: {
      'listener.name.node.ssl.client.auth': 'required',
      'listener.name.controller.ssl.client.auth': 'required',
      'ssl.client.auth': undefined,
      ...secret,
    },
    advice: 'set listener.name.nodes.ssl.client.auth=required (or =none if that is intended)',
    edit: { 'listener.name.nodes.ssl.client.auth': 'required' },
    shortcut: [{ 'listener.name.node.ssl.client.auth': undefined }, 'NODES anonymous-with-acls'],
  },
  {
    given: {
      'config.providers': 'env',
      'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
      'ssl.client.auth': '${env:CLIENT_AUTH}',
      CLIENT_AUTH: '',
      ...secret,
    },
    advice: 'give the provider a value for it',
    edit: { CLIENT_AUTH: 'required' },
    shortcut: [{ 'ssl.client.auth': undefined }, 'NODES anonymous-with-acls'],
  },
  ...['SASL_SSL', 'SSL'].map(protocol => ({
    given: protocols('PLAINTEXT'),
    advice: 'use SASL_SSL, or SSL with ssl.client.auth=required',
    edit: protocols(protocol),
  })),
]

const setAuthorizer = `set authorizer.class.name=${authorizer['authorizer.class.name']}`

const authorizerCases: AdviceCase[] = [
  {
    given: { 'authorizer.class.name': 'com.example.Opa', [allowEveryone]: 'true' },
    advice: `with ${allowEveryone}=false, and express the rules as ACLs`,
    edit: { ...authorizer, [allowEveryone]: 'false' },
    shortcut: [authorizer, 'access without ACLs'],
  },
  {
    given: { 'create.topic.policy.class.name': 'com.example.Policy', ...withoutAuthorizer },
    advice: 'first replace its checks with ACLs or quotas, and only then remove the key',
    edit: { ...authorizer, 'create.topic.policy.class.name': undefined },
    shortcut: [{ 'create.topic.policy.class.name': undefined }, 'access without ACLs'],
  },
  { given: withoutAuthorizer, advice: setAuthorizer, edit: authorizer },
  {
    given: { ...withoutAuthorizer, [allowEveryone]: 'false' },
    advice: setAuthorizer,
    edit: authorizer,
    shortcut: [{ [allowEveryone]: undefined }, 'access without ACLs'],
  },
  {
    given: { ...withoutAuthorizer, 'initial.acls': 'DENY User:a ALL Cluster' },
    advice: setAuthorizer,
    edit: authorizer,
  },
  {
    given: { 'super.users': undefined, ...secret },
    advice: 'configure an administrator, such as super.users=User:admin',
    edit: { 'super.users': 'User:admin' },
  },
]

const plaintextNodes = protocols('SASL_SSL', 'PLAINTEXT')
const fallback = 'node.link.secret.fallback'
const saslNodes = {
  ...protocols('SASL_SSL', 'SASL_PLAINTEXT'),
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
  'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
}
const linkHint = 'until every node has it (docs/security/inter-node-authentication.md)'

const linkCases: AdviceCase[] = [
  { given: plaintextNodes, advice: linkHint, edit: secret },
  {
    given: { 'node.link.security': 'accept' },
    advice: 'set node.link.security=require once every node has credentials',
    edit: { 'node.link.security': 'require' },
  },
  {
    given: { 'super.users': 'User:ANONYMOUS' },
    advice: 'list the node principals in node.link.principals',
    edit: { 'node.link.principals': 'User:CN=node' },
  },
  { given: { [fallback]: 'true' }, advice: 'set the same secret on all nodes', edit: secret },
  {
    given: { ...plaintextNodes, ...secret, [fallback]: 'true' },
    advice: 'remove the key, so that the links require node.link.secret',
    edit: { [fallback]: undefined },
    shortcut: [{ 'node.link.security': 'accept' }, 'CONTROLLER inter-node-optional'],
  },
  {
    given: saslNodes,
    advice: "node.link.secret on all nodes (generate one with 'openssl rand -base64 32')",
    edit: secret,
  },
]

const http = { 'http.listener': ':8080' }
const openCluster = {
  ...protocols('PLAINTEXT', 'PLAINTEXT'),
  ...withoutAuthorizer,
  ...http,
}
const token = { 'http.token': 'a-token-of-at-least-32-characters' }

const httpCases: AdviceCase[] = [
  { given: openCluster, advice: 'set http.token', edit: token },
  {
    given: { ...http, ...token },
    advice: 'set http.ssl.enable=true, or terminate TLS in a proxy',
    edit: { 'http.ssl.enable': 'true' },
  },
  {
    given: { ...openCluster, 'test.faults': 'true' },
    advice: 'remove test.faults',
    edit: { 'test.faults': undefined },
  },
  {
    given: { ...openCluster, 'console.anonymous.write': 'true' },
    advice: 'remove console.anonymous.write, or publish the port on loopback only',
    edit: { 'console.anonymous.write': undefined },
  },
  {
    given: { ...openCluster, 'console.user': 'ann' },
    advice: 'set the missing one',
    edit: { 'console.password': 'a-password-of-24-letters' },
  },
  {
    given: {
      'schema.registry.listener': 'http://0.0.0.0:8081',
      'schema.registry.auth.listener.name': 'NODES',
    },
    advice: 'so the registry does too; use https://',
    edit: { 'schema.registry.listener': 'https://0.0.0.0:8081' },
  },
]

export const adviceCases = [
  ...saslCases,
  ...tlsCases,
  ...authorizerCases,
  ...linkCases,
  ...httpCases,
]
