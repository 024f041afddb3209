import { checkLog } from '@trimaran/log/scrub'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { BadDisks, recordCount } from './support/bad-disks.ts'

test('a corrupt preferred leader is elected only after its repair, by any controller', async () => {
  const settings = { 'leader.imbalance.check.interval.seconds': '5' }
  // The ISR needs every replica, which defers the rebuild.
  const nodes = await BadDisks.start(3, settings, { 'min.insync.replicas': '3' })
  await nodes.until(() => nodes.leader === 1)
  nodes.disk(1).flipBit(nodes.file(2), 65 * 8)
  expect(await nodes.consume(2000)).toBe(recordCount)

  async function expectNoElection() {
    await nodes.until(() => nodes.partition().isr.length === 3)
    const { leaderEpoch } = nodes.partition()
    const response = await nodes.callController(2, 'electLeaders', {
      kind: 'preferred',
      partitions: null,
    })
    expect(response.partitions).toMatchObject([
      {
        errorCode: errorCodes.PREFERRED_LEADER_NOT_AVAILABLE,
        errorMessage: expect.stringContaining('corrupt'),
      },
    ])
    await nodes.run(12_000)
    expect(nodes.partition().leaderEpoch).toBe(leaderEpoch)
  }

  await expectNoElection()
  const controller = () => nodes.node(1).raft.status.leaderId
  const first = controller()
  await nodes.settle(nodes.node(first).raft.resign())
  await nodes.until(() => controller() !== null && controller() !== first)
  await nodes.run(200)
  await expectNoElection()

  await allowRepair(nodes)
  expect(nodes.node(1).broker.replicas.strays()).toHaveLength(1)
})

test('the rebalance returns to a repaired leader without waiting for an hour', async () => {
  const settings = { 'leader.imbalance.check.interval.seconds': '5' }
  const nodes = await BadDisks.start(3, settings, { 'min.insync.replicas': '3' })
  await nodes.until(() => nodes.leader === 1)
  nodes.disk(1).flipBit(nodes.file(2), 65 * 8)
  // The scrubber's finding makes the leader name a successor, which suspends the rebalance.
  await nodes.settle(checkLog([...nodes.node(1).broker.partitions()][0].log, { pace: () => true }))
  await nodes.until(() => nodes.leader !== 1)
  await allowRepair(nodes)
  expect(await nodes.consume()).toBe(recordCount)
})

async function allowRepair(nodes) {
  const changes = [{ name: 'min.insync.replicas', operation: 'set', value: '2' }]
  const resources = [{ resourceType: 'topic', resourceName: 'orders', changes }]
  await nodes.callController(2, 'alterConfigs', { validateOnly: false, resources })
  await nodes.until(() => nodes.leader === 1, 30_000)
}

test('electing a corrupt leader of an earlier release again and again stalls no client', async () => {
  // The ISR needs every replica, which defers the rebuild.
  const nodes = await BadDisks.start(3, {}, { 'min.insync.replicas': '3' })
  // Before 0.6.0, a broker does not report its corrupt replicas, and a controller ignores them.
  nodes.node(1).broker.replicas.damagedReplicas = () => []
  const electPreferred = () =>
    nodes.callController(2, 'electLeaders', { kind: 'preferred', partitions: null })
  await electPreferred()
  expect(nodes.leader).toBe(1)
  nodes.disk(1).flipBit(nodes.file(2), 65 * 8)
  // This exceeds the number of failovers after which those for one error back off for an hour.
  for (let round = 0; round < 9; round++) {
    expect(await nodes.consume(2000)).toBe(recordCount)
    await nodes.until(() => nodes.partition().isr.length === 3, 2000)
    await nodes.run(100)
    expect(await nodes.produce(nodes.leader)).toBe(0)
    const { leaderEpoch } = nodes.partition()
    await electPreferred()
    expect(nodes.partition().leaderEpoch).toBeGreaterThan(leaderEpoch)
  }
  expect(nodes.node(1).broker.replicas.strays()).toEqual([])
  expect(nodes.status(1).warnings.join()).toContain('corrupt')
})
