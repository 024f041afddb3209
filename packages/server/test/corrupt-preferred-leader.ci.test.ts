import { expect, test } from 'vitest'
import { BadDisks, recordCount } from './support/bad-disks.ts'

test('electing a corrupt preferred leader again and again stalls no client', async () => {
  // The ISR needs every replica, which defers the rebuild.
  const nodes = await BadDisks.start(3, {}, { 'min.insync.replicas': '3' })
  const electPreferred = () => nodes.ask(2, 'electLeaders', { kind: 'preferred', partitions: null })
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
