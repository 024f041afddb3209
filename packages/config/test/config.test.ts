import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { type ConfigSources, loadConfig } from '../src/server-config.ts'
import { formatOrVerifyDirectory } from '../src/directories/data-directory.ts'
import { readEnvironment } from '../src/sources/environment.ts'
import { parseProperties } from '../src/sources/properties-file.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const load = (settings: Record<string, string>): ReturnType<typeof loadConfig> =>
  loadConfig({ overrides: settings })
const three = 'controller.quorum.voters'
const voters = '1@node1:9093,2@node2:9093,3@node3:9093'

describe('a properties file', () => {
  test.each([
    ['a=b', 'a', 'b'],
    ['  a  =  b\t', 'a', 'b'],
    ['a:b', 'a', 'b'],
    ['a b c', 'a', 'b c'],
    ['a', 'a', ''],
    ['a=', 'a', ''],
    ['a==b', 'a', '=b'],
    ['path=C:\\\\logs', 'path', 'C:\\logs'],
    ['a=one,\\\n   two', 'a', 'one,two'],
    ['a\\ key=b', 'a key', 'b'],
    ['a=\\u00e9t\\u00e9', 'a', 'été'],
    ['a=1\r\na=2', 'a', '2'],
    ['\u00a0 a\u00a0=\u00a0b', 'a', 'b'],
    ['listeners=PLAINTEXT://:9092', 'listeners', 'PLAINTEXT://:9092'],
  ])('%j', (text, key, value) => {
    expect(parseProperties(text).get(key)).toBe(value)
  })

  test('an invalid Unicode escape is rejected as in Java, without quoting the value', () => {
    expect(() => parseProperties('# C:\\users\na=\\\\u\nb=pass\\under', 'f')).toThrow(
      /^f, line 3: \\u must be followed by four hexadecimal digits; write a literal backslash as ..$/,
    )
  })

  test('comments and blank lines are ignored', () => {
    expect([...parseProperties('# a=b\n! c=d\n\n   \n  # e\nf=g # not a comment')]).toEqual([
      ['f', 'g # not a comment'],
    ])
  })
})

describe('the environment', () => {
  const keys = (environment: Record<string, string>): Record<string, string> =>
    Object.fromEntries(readEnvironment(environment).properties)

  test('KAFKA_ and KAFKA_CFG_ names are keys', () => {
    expect(
      keys({
        KAFKA_LOG_DIRS: '/data',
        KAFKA_CFG_NODE_ID: '2',
        KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN',
        KAFKA_LISTENER_NAME_SASL__PLAINTEXT_X: 'y',
        PATH: '/bin',
      }),
    ).toEqual({
      'log.dirs': '/data',
      'node.id': '2',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.x': 'y',
    })
  })

  test('variables for the JVM, the image or Kubernetes are not keys', () => {
    expect(
      keys({
        KAFKA_HEAP_OPTS: '-Xmx1G',
        KAFKA_OPTS: '',
        KAFKA_JMX_PORT: '9999',
        KAFKA_LOG4J_ROOT_LOGLEVEL: 'INFO',
        KAFKA_PORT: 'tcp://10.0.0.1:9092',
        KAFKA_PORT_9092_TCP: 'tcp://10.0.0.1:9092',
        KAFKA_SERVICE_HOST: '10.0.0.1',
        KAFKA_ENABLE_KRAFT: 'yes',
        KAFKA_KRAFT_CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk',
      }),
    ).toEqual({})
  })

  test.each(['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'])(
    '%s is the cluster id',
    name => {
      expect(loadConfig({ environment: { [name]: 'MkU3OEVBNTcwNTJENDM2Qg' } }).clusterId).toBe(
        'MkU3OEVBNTcwNTJENDM2Qg',
      )
    },
  )

  test('the environment overrides the file, and command-line overrides take precedence over both', () => {
    const sources: ConfigSources = {
      file: 'num.partitions=1\nmin.insync.replicas=1\ndefault.replication.factor=1',
      environment: { KAFKA_MIN_INSYNC_REPLICAS: '2', KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: '2' },
      overrides: { 'default.replication.factor': '3' },
    }
    const { properties } = loadConfig(sources)
    expect(
      ['num.partitions', 'min.insync.replicas', 'default.replication.factor'].map(key =>
        properties.get(key),
      ),
    ).toEqual(['1', '2', '3'])
  })
})

describe('a node', () => {
  test('without any configuration is a single-node cluster on the default ports', () => {
    const config = loadConfig({})
    expect(config).toMatchObject({
      nodeId: 1,
      roles: { broker: true, controller: true },
      clusterId: null,
      voters: [{ nodeId: 1, host: 'localhost', port: 9093 }],
      listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }],
      advertised: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }],
      nodeListener: { host: 'localhost', port: 9093 },
      notices: [],
    })
  })

  test('that runs alone binds the inter-node port only to its client address', () => {
    const local = 'PLAINTEXT://127.0.0.1:9092'
    expect(load({ listeners: local }).nodeListener).toEqual({ host: '127.0.0.1', port: 9093 })
    const both = load({ listeners: `${local},OUTSIDE://:9094` })
    expect(both.nodeListener).toEqual({ host: '127.0.0.1', port: 9093 })
  })

  test('of a compose file for the apache/kafka image starts as written', () => {
    const config = loadConfig({
      environment: {
        KAFKA_NODE_ID: '2',
        KAFKA_PROCESS_ROLES: 'broker,controller',
        KAFKA_LISTENERS: 'INTERNAL://:29092,EXTERNAL://:9092,CONTROLLER://:9093',
        KAFKA_ADVERTISED_LISTENERS: 'INTERNAL://node2:29092,EXTERNAL://localhost:19092',
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
          'CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT',
        KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
        KAFKA_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
        KAFKA_CONTROLLER_QUORUM_VOTERS: voters,
        KAFKA_LOG_DIRS: '/tmp/kraft-combined-logs',
      },
    })
    expect(config).toMatchObject({
      nodeId: 2,
      roles: { broker: true, controller: true },
      listeners: [
        { name: 'INTERNAL', port: 29092 },
        { name: 'EXTERNAL', port: 9092 },
      ],
      advertised: [
        { name: 'INTERNAL', host: 'node2', port: 29092 },
        { name: 'EXTERNAL', host: 'localhost', port: 19092 },
      ],
      nodeListener: { host: '', port: 9093 },
      nodeAdvertised: { host: 'node2', port: 9093 },
      metadataDirectory: '/tmp/kraft-combined-logs/quorum',
      notices: [],
    })
  })

  test('with the role controller alone has no listener for clients', () => {
    const config = load({
      'process.roles': 'controller',
      'node.id': '1',
      [three]: voters,
      listeners: 'CONTROLLER://:9093',
    })
    expect(config.listeners).toEqual([])
    expect(config.roles).toEqual({ broker: false, controller: true })
  })

  test('with only the broker role is not a voter, but still accepts inter-node connections', () => {
    const config = load({
      'process.roles': 'broker',
      'node.id': '4',
      [three]: voters,
      listeners: 'PLAINTEXT://node4:9092',
    })
    expect(config.roles).toEqual({ broker: true, controller: false })
    expect(config.nodeListener).toEqual({ host: 'node4', port: 9093 })
    expect(config.nodeAdvertised).toEqual({ host: 'node4', port: 9093 })
  })

  test('passes on known keys only', () => {
    const { properties } = load({
      'compressed.batches.inspect': 'false',
      'num.partitions': '3',
      'my.plugin.setting': 'on',
    })
    expect(properties.get('compressed.batches.inspect')).toBe('false')
    expect(properties.get('num.partitions')).toBe('3')
    expect(properties.has('my.plugin.setting')).toBe(false)
  })

  test('uses the default for a limit whose value is empty', () => {
    expect(load({ 'max.connections': '' }).limits).toEqual(load({}).limits)
  })

  test('accepts voter ids up to the maximum node id', () => {
    const text = '2147483647@node1:9093'
    const config = load({ 'node.id': '2147483647', 'controller.quorum.voters': text })
    expect(config.voters).toEqual([{ nodeId: 2_147_483_647, host: 'node1', port: 9093 }])
  })

  test('warns about quotes, which are part of the value', () => {
    expect(() => load({ 'num.partitions': '"3"' })).toThrow(/num\.partitions.*without the quotes/)
    expect(load({ 'log.dirs': '"/data"' }).notices).toContainEqual({
      level: 'warn',
      message: 'configuration value is quoted; the quotes are treated as part of the value',
      fields: { key: 'log.dirs' },
    })
  })

  test('derives the cluster id from the voters, the same on every node', () => {
    const one = load({ 'node.id': '1', [three]: voters }).clusterId
    const other = load({
      'node.id': '3',
      [three]: '3@node3:9093,1@node1:9093, 2@node2:9093',
    }).clusterId
    expect(one).toMatch(/^[A-Za-z0-9_-]{22}$/)
    expect(other).toBe(one)
    expect(load({ 'node.id': '1', [three]: '1@node1:9093' }).clusterId).not.toBe(one)
  })

  test('with a ZooKeeper-mode file reports its servers, chroot, and the keys without effect', () => {
    const { discovery, notices } = loadConfig({
      file: 'zookeeper.connect=a:2182, b,[::1]:2183/apps/kafka/\nzookeeper.connection.timeout.ms=6000\nzookeeper.set.acl=false',
    })
    expect(discovery?.ensemble).toEqual({
      usesTls: false,
      servers: [
        { host: 'a', port: 2182 },
        { host: 'b', port: 2181 },
        { host: '::1', port: 2183 },
      ],
      chroot: '/apps/kafka',
    })
    expect(notices).toMatchObject([{ level: 'info', fields: { ignored: ['zookeeper.set.acl'] } }])
  })

  test.each(['a:port', 'a:70000', '/kafka'])('with zookeeper.connect=%s gets a warning', text => {
    const { discovery, notices } = load({ 'zookeeper.connect': text })
    expect(discovery?.ensemble).toBeNull()
    expect(notices).toMatchObject([
      { level: 'warn', fields: { hint: expect.stringContaining(text) } },
    ])
  })

  test.each([
    'zookeeper.connect=localhost:2181\ncontroller.quorum.bootstrap.servers=node1:9193',
    'zookeeper.connect=\nzookeeper.connection.timeout.ms=18000',
  ])('is not described as a single-node cluster if it has %j', settings => {
    const { notices } = loadConfig({
      file: `broker.id=2\nadvertised.listeners=PLAINTEXT://node2:9092\n${settings}`,
    })
    const hint = 'these keys can be removed'
    expect(notices).toMatchObject([{ level: 'info', fields: { hint } }])
  })

  test('accepts the legacy keys for the advertised address', () => {
    const config = load({
      'advertised.host.name': '192.168.1.5',
      'advertised.port': '19092',
      port: '9095',
    })
    expect(config.listeners[0]?.port).toBe(9095)
    expect(config.advertised).toEqual([{ name: 'PLAINTEXT', host: '192.168.1.5', port: 19092 }])
  })

  test('treats a single bootstrap server as its own quorum', () => {
    const config = load({
      'node.id': '1',
      'process.roles': 'broker,controller',
      'controller.quorum.bootstrap.servers': 'localhost:9093',
    })
    expect(config.voters).toEqual([{ nodeId: 1, host: 'localhost', port: 9093 }])
    expect(config.bootstrapServers).toEqual([])
  })

  const controller = { 'node.id': '4', 'process.roles': 'broker,controller' }
  const servers = 'controller.quorum.bootstrap.servers'

  test.each([
    [{ [servers]: 'a:9093,b:9093' }, ['a', 'b']],
    [{ [servers]: 'a:9094' }, ['a']],
    [{ [servers]: 'a:9093', 'node.advertised.listener': 'd:9093' }, ['a']],
    [
      { [servers]: 'a:9093', 'advertised.listeners': 'PLAINTEXT://d:9092,CONTROLLER://d:9093' },
      ['a'],
    ],
    [{ [servers]: 'a:9093', listeners: 'PLAINTEXT://:9092,CONTROLLER://d:9093' }, ['a']],
    [{ [servers]: 'a:9093', 'process.roles': 'broker' }, ['a']],
  ])('joins the quorum of %j', (settings, hosts) => {
    const config = load({ ...controller, ...settings })
    expect(config.voters).toEqual([])
    expect(config.bootstrapServers.map(({ host }) => host)).toEqual(hosts)
    expect(config.clusterId).toBe(null)
  })

  test.each([
    [{ [servers]: 'a:9093' }],
    [{ [servers]: 'a:9093', 'process.roles': '' }],
    [{ [servers]: 'a:9093', 'advertised.listeners': 'PLAINTEXT://a:9092,CONTROLLER://a:9093' }],
    [{ [servers]: 'localhost:9093', listeners: 'PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093' }],
  ])('bootstraps its own quorum with %j', settings => {
    const config = load({ ...controller, ...settings })
    expect(config.bootstrapServers).toEqual([])
    expect(config.voters.map(({ nodeId }) => nodeId)).toEqual([4])
  })
})

test.each([
  ['log.retention.check.intervalms', 'log.retention.check.interval.ms'],
  ['delete.retention.ms', 'log.cleaner.delete.retention.ms'],
  ['num.partition', 'num.partitions'],
  ['retention.ms', 'log.retention.ms'],
  ['http.listner', 'http.listener'],
  ['controller.quorum.voter', 'controller.quorum.voters'],
])('the unknown key %s gets the suggestion %s', (key, meant) => {
  const { notices } = load({ [key]: '1' })
  expect(notices).toEqual([
    {
      level: 'warn',
      message: 'unknown configuration key ignored',
      fields: { key, didYouMean: meant },
    },
  ])
})

test('an unknown key that resembles no known one gets no suggestion', () => {
  expect(load({ 'my.own.plugin.setting': '1' }).notices[0]?.fields).toEqual({
    key: 'my.own.plugin.setting',
  })
})

test.each<[Record<string, string>, RegExp]>([
  [{ 'num.partitions': 'three' }, /num\.partitions/],
  [{ 'num.partitions': '0' }, /num\.partitions.*>=1/],
  [{ 'auto.create.topics.enable': 'maybe' }, /true or false/],
  [{ 'node.id': '1', 'broker.id': '2' }, /keep one of them/],
  [{ 'node.id': '-7' }, /node\.id/],
  [{ 'process.roles': 'zookeeper' }, /must be one of: broker, controller/],
  [{ 'process.roles': 'broker' }, /controller\.quorum\.voters/],
  [{ 'node.id': '9', 'process.roles': 'controller', [three]: voters }, /add 9@host:port/],
  [{ 'node.id': '1', 'process.roles': 'broker', [three]: voters }, /process\.roles/],
  [{ [three]: 'node1:9093' }, /id@host:port/],
  [{ [three]: '1@a:1,1@b:2' }, /duplicate node id/],
  [{ [three]: '2147483648@a:1' }, /is not a voter/],
  [{ listeners: 'PLAINTEXT:9092' }, /NAME:\/\/host:port/],
  [{ listeners: 'PLAINTEXT://:9092,PLAINTEXT://:9093' }, /twice/],
  [{ listeners: 'CONTROLLER://:9093' }, /no client listener is configured/],
  [{ 'advertised.listeners': 'PLAINTEXT://0.0.0.0:9092' }, /cannot connect to '0\.0\.0\.0'/],
  [
    { listeners: 'A://:1', 'advertised.listeners': 'B://host:1' },
    /does not include any.*add A:\/\/host/,
  ],
  [
    {
      listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      'controller.listener.names': '',
      [three]: voters,
    },
    /controller\.listener\.names is empty; set controller\.listener\.names=CONTROLLER/,
  ],
  [
    { listeners: 'PLAINTEXT://:9092,RAFT://:9093', [three]: voters },
    /does not include it; set .*=RAFT/,
  ],
  [{ 'node.listener': 'localhost:9092' }, /give node\.listener another port/],
  [{ 'advertised.port': 'kafka' }, /advertised\.port: 'kafka' is not a port/],
  [{ 'log.dirs': '' }, /log\.dirs is empty/],
  [{ 'log.dirs': '/a,/a/b' }, /a[/\\]b is inside/],
  [{ 'authorizer.class.name': 'org.example.Authorizer' }, /Java class/],
  [{ 'log.level': 'loud' }, /not one of/],
  [{ 'log.format': 'xml' }, /not one of json, text/],
  [{ 'controller.quorum.bootstrap.servers': 'a:1,b' }, /is not an address/],
  [
    {
      'node.id': '4',
      'process.roles': 'controller',
      'controller.quorum.voters': '1@a:9093,2@b:9093,3@c:9093',
    },
    /controller\.quorum\.bootstrap\.servers/,
  ],
])('%j is rejected with a helpful message', (settings, words) => {
  expect(() => load(settings)).toThrow(
    expect.objectContaining({
      code: 'BAD_CONFIG',
      message: expect.stringMatching(words) as unknown,
    }),
  )
})

describe('a data directory', () => {
  const scratch = scratchDirectory()
  const prng = new Prng(1)

  test("is claimed once, in Kafka's format, and recognized afterwards", () => {
    const directory = join(scratch, 'one')
    const first = formatOrVerifyDirectory(directory, { clusterId: null, nodeId: 3 }, prng)
    expect(readFileSync(join(directory, 'meta.properties'), 'utf8').split('\n')).toEqual([
      '#',
      'version=1',
      `cluster.id=${first.clusterId}`,
      'node.id=3',
      `directory.id=${first.directoryId}`,
      '',
    ])
    expect(
      formatOrVerifyDirectory(directory, { clusterId: first.clusterId, nodeId: 3 }, prng),
    ).toEqual(first)
    expect(formatOrVerifyDirectory(directory, { clusterId: null, nodeId: 3 }, prng)).toEqual(first)
  })

  test('of another node or cluster is rejected (F14)', () => {
    const directory = join(scratch, 'two')
    formatOrVerifyDirectory(directory, { clusterId: 'cluster-a', nodeId: 1 }, prng)
    const claim = (clusterId: string, nodeId: number) => () =>
      formatOrVerifyDirectory(directory, { clusterId, nodeId }, prng)
    expect(claim('cluster-a', 2)).toThrow(/data belongs to node 1, but this is node 2/)
    expect(claim('cluster-b', 1)).toThrow(/data belongs to cluster cluster-a/)
  })

  test.each([
    ['for ZooKeeper', 'meta.properties', 'version=0\nbroker.id=1\n'],
    ['that was formatted', 'bootstrap.checkpoint', ''],
    ['with a quorum', '__cluster_metadata-0', ''],
  ])('of Kafka %s is rejected and left unmodified', (_what, name, text) => {
    const directory = join(scratch, `kafka ${name}`)
    mkdirSync(directory)
    writeFileSync(join(directory, name), text)
    expect(() => formatOrVerifyDirectory(directory, { clusterId: null, nodeId: 1 }, prng)).toThrow(
      /holds data of Apache Kafka.*empty directory/,
    )
    expect(readdirSync(directory)).toEqual([name])
  })
})

test('keys without effect are reported once at startup, unless they have their default value', () => {
  const { notices } = load({
    'num.io.threads': '8',
    'num.network.threads': '12',
    'socket.send.buffer.bytes': '-1',
    'transaction.max.timeout.ms': '1000',
    'transaction.two.phase.commit.enable': 'true',
    'log.retention.hours': '1',
  })
  expect(notices).toEqual([
    {
      level: 'warn',
      message: 'configuration keys without effect: the feature is not supported',
      fields: {
        keys: ['transaction.two.phase.commit.enable'],
        instead: ['producers cannot use two-phase commit'],
      },
    },
    {
      level: 'info',
      message:
        'configuration keys without effect: they tune components that Trimaran does not have',
      fields: { keys: ['num.network.threads', 'socket.send.buffer.bytes'] },
    },
  ])
})

test('a JMX configuration gets a notice about where the same MBeans are served', () => {
  const notices = (overrides: Record<string, string>, environment: Record<string, string>) =>
    loadConfig({ overrides, environment }).notices
  expect(notices({}, { JMX_PORT: ' ', KAFKA_HEAP_OPTS: '' })).toEqual([])
  const request = { JMX_PORT: '9999', KAFKA_JMX_OPTS: '-Dcom.sun.management.jmxremote' }
  const [unserved, ...others] = notices({}, request)
  expect(others).toEqual([])
  expect(unserved?.message).toContain('JMX is not supported')
  expect(unserved?.fields['ignored']).toEqual(['JMX_PORT', 'KAFKA_JMX_OPTS'])
  expect(unserved?.fields['hint']).toContain('http.listener')
  for (const everywhere of ['0.0.0.0', '[::]']) {
    const [served] = notices({ 'http.listener': `${everywhere}:8080` }, { KAFKA_JMX_PORT: '9999' })
    expect(served?.fields).toMatchObject({
      prometheus: 'http://localhost:8080/metrics',
      jolokia: 'http://localhost:8080/jolokia',
    })
  }
})

test('a node that is only a controller may advertise its listener', () => {
  const config = load({
    'process.roles': 'controller',
    'controller.quorum.bootstrap.servers': 'node1:9093,node2:9093',
    listeners: 'CONTROLLER://:9093',
    'advertised.listeners': 'CONTROLLER://node4:9093',
  })
  expect(config).toMatchObject({ advertised: [], nodeAdvertised: { host: 'node4', port: 9093 } })
})

test('metrics.series.max is not reported like the metrics settings of Kafka', () => {
  const overrides = { 'metrics.series.max': '5000', 'metrics.num.samples': '3' }
  expect(loadConfig({ overrides }).notices).toMatchObject([
    { fields: { keys: ['metrics.num.samples'] } },
  ])
})
