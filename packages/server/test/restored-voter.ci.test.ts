import { apis, encodeBatch } from '@trimaran/protocol'
import { decodeVoters, encodeVoters } from '@trimaran/raft'
import { DurableLog } from '@trimaran/raft/testing'
import { expect, test } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { MemoryDisk } from '../../storage/src/memory-disk.ts'
import { BadDisks } from './support/bad-disks.ts'

test.each(['before', 'after'])(
  'a restored sole voter whose metadata is removed %s it withdraws quarantines its records',
  async when => {
    const nodes = new BadDisks()
    const machine = nodes.machine(1)
    const produce = async value => {
      const response = nodes.client(1).produce('events', 0, value, nodes.clock.wallMs())
      expect(await nodes.settle(response)).toMatchObject({ errorCode: 0, baseOffset: 0 })
    }
    nodes.start(1, [1])
    await nodes.run(500)
    await nodes.createTopic(1, 'events')
    await nodes.settle(nodes.node(1).shutdown({ handOver: false }))
    nodes.kill(1)
    const [store, backup] = [nodes.backupOfStore(1), copyOf(machine.disk)]
    nodes.start(1, [1])
    await nodes.run(500)
    for (const nodeId of [2, 3]) {
      nodes.start(nodeId, [1])
      await nodes.run(1000)
      const { directoryId } = nodes.machine(nodeId)
      const voter = { clusterId: null, nodeId, directoryId, host: `node${nodeId}`, port: 9093 }
      await nodes.callController(1, 'addRaftVoter', { ...voter, waitsForCommit: true })
    }
    await produce('original')
    const partitions = [{ topic: 'events', partition: 0, replicas: [1, 2, 3] }]
    await nodes.callController(1, 'alterPartitionReassignments', {
      allowReplicationFactorChange: true,
      partitions,
    })
    await nodes.until(() => nodes.partition('events').isr.length === 3)
    nodes.kill(1)
    await nodes.run(1500)

    Object.assign(machine, { store, disk: copyOf(backup) })
    nodes.onTheWay = (from, to, frame) => (from === 1 || to === 1 ? null : frame)
    nodes.start(1, [1])
    await nodes.run(500)
    // It gets the offset and the leader epoch of the original, so replication sees no divergence.
    await produce('forked')
    nodes.onTheWay = (_from, _to, frame) => frame
    if (when === 'after') await nodes.until(() => nodes.node(1).raft.isWithdrawn)
    nodes.kill(1)

    machine.store = new DurableLog()
    nodes.start(1, [1])
    await nodes.until(() => nodes.partition('events').isr.length === 3)
    expect(values(nodes, 1)).toEqual(['original'])
    expect(lostValues(nodes)).toEqual(['forked'])
  },
)

test.each([
  [2, 2],
  [1, 3],
  [3, 1],
])(
  'a replica replaces its %i records with the %i of a restored majority',
  async (originals, forks) => {
    const nodes = await forkedCluster(originals, forks)
    await rejoin(nodes, 3)
    expect(values(nodes, 3)).toEqual([...common, ...Array(forks).fill('forked')])
    expect(lostValues(nodes)).toEqual(Array(originals).fill('original'))
    expect(nodes.disk(3).exists('logs/.unverified-logs')).toBe(false)
  },
)

test('a restart before the comparison does not skip it', async () => {
  const nodes = await forkedCluster(2, 2)
  const { replicaFetches } = nodes.node(nodes.partition('events').leader).broker.replicas
  const fetch = replicaFetches.fetch.bind(replicaFetches)
  replicaFetches.fetch = request =>
    request.replicaId === 3 ? new Promise(() => {}) : fetch(request)
  nodes.start(3, ids)
  await nodes.until(() => nodes.node(3).hasBeenAdmitted)
  await stop(nodes, [3])
  replicaFetches.fetch = fetch
  await rejoin(nodes, 3)
  expect(lostValues(nodes)).toEqual(['original', 'original'])
})

test('the follower compares if the unverified replica is elected', async () => {
  const nodes = await forkedCluster(2, 2, [1, 3], { 'unclean.leader.election.enable': 'true' })
  await stop(nodes, [1])
  nodes.start(1, ids, { roles: { broker: false, controller: true } })
  nodes.start(3, ids)
  await nodes.until(() => nodes.partition('events').leader === 3)
  await stop(nodes, [1])
  await rejoin(nodes, 1)
  expect(values(nodes, 1)).toEqual([...common, 'original', 'original'])
  expect(lostValues(nodes)).toEqual(['forked', 'forked'])
})

test('a log is replicated again if the leader has compacted the last common batch', async () => {
  const nodes = await forkedCluster(1, 3, ids, compacted)
  await compact(nodes, nodes.partition('events').leader, 6)
  await rejoin(nodes, 3)
  expect(values(nodes, 3)).toEqual(['forked'])
  // It may be the last copy of the original record, so it must not expire.
  expect(strayReasons(nodes, 3)).toEqual(['unverified'])
})

test('a replica leaves the ELR before it replaces a log that it cannot compare', async () => {
  const nodes = await startedCluster([1, 3], { ...compacted, 'min.insync.replicas': '2' })
  await produce(nodes, ['common', 'common'])
  await compact(nodes, 3, 2)
  await stop(nodes, [3])
  await nodes.until(() => nodes.partition('events').elr?.includes(3))
  nodes.machine(3).store = new DurableLog()
  nodes.start(3, ids)
  await nodes.until(() => !nodes.partition('events').elr?.includes(3))
  expect(values(nodes, 3)).toEqual(['common'])
  await nodes.until(() => nodes.partition('events').isr.includes(3))
  expect(values(nodes, 3)).toEqual(['common', 'common'])
  expect(strayReasons(nodes, 3)).toEqual(['unverified'])
})

test('a replica that cannot read the batch to compare is rebuilt', async () => {
  // The ISR needs this replica, which would defer the repair of an ordinary corruption.
  const nodes = await forkedCluster(2, 2, [1, 3])
  await setMinIsr(nodes, 2)
  nodes.start(3, ids)
  corruptLastBatch(nodes, 3)
  await nodes.until(() => nodes.partition('events').isr.includes(3))
  expect(values(nodes, 3)).toEqual([...common, 'forked', 'forked'])
  expect(strayReasons(nodes, 3)).toEqual(['damaged'])
})

test('a rebuilt replica never fetches from a position of its quarantined log', async () => {
  const nodes = await forkedCluster(2, 2, [1, 3])
  const { replicaFetches } = nodes.node(1).broker.replicas
  const fetch = replicaFetches.fetch.bind(replicaFetches)
  const offsets = []
  replicaFetches.fetch = request => {
    offsets.push(...request.partitions.map(({ fetchOffset }) => fetchOffset))
    return fetch(request)
  }
  nodes.start(3, ids)
  corruptLastBatch(nodes, 3)
  await nodes.until(() => nodes.partition('events').isr.includes(3))
  await nodes.run(5000)
  expect(new Set(offsets.slice(offsets.indexOf(0)))).toEqual(new Set([0, 5]))
})

test('a restarted broker does not serve a session that names its previous process', async () => {
  const nodes = await startedCluster(ids, {})
  const { incarnationId } = nodes.node(1).image.brokers.get(1)
  nodes.kill(1)
  nodes.start(1, ids)
  const request = { replicaId: 3, sessionId: 1, sessionEpoch: 0, maxWaitMs: 0 }
  const responses = []
  // Until it has registered, the broker's own metadata name that process too.
  nodes.onTheWay = (_from, _to, frame) => {
    const { broker, image } = nodes.node(1)
    if (broker && image.brokers.get(1)?.incarnationId === incarnationId) {
      const empty = { partitions: [], forgotten: [], diskState: 'ok', fullLogDirs: [] }
      const fetch = { ...request, ...empty, leaderIncarnationId: incarnationId }
      responses.push(broker.replicas.replicaFetches.fetch(fetch))
    }
    return frame
  }
  await nodes.until(() => nodes.node(1).hasBeenAdmitted)
  const outcomes = (await nodes.settle(Promise.all(responses))).map(each => each.sessionUnknown)
  expect(new Set(outcomes)).toEqual(new Set([true]))
})

test('a replica stays out of the ISR while the leader cannot read the batch', async () => {
  const nodes = await forkedCluster(2, 2, [1, 3])
  // A restart empties the tail cache.
  await stop(nodes, [1])
  nodes.start(1, ids)
  await nodes.until(() => nodes.node(1).hasBeenAdmitted)
  const repair = corruptLastBatch(nodes, 1)
  nodes.start(3, ids)
  await nodes.until(() => nodes.lines('cannot compare log with the leader').length > 0)
  await nodes.run(5000)
  expect(nodes.partition('events').isr).toEqual([1])
  expect(values(nodes, 3)).toEqual([...common, 'original', 'original'])
  expect(nodes.lines('cannot compare log with the leader')).toHaveLength(1)
  repair()
  await nodes.until(() => nodes.partition('events').isr.includes(3))
  expect(values(nodes, 3)).toEqual([...common, 'forked', 'forked'])
  expect(lostValues(nodes)).toEqual(['original', 'original'])
})

test.each(['stopped', 'disconnected'])(
  'a metadata snapshot does not hide the fork from a node that was %s',
  async absence => {
    const nodes = await restoreMajority(1, 3, ids, compacted, absence)
    await takeSnapshots(nodes)
    await compact(nodes, nodes.partition('events').leader, 6)
    bringBack(nodes, 3)
    await nodes.until(() => nodes.node(3).raft.isWithdrawn)
    await nodes.run(15_000)
    expect(nodes.node(1).image.topicsByName.get('events').partitions[0].isr).not.toContain(3)

    nodes.kill(3)
    nodes.machine(3).store = new DurableLog()
    await rejoin(nodes, 3)
    expect(values(nodes, 3)).toEqual(['forked'])
  },
)

test('a node that kept running appends nothing from a restored leader', async () => {
  const nodes = await restoreMajority(1, 3, ids, {}, 'disconnected')
  bringBack(nodes, 3)
  await nodes.until(() => nodes.node(3).raft.isWithdrawn)
  await nodes.run(15_000)
  // The leader's later batches would hide the fork from a comparison.
  expect(values(nodes, 3)).toEqual([...common, 'original'])

  nodes.kill(3)
  nodes.machine(3).store = new DurableLog()
  await rejoin(nodes, 3)
  expect(values(nodes, 3)).toEqual([...common, 'forked', 'forked', 'forked'])
  expect(lostValues(nodes)).toEqual(['original'])
})

test('a starting node compares its logs if a snapshot has no lineage', async () => {
  const nodes = await restoreMajority(2, 2)
  await takeSnapshots(nodes)
  await stop(nodes, [1, 2])
  for (const { store } of [nodes.machine(1), nodes.machine(2)]) {
    const voters = encodeVoters(decodeVoters(store.snapshot.voters))
    store.snapshot = { ...store.snapshot, voters }
  }
  await start(nodes, [1, 2])
  await rejoin(nodes, 3)
  expect(nodes.lines('node withdrew from the quorum')).toEqual([])
  expect(lostValues(nodes)).toEqual(['original', 'original'])
})

test.each(['stopped', 'disconnected'])(
  'a node that was %s keeps its compacted log after an ordinary metadata snapshot',
  async absence => {
    const nodes = await startedCluster(ids, compacted)
    await produceEach(nodes, common)
    await takeAway(nodes, 3, absence)
    await nodes.until(() => !nodes.partition('events').isr.includes(3))
    await produceEach(nodes, ['original', 'original'])
    await takeSnapshots(nodes)
    await compact(nodes, nodes.partition('events').leader, 5)
    await rejoin(nodes, 3)
    expect(nodes.machine(3).store.snapshot).not.toBeNull()
    expect(values(nodes, 3)).toEqual([...common, 'original'])
    expect(strayReasons(nodes, 3)).toEqual([])
  },
)

test('a log that is only behind is kept', async () => {
  const nodes = await forkedCluster(0, 2)
  await rejoin(nodes, 3)
  expect(values(nodes, 3)).toEqual([...common, 'forked', 'forked'])
  expect(nodes.node(3).broker.replicas.strays()).toEqual([])
})

const ids = [1, 2, 3]
const compacted = { 'cleanup.policy': 'compact' }
const common = ['common', 'common', 'common']

/** Nodes 1 and 2 run from a backup. Node 3 has withdrawn, and is stopped without its metadata. */
async function forkedCluster(...history) {
  const nodes = await restoreMajority(...history)
  nodes.start(3, ids)
  await nodes.until(() => nodes.node(3).raft.isWithdrawn)
  expect(nodes.lines('node withdrew from the quorum')[0].reason).toContain('missing committed')
  nodes.kill(3)
  nodes.machine(3).store = new DurableLog()
  return nodes
}

async function restoreMajority(
  originals,
  forks,
  replicas = ids,
  configs = {},
  absence = 'stopped',
) {
  const nodes = await startedCluster(replicas, configs)
  // Both histories begin alike, so that they reach the same leader epoch.
  const startMajority = async () => {
    await start(nodes, [1, 2])
    await nodes.until(() => !nodes.partition('events').isr.includes(3))
    await nodes.run(500)
    return nodes.partition('events').leaderEpoch
  }
  const stopAll = () => Promise.all([takeAway(nodes, 3, absence), stop(nodes, [1, 2])])
  await produceEach(nodes, common)
  await stopAll()
  const backups = [1, 2].map(id => ({
    store: nodes.backupOfStore(id),
    disk: copyOf(nodes.disk(id)),
  }))
  const epoch = await startMajority()
  await produceEach(nodes, Array(originals).fill('original'))
  await rejoin(nodes, 3)
  await stopAll()
  for (const id of [1, 2]) Object.assign(nodes.machine(id), backups[id - 1])
  expect(await startMajority()).toBe(epoch)
  await produceEach(nodes, Array(forks).fill('forked'))
  return nodes
}

async function startedCluster(replicas, configs) {
  const nodes = new BadDisks()
  await start(nodes, ids)
  await nodes.create('events', replicas, { 'min.insync.replicas': '1', ...configs })
  return nodes
}

async function start(nodes, started, options = {}) {
  for (const id of started) nodes.start(id, ids, options)
  await nodes.until(() => started.every(id => nodes.node(id).hasBeenAdmitted))
}

/** Produces one batch, whose records all have the same key. */
async function produce(nodes, batchValues) {
  const records = batchValues.map(value => ({
    key: Buffer.from('key'),
    value: Buffer.from(value),
    headers: [],
    timestampMs: nodes.clock.wallMs(),
  }))
  const partitionData = [{ index: 0, records: encodeBatch({ records }) }]
  const topicData = [{ name: 'events', partitionData }]
  const request = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData }
  const client = nodes.client(nodes.partition('events').leader)
  const { responses } = await nodes.settle(client.request(apis.produce, 9, request))
  expect(responses[0].partitionResponses[0].errorCode).toBe(0)
}

async function produceEach(nodes, recordValues) {
  for (const value of recordValues) await produce(nodes, [value])
}

function compact(nodes, id, endOffset) {
  const { broker, image } = nodes.node(id)
  return nodes.settle(broker.replicas.compact(image.topicsByName.get('events').id, 0, endOffset))
}

async function setMinIsr(nodes, count) {
  const changes = [{ name: 'min.insync.replicas', operation: 'set', value: String(count) }]
  const resources = [{ resourceType: 'topic', resourceName: 'events', changes }]
  const response = await nodes.callController(1, 'alterConfigs', { validateOnly: false, resources })
  expect(response.resources[0].errorCode).toBe(0)
}

/** Makes nodes 1 and 2 replace the metadata entries that node 3 needs with a snapshot. */
async function takeSnapshots(nodes) {
  await stop(nodes, [1, 2])
  const properties = new Map(loadConfig({}).properties)
  properties.set('metadata.log.max.record.bytes.between.snapshots', '1')
  await start(nodes, [1, 2], { properties })
  for (let at = 0; at < 20; at++) await nodes.create(`other${at}`, [1])
}

/** Returns a function that reverts the corruption. */
function corruptLastBatch(nodes, id) {
  const path = 'logs/events-0/00000000000000000000.log'
  const flip = () => {
    const bytes = nodes.disk(id).readFile(path)
    const file = nodes.disk(id).open(path)
    file.truncate(bytes.length - 1)
    file.append([Uint8Array.of(bytes.at(-1) ^ 1)])
    file.close()
  }
  flip()
  return flip
}

/** A disconnected node keeps running, but is hidden so that no helper reads its metadata. */
async function takeAway(nodes, id, absence) {
  if (absence === 'stopped') return stop(nodes, [id])
  nodes.disconnected = nodes.node(id)
  nodes.running.delete(id)
  nodes.onTheWay = (from, to, frame) => (from === id || to === id ? null : frame)
}

function bringBack(nodes, id) {
  if (!nodes.disconnected) return void nodes.start(id, ids)
  nodes.running.set(id, nodes.disconnected)
  nodes.disconnected = null
  nodes.onTheWay = (_from, _to, frame) => frame
}

async function stop(nodes, stopped) {
  await nodes.settle(Promise.all(stopped.map(id => nodes.node(id).shutdown({ handOver: false }))))
  nodes.kill(...stopped)
}

async function rejoin(nodes, id) {
  bringBack(nodes, id)
  await nodes.until(() => nodes.partition('events').isr.includes(id))
  await nodes.run(500)
}

function values(nodes, id, directory = 'logs/events-0') {
  const disk = nodes.disk(id)
  const segments = disk
    .list(directory)
    .filter(name => name.endsWith('.log'))
    .sort()
  const bytes = Buffer.concat(segments.map(name => disk.readFile(`${directory}/${name}`)))
  return bytes.toString().match(/common|original|forked/g)
}

const strayReasons = (nodes, id) =>
  nodes
    .node(id)
    .broker.replicas.strays()
    .map(({ reason }) => reason)

const lostValues = nodes =>
  nodes.lines('committed records are lost').flatMap(line => values(nodes, line.nodeId, line.keptIn))

function copyOf(disk, directory = 'logs', copy = new MemoryDisk()) {
  copy.makeDirectory(directory)
  for (const name of disk.list(directory)) {
    const path = `${directory}/${name}`
    if (/-\d+$/.test(name)) copyOf(disk, path, copy)
    else copy.writeFileAtomic(path, Uint8Array.from(disk.readFile(path)))
  }
  return copy
}
