import { ClusterClient, Producer } from '@trimaran/client'
import { apis, encodeBatch, errorCodes, privateApis } from '@trimaran/protocol'
import { systemClock } from '@trimaran/runtime/clock'
import { systemRandom } from '@trimaran/runtime/random'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test, vi } from 'vitest'
import { dispatch } from '../src/api/dispatch.ts'
import { SchemaParser } from '../src/core/parser.ts'
import { scopeRecord, versionRecord } from '../src/core/records.ts'
import { Registry } from '../src/registry.ts'
import { TransientError } from '../src/store/ports.ts'
import { SchemaStore } from '../src/store/schema-store.ts'
import { avro, caller, failure, nth, stored } from '@trimaran/test-support/schema/memory-registry'

const topic = '_schemas'
const versions = 'POST /subjects/a/versions'

async function setUp(nodes = 1, configs?) {
  const cluster = await startCluster({ nodes })
  const { bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers })
  onTestFinished(() => client.close().then(() => cluster.stop()))
  if (configs)
    await cluster.createTopic({ name: topic, configs: { 'cleanup.policy': 'compact', ...configs } })
  const events = []
  const logEvent = (_level, phrase) => events.push(phrase)
  const open = (memoryBytes = Infinity) => {
    const onInvalidate = () => events.push('invalidated')
    const registry = new Registry({
      client: { bootstrapServers },
      topic,
      logEvent,
      memoryBytes,
      onInvalidate,
    })
    onTestFinished(() => registry.close())
    return Object.assign(
      caller(request => registry.handle(request)),
      { registry },
    )
  }
  /** A store that does not poll. `intercept` sees every request, and can skip time. */
  const openStore = (intercept = (_api, send, _skip) => send(), { hasTimeouts = true } = {}) => {
    let skippedMs = 0
    const clock = {
      ...systemClock,
      monotonicMs: () => systemClock.monotonicMs() + skippedMs,
      wakeAt: (atMs, wake) =>
        systemClock.wakeAt(hasTimeouts ? atMs - skippedMs : atMs + 60_000, wake),
    }
    const request = async (broker, api, body) =>
      intercept(
        api,
        () => client.request(api, body),
        ms => (skippedMs += ms),
        broker,
        body,
      )
    const store = new SchemaStore(
      topic,
      { clock, random: systemRandom(), logEvent, request },
      () => {},
    )
    return caller(each => dispatch(store, each))
  }
  const produce = async records => {
    const producer = new Producer(client, { topic, acks: -1, onDelivery: () => {} })
    await producer.open()
    for (const { key, value } of records)
      await producer.send({ key: Buffer.from(key), value: Buffer.from(value) })
    await producer.flush()
  }
  return { cluster, client, events, open, openStore, produce }
}

async function deletePermanently(call, subject) {
  await call(`DELETE /subjects/${subject}`)
  return call(`DELETE /subjects/${subject}?permanent=true`)
}

test('a single node creates the topic at the first write (schema-registry#3910)', async () => {
  const { cluster, open } = await setUp()
  const call = open()
  expect([await call('GET /subjects'), cluster.topicNames()]).toEqual([[], []])
  expect(await call(versions, nth(1))).toMatchObject({ id: 1 })
})

test('concurrent writers assign each ID once, and all see it (schema-registry#858, #437)', async () => {
  const { open } = await setUp(3)
  const nodes = [open(), open(), open()]
  const numbers = Array.from({ length: 30 }, (_, at) => at + 1)
  const ids = await Promise.all(
    numbers.map(async n => {
      const response = await nodes[n % 3](versions, nth(n))
      const { id } = response
      expect(id, `registration ${n}: ${response.message}`).toBeDefined()
      expect(await nodes[(n + 1) % 3](`GET /schemas/ids/${id}`)).toMatchObject(nth(n))
      return id
    }),
  )
  expect(ids.toSorted((a, b) => a - b)).toEqual(numbers)
})

test("writes continue after the partition's leader is killed (karapace#1066)", async () => {
  const { cluster, open } = await setUp(3)
  const call = open()
  await call(versions, nth(1))
  await cluster.kill(cluster.leaderOf(topic, 0))
  expect(await call(versions, nth(2))).toMatchObject({ id: 2, version: 2 })
})

test('the topic gets three replicas although one node is down', async () => {
  const { cluster, client, open } = await setUp(3)
  await cluster.stop(3)
  expect(await open()(versions, nth(1))).toMatchObject({ id: 1 })
  expect((await client.topic(topic)).partitions[0].replicaNodes).toHaveLength(3)
})

test('a topic with retention or several partitions is not written (schema-registry#299)', async () => {
  const { cluster, open, produce } = await setUp(1, { 'cleanup.policy': 'compact,delete' })
  await produce([stored('a', 1, 7)])
  expect(await open()(versions, nth(7))).toMatchObject({ id: 7 })
  expect(await open()(versions, nth(1))).toEqual(failure(50001, /cleanup.policy to compact/))
  await cluster.deleteTopic(topic)
  await cluster.createTopic({ name: topic, partitions: 2 })
  expect(await open()(versions, nth(1))).toEqual(failure(50001, /2 partitions/))
})

test("nothing is written while another registry's group has members", async () => {
  const { client, open } = await setUp()
  const groupId = 'schema-registry'
  const coordinator = await client.coordinator(groupId)
  const protocols = [{ name: 'v0', metadata: Buffer.alloc(0) }]
  const join = { groupId, memberId: '', protocolType: 'sr', sessionTimeoutMs: 30_000, protocols }
  let joined
  await expect
    .poll(async () => (joined = await coordinator.requestUpTo(apis.joinGroup, 3, join)).errorCode)
    .toBe(errorCodes.NONE)
  const call = open()
  expect(await call(versions, nth(1))).toEqual(failure(50001, /Another schema registry/))
  await coordinator.requestUpTo(apis.leaveGroup, 2, { groupId, memberId: joined.memberId })
  expect(await call(versions, nth(1))).toMatchObject({ id: 1 })
})

test('a deleted ID is not reused after compaction and a restart (E1)', async () => {
  const { cluster, openStore } = await setUp()
  const call = openStore()
  await call(versions, nth(1))
  await deletePermanently(call, 'a')
  await cluster.compact(topic)
  expect(await openStore()(versions, nth(2))).toMatchObject({ id: 2, version: 1 })
})

test('a node that missed a tombstone before it expired reloads the topic', async () => {
  const { cluster, openStore } = await setUp(1, { 'delete.retention.ms': '0' })
  const [lagging, other] = [openStore(), openStore()]
  await lagging(versions, nth(1))
  await deletePermanently(other, 'a')
  for (const n of [2, 3]) {
    await other('POST /subjects/b/versions', nth(n))
    await cluster.compact(topic)
  }
  expect(await lagging('GET /subjects')).toEqual(['b'])
})

test('a mirrored record that arrives just before an append keeps its ID', async () => {
  const { openStore, produce } = await setUp(1, {})
  const mirrored = [stored('mirrored', 1, 1)]
  const call = openStore(async (api, send) => {
    if (api === apis.produce) await produce(mirrored.splice(0))
    return send()
  })
  expect(await call(versions, nth(5))).toMatchObject({ id: 2 })
})

test('writes stop if an older broker appends a batch at another offset', async () => {
  const { openStore } = await setUp()
  let count = 0
  const call = openStore(async (api, send) => {
    const response = await send()
    if (api === apis.produce) response.responses[0].partitionResponses[0].baseOffset += ++count
    return response
  })
  for (const n of [1, 2]) expect(await call(versions, nth(n))).toEqual(failure(50001, /upgrade/))
  expect(count).toBe(1)
})

test('a deletion whose response is lost still succeeds', async () => {
  const { cluster, open } = await setUp()
  const call = open()
  await call(versions, nth(1))
  await call(versions, nth(2))
  cluster.failNext({ api: 'produce', after: 'stored' })
  expect(await call('DELETE /subjects/a/versions/latest')).toBe(2)
  expect(await call('GET /subjects/a/versions')).toEqual([1])
})

test('during an outage known IDs resolve, and other requests fail without a 404', async () => {
  const { openStore } = await setUp()
  const failing = new Set()
  const call = openStore((api, send, skip) => {
    if (!failing.has(api)) return send()
    skip(5000)
    throw new TransientError('no response')
  })
  await call(versions, nth(1))
  failing.add(apis.produce)
  expect(await call(versions, nth(2))).toEqual(failure(50002, /may still take effect/))
  expect(await call(versions, nth(1))).toMatchObject({ id: 1 })
  failing.add(apis.fetch)
  expect(await call('GET /schemas/ids/1')).toMatchObject(nth(1))
  expect(await call('GET /schemas/ids/2')).toEqual(failure(50001, /no response/))
})

test('after the topic is deleted, a node warns and writes the schemas that it knew again', async () => {
  const { cluster, events, open } = await setUp()
  const call = open()
  await call(versions, nth(1))
  await cluster.deleteTopic(topic)
  await call('PUT /config', { compatibility: 'FULL' })
  expect(await open()(versions, nth(2))).toMatchObject({ id: 100_002, version: 2 })
  expect(await open()('GET /schemas/ids/1')).toMatchObject(nth(1))
  expect(events).toContain('schemas topic lost records')
})

test('large deletions take several batches, and invalidate the caches of other nodes', async () => {
  const { events, open, produce } = await setUp(1, {})
  const long = 'x'.repeat(1000)
  const many = (subject, length) =>
    Array.from({ length }, (_, at) => stored(subject, at + 1, at + 1))
  await produce([{ key: '{', value: '' }, ...many(long, 1100), ...many('b', 300)])
  const [call, other] = [open(), open()]
  expect(await other('GET /schemas/ids/1')).toMatchObject(nth(1))
  expect(events.splice(0)).toContain('unusable record in the schemas topic')
  expect(await deletePermanently(call, long)).toHaveLength(1100)
  await call('PUT /mode', { mode: 'READONLY' })
  events.length = 0
  await call.registry.clear()
  expect(events).toContain('invalidated')
  await expect
    .poll(() => other('GET /schemas/ids/301'), { timeout: 10_000 })
    .toEqual(failure(40403))
  expect(await call(versions, nth(301))).toMatchObject({ id: 1101 })
})

test('a node that may have missed a write does not report it as missing (E4)', async () => {
  const { open, openStore } = await setUp()
  await open()(versions, nth(1))
  // First a broker that does not know the topic, then a leader whose followers have a newer epoch.
  const unknownTopic = () => ({ errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION })
  const deposed = ({ partitions: [partition] }, broker) => ({
    partitions: [
      { ...partition, replicaNodes: [1, 2, 3], ...(broker !== 'any' && { leaderEpoch: 9 }) },
    ],
  })
  for (const stale of [unknownTopic, deposed]) {
    const call = openStore(async (api, send, skip, broker) => {
      const response = await send()
      skip(1000)
      if (api === apis.metadata)
        Object.assign(response.topics[0], stale(response.topics[0], broker))
      return response
    })
    expect(await call('GET /schemas/ids/2')).toEqual(failure(50001))
  }
})

test('a deletion is not repeated if compaction hides its outcome', async () => {
  const { cluster, openStore } = await setUp()
  const other = openStore()
  for (const n of [1, 2]) await other(versions, nth(n))
  const call = openStore(async (api, send) => {
    const response = await send()
    if (api !== apis.produce) return response
    await other('DELETE /subjects/a/versions/2?permanent=true')
    await cluster.compact(topic)
    return response
  })
  expect(await call('DELETE /subjects/a/versions/latest')).toEqual(failure(50002))
  expect(await call('GET /subjects/a/versions')).toEqual([1])
})

test('loading resumes after a failed fetch', async () => {
  const { openStore, produce } = await setUp(1, {})
  for (const n of [1, 2, 3]) await produce([stored('a', n, n, { pad: 'x'.repeat(600_000) })])
  let fetchCount = 0
  const call = openStore((api, send) => {
    if (api === apis.fetch && ++fetchCount % 2 === 0) throw new TransientError('throttled')
    return send()
  })
  expect(await call('GET /subjects/a/versions')).toEqual([1, 2, 3])
})

test("writes succeed although the broker's clock is a day behind", async () => {
  const { cluster, open } = await setUp()
  await cluster.clock.jump(Date.now() - 86_400_000)
  expect(await open()(versions, nth(1))).toMatchObject({ id: 1 })
})

test('an ID is not reused although the topic and every copy in memory are gone (E1)', async () => {
  const { cluster, openStore } = await setUp()
  await openStore()(versions, nth(1))
  await openStore()('PUT /mode/b', { mode: 'IMPORT' })
  await openStore()('POST /subjects/b/versions', { ...nth(7), id: 7 })
  await cluster.deleteTopic(topic)
  const call = openStore()
  expect(await call(versions, nth(2))).toMatchObject({ id: 100_008 })
  await call('PUT /mode/b', { mode: 'IMPORT' })
  expect(await call('POST /subjects/b/versions', { ...nth(3), id: 1 })).toEqual(
    failure(42205, /was lost/),
  )
  expect(await call('POST /subjects/b/versions?force=true', { ...nth(1), id: 1 })).toMatchObject({
    id: 1,
  })
})

test('a lost schema keeps its ID although another node has reassigned its version', async () => {
  const { cluster, openStore } = await setUp()
  const survivor = openStore()
  await survivor(versions, nth(1))
  await cluster.deleteTopic(topic)
  expect(await openStore()(versions, nth(2))).toMatchObject({ id: 100_002, version: 1 })
  expect(await survivor('DELETE /schemas/lost')).toEqual({ lost: 0 })
  expect(await openStore()('GET /schemas/ids/1')).toMatchObject(nth(1))
  expect(await openStore()('GET /subjects/a/versions/1')).toMatchObject(nth(2))
})

test('the loss of a schema is detected although no registry outlived its write', async () => {
  const { cluster, openStore } = await setUp()
  await Promise.all([1, 2, 3].map(n => openStore()(versions, nth(n))))
  await cluster.deleteTopic(topic)
  expect(await openStore()('DELETE /schemas/lost')).toEqual({ lost: 3 })
})

test('a new ID is not acknowledged without a checkpoint, and a retry stores one', async () => {
  const { cluster, openStore } = await setUp()
  const call = openStore((api, send, skip, _broker, body) => {
    if (api !== privateApis.updateSchemaIds || !body.checkpoints[0]?.idCount) return send()
    skip(5000)
    throw new TransientError('no controller')
  })
  expect(await call(versions, nth(1))).toEqual(failure(50002, /no controller/))
  // Registering a known schema does not need the controller.
  expect(await call(versions, nth(1))).toMatchObject({ id: 1 })
  const other = openStore(undefined, { hasTimeouts: false })
  expect(await other(versions, nth(1))).toMatchObject({ id: 1 })
  await cluster.deleteTopic(topic)
  expect(await openStore()('DELETE /schemas/lost')).toEqual({ lost: 1 })
})

test('a write is acknowledged although another node stores every checkpoint first', async () => {
  const { openStore } = await setUp()
  const other = openStore()
  let count = 1
  const call = openStore(async (api, send, _skip, _broker, body) => {
    if (api !== privateApis.updateSchemaIds) return send()
    if (body.checkpoints.length > 0) await other('DELETE /schemas/lost')
    const response = await send()
    // Each audit then finds a record that the stored checkpoint lacks.
    if (!body.allocates) await other(`PUT /config/s${count++}`, { compatibility: 'FULL' })
    return response
  })
  expect(await call(versions, nth(1))).toMatchObject({ id: 1 })
})

test('schemas that DeleteRecords removed are written again once the policy allows it', async () => {
  const { client, openStore, produce } = await setUp(1, { 'cleanup.policy': 'delete' })
  await produce([stored('a', 1, 1), stored('a', 2, 2)])
  const call = openStore()
  await call('GET /subjects')
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: 1 }] }]
  await client.request(apis.deleteRecords, { topics, timeoutMs: 5000 })
  expect(await call(versions, nth(3))).toEqual(failure(50001, /to compact/))
  expect(await call('GET /schemas/ids/1')).toMatchObject(nth(1))
  const configs = [{ name: 'cleanup.policy', configOperation: 0, value: 'compact' }]
  await client.request(apis.incrementalAlterConfigs, {
    resources: [{ resourceType: 2, resourceName: topic, configs }],
    validateOnly: false,
  })
  await call(versions, nth(3))
  expect(await openStore()('GET /subjects/a/versions')).toEqual([1, 2, 3])
})

test('a referenced version resolves during an outage, but the latest one does not', async () => {
  const { openStore, produce } = await setUp(1, {})
  const references = [{ name: 'Order', subject: 'a', version: 1 }]
  await produce([stored('a', 1, 1), stored('b', 1, 2, { references })])
  let isDown = false
  const call = openStore((_, send, skip) => {
    if (!isDown) return send()
    skip(5000)
    throw new TransientError('no response')
  })
  await call('GET /subjects')
  isDown = true
  expect(await call('GET /subjects/a/versions/1')).toMatchObject(nth(1))
  expect(await call('GET /subjects/a/versions/latest')).toEqual(failure(50001))
})

test('a write conflict repeats the compatibility check only if the subject changed', async () => {
  const { openStore } = await setUp()
  const other = openStore()
  await other(versions, nth(1))
  const conflicts = [3, 4, 5].map(n => [`POST /subjects/s${n}/versions`, nth(n)])
  const call = openStore(async (api, send) => {
    if (api === apis.produce && conflicts.length > 0) await other(...conflicts.pop())
    return send()
  })
  using parses = vi.spyOn(SchemaParser.prototype, 'parseStored')
  expect(await call(versions, nth(2))).toMatchObject({ id: 2, version: 2 })
  // Once for its fingerprint, and once for the comparison.
  expect(parses).toHaveBeenCalledTimes(2)
  conflicts.push([versions, avro([{ name: 'f9', type: 'string', default: '' }])])
  expect(await call(versions, nth(9))).toEqual(failure(40901))
})

test('a registry that has loaded too much to accept any schema reports it', async () => {
  const { open, produce } = await setUp(1, {})
  await produce(Array.from({ length: 30 }, (_, at) => stored('b', at + 1, at + 1)))
  const call = open(120_000)
  expect(await call(versions, nth(99))).toEqual(failure(42209, /stored schemas/))
  expect(call.registry.exceedsMemory).toBe(true)
})

/** Serves one backup, as a broker does after a quorum recovery, until it is marked as loaded. */
function backupOf(records) {
  const backup = { isLoaded: false, error: null }
  const batch = encodeBatch({
    records: records.map(({ key, value }) => ({
      key: Buffer.from(key),
      value: Buffer.from(value),
      timestampMs: 0,
    })),
  })
  const intercept = (api, send, _skip, _broker, body) => {
    backup.isLoaded ||= body.hasLoadedBackups === true
    if (api !== privateApis.fetchSchemaBackup || backup.isLoaded) return send()
    if (body.key === null) return { errorCode: 0, keys: ['key'] }
    if (backup.error !== null) return { errorCode: -1, errorMessage: backup.error }
    return { errorCode: 0, records: body.offset === 0 ? batch : new Uint8Array() }
  }
  return Object.assign(backup, { intercept })
}

const versionOne = (id, schema) =>
  versionRecord({ subject: 'a', version: 1, id, schemaType: 'AVRO', references: [], schema })

test.for([false, true])(
  'schemas from tiered storage are loaded before the first response (version taken: %s)',
  async isTaken => {
    const { openStore } = await setUp()
    if (isTaken) await openStore()(versions, { schema: '"int"' })
    const backup = backupOf([versionOne(7, '"long"')])
    expect(await openStore(backup.intercept)('GET /schemas/ids/7')).toMatchObject({
      schema: '"long"',
    })
    expect(backup.isLoaded).toBe(true)
    const call = openStore()
    expect(await call('GET /subjects/a/versions/1')).toMatchObject({ id: isTaken ? 1 : 7 })
    expect(await call('POST /subjects/b/versions', { schema: '"string"' })).toMatchObject({ id: 8 })
  },
)

test('a backup that is older than the topic does not bring back a deleted setting', async () => {
  const { openStore } = await setUp()
  const call = openStore()
  await call('PUT /config/a', { compatibility: 'NONE' })
  await call('DELETE /config/a')
  const backup = backupOf([scopeRecord('CONFIG', 'a', { compatibilityLevel: 'NONE' })])
  expect(await openStore(backup.intercept)('GET /config/a?defaultToGlobal=true')).toMatchObject({
    compatibilityLevel: 'BACKWARD',
  })
  expect(backup.isLoaded).toBe(true)
})

test('an unreadable backup blocks no request, and stays due until its loss is accepted', async () => {
  const { openStore, events } = await setUp()
  const backup = Object.assign(backupOf([versionOne(7, '"long"')]), { error: 'It is corrupt.' })
  const call = openStore(backup.intercept)
  expect(await call(versions, { schema: '"int"' })).toHaveProperty('id')
  expect(events).toContain('cannot load schemas from tiered storage')
  expect(backup.isLoaded).toBe(false)
  await call('DELETE /schemas/lost')
  expect(backup.isLoaded).toBe(true)
})

test('a backup that another node loads meanwhile is no failure, and its schemas are served', async () => {
  const { openStore, events } = await setUp()
  const backup = backupOf([versionOne(7, '"long"')])
  const call = openStore(async (api, send, skip, broker, body) => {
    if (api !== privateApis.fetchSchemaBackup || body.key === null)
      return backup.intercept(api, send, skip, broker, body)
    await openStore(backup.intercept)('GET /subjects')
    return { errorCode: -1, errorMessage: 'It is not a schema backup that has to be loaded.' }
  })
  expect(await call('GET /schemas/ids/7')).toMatchObject({ schema: '"long"' })
  expect(events).not.toContain('cannot load schemas from tiered storage')
})
