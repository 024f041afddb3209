import { LogLevels } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestClient, TestConnection } from '@trimaran/test-support/broker/client'
import { loadConfig } from '../../config/src/server-config.ts'
import { Nodes } from './support/nodes.ts'

const [set, unset, append] = [0, 1, 2]
const { NONE, INVALID_CONFIG, INVALID_REQUEST, CLUSTER_AUTHORIZATION_FAILED } = errorCodes
const overrides = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
  'initial.acls': 'allow User:alice AlterConfigs Cluster; allow User:alice Read Topic:orders',
}

async function start(level = 'info', voters = [1]) {
  const nodes = new Nodes()
  nodes.logLevels = new LogLevels(level)
  const { properties, initialSecurity } = loadConfig({ overrides })
  const more = { properties, initialSecurity, controllerListenerName: 'CONTROLLER' }
  const node = nodes.start(1, voters, more)
  await nodes.run(voters.length === 1 ? 1500 : 0)
  const connect = (user, listenerName = 'PLAINTEXT') => {
    const principal = `User:${user}`
    const client = new TestClient(
      node,
      Object.assign(new TestConnection(), { principal, listenerName }),
    )
    const call = async (api, version, request) => {
      const response = client.call(api, version, request)
      await nodes.run(10)
      return response
    }
    const describe = async (resourceName = '1') => {
      const resources = [{ resourceType: 8, resourceName, configurationKeys: null }]
      return (await call(apis.describeConfigs, 4, { resources })).results[0]
    }
    const alter = async (changes, { resourceName = '1', validateOnly = false } = {}) => {
      const configs = changes.map(([name, value, configOperation = set]) => ({
        name,
        value,
        configOperation,
      }))
      const request = { resources: [{ resourceType: 8, resourceName, configs }], validateOnly }
      return (await call(apis.incrementalAlterConfigs, 1, request)).responses[0]
    }
    const levelOf = async name => (await describe()).configs.find(each => each.name === name).value
    return { call, describe, alter, levelOf }
  }
  const logged = phrase => nodes.logged.filter(each => each.phrase === phrase)
  return { nodes, connect, logged, ...connect('admin') }
}

test('a logger follows root until it is set, and again after DELETE', async () => {
  const { describe, alter, levelOf } = await start()
  expect((await describe()).configs[0]).toMatchObject({
    name: 'root',
    value: 'INFO',
    configSource: 6,
    configType: 0,
    readOnly: false,
  })
  await alter([['kafka.authorizer.logger', 'TRACE']])
  await alter([['root', 'WARN']])
  await alter([['root', 'ERROR']], { validateOnly: true })
  expect([await levelOf('trimaran.authorizer'), await levelOf('trimaran.log')]).toEqual([
    'TRACE',
    'WARN',
  ])
  await alter([['trimaran.authorizer', null, unset]])
  expect(await levelOf('kafka.authorizer.logger')).toBe('WARN')
})

test('invalid requests get the errors of Kafka 4.4, and change nothing', async () => {
  const { call, describe, alter, levelOf } = await start()
  for (const [change, errorCode, message] of [
    [['nope', 'INFO'], INVALID_CONFIG, 'Logger nope does not exist!'],
    [['constructor', null, unset], INVALID_CONFIG, 'Logger constructor does not exist!'],
    [['root', 'debug'], INVALID_CONFIG, 'Valid log levels are DEBUG, ERROR, FATAL, INFO, TRACE'],
    [['root', 'OFF'], INVALID_CONFIG, 'not a supported log level'],
    [['root', null], INVALID_REQUEST, 'Null value not supported'],
    [['root', null, unset], INVALID_REQUEST, 'Removing the log level of the root logger'],
    [['root', 'INFO', append], INVALID_REQUEST, 'APPEND operation is not allowed'],
    [['kafka.log', 'WARN'], INVALID_CONFIG, 'are the same logger'],
  ])
    expect(await alter([['trimaran.log', 'TRACE'], change])).toMatchObject({
      errorCode,
      errorMessage: expect.stringContaining(message),
    })
  for (const resourceName of ['2', '', 'x']) {
    expect((await describe(resourceName)).errorCode).toBe(INVALID_REQUEST)
    expect((await alter([['root', 'TRACE']], { resourceName })).errorCode).toBe(INVALID_REQUEST)
  }
  const configs = [{ name: 'root', value: 'TRACE' }]
  const resources = [{ resourceType: 8, resourceName: '1', configs }]
  expect((await call(apis.alterConfigs, 2, { resources })).responses).toMatchObject([
    { errorCode: INVALID_REQUEST, errorMessage: 'Unknown resource type 8' },
  ])
  expect(await levelOf('trimaran.log')).toBe('INFO')
  const listed = await call(apis.listConfigResources, 1, { resourceTypes: [8] })
  expect(listed.configResources).toEqual([{ resourceType: 8, resourceName: '1' }])
})

test('a change needs ALTER_CONFIGS, or CLUSTER_ACTION on a controller listener', async () => {
  const { connect } = await start()
  const outcome = async (...client) =>
    (await connect(...client).alter([['root', 'WARN']])).errorCode
  expect(await outcome('bob')).toBe(CLUSTER_AUTHORIZATION_FAILED)
  expect((await connect('bob').describe()).errorCode).toBe(CLUSTER_AUTHORIZATION_FAILED)
  expect(await outcome('alice')).toBe(NONE)
  expect(await outcome('alice', 'CONTROLLER')).toBe(CLUSTER_AUTHORIZATION_FAILED)
  expect(await outcome('admin', 'CONTROLLER')).toBe(NONE)
})

test('a node that has never found a quorum can change its level', async () => {
  const { nodes, connect } = await start('info', [1, 2, 3])
  await connect('admin', 'CONTROLLER').alter([['trimaran.quorum', 'DEBUG']])
  expect(nodes.logLevels.levelOf('quorum')).toBe('debug')
})

test('an open connection is logged although its permission was cached', async () => {
  const { nodes, connect, alter, logged } = await start()
  await nodes.createTopic(1, 'orders')
  const alice = connect('alice')
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }]
  const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: 'orders', partitions }] }
  await alice.call(apis.fetch, 11, request)
  await alter([['kafka.authorizer.logger', 'DEBUG']])
  await alice.call(apis.fetch, 11, request)
  expect(logged('operation allowed')).toMatchObject([{ principal: 'User:alice', api: 'Fetch' }])
})

test('requests are logged only if their own logger is lowered', async () => {
  const { alter, describe, logged } = await start('trace')
  await describe()
  expect(logged('request completed')).toEqual([])
  await alter([['kafka.request.logger', 'DEBUG']])
  await describe()
  expect(logged('request completed').at(-1)).toMatchObject({
    api: 'DescribeConfigs',
    apiVersion: 4,
    principal: 'User:admin',
  })
})

test('one component can log on a silent node, and each change is audited', async () => {
  const { nodes, alter, levelOf, logged } = await start('silent')
  expect(await levelOf('root')).toBe('OFF')
  await alter([['state.change.logger', 'INFO']])
  await nodes.createTopic(1, 'orders')
  expect(nodes.logged).toEqual([])
  const node = nodes.running.get(1)
  for (const kind of ['partition.offline', 'node.paused'])
    node.journal.emit({ kind, about: {}, facts: {} })
  expect(nodes.logged.map(each => each.phrase)).toEqual(['partitions have no leader'])
  await alter([['root', 'INFO']])
  await alter([['root', 'FATAL']])
  expect(logged('log levels changed').map(each => each.changes)).toEqual([
    [{ name: 'root', before: 'OFF', value: 'INFO' }],
    [{ name: 'root', before: 'INFO', value: 'FATAL' }],
  ])
})
