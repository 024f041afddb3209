/** The console's routes for records, against a cluster. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { ClusterClient, TransactionalProducer } from '@trimaran/client'
import { serveConsole } from '@trimaran/console/serve'
import { apis, encodeBatch, updateCrc } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { apiOf, testConsole } from '@trimaran/test-support/console/console-api'

const cluster = await startCluster({
  nodes: 3,
  console: true,
  config: { 'compressed.batches.inspect': false },
})
const { bootstrapServers } = cluster
const client = new ClusterClient({ bootstrapServers })
const served = await serveConsole({ bootstrapServers })
const api = apiOf(served.url, served.key)
const stranger = apiOf(served.url, null)
afterAll(async () => {
  await Promise.all([client.close(), served.close()])
  await cluster.stop()
})

async function read(path: string, input: object, through = api) {
  const lines = await through.lines(path, input)
  // On a busy machine, a large record takes the time of a whole request.
  while (lines.at(-1).pause === 'time') {
    const { cursor, notices } = lines.at(-1)
    lines.push(...(await through.lines(path, { ...input, cursor })))
    lines.at(-1).notices.unshift(...notices)
  }
  return {
    begin: lines[0],
    rows: lines.flatMap(line => (line.kind === 'rows' ? line.rows : [])),
    end: lines.at(-1),
    text: lines.map(line => line.text ?? '').join(''),
  }
}
const valuesOf = ({ rows }) => rows.map(row => row.value?.text ?? null)

async function store(name: string, index: number, records: Uint8Array): Promise<void> {
  const { topicId, partitions } = await client.topic(name)
  const leader = await client.broker(
    partitions.find(each => each.partitionIndex === index).leaderId,
  )
  const topicData = [{ name, topicId, partitionData: [{ index, records }] }]
  const { responses } = await leader.request(apis.produce, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData,
  })
  expect(responses[0].partitionResponses[0].errorCode).toBe(0)
}
const batchOf = (...values: (string | Buffer)[]) =>
  encodeBatch({
    records: values.map(value => ({ value: Buffer.from(value), timestampMs: Date.now() })),
  })

const startMs = Date.now() - 1_000_000
const orderOf = (at: number) => `{"id":${7314510714175488000n + BigInt(at)},"total":${at}.50}`
await cluster.createTopic({ name: 'orders', partitions: 3 })
for (const partition of [0, 1, 2]) {
  const own = Array.from({ length: 100 }, (_, at) => at * 3 + partition)
  const records = own.map(at => ({
    key: Buffer.from(`k${at}`),
    value: Buffer.from(orderOf(at)),
    timestampMs: startMs + at * 1000,
  }))
  await store('orders', partition, encodeBatch({ records, compression: 'zstd' }))
}

test('a topic opens on its newest records, resumes from a cursor, and joins no group', async () => {
  const first = await read('records', { topic: 'orders', limit: 2 })
  expect(valuesOf(first)).toEqual([299, 298].map(orderOf))
  const next = await read('records', { topic: 'orders', limit: 500, cursor: first.end.cursor })
  expect(valuesOf(next)).toEqual(Array.from({ length: 298 }, (_, at) => orderOf(297 - at)))
  expect([first.end.pause, next.end.pause, next.end.offsetsLeft]).toEqual(['rows', null, 0])
  const timed = {
    topic: 'orders',
    order: 'oldest',
    sinceMs: startMs + 7000,
    untilMs: startMs + 9000,
  }
  expect(valuesOf(await read('records', timed))).toEqual([7, 8, 9].map(orderOf))
  expect(
    valuesOf(
      await read('records', { topic: 'orders', partitions: [1], fromOffset: 2, toOffset: 2 }),
    ),
  ).toEqual([orderOf(7)])
  expect(cluster.groupIds()).toEqual([])
})

test('an unreadable range or record returns an error message', async () => {
  await cluster.createTopic({ name: 'empty', partitions: 2 })
  expect((await read('records', { topic: 'empty' })).begin.whyEmpty).toBe(
    'empty has no records yet.',
  )
  const { cursor } = (await read('records', { topic: 'empty' })).end
  const rejections = await Promise.all([
    api.request('records', { topic: 'nothing' }),
    api.request('records', { topic: 'orders', partitions: [3] }),
    api.request('records', { topic: 'orders', cursor: 'x' }),
    api.request('records', { topic: 'orders', cursor }),
    api.request('records/search', { topic: 'orders', filter: 'total >' }),
    api.request('record', { topic: 'orders', partition: 0, offset: 100 }),
  ])
  expect(rejections.map(each => each.status)).toEqual([404, 404, 400, 409, 400, 404])
  expect(cluster.topicNames()).not.toContain('nothing')
})

test('an export contains the complete records that a search found, in partition order', async () => {
  const query = { topic: 'orders', filter: 'value.id > 7314510714175488293' }
  const found = await read('records/search', { ...query, limit: 4 })
  expect(found.rows.map(row => row.cells[0].slice(-5))).toEqual([
    '88299',
    '88298',
    '88297',
    '88296',
  ])
  const lines = (
    await read('records/export', { ...query, format: 'jsonl', found: found.end.cursor })
  ).text
  expect(
    lines
      .trimEnd()
      .split('\n')
      .map(line => JSON.parse(line).value),
  ).toEqual([297, 298, 296, 299].map(orderOf))
  const first = await read('records/export', { ...query, format: 'csv', limit: 1 })
  const rest = await read('records/export', { ...query, format: 'csv', cursor: first.end.cursor })
  const csv = (first.text + rest.text).trimEnd().split('\r\n')
  expect(csv).toHaveLength(7)
  expect(csv[1]).toMatch(
    /,"0","98","k294","7314510714175488294","{""id"":7314510714175488294,""total"":294.50}","json",/,
  )
  expect(
    (await api.request('records/export', { ...query, format: 'csv', limit: 100_001 })).status,
  ).toBe(400)
})

test('aborted and open records are marked, or left out as for read_committed', async () => {
  await cluster.createTopic({ name: 'payments', partitions: 1 })
  const producer = await TransactionalProducer.open(client, { transactionalId: 'payer' })
  for (const end of ['commit', 'abort', 'open']) {
    await producer.send('payments', 0, [{ key: null, value: Buffer.from(end) }])
    await producer[end]?.()
  }
  const states = async (input: object) =>
    (await read('records', { topic: 'payments', ...input })).rows.map(
      row => `${row.offset} ${row.transaction} ${row.gap}`,
    )
  expect(await states({})).toEqual(['4 open 0', '2 aborted 0', '0 committed 0'])
  expect(await states({ order: 'oldest' })).toEqual(['0 committed 0', '2 aborted 0', '4 open 0'])
  expect(await states({ committed: true })).toEqual(['0 committed 0'])
  expect(
    (await api.request('record', { topic: 'payments', partition: 0, offset: 1 })).error,
  ).toMatch(/a transaction marker/)
})

test(
  'a 50 MB record and a decompression bomb are each reported, and their neighbors are read',
  { timeout: 60_000 },
  async () => {
    const configs = [{ name: 'max.message.bytes', value: '60000000' }]
    const assignments = [{ partitionIndex: 0, brokerIds: [2] }]
    const topics = [
      { name: 'huge', numPartitions: -1, replicationFactor: -1, assignments, configs },
    ]
    await client.request(apis.createTopics, { topics, timeoutMs: 10_000, validateOnly: false })
    await expect
      .poll(() =>
        client.topic('huge').then(
          () => true,
          () => false,
        ),
      )
      .toBe(true)
    const frame = zlib.zstdCompressSync(Buffer.alloc(20_000_000))
    const bomb = Buffer.concat([
      batchOf('x').subarray(0, 61),
      ...Array.from({ length: 200 }, () => frame),
    ])
    bomb.writeInt32BE(bomb.length - 12, 8)
    bomb.writeInt16BE(4, 21)
    updateCrc(bomb, 0, bomb.length)
    for (const batch of [batchOf('a'), bomb, batchOf(Buffer.alloc(50_000_000, 'x')), batchOf('z')])
      await store('huge', 0, batch)
    // The worker of node 1 gets them from node 2, over the link.
    const listed = await read('records', { topic: 'huge' }, apiOf(cluster.consoleUrl, null))
    expect(valuesOf(listed)).toEqual(['z', 'x'.repeat(1024), 'a'])
    expect(listed.end.notices).toEqual([
      expect.stringMatching(
        /^Skipped the batch at offset 1 of partition 0: .* decompress to more than 16 MB\.$/,
      ),
    ])
    expect((await api.request('record', { topic: 'huge', partition: 0, offset: 1 })).status).toBe(
      422,
    )
    const { value } = await api.request('record', { topic: 'huge', partition: 0, offset: 2 })
    expect([value.bytes, value.isCut, value.text.length]).toEqual([50_000_000, true, 128 * 1024])
    const exported = await read('records/export', { topic: 'huge', format: 'jsonl', fromOffset: 2 })
    expect(JSON.parse(exported.text).value).toBe('z')
    expect(exported.end.notices).toEqual([expect.stringContaining('its size of 50 MB')])
  },
)

test('partitions that share a fetch are merged by time, even if one has a large batch', async () => {
  await cluster.createTopic({ name: 'wide', partitions: 70, replicationFactor: 1 })
  const partitions = Array.from({ length: 70 }, (_, at) => at)
  for (const at of partitions) {
    const value = Buffer.from(String(at).padEnd(at % 30 === 29 ? 300_000 : 10))
    await store('wide', at, encodeBatch({ records: [{ value, timestampMs: startMs + at }] }))
  }
  const { rows } = await read('records', { topic: 'wide' })
  expect(rows.map(row => [row.partition, Number(row.value.text)])).toEqual(
    partitions.map(at => [at, at]).toReversed(),
  )
})

/** Collects the lines of a stream until the end of the test. */
async function following(input: object) {
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const response = await api.send('records/follow', input, { signal: stop.signal })
  let text = ''
  const sink = new WritableStream({ write: chunk => void (text += chunk) })
  response.body
    .pipeThrough(new TextDecoderStream())
    .pipeTo(sink)
    .catch(() => {})
  const lines = () =>
    text
      .split('\n')
      .slice(1, -1)
      .map(line => JSON.parse(line))
  return {
    begin: () => (text.includes('\n') ? JSON.parse(text.split('\n')[0]) : undefined),
    rows: () => lines().flatMap(line => line.rows),
    skipped: () => lines().reduce((sum, line) => sum + line.skipped, 0),
  }
}

test('following is limited to 200 records and 4 MB per second, counts skipped records, and continues at the end', async () => {
  await cluster.createTopic({
    name: 'live',
    partitions: 1,
    replicationFactor: 1,
    records: [{ value: 'old' }],
  })
  const all = await following({ topic: 'live' })
  const few = await following({ topic: 'live', filter: 'needle' })
  await store('live', 0, batchOf(...Array.from({ length: 1000 }, (_, at) => `${at}`)))
  await expect.poll(all.skipped, { timeout: 10_000 }).toBe(800)
  expect(valuesOf({ rows: all.rows() })).toEqual(Array.from({ length: 200 }, (_, at) => `${at}`))
  expect(few.skipped()).toBe(0)
  const packed = encodeBatch({
    records: [{ value: Buffer.alloc(5_000_000), timestampMs: 1 }],
    compression: 'zstd',
  })
  await Promise.all([packed, packed, packed].map(batch => store('live', 0, batch)))
  await expect.poll(few.skipped, { timeout: 10_000 }).toBeGreaterThan(0)
  const isFound = async () => {
    await store('live', 0, batchOf('needle'))
    return few.rows().length > 0
  }
  await expect.poll(isFound, { timeout: 10_000, interval: 200 }).toBe(true)
})

test('a time range excludes records with other timestamps between its offsets', async () => {
  await cluster.createTopic({ name: 'late', partitions: 1 })
  const timesMs = [startMs, startMs - 3 * 86_400_000, startMs]
  const records = timesMs.map((timestampMs, at) => ({ value: Buffer.from(`${at}`), timestampMs }))
  await store('late', 0, encodeBatch({ records }))
  const range = { topic: 'late', sinceMs: startMs - 1000 }
  expect(valuesOf(await read('records', range))).toEqual(['2', '0'])
  const { text } = await read('records/export', { ...range, format: 'jsonl' })
  expect(
    text
      .trimEnd()
      .split('\n')
      .map(line => JSON.parse(line).value),
  ).toEqual(['0', '2'])
})

test('a resumed tail catches up on more records than its rate limit allows at once', async () => {
  await cluster.createTopic({ name: 'paused', partitions: 1, records: [{ value: 'old' }] })
  const first = await following({ topic: 'paused' })
  await expect.poll(first.begin).toBeDefined()
  const values = Array.from({ length: 300 }, (_, at) => `${at}`)
  await store('paused', 0, batchOf(...values))
  const resumed = await following({ topic: 'paused', cursor: first.begin().cursor })
  await expect.poll(() => valuesOf({ rows: resumed.rows() }), { timeout: 10_000 }).toEqual(values)
  expect(resumed.skipped()).toBe(0)
})

const shell = (command: string) =>
  promisify(execFile)('sh', ['-c', command], {
    env: { PATH: `${join(import.meta.dirname, '../../../node_modules/.bin')}:${process.env.PATH}` },
  })

test(
  'a record is produced and copied byte for byte, and the equivalent commands do the same',
  { timeout: 60_000 },
  async () => {
    await cluster.createTopic({ name: 'typed', partitions: 2 })
    const text = "'$(touch x)' \\n\x1b[31m\u202e"
    const input = {
      topic: 'typed',
      partition: 1,
      key: { text: 'ff00', encoding: 'hex' },
      value: { text },
      headers: [{ name: text, value: null }],
    }
    expect((await stranger.run('produce', input)).status).toBe(403)
    expect(await api.run('produce', input)).toMatchObject({ partition: 1, offset: 0 })
    const again = {
      topic: 'typed',
      partition: 1,
      from: { topic: 'typed', partition: 1, offset: 0 },
    }
    expect(await api.run('produce-again', again)).toMatchObject({ offset: 1 })
    const previews = await Promise.all([
      api.preview('produce', input),
      api.preview('produce-again', again),
    ])
    await Promise.all(previews.map(({ command }) => shell(command)))
    const lines = (await read('records/export', { topic: 'typed', format: 'jsonl' })).text
      .trimEnd()
      .split('\n')
    const record = {
      partition: 1,
      key: '/wA=',
      keyEncoding: 'base64',
      value: text,
      headers: [{ key: text, value: null }],
    }
    expect(lines.map(line => JSON.parse(line))).toMatchObject([record, record, record, record])
    expect(await api.lines('record/bytes', { ...again.from, part: 'key' })).toEqual([
      { base64: '/wA=' },
    ])
    expect(
      (await api.run('produce', { ...input, key: { text: 'xy', encoding: 'hex' } })).error,
    ).toBe('"xy" is not hex.')
    expect((await api.run('produce', { topic: 'missing', value: null })).status).toBe(404)
  },
)

test(
  'deleting records requires confirmation, and an empty partition explains what was removed',
  { timeout: 60_000 },
  async () => {
    await cluster.createTopic({
      name: 'old',
      partitions: 1,
      records: ['a', 'b', 'c', 'd'].map(value => ({ value })),
    })
    const input = { topic: 'old', beforeOffset: 1 }
    expect((await api.run('delete-records', input)).status).toBe(409)
    expect(await api.run('delete-records', input, 'old')).toEqual({
      sentence: 'Deleted up to 1 record of old.',
    })
    await shell((await api.preview('delete-records', { topic: 'old', beforeOffset: 2 })).command)
    expect(valuesOf(await read('records', { topic: 'old' }))).toEqual(['d', 'c'])
    expect((await api.preview('delete-records', { topic: 'old', beforeOffset: 5 })).error).toMatch(
      /ends at 4/,
    )
    expect(
      (await api.preview('delete-records', { topic: 'orders', beforeOffset: 5 })).error,
    ).toMatch(/select exactly one partition/)
    await api.run('delete-records', { topic: 'old' }, 'old')
    expect((await read('records', { topic: 'old' })).begin.whyEmpty).toBe(
      'Retention or a deletion has removed everything before 4.',
    )
  },
)

test('a user with DESCRIBE but not READ on a topic gets no records, and sees the missing ACL', async () => {
  const acls = [{ allow: ['describe', 'write'], topic: '*' }]
  const security = {
    protocol: 'SASL_PLAINTEXT',
    mechanism: 'PLAIN',
    users: { ann: { password: 'secret', acls } },
  }
  await using secured = await startCluster({ nodes: 1, security })
  await secured.createTopic({ name: 'orders', partitions: 1, records: [{ value: 'private' }] })
  const { url, stranger: nobody } = await testConsole({
    bootstrapServers: secured.bootstrapServers,
    hasSasl: true,
  })
  const ann = apiOf(url, (await nobody.request('login', { user: 'ann', password: 'secret' })).token)
  const from = { topic: 'orders', partition: 0, offset: 0 }
  const responses = [
    ...['records', 'records/search', 'records/follow'].map(path =>
      ann.request(path, { topic: 'orders' }),
    ),
    ann.request('records/export', { topic: 'orders', format: 'csv' }),
    ann.request('record', from),
    ann.request('record/bytes', { ...from, part: 'value' }),
    ann.preview('produce-again', { topic: 'orders', from }),
  ]
  for (const response of await Promise.all(responses))
    expect(response).toMatchObject({ status: 403, missing: 'READ on topic orders' })
  expect((await ann.run('delete-records', { topic: 'orders' }, 'orders')).missing).toBe(
    'DELETE on topic orders',
  )
})

test('a paused leader is reported without waiting, its partition resumes from the cursor, and a third search is rejected meanwhile', async () => {
  const { host, port } = await client.anyBroker()
  const paused = cluster.nodeIds.find(
    id => id !== cluster.controller() && cluster.brokers[id - 1] !== `${host}:${port}`,
  )
  const partition = [0, 1, 2].find(each => cluster.leaderOf('orders', each) === paused)
  cluster.pause(paused)
  const searches = [1, 2, 3].map(() => read('records/search', { topic: 'orders', filter: 'x' }))
  const [first, ...searched] = await Promise.all([
    read('records', { topic: 'orders', limit: 500 }),
    ...searches,
  ]).finally(() => cluster.resume(paused))
  expect(searched.flatMap(({ end }) => end.error ?? [])).toEqual([
    expect.stringContaining('already running 2 searches'),
  ])
  expect(first.end).toMatchObject({
    pause: 'unread',
    notices: [`Partition ${partition} could not be read: node ${paused} is not responding.`],
  })
  const rest = await read('records', { topic: 'orders', limit: 500, cursor: first.end.cursor })
  expect([first.rows.length, rest.rows.length, rest.end.pause]).toEqual([200, 100, null])
})
