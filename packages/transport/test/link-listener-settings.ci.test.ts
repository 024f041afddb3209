/** Listener settings that the name of an authentication method does not show. */
import { createCertificateAuthority } from '@trimaran/security/test-certificates'
import { checkExposure } from '../../server/src/exposure/check.ts'
import { afterEach, expect, test, vi } from 'vitest'
import { closePeers } from '@trimaran/test-support/transport/peers'
import {
  authority,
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

const otherAuthority = createCertificateAuthority()
const certificate = stores('node')
const untrusted = stores('node', {}, otherAuthority)
const brokerLogin = login('b', { b: 'word-b' })
const controllerLogin = login('c', { c: 'word-c' }, 'controller')
const saslSsl = { ...protocols('SASL_SSL', 'SASL_SSL'), ...brokerLogin, ...controllerLogin }
const required = (listener: string) => ({
  [`listener.name.${listener}.ssl.client.auth`]: 'required',
})

test.for([
  ['the inter-broker listener', required('inner')],
  ['the controller listener', required('controller')],
  ['a dedicated controller', { ...required('controller'), ...controllerOnly }],
])('a password is not enough if %s requires mTLS with SASL', async ([, settings]) => {
  const acceptor = await node(1, { ...saslSsl, ...certificate, ...settings })
  const outcome = async (id, keys) => dial(await node(id, { ...saslSsl, ...keys }), acceptor)
  expect(await outcome(4, untrusted)).toMatch(/not from an issuer in the trust store/)
  expect(await outcome(5, stores('other', { usages: ['server'] }))).toBe('linked')
  expect(await outcome(6, stores('other', { usages: ['client'] }))).toBe('linked')
})

test('as in Kafka, ssl.client.auth without a prefix does not apply to SASL_SSL', async () => {
  const acceptor = await node(1, { ...saslSsl, ...certificate, 'ssl.client.auth': 'required' })
  expect(await dial(await node(4, { ...saslSsl, ...untrusted }), acceptor)).toBe('linked')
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
