/** What startup and `trimaran security check` report about the links between nodes. */
import { createCertificateAuthority } from '@trimaran/security/test-certificates'
import {
  authority,
  authorizer,
  configOf,
  login,
  protocols,
  stores,
} from '@trimaran/test-support/transport/secured-peers'
import {
  loadLinkSecurity,
  openLinkAuthenticator,
} from '@trimaran/transport/link-security/open-authenticator'
import { expect, test } from 'vitest'
import { checkExposure } from '../src/exposure/check.ts'
import { assessExposure, logExposure } from '../src/exposure/exposure.ts'

const ssl = protocols('SSL')
const sasl = protocols('SASL_PLAINTEXT')
const certificate = stores('node')
const otherAuthority = createCertificateAuthority()
const brokerLogin = login('b', { b: 'word-b' })
const controllerLogin = login('c', { c: 'word-c' }, 'controller')
const saslSsl = { ...protocols('SASL_SSL', 'SASL_SSL'), ...brokerLogin, ...controllerLogin }

async function linesAtStart(config) {
  const lines = []
  const log = (level, phrase) => lines.push(`${level} ${phrase}`)
  const security = await loadLinkSecurity(config)
  logExposure(assessExposure(config, security), (level, phrase, { service, authentication }) => {
    if (service === 'inter-node' && authentication === 'required')
      log(level, 'inter-node authentication required')
    else if (phrase.includes('node')) log(level, phrase)
  })
  const authenticator = await openLinkAuthenticator(config, log, security)
  authenticator?.close()
  return lines
}

test('plaintext links cause one warning if clients are secured, and none if nothing is', async () => {
  expect(await linesAtStart(configOf(1, {}))).toEqual([])
  for (const settings of [
    { ...protocols('PLAINTEXT', 'PLAINTEXT', 'SSL'), ...certificate },
    authorizer,
    {
      ...sasl,
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.inner.oauthbearer.sasl.jaas.config':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="admin";',
    },
    { ...ssl, ...certificate, 'node.link.security': 'none' },
  ])
    expect(await linesAtStart(configOf(1, settings))).toEqual([
      expect.stringMatching(/^warn links between nodes are not secured/),
    ])
})

test('a node warns if clients could bypass its ACLs by acting as nodes', async () => {
  const open = { ...ssl, ...certificate, ...authorizer, 'super.users': 'User:ANONYMOUS' }
  expect(await linesAtStart(configOf(1, open))).toContain('warn clients can authenticate as nodes')
  expect(await linesAtStart(configOf(1, { ...open, 'super.users': 'User:CN=node' }))).toEqual([
    'info inter-node authentication required',
  ])
})

const scram = {
  ...protocols('SASL_SSL'),
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'listener.name.inner.scram-sha-512.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required username="b" password="word-b";',
}
const named = { 'node.link.principals': 'User:b;User:CN=node' }
const controllerTrusts = (...authorities) => ({
  ...protocols('SSL', 'SSL'),
  ...named,
  'listener.name.controller.ssl.truststore.certificates': authorities
    .map(each => each.certificate)
    .join(''),
})
const controllerCertificate = { ...protocols('SASL_SSL', 'SSL'), ...brokerLogin }
const shared = ['warning inter-node-shared-credential']

test.for([
  ['two passwords', [], saslSsl],
  ['one login for two listeners', shared, { ...saslSsl, ...named, ...login(null, { a: 'word' }) }],
  ['a separate controller CA', shared, controllerTrusts(otherAuthority)],
  ['an additional controller CA', [], controllerTrusts(otherAuthority, authority)],
  ['any certificate of a private CA', ['info clients-as-nodes'], controllerCertificate],
  [
    'any certificate of a public CA',
    ['error clients-as-nodes'],
    { ...controllerCertificate, 'ssl.truststore.certificates': '' },
  ],
  ['any SCRAM user', ['warning clients-as-nodes'], scram],
  ['named SCRAM users', [], { ...scram, ...named }],
])('the inter-node findings of a broker with %s are %j', async ([, expected, settings]) => {
  const { findings } = await checkExposure(configOf(4, { ...certificate, ...settings }))
  const ofLinks = findings.filter(({ details }) => details.listener === 'node.listener')
  expect(ofLinks.map(({ severity, id }) => `${severity} ${id}`)).toEqual(expected)
})
