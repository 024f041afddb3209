import { expect, onTestFinished, test } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { serveHttp } from '../src/http/http-server.ts'

const broker = {
  'node.id': '2',
  'controller.quorum.voters': '1@controller:9093',
  'inter.broker.listener.name': 'INNER',
  'listener.security.protocol.map': 'CLIENT:PLAINTEXT,INNER:PLAINTEXT',
  listeners: 'CLIENT://:9092,INNER://10.0.0.2:9094',
  'advertised.listeners': 'CLIENT://public:9092,INNER://private:9094',
}
const voterAt = (host: string) => ({ 'controller.quorum.voters': `2@${host}:9093` })
const host = '10.0.0.2'

test.for([
  ['a private inter-broker listener', {}, { host }, 'private'],
  [
    'wildcard listeners',
    { listeners: 'CLIENT://:9092,INNER://0.0.0.0:9094' },
    { host: '' },
    'private',
  ],
  ['node.listener', { 'node.listener': ':9093' }, { host: '' }, 'private'],
  ['a voter at the advertised host', voterAt('private'), { host }, 'private'],
  ['a voter at another host', voterAt('other'), { host, extraHost: 'other' }, 'other'],
  ['a wildcard voter', voterAt('0.0.0.0'), { host, extraHost: 'localhost' }, '0.0.0.0'],
  [
    'node.advertised.listener',
    { 'node.advertised.listener': 'nat:9093' },
    { host, extraHost: 'nat' },
    'nat',
  ],
  ['a dedicated controller', { ...voterAt(host), 'process.roles': 'controller' }, { host }, host],
])(
  'the inter-node port is bound where peers connect, with %s',
  ([, settings, bound, advertised]) => {
    const config = loadConfig({ overrides: { ...broker, ...settings } })
    expect(config.nodeListener).toEqual({ ...bound, port: 9093 })
    expect(config.nodeAdvertised).toEqual({ host: advertised, port: 9093 })
    expect(config.notices).toEqual([])
  },
)

test('a node warns if remote peers cannot reach its implicit port', () => {
  const overrides = { ...broker, listeners: 'CLIENT://:9092,INNER://localhost:9094' }
  expect(loadConfig({ overrides }).notices).toMatchObject([
    { level: 'warn', fields: { hint: expect.stringContaining('node.listener') } },
  ])
})

const joined = {
  'node.id': '4',
  'process.roles': 'broker',
  'controller.quorum.bootstrap.servers': 'host1:9093,host2:9093',
  'listener.security.protocol.map': 'OTHER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  listeners: 'OTHER://:9094,PLAINTEXT://:9092,CONTROLLER://:9093',
}
const advertising = (other: string, plaintext: string) => ({
  'advertised.listeners': `OTHER://${other}:9094,PLAINTEXT://${plaintext}:9092`,
})

test.for([
  ['a local listener first', advertising('localhost', 'host4')],
  ['a public listener first', advertising('public', 'host4')],
  [
    'a named listener',
    { ...advertising('host4', 'public'), 'inter.broker.listener.name': 'OTHER' },
  ],
  ['a local inter-broker listener', advertising('host4', 'localhost')],
])('a joined node advertises a host that its peers can reach, with %s', ([, settings]) => {
  const config = loadConfig({ overrides: { ...joined, ...settings } })
  expect(config).toMatchObject({ nodeAdvertised: { host: 'host4', port: 9093 }, notices: [] })
})

test('a node warns if it advertises loopback, but only to remote peers', () => {
  const overrides = { ...joined, ...advertising('localhost', '127.0.0.1') }
  expect(loadConfig({ overrides }).notices).toMatchObject([
    { level: 'warn', fields: { hint: expect.stringContaining('node.advertised.listener') } },
  ])
  overrides['controller.quorum.bootstrap.servers'] = 'localhost:19093,localhost:29093'
  expect(loadConfig({ overrides }).notices).toEqual([])
})

test('a joined node without listener settings advertises localhost, and warns', () => {
  const { listeners: _listeners, ...overrides } = joined
  // It may share a machine with its peers, whose host name need not resolve.
  expect(loadConfig({ overrides })).toMatchObject({
    nodeAdvertised: { host: 'localhost' },
    notices: [{ level: 'warn', fields: { host: 'localhost' } }],
  })
})

test('a single node keeps its stored address, unless ZooKeeper may add peers', () => {
  const overrides = { listeners: joined.listeners, ...advertising('localhost', 'host4') }
  expect(loadConfig({ overrides }).nodeAdvertised.host).toBe('localhost')
  overrides['zookeeper.connect'] = 'zookeeper:2181'
  expect(loadConfig({ overrides }).nodeAdvertised.host).toBe('host4')
})

/** Only the container image has a default for the HTTP address. */
const image = {
  defaults: { 'http.listener': '0.0.0.0:0' },
  environment: { TRIMARAN_CONTAINER: 'true' },
}
const httpOf = overrides => loadConfig({ ...image, overrides }).httpListener

test('the default HTTP address follows the listeners, and an explicit one does not', () => {
  const listeners = 'PLAINTEXT://localhost:9092'
  expect(httpOf({}).host).toBe('0.0.0.0')
  expect(httpOf({ listeners }).host).toBe('127.0.0.1')
  expect(httpOf({ listeners, 'http.listener': '0.0.0.0:0' }).host).toBe('0.0.0.0')
  expect(httpOf({ listeners: `${listeners},OUT://kafka:9094` })).toMatchObject({
    host: 'kafka',
    extraHost: '127.0.0.1',
  })
})

test('a narrowed HTTP port still serves health checks on loopback', async () => {
  const server = await serveHttp({ host: '::1', extraHost: '127.0.0.1', port: 0 }, () => null)
  onTestFinished(() => server.close())
  for (const each of ['[::1]', '127.0.0.1'])
    expect(await (await fetch(`http://${each}:${server.port}/livez`)).text()).toBe('ok\n')
})
