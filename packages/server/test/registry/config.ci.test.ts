import { registryService } from '@trimaran/config/http-services'
import { loadConfig } from '@trimaran/config/server-config'
import { expect, test } from 'vitest'
import { checkExposure } from '../../src/exposure/check.ts'
import { inheritedTlsSettings } from '../../src/http-service/policy.ts'
import { configOf, mutualTls, withProtocol } from './support.ts'

const key = 'schema.registry.listener'
const scram = { ...withProtocol('SASL_PLAINTEXT'), 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' }
const mixed = {
  ...scram,
  listeners: 'OPEN://127.0.0.1:0,CLIENT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'listener.security.protocol.map': 'OPEN:PLAINTEXT,CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'CLIENT',
}

test.for([
  ['', null],
  ['http://:8081', { host: '', port: 8081, hasTls: false }],
  [
    'http://a:1, http://b:2',
    { host: 'a', port: 1, hasTls: false, additional: [{ host: 'b', port: 2 }] },
  ],
  ['HTTPS://[::1]:0/', { host: '::1', port: 0, hasTls: true }],
])('parses the listener %j', ([text, listener]) => {
  expect(configOf({ [key]: text }).registryListener).toEqual(listener)
})

test.for([
  [{ [key]: 'localhost:8081' }, /must be http:/],
  [{ [key]: 'http://localhost' }, /write host:port/],
  [{ [key]: 'http://:0,https://:0' }, /cannot mix/],
  [{ [key]: 'https://:0' }, /listener REGISTRY: /],
  [{ 'schema.registry.topic': 'a b' }, /^schema.registry.topic: /],
  [{ 'schema.registry.topic': '__consumer_offsets' }, /^schema.registry.topic: /],
  [{ 'schema.registry.auth.listener.name': 'controller' }, /client listeners \(CLIENT\)/],
  [{ ...mutualTls, [key]: 'http://:0' }, /requires client certificates/],
  [{ [key]: 'https://:0', 'listener.name.registry.ssl.client.auht': 'required' }, /grant access/],
  [
    {
      ...mutualTls,
      listeners: 'CLIENT://127.0.0.1:0,REGISTRY://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map': 'CLIENT:SSL,REGISTRY:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'listener.name.registry.ssl.client.auth': 'none',
    },
    /rename the Kafka listener/,
  ],
])('rejects invalid settings (%#)', async ([settings, message]) => {
  await expect(async () => checkExposure(configOf(settings))).rejects.toThrow(message)
})

test('a controller-only node warns and serves no registry', () => {
  const { registryListener, notices } = configOf({
    'process.roles': 'controller',
    'controller.quorum.voters': '1@127.0.0.1:1',
    listeners: 'CONTROLLER://127.0.0.1:1',
  })
  expect(registryListener).toBeNull()
  expect(notices).toContainEqual(
    expect.objectContaining({ level: 'warn', fields: { keys: [key] } }),
  )
})

test("schema.registry.topic is in effect for a console's external registry", () => {
  const settings = { [key]: '', 'http.listener': '127.0.0.1:0', 'schema.registry.topic': 'a' }
  const external = { ...settings, 'console.schema.registry.url': 'http://127.0.0.1:1' }
  expect(JSON.stringify(configOf(settings).notices)).toContain('schema.registry.topic')
  expect(JSON.stringify(configOf(external).notices)).not.toContain('schema.registry.topic')
})

test("the registry URLs of Confluent's images are ignored", () => {
  const url = 'http://schema-registry:8081'
  const environment = { KAFKA_SCHEMA_REGISTRY_URL: url, KAFKA_CONFLUENT_SCHEMA_REGISTRY_URL: url }
  const { registryListener, notices } = loadConfig({ environment })
  expect(registryListener).toBeNull()
  expect(notices.map(({ fields }) => fields)).toEqual([
    { key: 'schema.registry.url' },
    { keys: ['confluent.schema.registry.url'] },
  ])
})

test.for([
  ['no security', {}, 'none', [], ['anonymous-access']],
  ['SASL', scram, 'required', ['SCRAM-SHA-256'], ['unencrypted']],
  ['SASL beside an open listener', mixed, 'required', ['SCRAM-SHA-256'], ['unencrypted']],
  [
    'SASL beside a listener that has no supported mechanism',
    {
      ...mixed,
      ...withProtocol('SASL_PLAINTEXT,OPEN:SASL_PLAINTEXT'),
      'listener.name.open.sasl.enabled.mechanisms': 'GSSAPI',
    },
    'required',
    ['SCRAM-SHA-256'],
    ['unencrypted'],
  ],
  [
    'the open listener selected',
    { ...mixed, 'schema.registry.auth.listener.name': 'open' },
    'none',
    [],
    ['anonymous-access'],
  ],
  ['mTLS', { ...mutualTls, [key]: 'https://:0' }, 'required', ['mTLS'], []],
  [
    'mTLS with an override that names no trust store',
    { ...mutualTls, [key]: 'https://:0', 'listener.name.registry.ssl.truststore.type': 'PEM' },
    'required',
    ['mTLS'],
    [],
  ],
  [
    'mTLS and SASL',
    { ...mutualTls, ...scram, ...withProtocol('SASL_SSL') },
    'required',
    ['mTLS', 'SCRAM-SHA-256'],
    [],
  ],
])('the security check reports %s', async ([, settings, authentication, methods, ids]) => {
  const { sockets, findings } = await checkExposure(configOf({ [key]: 'http://:0', ...settings }))
  expect(sockets.at(-1).services).toMatchObject([{ service: 'registry', authentication, methods }])
  const own = findings.filter(({ details }) => details.listener === 'REGISTRY')
  expect(own.map(({ id }) => id)).toEqual(ids)
})

test("the registry's own key store replaces the inherited one as a whole", () => {
  const own = new Map([['listener.name.registry.ssl.keystore.location', 'registry.p12']])
  const inherited = inheritedTlsSettings(
    new Map(Object.entries(mutualTls)),
    'CLIENT',
    own,
    registryService,
  )
  expect([...inherited.keys()].map(name => name.split('registry.ssl.')[1])).toEqual([
    'client.auth',
    'truststore.type',
    'truststore.certificates',
  ])
})
