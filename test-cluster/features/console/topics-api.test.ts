import { once } from 'node:events'
import { connect } from 'node:net'
import { ConnectionError } from '@trimaran/client'
import { type LocalCluster, startCluster } from 'trimaran'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { testConsole } from '@trimaran/test-support/console/console-api'

let cluster: LocalCluster
beforeAll(async () => {
  cluster = await startCluster({
    nodes: 3,
    config: { 'broker.session.timeout.ms': 3000, 'broker.heartbeat.interval.ms': 300 },
  })
  const records = Array.from({ length: 5 }, () => ({ value: 'one', partition: 0 }))
  const configs = { 'min.insync.replicas': 2 }
  await cluster.createTopic({ name: 'orders', partitions: 3, configs, records })
  await cluster.createTopic({
    name: 'strict',
    partitions: 2,
    configs: { 'min.insync.replicas': 3 },
  })
})
afterAll(() => cluster.stop())

const open = () => testConsole({ bootstrapServers: cluster.bootstrapServers })
const waitOptions = { timeout: 20_000, interval: 100 }

/** Reads a stream until a line fulfils the condition. */
async function lineOf(api, path: string, input: object, fulfils: (line) => boolean) {
  const { body } = await api.send(path, input)
  let rest = ''
  for await (const text of body.pipeThrough(new TextDecoderStream())) {
    const lines = (rest + text).split('\n')
    rest = lines.pop()
    const found = lines
      .filter(Boolean)
      .map(line => JSON.parse(line))
      .find(fulfils)
    if (found !== undefined) return found
  }
  throw new Error('the stream has ended')
}

test('topics are listed with their sizes, and can be filtered, sorted and paged', async () => {
  const { api } = await open()
  const { rows, total } = await api.request('topics?sort=records&descending=true&limit=1')
  expect(total).toBe(2)
  expect(rows).toMatchObject([
    {
      name: 'orders',
      state: { tone: 'good', text: 'In sync' },
      partitionCount: 3,
      replicationFactor: 3,
      minInSyncReplicas: 2,
      records: 5,
      balance: { spread: 1, skew: 0, leaderSkew: 0, preferred: 1, underReplicated: 0 },
    },
  ])
  expect(rows[0].sizeBytes).toBeGreaterThan(3 * 60)
  expect((await api.request('topics?filter=STRI')).rows).toMatchObject([{ name: 'strict' }])
  const { meters } = await api.request('topic?topic=orders')
  expect(meters).toContainEqual(expect.objectContaining({ name: 'messagesIn', count: 5 }))
  expect(await api.request('topic?topic=gone')).toMatchObject({
    status: 404,
    error: expect.stringContaining('no topic "gone"'),
  })
  expect(await api.request('topic/replicas?topic=orders&partition=3')).toMatchObject({
    status: 404,
  })
})

test("the metadata tree uses Kafka's ZooKeeper paths", async () => {
  const { api } = await open()
  const at = (path: string) => api.request('metadata', { path })
  expect((await at('/brokers/ids')).rows.map(each => each.name)).toEqual(['1', '2', '3'])
  expect((await at('/controller')).value).toEqual({ brokerid: cluster.controller() })
  expect((await at('/brokers/topics/orders/partitions/0/state/')).value.leader).toBe(
    cluster.leaderOf('orders', 0),
  )
  expect((await at('/config/topics/orders')).value).toEqual({
    config: { 'min.insync.replicas': '2' },
  })
  expect(await at('/constructor')).toMatchObject({ status: 404 })
})

test('a topic is created, grown and deleted, and no preview changes anything', async () => {
  const { api } = await open()
  const input = { topic: '-new', partitions: 2, settings: { 'min.insync.replicas': '3' } }
  expect(await api.preview('create-topic', { ...input, replicationFactor: 3 })).toMatchObject({
    sentences: ['Creates -new with 2 partitions, and 3 replicas of each.'],
    warnings: [expect.stringContaining('fail whenever one of them is down')],
    command: expect.stringMatching(/^trimaran topics create --partitions 2 .* -- -new$/),
  })
  expect(cluster.topicNames()).not.toContain('-new')
  expect(await api.preview('create-topic', { topic: 'a b' })).toMatchObject({ status: 400 })
  expect(await api.preview('create-topic', { topic: 'x', replicationFactor: 4 })).toMatchObject({
    status: 400,
  })
  expect(await api.run('create-topic', input)).toEqual({ sentence: 'Created -new.' })

  const growth = { topics: ['-new', 'strict'], partitions: 3 }
  expect((await api.preview('add-partitions', growth)).warnings[0]).toMatch(/keys/)
  expect((await api.request('topic?topic=-new')).partitionCount).toBe(2)
  expect((await api.run('add-partitions', growth)).sentence).toBe(
    '-new and strict have 3 partitions now.',
  )
  expect((await api.preview('add-partitions', growth)).error).toMatch(/cannot be removed/)

  expect(await api.run('delete-topic', { topic: '-new' })).toMatchObject({ status: 409 })
  expect(await api.run('delete-topic', { topic: '-new' }, '-new')).toEqual({
    sentence: 'Deleted -new.',
  })
})

test('a setting shows its source and rollback command, and one that deletes records requires confirmation', async () => {
  const { api } = await open()
  const orders = { of: 'topic', name: 'orders' }
  const shorter = { ...orders, settings: { 'retention.ms': '3600000' } }
  expect(await api.preview('change-settings', shorter)).toMatchObject({
    sentences: ['retention.ms of orders changes from 604800000 to 3600000.'],
    warnings: ['Records older than 1 h will be deleted.'],
    wayBack: expect.stringContaining('configs alter topic orders --delete retention.ms'),
    confirm: 'orders',
  })
  const forever = { ...orders, settings: { 'retention.ms': '-1' } }
  expect((await api.run('change-settings', forever)).sentence).toBe(
    'Changed retention.ms of orders.',
  )
  expect((await api.request('settings', orders)).rows.slice(0, 3)).toMatchObject([
    { name: 'min.insync.replicas', isOwn: true, fallback: { source: expect.any(String) } },
    { name: 'retention.ms', value: '-1', source: 'topic' },
    { isOwn: false },
  ])
  const reset = { ...orders, settings: { 'retention.ms': null } }
  expect((await api.preview('change-settings', reset)).confirm).toBe('orders')
  const wrong = { ...orders, settings: { 'retention.ms': 'long' } }
  expect(await api.preview('change-settings', wrong)).toMatchObject({ status: 400 })

  const node = { of: 'node', name: '2' }
  await api.run('change-settings', { ...node, settings: { 'message.max.bytes': '2000000' } })
  expect((await api.request('settings', node)).rows[0]).toMatchObject({
    value: '2000000',
    source: 'broker',
  })
  expect((await api.request('settings', { of: 'node', name: '1' })).rows[0].isOwn).toBe(false)
})

test('brokers without DescribeNode still give sizes, offsets and the quorum', async () => {
  // Private APIs are not advertised to a client with another name, which mimics Apache Kafka.
  async function dial({ host, port }) {
    const socket = connect(port, host)
    const write = socket.write.bind(socket)
    socket.write = (bytes, ...rest) =>
      write(
        Buffer.from(
          Buffer.from(bytes).toString('latin1').replace('\ttrimaran', '\tstranger'),
          'latin1',
        ),
        ...rest,
      )
    await once(socket, 'connect')
    return socket
  }
  const { api } = await testConsole({ bootstrapServers: cluster.bootstrapServers, dial })
  expect(await api.request('topic?topic=orders')).toMatchObject({
    records: 5,
    sizeBytes: expect.any(Number),
    minInSyncReplicas: 2,
    meters: [],
  })
  expect((await api.request('topic/partitions?topic=orders')).rows[0]).toMatchObject({
    highWatermark: 5,
    uncommitted: null,
  })
  await expect
    .poll(() => api.request('nodes'), waitOptions)
    .toMatchObject({
      rows: [1, 2, 3].map(nodeId => ({
        nodeId,
        isVoter: true,
        uptimeMs: null,
        state: { health: 'up' },
      })),
      quorum: { leaderId: cluster.controller() },
    })
})

test('a node that only the console cannot reach, as in a rolling upgrade, raises no alarm', async () => {
  async function dial({ host, port }) {
    if (cluster.brokers[2] === `${host}:${port}`) throw new ConnectionError('not from here')
    const socket = connect(port, host)
    await once(socket, 'connect')
    return socket
  }
  const { api } = await testConsole({ bootstrapServers: cluster.bootstrapServers, dial })
  await expect
    .poll(() => api.request('topics'), waitOptions)
    .toMatchObject({
      silent: [3],
      rows: [{ state: { tone: 'good' } }, { state: { tone: 'good' } }],
    })
  expect((await api.request('node?node=3')).state).toMatchObject({ health: 'up', tone: 'plain' })
})

test('a secret setting is in no preview', async () => {
  const { api } = await open()
  const settings = { 'ssl.keystore.password': 'open sesame', 'message.max.bytes': '3000000' }
  const preview = await api.preview('change-settings', { of: 'node', name: '1', settings })
  expect(JSON.stringify(preview)).not.toContain('sesame')
  expect(preview.command).toContain('--set ssl.keystore.password=SECRET')
})

test('a paused node is reported without waiting, even if it is the first bootstrap server', async () => {
  const { api } = await open()
  cluster.pause(1)
  try {
    await expect
      .poll(() => api.request('topics'), waitOptions)
      .toMatchObject({ silent: [1], total: 2 })
  } finally {
    cluster.resume(1)
  }
  await expect
    .poll(async () => (await api.request('topics')).rows.map(row => row.state.tone), waitOptions)
    .toEqual(['good', 'good'])
})

test("an isolated node's stale metadata is not used, although it responds first", async () => {
  await cluster.createTopic({ name: 'split', partitions: 3 })
  const { api } = await testConsole({ bootstrapServers: cluster.brokers[0] })
  const partition = [0, 1, 2].find(each => cluster.leaderOf('split', each) === 1)
  await api.request('nodes')
  cluster.partition([1], [2, 3])
  try {
    const picture = await lineOf(
      api,
      'topic/replicas',
      { topic: 'split', partition },
      line =>
        line.copies[0].health === 'cutOff' &&
        line.leaderId !== 1 &&
        line.quorum.voters[1].isWithLeader &&
        !line.quorum.voters[0].isWithLeader,
    )
    expect(picture.copies[0]).toMatchObject({ isSilent: false, replica: { role: 'leader' } })
  } finally {
    cluster.heal()
  }
  await cluster.deleteTopic('split')
  await expect
    .poll(async () => (await api.request('topics')).rows.map(row => row.state.tone), waitOptions)
    .toEqual(['good', 'good'])
}, 60_000)

test('a node that is down is reported, with its replica lag and pending deletions', async () => {
  const { api } = await open()
  await cluster.createTopic({ name: 'doomed' })
  const victim = cluster.leaderOf('orders', 0)
  await expect
    .poll(async () => (await api.request('nodes')).rows.map(each => each.state.text), waitOptions)
    .toEqual(['Up', 'Up', 'Up'])
  await cluster.kill(victim)
  await cluster.produce('orders', { value: 'two', partition: 0 })
  const node = async () => (await api.request('nodes')).rows.find(each => each.nodeId === victim)
  await expect.poll(node, waitOptions).toMatchObject({
    state: { health: 'down' },
    replicas: { leads: 0, follows: 0 },
    lastHeardMs: expect.any(Number),
    isVoter: true,
  })
  expect((await api.request('topics')).rows.map(each => [each.name, each.state.text])).toEqual(
    expect.arrayContaining([
      ['strict', expect.stringMatching(/^(\d) of \1 are under min ISR$/)],
      ['orders', 'At min ISR'],
    ]),
  )
  const picture = await lineOf(
    api,
    'topic/replicas',
    { topic: 'orders', partition: 0 },
    line => line.highWatermark === 6,
  )
  expect(picture.copies.find(each => each.nodeId === victim)).toMatchObject({
    isSilent: true,
    health: 'down',
  })
  expect(picture.copies.find(each => each.nodeId === picture.leaderId).replica.epochs).toEqual([
    { epoch: 0, startOffset: 0 },
    { epoch: picture.leaderEpoch, startOffset: 5 },
  ])
  const { partitions } = await api.request('topic/changes?topic=orders&limit=1')
  expect(partitions).toMatchObject([
    { what: `Leader moved from node ${victim}`, because: `because node ${victim} was fenced` },
  ])
  const startsDegraded = expect.stringContaining(`under-replicated, because node ${victim} is`)
  const warningsOf = async (name: string, input: object) =>
    (await api.preview(name, input)).warnings
  expect(await warningsOf('create-topic', { topic: 'new' })).toEqual([startsDegraded])
  expect(await warningsOf('create-topic', { topic: 'new', replicationFactor: 2 })).toEqual([])
  expect(await warningsOf('add-partitions', { topics: ['doomed'], partitions: 9 })).toContainEqual(
    startsDegraded,
  )
  await api.run('delete-topic', { topic: 'doomed' }, 'doomed')
  await expect
    .poll(async () => (await api.request('topics')).deletions, waitOptions)
    .toEqual([{ name: 'doomed', awaited: [victim] }])
}, 60_000)
