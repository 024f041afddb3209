import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { BadDisks, recordCount } from './support/bad-disks.ts'

const replicaOf = (nodes, id) => [...nodes.node(id).broker.partitions()][0]
const warnings = nodes => nodes.ids.flatMap(id => nodes.status(id).warnings).join()
const strays = nodes => nodes.ids.flatMap(id => nodes.node(id).broker.replicas.strays())

async function expectWritable(nodes) {
  await nodes.until(() => nodes.partition().isr.length === nodes.ids.length, 10_000)
  await nodes.run(500)
  expect(await nodes.produce(nodes.leader)).toBe(0)
  expect(strays(nodes)).toEqual([])
}

test.each([
  [3, 'delete', /0[01]\.log$/],
  [3, 'compact', /0[01]\.log$/],
  [2, 'delete', /0[01]\.|^\.trimaran/],
  [1, 'delete', /0[01]\./],
])('%i running nodes lose their oldest segments (%s, %s)', async (count, policy, pattern) => {
  const nodes = await BadDisks.start(count)
  for (const id of nodes.ids) {
    const { log } = replicaOf(nodes, id)
    const cleanupCompact = policy === 'compact'
    log.config = { ...log.config, cleanupCompact, minCompactionLagMs: 3_600_000 }
    for (const name of nodes.disk(id).list('logs/orders-0'))
      if (pattern.test(name)) nodes.remove(id, `logs/orders-0/${name}`)
  }
  await nodes.consume(12_000)
  await expectWritable(nodes)
  const settled = nodes.partition()
  await nodes.consume(11_000)
  expect(nodes.partition()).toEqual(settled)
  expect((await nodes.fetch(nodes.leader, 0)).errorCode).toBe(errorCodes.OFFSET_OUT_OF_RANGE)
  expect((await nodes.fetch(nodes.leader, 2)).values).toHaveLength(1)
  expect(nodes.lines('partition continues without its missing records')).toMatchObject([
    { fromOffset: 0, logStartOffset: 2 },
  ])
  expect(warnings(nodes)).not.toMatch(/cannot read|lacks the oldest records/)
  await nodes.restart(1, () => {})
  expect(replicaOf(nodes, 1).logStartOffset).toBe(2)
  expect(warnings(nodes)).not.toContain('lacks the oldest records')
})

test('if only the leader loses its oldest segment, no consumer skips it', async () => {
  const nodes = await BadDisks.start()
  const { leader } = nodes
  nodes.remove(leader, nodes.file(0))
  for (let attempt = 0; attempt < 200 && nodes.leader === leader; attempt++) {
    expect((await nodes.fetch(leader, 0)).errorCode).not.toBe(errorCodes.OFFSET_OUT_OF_RANGE)
    await nodes.run(20)
  }
  await expectWritable(nodes)
  expect(await nodes.consume()).toBeGreaterThanOrEqual(recordCount)
  expect(warnings(nodes)).toContain(`Node ${leader} lacks the oldest records`)
})

test('leadership settles if no replica can read a record', async () => {
  const nodes = await BadDisks.start()
  for (const id of nodes.ids) nodes.disk(id).failReads(nodes.file(2), 'EIO')
  await nodes.consume(5_000)
  await nodes.run(100_000)
  const { leaderEpoch } = nodes.partition()
  await nodes.run(70_000)
  expect(nodes.partition().leaderEpoch).toBe(leaderEpoch)
  expect(await nodes.produce(nodes.leader)).toBe(0)
}, 120_000)

test('two replicas with different bad sectors stay at min.insync.replicas', async () => {
  const nodes = await BadDisks.start(2)
  for (const id of nodes.ids)
    nodes.disk(id).failReads(nodes.file(id === nodes.leader ? 1 : 3), 'EIO')
  expect(await nodes.consume(10_000)).toBe(recordCount)
  await nodes.run(11_000)
  await expectWritable(nodes)
  expect(warnings(nodes)).toContain('last good copy')
})

test('a repair waits for free space', async () => {
  const nodes = await BadDisks.start()
  const { leader } = nodes
  const disk = nodes.disk(leader)
  Object.defineProperty(replicaOf(nodes, leader).log, 'sizeBytes', { value: 2 ** 40 })
  disk.capacityBytes = 2 ** 39
  await nodes.run(11_000)
  disk.failReads(nodes.file(2), 'EIO')
  expect(await nodes.consume()).toBe(recordCount)
  await expectWritable(nodes)
  expect(warnings(nodes)).toContain('Free up space')
  disk.capacityBytes = 2 ** 42
  await nodes.until(() => strays(nodes).length === 1 && nodes.partition().isr.length === 3)
})
