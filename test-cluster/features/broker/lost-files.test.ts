import { mkdtempSync, rmSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { NodeId } from '@trimaran/common'
import {
  leaderClient,
  produceSomewhere,
  start,
  until,
} from '@trimaran/test-support/testkit/clusters'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-lost-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const values = ['one', 'two', 'three']

test('the last in-sync replica does not lead after losing its directory, and refetches from the other replica', async () => {
  const directory = join(scratch, 'three')
  const cluster = await start({
    inMemory: false,
    directory,
    config: { 'min.insync.replicas': '1' },
  })
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 2 })
  const state = () => cluster.explain().partitions[0]
  const [last, other] = (state()?.replicas ?? []) as [NodeId, NodeId]
  for (const value of values) await produceSomewhere(cluster, 'orders', 0, value)
  await cluster.stop(other)
  await until(() => state()?.isr.length === 1)
  await cluster.kill(last)
  rmSync(join(directory, `node-${last}`, 'orders-0'), { recursive: true })
  await cluster.restart(last)
  await until(() => /has lost at least \d offset/.test(state()?.leaderless?.why ?? ''))
  expect(state()?.leaderless?.why).toContain(`it is waiting for node ${other}`)
  await cluster.restart(other)
  await until(() => state()?.isr.length === 2)
  expect(state()?.logEndOffsets.map(each => each.logEndOffset)).toEqual([3, 3])
  expect((await leaderClient(cluster, 'orders', 0).consume('orders', 0, 0)).values).toEqual(values)
})

test('a single node continues without the deleted files, and never reuses an offset', async () => {
  const directory = join(scratch, 'one')
  const cluster = await start({ inMemory: false, directory, nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 2, replicationFactor: 1 })
  for (const partition of [0, 1])
    for (const value of values) await produceSomewhere(cluster, 'orders', partition, value)
  await cluster.stop(1)
  rmSync(join(directory, 'node-1', 'orders-0'), { recursive: true })
  truncateSync(join(directory, 'node-1', 'orders-1', `${'0'.repeat(20)}.log`), 71)
  await cluster.restart(1)
  for (const partition of [0, 1])
    expect(await produceSomewhere(cluster, 'orders', partition, 'new')).toBe(3)
  expect((await leaderClient(cluster, 'orders', 1).consume('orders', 1, 0)).values).toEqual([
    'one',
    'new',
  ])
})
