import { expect, test } from 'vitest'
import { loadConfig } from '../src/server-config.ts'

const map = 'listener.security.protocol.map'
const configOf = overrides => loadConfig({ overrides })
const warningsOf = overrides => configOf(overrides).notices.filter(({ level }) => level === 'warn')
const secured = { listeners: 'SSL://:9092' }

test('each listener has the protocol of the map, or that of its name', () => {
  const config = configOf({
    listeners: 'SSL://:1,in://:2,CONTROLLER://:3',
    [map]: 'In:plaintext, CONTROLLER:SSL',
  })
  expect(Object.fromEntries(config.securityProtocols)).toEqual({
    SSL: 'SSL',
    IN: 'PLAINTEXT',
    CONTROLLER: 'SSL',
  })
  expect(config.interNodePortListenerName).toBe('CONTROLLER')
})

test('a name without an entry is PLAINTEXT with a warning where nothing is secured', () => {
  const overrides = { listeners: 'OUT://:1,CONTROLLER://:2', [map]: 'SSL:SSL,SASL_SSL:SASL_SSL' }
  expect(configOf(overrides).securityProtocols.get('OUT')).toBe('PLAINTEXT')
  expect(warningsOf(overrides)).toMatchObject([{ fields: { listeners: ['OUT'] } }])
})

test.each([
  ['OUT', { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' }],
  ['OUT', { 'initial.scram.credentials': 'SCRAM-SHA-512=[name=admin,password=secret]' }],
  ['OUT', { 'listener.name.out.ssl.keystore.location': 'node.pem' }],
  ['OUT', { 'listener.security.protocol.maps': 'OUT:SASL_SSL' }],
  ['SASL_SLL', {}],
  ['TLS', {}],
])('%s with %j is PLAINTEXT only if the map says so', (name, settings) => {
  const overrides = { listeners: `${name}://:1`, ...settings }
  expect(() => configOf(overrides)).toThrow(`no entry for listener ${name}; add ${name}:PROTOCOL`)
  const { securityProtocols } = configOf({ ...overrides, [map]: `${name}:PLAINTEXT` })
  expect(securityProtocols.get(name)).toBe('PLAINTEXT')
})

test.each([
  ['ssl.keystore.location', ''],
  ['ssl.client.auth', 'none'],
  ['http.ssl.enable', 'false'],
  ['zookeeper.ssl.client.enable', 'false'],
  ['producer.ssl.truststore.location', 'ca.pem'],
  ['confluent.metrics.reporter.sasl.mechanism', 'PLAIN'],
])('%s=%s secures no listener, so it does not require an entry in the map', (key, value) => {
  const { securityProtocols } = configOf({ listeners: 'OUT://:1', [key]: value })
  expect(securityProtocols.get('OUT')).toBe('PLAINTEXT')
})

test.each([
  [/no entry for listener OUT/, { listeners: 'SSL://:1,OUT://:2' }],
  [/no entry for listener CONTROLLER/, { listeners: 'SSL://:1,CONTROLLER://:2' }],
  [/no entry for listener SECURE/, { listeners: 'SECURE://:1', [map]: 'SECUR:SSL' }],
  [/TLS is not one of/, { listeners: 'OUT://:1', [map]: 'OUT:TLS' }],
  [/INNER is not a client listener/, { ...secured, 'inter.broker.listener.name': 'inner' }],
  [
    /both set/,
    { ...secured, 'inter.broker.listener.name': 'SSL', 'security.inter.broker.protocol': 'SSL' },
  ],
  [
    /^principal.builder.class: a.B is a Java class/,
    { ...secured, 'principal.builder.class': 'a.B' },
  ],
])('startup fails: %s', (why, overrides) => {
  expect(() => configOf(overrides)).toThrow(why)
})

test('a secured node serves clients only on configured ports', () => {
  expect([
    configOf({}).interNodePortListenerName,
    configOf(secured).interNodePortListenerName,
  ]).toEqual(['CONTROLLER', null])
  const environment = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:29092,SSL://kafka:29093' }
  expect(loadConfig({ environment }).listeners.map(({ port }) => port)).toEqual([29_092, 29_093])
})

test('TLS keys that apply to no listener are reported', () => {
  const keys = { 'ssl.keystore.location': 'x', 'listener.name.ssl.ssl.client.auth': 'required' }
  const keysIn = overrides => warningsOf(overrides).flatMap(({ fields }) => fields.keys ?? [])
  expect(keysIn(keys)).toEqual(Object.keys(keys))
  expect(keysIn({ ...secured, ...keys, 'listener.name.sll.ssl.client.auth': 'required' })).toEqual([
    'listener.name.sll.ssl.client.auth',
  ])
})
