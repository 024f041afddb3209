/** Listener settings that the name of an authentication method does not show. */
import { createCertificateAuthority } from '@trimaran/security/test-certificates'
import { afterEach, expect, test, vi } from 'vitest'
import { closePeers } from '@trimaran/test-support/transport/peers'
import {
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
