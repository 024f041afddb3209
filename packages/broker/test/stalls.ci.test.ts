import { encodeBatch } from '@trimaran/protocol'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { StallDetector } from '../src/diagnostics/stalls.ts'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'

const timeoutMs = 4000

/** A group that has consumed the first record of `orders`, with its coordinator on a follower. */
async function start({ type = 'classic', isTiered = false } = {}) {
  const configs = { 'remote.storage.enable': String(isTiered) }
  const orders = await tieredPartition({ replicas: [1, 2], configs })
  await orders.append()
  const committed = { offset: 1 }
  const offsets = new Map([['orders', new Map([[0, committed]])]])
  const group = { groupId: 'billing', type, memberCount: 1, offsets, isSubscribedTo: () => true }
  const events = []
  const { replicas } = orders.cluster.broker(2)
  const detector = new StallDetector({
    nodeId: 2,
    config: { stalledAfterMs: timeoutMs },
    clock: orders.cluster.clock,
    emit: event => `2.0.${events.push(event)}`,
    image: () => orders.cluster.controller.image,
    replicas,
    groups: { committed: () => [group] },
  })
  onTestFinished(() => {
    detector.stop()
    return orders.cluster.stop()
  })
  const kindsAfter = async ms => {
    await orders.run(ms)
    return events.map(({ kind }) => kind)
  }
  return { orders, committed, events, detector, kindsAfter, reads: replicas.reads }
}

async function abort(orders, producerId) {
  await orders.beginTransaction(producerId)
  await orders.endTransaction(producerId, false)
}

async function append(orders, count) {
  for (let record = 0; record < count; record++) await orders.append()
}

test.each(['classic', 'consumer'])('a %s group resumes with its own type', async type => {
  const { orders, committed, events, detector } = await start({ type })
  await append(orders, 2)
  detector.start()
  await orders.run(2 * timeoutMs)
  committed.offset = 3
  await orders.run(timeoutMs / 2)
  expect(events).toMatchObject([
    { kind: 'group.stalled', facts: { type, lag: 2 } },
    { kind: 'group.resumed', facts: { type, reason: 'committed' } },
  ])
})

const nothingToRead = {
  'an aborted transaction': orders => abort(orders, 7),
  'several markers': async orders => {
    for (const producerId of [7, 8, 9]) await orders.endTransaction(producerId, true)
  },
  'an off-by-one commit before a marker': async (orders, committed) => {
    await orders.beginTransaction(7)
    await orders.endTransaction(7, true)
    committed.offset = orders.leader.log.logEndOffset - 2
  },
  'a truncation': async orders => {
    await append(orders, 5)
    await orders.deleteRecords(6)
  },
  'a reset to the end after a partial truncation': async orders => {
    await append(orders, 5)
    await orders.deleteRecords(3)
  },
  'a compaction gap and an empty batch': orders => orders.appendCompacted(9),
  'a batch whose last records were compacted': async (orders, committed) => {
    const records = [{ value: null, timestampMs: 0 }]
    const header = { baseOffset: 1, lastOffsetDelta: 5, partitionLeaderEpoch: 0 }
    orders.leader.log.appendAsFollower(encodeBatch({ records, ...header }))
    await orders.endTransaction(7, true)
    committed.offset = 2
  },
  'an aborted transaction in tiered storage': async orders => {
    await abort(orders, 7)
    await orders.roll()
    await orders.run()
    expect(orders.localStarts).toEqual([3, 3])
  },
}

describe('a group is stalled only once a readable record has waited', () => {
  test.each(Object.keys(nothingToRead))('after %s', async name => {
    const isTiered = name.includes('tiered')
    const { orders, committed, detector, kindsAfter } = await start({ isTiered })
    await nothingToRead[name](orders, committed)
    detector.start()
    expect(await kindsAfter(3 * timeoutMs)).toEqual([])
    await orders.append()
    expect(await kindsAfter(timeoutMs - 100)).toEqual([])
    expect(await kindsAfter(timeoutMs)).toEqual(['group.stalled'])
  })

  test('behind an open transaction', async () => {
    const { orders, detector, kindsAfter } = await start()
    await abort(orders, 7)
    await orders.beginTransaction(8)
    await append(orders, 3)
    detector.start()
    expect(await kindsAfter(3 * timeoutMs)).toEqual([])
    await orders.endTransaction(8, true)
    expect(await kindsAfter(2 * timeoutMs)).toEqual(['group.stalled'])
  })
})

test('a group that is stalled in tiered storage is reported when the store responds', async () => {
  const { orders, detector, kindsAfter } = await start({ isTiered: true })
  await orders.fill(1)
  await orders.run()
  expect(orders.localStarts).toEqual([6, 6])
  orders.intercept = unavailable
  detector.start()
  expect(await kindsAfter(10 * timeoutMs)).toEqual([])
  expect(orders.cluster.broker(2).requestStalls.list()).toEqual([])
  orders.intercept = () => {}
  expect(await kindsAfter(10 * timeoutMs)).toEqual(['group.stalled'])
})

test('a stall outlasts the deletion of some of its records, but not of all', async () => {
  const { orders, detector, kindsAfter } = await start()
  await append(orders, 3)
  detector.start()
  await orders.run(2 * timeoutMs)
  await append(orders, 3)
  await orders.run()
  await orders.deleteRecords(5)
  expect(await kindsAfter(timeoutMs)).toEqual(['group.stalled'])
  await orders.deleteRecords(7)
  expect(await kindsAfter(timeoutMs)).toEqual(['group.stalled', 'group.resumed'])
})

test('a group that commits causes no reads, and an idle one only the first', async () => {
  const { orders, committed, detector, reads } = await start()
  await append(orders, 10)
  await abort(orders, 7)
  const fetch = vi.spyOn(reads, 'fetch')
  detector.start()
  for (; committed.offset < 11; committed.offset++) await orders.run(timeoutMs / 4)
  expect(fetch).not.toHaveBeenCalled()
  await orders.run(3 * timeoutMs)
  expect(fetch).toHaveBeenCalledOnce()
})

test('a transaction is hanging only if the same one stays open', async () => {
  const { orders, committed, detector, kindsAfter } = await start()
  committed.offset = -1
  await orders.change({ leader: 2 })
  detector.start()
  for (let producerId = 0; producerId < 4; producerId++) {
    await orders.beginTransaction(producerId)
    expect(await kindsAfter(timeoutMs - 100)).toEqual([])
    await orders.endTransaction(producerId, true)
  }
  await orders.beginTransaction(4)
  expect(await kindsAfter(2 * timeoutMs)).toEqual(['transaction.hanging'])
})
