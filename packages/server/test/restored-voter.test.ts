import { DurableLog } from '@trimaran/raft/testing'
import { expect, test } from 'vitest'
import { MemoryDisk } from '../../storage/src/memory-disk.ts'
import { BadDisks } from './support/bad-disks.ts'

test('a restored voter keeps the records that it accepted, and cannot rejoin with them', async () => {
  const nodes = new BadDisks()
  const machine = nodes.machine(1)
  const produce = async value => {
    const response = nodes.client(1).produce('events', 0, value, nodes.clock.wallMs())
    expect(await nodes.settle(response)).toMatchObject({ errorCode: 0, baseOffset: 0 })
  }
  const segment = () =>
    Buffer.from(machine.disk.readFile('logs/events-0/00000000000000000000.log')).toString()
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
  await nodes.run(1500)
  expect(nodes.lines('node withdrew from the quorum')[0].reason).toContain(
    'only they have the records',
  )
  nodes.kill(1)

  machine.store = new DurableLog()
  expect(() => nodes.start(1, [1])).toThrow(/records that the cluster does not have/)
  expect(segment()).toContain('forked')

  machine.disk = backup
  nodes.start(1, [1])
  await nodes.until(() => nodes.partition('events').isr.length === 3)
  expect(segment()).toContain('original')
})

function copyOf(disk, directory = 'logs', copy = new MemoryDisk()) {
  copy.makeDirectory(directory)
  for (const name of disk.list(directory)) {
    const path = `${directory}/${name}`
    if (/-\d+$/.test(name)) copyOf(disk, path, copy)
    else copy.writeFileAtomic(path, Uint8Array.from(disk.readFile(path)))
  }
  return copy
}
