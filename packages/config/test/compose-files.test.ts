import { hostname } from 'node:os'
import { describe, expect, test } from 'vitest'
import { loadConfig, type ServerConfig } from '../src/server-config.ts'
import type { Environment } from '../src/sources/environment.ts'

/**
 * Tests how the environments of published compose files are read. With Kafka, the images' scripts
 * do that.
 */

const started = (environment: Environment): ServerConfig =>
  loadConfig({ environment: { ...environment, TRIMARAN_CONTAINER: 'true' } })
const own = hostname()

describe('listeners', () => {
  test('default to the advertised listeners if only those are set', () => {
    const { listeners, advertised } = started({
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092',
    })
    expect(listeners).toEqual([
      { name: 'PLAINTEXT', host: '', port: 29092 },
      { name: 'PLAINTEXT_HOST', host: '', port: 9092 },
    ])
    expect(advertised.map(({ host, port }) => `${host}:${port}`)).toEqual([
      'broker:29092',
      'localhost:9092',
    ])
  })

  test.each(['_{HOSTNAME_COMMAND}', '$HOST_IP', '${IP:-x}', '<your ip>', 'your.host.name'])(
    'never advertise the placeholder %s',
    placeholder => {
      const list = `A://${placeholder}:9092,B://[::1]:9094`
      const listed = started({
        KAFKA_ADVERTISED_LISTENERS: list,
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'A:PLAINTEXT,B:PLAINTEXT',
      })
      expect(listed.advertised.map(({ host }) => host)).toEqual([own, '::1'])
      expect(listed.notices).toMatchObject([{ level: 'warn', fields: { placeholder } }])
      const named = started({ KAFKA_ADVERTISED_HOST_NAME: placeholder })
      expect(named.advertised).toMatchObject([{ host: 'localhost' }])
    },
  )

  test('include 9092, which 0.1.0 listened on, if that port is free', () => {
    const { listeners } = started({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:19092' })
    expect(listeners).toEqual([
      { name: 'PLAINTEXT', host: '', port: 19092 },
      { name: 'PLAINTEXT', host: '', port: 9092, isDefaultPort: true },
    ])
  })

  test("use Kafka's default with Bitnami's variables, and a mounted file takes precedence", () => {
    const bitnami = started({ KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:19092' })
    expect(bitnami.listeners).toEqual([{ name: 'PLAINTEXT', host: '', port: 9092 }])
    const mounted = loadConfig({
      file: 'listeners=PLAINTEXT://:7000',
      environment: { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:19092' },
    })
    expect(mounted.listeners).toEqual([{ name: 'PLAINTEXT', host: '', port: 7000 }])
  })

  test("advertised without a host use the machine's host name", () => {
    const config = started({
      KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'elsewhere:9093,other:9093',
    })
    expect(config.advertised).toEqual([{ name: 'PLAINTEXT', host: own, port: 9092 }])
    expect(config.nodeAdvertised).toEqual({ host: own, port: 9093 })
  })

  test('need not all be advertised', () => {
    const { listeners, advertised } = started({
      KAFKA_LISTENERS: 'PLAINTEXT://:9092,LOCAL://127.0.0.1:9094',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://broker:9092',
    })
    expect(listeners).toHaveLength(2)
    expect(advertised).toHaveLength(1)
  })
})

test('the number of voters sets no replication factor, which would count as a choice', () => {
  const factor = (voters: string): string | undefined =>
    started({
      KAFKA_CFG_NODE_ID: '0',
      KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: voters,
    }).properties.get('offsets.topic.replication.factor')
  expect(factor('0@localhost:9093')).toBeUndefined()
  expect(factor('0@a:9093,1@b:9093,2@c:9093')).toBeUndefined()
})

test('initial voters can come from the format arguments', () => {
  const config = started({
    KAFKA_NODE_ID: '2',
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'a:9093,b:9093',
    STORAGE_FORMAT_ARGS:
      '--initial-controllers 1@a:9093:HuwpaoxFHE2B-Yj6GvZ1Tw,2@b:9093:3F8JcoXA2wdo2wrJ8PZUQQ',
  })
  expect(config).toMatchObject({
    voters: [
      { nodeId: 1, host: 'a', port: 9093 },
      { nodeId: 2, host: 'b', port: 9093 },
    ],
    bootstrapServers: [],
  })
})

test('a cluster id may be padded base64', () => {
  expect(started({ CLUSTER_ID: 'u7Qm3vXcSZ2kD0pYt1WbNg==' }).clusterId).toBe(
    'u7Qm3vXcSZ2kD0pYt1WbNg==',
  )
  expect(() => started({ CLUSTER_ID: 'two words' })).toThrow("'two words' is not valid")
})

describe('topics to create', () => {
  const topics = (text: string, separator?: string): ServerConfig['initialTopics'] =>
    started({ KAFKA_CREATE_TOPICS: text, KAFKA_CREATE_TOPICS_SEPARATOR: separator }).initialTopics

  test('leave an omitted replication factor to the cluster', () => {
    expect(topics('a:4')).toMatchObject([{ partitionCount: 4, replicationFactor: -1 }])
  })

  test('accept a policy followed by configs, as the image passes them', () => {
    expect(
      topics('a:4:1:delete --config=retention.ms=60000 --config segment.bytes=2048, b:1:3:compact'),
    ).toEqual([
      {
        name: 'a',
        partitionCount: 4,
        replicationFactor: 1,
        configs: [
          { name: 'cleanup.policy', value: 'delete' },
          { name: 'retention.ms', value: '60000' },
          { name: 'segment.bytes', value: '2048' },
        ],
      },
      {
        name: 'b',
        partitionCount: 1,
        replicationFactor: 3,
        configs: [{ name: 'cleanup.policy', value: 'compact' }],
      },
    ])
    expect(topics('c:2:1:--config=cleanup.policy=compact,delete', ';')[0]?.configs).toEqual([
      { name: 'cleanup.policy', value: 'compact,delete' },
    ])
    expect(topics('d')).toEqual([
      { name: 'd', partitionCount: 1, replicationFactor: -1, configs: [] },
    ])
  })

  test.each(['a:4:1:delete --partitions 3', 'a:none:1', ':1:1', 'a:1:1:delete --config=x --force'])(
    'are rejected with a clear message: %s',
    text => {
      expect(() => topics(text)).toThrow('KAFKA_CREATE_TOPICS')
    },
  )
})

describe('variables as editors save them', () => {
  test('are stripped of the byte-order mark, carriage returns, whitespace and quotes', () => {
    const config = started({
      '\uFEFFKAFKA_NODE_ID': '3\r',
      KAFKA_PROCESS_ROLES: '"broker,controller"',
      KAFKA_CONTROLLER_QUORUM_VOTERS: "\t'3@kafka:9093' \r",
      CLUSTER_ID: '"4L6g3nShT-eMCtK--X86sw"',
    })
    expect(config.nodeId).toBe(3)
    expect(config.voters).toEqual([{ nodeId: 3, host: 'kafka', port: 9093 }])
    expect(config.clusterId).toBe('4L6g3nShT-eMCtK--X86sw')
    expect(config.notices).toEqual([
      {
        level: 'info',
        message: 'removed surrounding quotes from environment variables',
        fields: { names: ['KAFKA_PROCESS_ROLES', 'KAFKA_CONTROLLER_QUORUM_VOTERS', 'CLUSTER_ID'] },
      },
    ])
  })

  test('that are empty are not set', () => {
    expect(started({ KAFKA_LISTENERS: '' }).listeners).toEqual([
      { name: 'PLAINTEXT', host: '', port: 9092 },
    ])
  })
})

describe('defaults of an image', () => {
  const defaults = { 'log.dirs': '/image', 'http.listener': ':8080' }

  test('are overridden by every other source', () => {
    expect(loadConfig({ defaults }).dataDirectory).toBe('/image')
    expect(loadConfig({ defaults, file: 'log.dirs=/file' }).dataDirectory).toBe('/file')
    const environment = { KAFKA_LOG_DIRS: '' }
    expect(loadConfig({ defaults, environment }).dataDirectory).toBe('/image')
  })

  test('are overridden by the legacy name of a key', () => {
    expect(loadConfig({ defaults, file: 'log.dir=/older' }).dataDirectory).toBe('/older')
    const environment = { KAFKA_LOG_DIR: '/older' }
    expect(loadConfig({ defaults, environment }).dataDirectory).toBe('/older')
  })
})

describe('ZooKeeper-mode configurations', () => {
  const zookeeper = { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' }

  test('of a single broker bootstrap a quorum on a port that no client uses', () => {
    const config = started({
      ...zookeeper,
      KAFKA_BROKER_ID: '1',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9093',
    })
    expect(config.voters.map(({ nodeId }) => nodeId)).toEqual([1])
    expect(config.nodeListener.port).toBe(10_093)
    expect(config.notices).toEqual([])
  })

  test.each([
    { KAFKA_BROKER_ID: '2' },
    { KAFKA_BROKER_ID: '1', KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3' },
    { KAFKA_CFG_MIN_INSYNC_REPLICAS: '2' },
  ])('of several brokers suggest the voters setting that replaces ZooKeeper: %j', environment => {
    expect(started({ ...zookeeper, ...environment }).discovery?.suggestedVotersSetting).toMatch(
      /^KAFKA_CONTROLLER_QUORUM_VOTERS=1@[^,]+:9193,2@[^,]+:9193,3@[^,]+:9193$/,
    )
  })

  const two = {
    KAFKA_ADVERTISED_LISTENERS: 'OUTSIDE://localhost:9092,INSIDE://kafka:19092',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'INSIDE',
  }
  test.each([
    [two, 'INSIDE', 'kafka:19092'],
    [{ KAFKA_ADVERTISED_HOST_NAME: 'kafka' }, 'PLAINTEXT', 'kafka:9092'],
    [{}, 'PLAINTEXT', `${own}:9092`],
    [{ ...two, KAFKA_NODE_LISTENER: 'kafka:9193' }, undefined, 'kafka:9193'],
  ])(
    'with %j route inter-node connections to the listener %s, at %s',
    (environment, name, address) => {
      const { sharedListener, nodeAdvertised } = started({
        ...zookeeper,
        ...environment,
      }).discovery!
      expect(sharedListener?.name).toBe(name)
      expect(`${nodeAdvertised.host}:${nodeAdvertised.port}`).toBe(address)
    },
  )

  test('that have the voters setting form one cluster', () => {
    const config = started({
      ...zookeeper,
      KAFKA_BROKER_ID: '2',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:9193,2@b:9193,3@c:9193',
    })
    expect(config.voters).toHaveLength(3)
    expect(config.nodeListener.port).toBe(9193)
  })
})

test("Bitnami's KAFKA_INITIAL_CONTROLLERS sets the initial voters", () => {
  const directory = 'A'.repeat(22)
  const { voters, notices } = started({
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'a:9093,b:9093',
    KAFKA_INITIAL_CONTROLLERS: `0@a:9093:${directory}, 1@b:9093:${directory}`,
  })
  expect(voters.map(({ nodeId, host }) => `${nodeId}@${host}`)).toEqual(['0@a', '1@b'])
  expect(notices).toEqual([])
})
