import { apis, encodeBatch } from '@trimaran/protocol'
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
      await nodes.ask(1, 'addRaftVoter', { ...voter, waitsForCommit: true })
    }
    await produce('original')
    const partitions = [{ topic: 'events', partition: 0, replicas: [1, 2, 3] }]
    await nodes.ask(1, 'alterPartitionReassignments', {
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
  const nodes = await forkedCluster(1, 3, ids, { 'cleanup.policy': 'compact' })
  const { broker, image } = nodes.node(nodes.partition('events').leader)
  await nodes.settle(broker.replicas.compact(image.topicsByName.get('events').id, 0, 6))
  await rejoin(nodes, 3)
  expect(values(nodes, 3)).toEqual(['forked'])
  expect(nodes.node(3).broker.replicas.strays()).toHaveLength(1)
})

test('a node compares its logs if a metadata snapshot hides the fork', async () => {
  const nodes = await restoreMajority(2, 2)
  await stop(nodes, [1, 2])
  const properties = new Map(loadConfig({}).properties)
  properties.set('metadata.log.max.record.bytes.between.snapshots', '1')
  for (const id of [1, 2]) nodes.start(id, ids, { properties })
  await nodes.until(() => nodes.node(1).hasBeenAdmitted)
  for (let at = 0; at < 20; at++) await nodes.create(`other${at}`, [1])
  await rejoin(nodes, 3)
  expect(nodes.lines('node withdrew from the quorum')).toEqual([])
  expect(lostValues(nodes)).toEqual(['original', 'original'])
})

test('a log that is only behind is kept', async () => {
  const nodes = await forkedCluster(0, 2)
  await rejoin(nodes, 3)
  expect(values(nodes, 3)).toEqual([...common, 'forked', 'forked'])
  expect(nodes.node(3).broker.replicas.strays()).toEqual([])
})

const ids = [1, 2, 3]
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

async function restoreMajority(originals, forks, replicas = ids, configs = {}) {
  const nodes = new BadDisks()
  const start = async started => {
    for (const id of started) nodes.start(id, ids)
    await nodes.until(() => started.every(id => nodes.node(id).hasBeenAdmitted))
  }
  const produce = async (value, count) => {
    for (let at = 0; at < count; at++) {
      const record = {
        key: Buffer.from('key'),
        value: Buffer.from(value),
        headers: [],
        timestampMs: nodes.clock.wallMs(),
      }
      const partitionData = [{ index: 0, records: encodeBatch({ records: [record] }) }]
      const request = {
        transactionalId: null,
        acks: -1,
        timeoutMs: 30_000,
        topicData: [{ name: 'events', partitionData }],
      }
      const client = nodes.client(nodes.partition('events').leader)
      const { responses } = await nodes.settle(client.request(apis.produce, 9, request))
      expect(responses[0].partitionResponses[0].errorCode).toBe(0)
    }
  }
  // Both histories begin alike, so that they reach the same leader epoch.
  const startMajority = async () => {
    await start([1, 2])
    await nodes.until(() => !nodes.partition('events').isr.includes(3))
    await nodes.run(500)
    return nodes.partition('events').leaderEpoch
  }
  await start(ids)
  await nodes.create('events', replicas, { 'min.insync.replicas': '1', ...configs })
  await produce('common', common.length)
  await stop(nodes, ids)
  const backups = [1, 2].map(id => ({
    store: nodes.backupOfStore(id),
    disk: copyOf(nodes.disk(id)),
  }))
  const epoch = await startMajority()
  await produce('original', originals)
  await rejoin(nodes, 3)
  await stop(nodes, ids)
  for (const id of [1, 2]) Object.assign(nodes.machine(id), backups[id - 1])
  expect(await startMajority()).toBe(epoch)
  await produce('forked', forks)
  return nodes
}

async function stop(nodes, stopped) {
  await nodes.settle(Promise.all(stopped.map(id => nodes.node(id).shutdown({ handOver: false }))))
  nodes.kill(...stopped)
}

async function rejoin(nodes, id) {
  nodes.start(id, ids)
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
