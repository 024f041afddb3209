import { loadConfig } from '@trimaran/config/server-config'
import { expect, test } from 'vitest'
import { extractRedpandaArguments, translateRedpanda } from '../src/image/redpanda.ts'
import { loadContainerConfig } from '../src/image/start.ts'

/** Any directory without Redpanda's files. */
const root = import.meta.dirname

const translate = (options: string, environment = {}) =>
  translateRedpanda(extractRedpandaArguments(['redpanda', 'start', options]), environment, root)

test('only the start command of Redpanda is recognized', () => {
  expect(extractRedpandaArguments(['/usr/bin/rpk', 'redpanda start', '--smp 1'])).toEqual([
    '--smp',
    '1',
  ])
  for (const command of [[], ['start'], ['rpk', 'topic', 'list'], ['sh', '-c', 'redpanda start']])
    expect(extractRedpandaArguments(command)).toBeNull()
})

test('redpanda start sets listeners and broker settings, and warns about other options', () => {
  const command = translate(`--kafka-addr internal://0.0.0.0 --kafka-addr=external://[::1]:9093
    --advertise-kafka-addr internal://auth-broker:9092,external://localhost:19092 --overprovisioned
    --rpc-addr auth-broker:33146 --seeds auth-broker:33146 --node-id 0 --pandaproxy-addr :8082
    --set redpanda.log_retention_ms=-1 --set=redpanda.enable_sasl=false`)
  const config = loadConfig(command)
  expect(config).toMatchObject({
    nodeId: 0,
    listeners: [
      { name: 'INTERNAL', port: 9092 },
      { name: 'EXTERNAL', host: '::1', port: 9093 },
    ],
    advertised: [
      { host: 'auth-broker', port: 9092 },
      { host: 'localhost', port: 19_092 },
    ],
    nodeListener: { host: '127.0.0.1', port: 33_146 },
  })
  expect(config.properties.get('log.retention.ms')).toBe('-1')
  expect(command.notices[0].fields.options).toEqual(['--overprovisioned', 'enable_sasl'])
})

const proxyApi = '--set pandaproxy.pandaproxy_api'
test.each([
  ['', {}, null],
  [
    '--pandaproxy-addr a://:8082,b://127.0.0.1:18082',
    {},
    'http://0.0.0.0:8082,http://127.0.0.1:18082',
  ],
  ['--pandaproxy-addr a://0.0.0.0:8082,b://localhost:8082', {}, 'http://0.0.0.0:8082'],
  ['--pandaproxy-addr a://broker:8082,b://[::]:8082,c://:8082', {}, 'http://[::]:8082'],
  ['--pandaproxy-addr a://localhost:8082,b://127.0.0.1:8082', {}, 'http://localhost:8082'],
  ['--pandaproxy-addr 8083', {}, 'http://0.0.0.0:8083'],
  ['', { REDPANDA_PANDAPROXY_ADDRESS: 'broker' }, 'http://broker:8082'],
  [`${proxyApi}[0].address=::1 ${proxyApi}[0].port=1`, {}, 'http://[::1]:1'],
  [`${proxyApi}=[{address: a, port: 1}, {"port":2,"address":"b"}]`, {}, 'http://a:1,http://b:2'],
  [`${proxyApi}[0].port=1 --pandaproxy-addr :2`, {}, 'http://0.0.0.0:2'],
])('redpanda start %s with %j serves the REST proxy at %s', (options, environment, urls) => {
  expect(translate(options, environment)).toMatchObject({ proxyUrls: urls, notices: [] })
})

const loadContainer = async (options: string, environment = {}) => {
  const command = { configFile: null, overrides: {}, addScram: [], redpanda: translate(options) }
  const variables = {
    KAFKA_SCHEMA_REGISTRY_LISTENER: '',
    KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
    ...environment,
  }
  return (await loadContainerConfig(command, variables)).config
}
const secured = '--kafka-addr SASL_SSL://0.0.0.0:9092 --pandaproxy-addr 127.0.0.1:0'

test.each([
  [`${proxyApi}[0].name=x`, 'pandaproxy_api[0].name'],
  ['--pandaproxy-addr http://0.0.0.0:8082/', 'takes [NAME://]HOST[:PORT]'],
  ['--pandaproxy-addr :99999', '99999'],
  ['--pandaproxy-addr :9092', 'port 9092 is assigned to another listener'],
  [secured, 'a Kafka listener uses TLS'],
])('redpanda start %s starts without the REST proxy, and warns', async (options, reason) => {
  const { proxyListener, notices } = await loadContainer(options)
  expect(proxyListener).toBeNull()
  expect(JSON.stringify(notices)).toContain(reason)
})

test('the proxy option applies unless KAFKA_REST_PROXY_LISTENER is set', async () => {
  const listenerOf = async (...args) => (await loadContainer(...args)).proxyListener
  const option = '--pandaproxy-addr 127.0.0.1:0'
  expect(await listenerOf(option)).toMatchObject({ host: '127.0.0.1', hasTls: false })
  expect(await listenerOf(option, { KAFKA_REST_PROXY_LISTENER: '' })).toBeNull()
  const https = { KAFKA_REST_PROXY_LISTENER: 'https://:8443' }
  expect(await listenerOf(secured, https)).toMatchObject({ port: 8443, hasTls: true })
})

test('a proxy listener with authentication does not become an open one', () => {
  const option = `${proxyApi}=[{address: a, port: 1, authentication_method: http_basic}]`
  expect(() => translate(option)).toThrow('is a security setting')
})

test.each([
  ['', {}, { port: 9092 }],
  ['--advertise-kafka-addr broker', {}, { host: 'broker', port: 9092 }],
  ['', { REDPANDA_KAFKA_ADDRESS: '0.0.0.0:9094' }, { host: '127.0.0.1', port: 9094 }],
])('redpanda start %s with %j advertises %j', (options, environment, address) => {
  expect(loadConfig(translate(options, environment)).advertised).toMatchObject([address])
})

test.each([
  ['--schema-registry-addr=:8085', {}, 'http://0.0.0.0:8085'],
  [
    '--schema-registry-addr internal://0.0.0.0:8081,external://0.0.0.0:18081',
    {},
    'http://0.0.0.0:8081,http://0.0.0.0:18081',
  ],
  ['', { REDPANDA_SCHEMA_REGISTRY_ADDRESS: '[::1]' }, 'http://[::1]:8081'],
])('redpanda start %s with %j serves the schema registry at %s', (options, environment, urls) => {
  const { properties } = loadConfig({ ...translate(options, environment), environment })
  expect(properties.get('schema.registry.listener')).toBe(urls)
})

test.each([
  ['', 8081],
  ['--set schema_registry.schema_registry_api[0].address=127.0.0.1', null],
])('the default registry port of redpanda start %s is %s', (options, port) => {
  expect(translate(options).defaultRegistryPort).toBe(port)
})
