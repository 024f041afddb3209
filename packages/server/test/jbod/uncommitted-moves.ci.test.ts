import { randomUuid } from '@trimaran/common'
import { SimDisk } from '@trimaran/log/testing'
import { expect, test } from 'vitest'
import { throttleKey, TwoDisks } from './two-disks.ts'

/** Moves `kept` to a disk that fails after the switch-over, which leaves a folder on both disks. */
async function failAfterSwitchOver(nodes) {
  nodes.second(1).fault = (operation, path) =>
    operation === 'syncDirectory' && path === 'second' ? 'DISK_FAILED' : null
  await nodes.move(1, 'second', 'kept')
  await nodes.until(() => nodes.partition('kept').leader !== 1)
  expect(nodes.folders(1, 'kept')).toEqual(['logs/kept-0', 'second/kept-0'])
}

/** Moves `orders` to `logs`, and never completes the write that would commit the move. */
async function stallCommit(nodes, duringCopy) {
  await nodes.configure(1, throttleKey, '0')
  await nodes.move(1, 'logs')
  await nodes.run(100)
  await duringCopy()
  const disk = nodes.disk(1)
  disk.writeFileAtomicAsync = (path, content) =>
    path.endsWith('placement') && disk.exists('logs/orders-0')
      ? new Promise(() => {})
      : SimDisk.prototype.writeFileAtomicAsync.call(disk, path, content)
  await nodes.configure(1, throttleKey, null)
  await nodes.until(() => disk.exists('logs/orders-0'))
  await nodes.run(100)
}

test('a record that only the target has synced is not acknowledged before the commit (S1)', async () => {
  const nodes = await TwoDisks.start(1, { 'flush.messages': '1', 'segment.ms': '1000000000' })
  await stallCommit(nodes, async () => {
    nodes.second(1).afterSync = () => {}
    void nodes.startSend('orders', 'd').catch(() => {})
    await nodes.until(() => nodes.replica(1).log.writtenEndOffset === 4)
  })
  void nodes.startSend('orders', 'e').catch(() => {})
  await nodes.run(100)
  expect(nodes.replica(1).highWatermark).toBe(3)
  expect(nodes.replica(1).durableEndOffset).toBe(3)
})

test('a node starts although a deleted replica has left two folders', async () => {
  const nodes = await TwoDisks.start(1)
  await failAfterSwitchOver(nodes)
  await nodes.callController(1, 'deleteTopics', { topics: [{ name: 'kept', topicId: null }] })
  await nodes.run(1_000)
  nodes.crash(1)
  await nodes.boot(1)
  expect(await nodes.values()).toBe('abc')
  // The metadata confirms the deletion only after startup has had to choose one folder.
  expect(nodes.folders(1, 'kept')).toEqual([expect.stringMatching(/-stray$/)])
})

test('a replica can return to the source of a move that was never committed', async () => {
  const nodes = await TwoDisks.start(2, {}, { 'min.insync.replicas': '1' })
  await nodes.stop(1)
  const disk = new SimDisk({ random: nodes.random.fork(3) })
  nodes.machine(1).secondaryLogDirs.push({ id: randomUuid(nodes.random), path: 'third', disk })
  nodes.start(1, nodes.ids, { properties: nodes.properties })
  const reassign = async replicas => {
    const partitions = [{ topic: 'kept', partition: 0, replicas }]
    await nodes.callController(1, 'alterPartitionReassignments', {
      allowReplicationFactorChange: true,
      partitions,
    })
    await nodes.until(() => nodes.partition('kept').isr.length === replicas.length)
    await nodes.run(500)
  }
  await nodes.run(3_000)
  await nodes.callController(1, 'electLeaders', { kind: 'preferred', partitions: null })
  await failAfterSwitchOver(nodes)
  for (const directory of ['third', 'logs']) {
    await reassign([2])
    await nodes.move(1, directory, 'kept')
    await reassign([2, 1])
    await nodes.move(1, 'logs', 'kept')
    await nodes.run(500)
    const { logDirectory, logEndOffset } = nodes.replica(1, 'kept').log
    expect([logDirectory, logEndOffset]).toEqual(['logs', 3])
  }
})

test('the source is kept if the target fails during a slow commit', async () => {
  const nodes = await TwoDisks.start(1)
  const disk = nodes.disk(1)
  const resumed = Promise.withResolvers()
  disk.writeFileAtomicAsync = async (path, content) => {
    if (nodes.second(1).exists('second/kept-0')) await resumed.promise
    return SimDisk.prototype.writeFileAtomicAsync.call(disk, path, content)
  }
  await nodes.move(1, 'second', 'kept')
  await nodes.run(100)
  nodes.failSecond(1)
  await nodes.send('orders', 'x')
  await nodes.run(100)
  resumed.resolve()
  await nodes.run(1_000)
  await nodes.stop(1)
  nodes.replaceSecond(1)
  await nodes.boot(1)
  expect(await nodes.values('kept')).toBe('abc')
})

test("a folder found after a disk's replacement is placed before it acknowledges (S1)", async () => {
  const nodes = await TwoDisks.start(1, { 'unclean.leader.election.enable': 'true' })
  await nodes.stop(1)
  nodes.copyFolder(1, 'orders-0')
  const { id } = nodes.machine(1).second
  nodes.replaceSecond(1)
  await nodes.boot(1)
  await nodes.until(() => nodes.partition().leader === 1)
  expect(await nodes.send('orders', 'd')).toBe(0)
  expect(Buffer.from(nodes.disk(1).content('logs/replica-placement')).toString()).not.toContain(id)
})

test('a power loss does not bring back a copy that startup has deleted', async () => {
  const nodes = await TwoDisks.start(1)
  await failAfterSwitchOver(nodes)
  nodes.crash(1)
  nodes.start(1, nodes.ids, { properties: nodes.properties })
  nodes.crash(1, 'lose-all')
  expect(nodes.folders(1, 'kept')).not.toContain('second/kept-0')
})

test('the target of an uncommitted move reports no loss if the source loses its tail', async () => {
  const nodes = await TwoDisks.start(1, { 'segment.ms': '1000000000' })
  await stallCommit(nodes, () => {})
  void nodes.startSend('orders', 'd').catch(() => {})
  await nodes.run(300)
  nodes.crash(1)
  // A power loss tears the source's last write, and takes the target's unsynced directory.
  const segment = 'second/orders-0/00000000000000000000.log'
  nodes.second(1).writeFileAtomic(segment, nodes.second(1).content(segment).slice(0, -5))
  await nodes.disk(1).removeDirectory('logs/orders-0')
  nodes.start(1, nodes.ids, { properties: nodes.properties })
  await nodes.run(1_000)
  expect(nodes.logged.filter(({ reason }) => reason === 'missingDirectory')).toEqual([])
  expect(nodes.replica(1).log.logEndOffset).toBeGreaterThanOrEqual(2)
})

test('the only replica returns to its source if the target fails during the switch-over', async () => {
  const nodes = await TwoDisks.start(1)
  await failAfterSwitchOver(nodes)
  await nodes.until(() => nodes.partition('kept').leader === 1, 3_000)
  expect(await nodes.send('kept', 'd')).toBe(0)
  expect(await nodes.values('kept')).toBe('abcd')
  nodes.crash(1)
  await nodes.boot(1)
  expect(await nodes.values('kept')).toBe('abcd')
  expect(nodes.folders(1, 'kept')).toEqual(['logs/kept-0'])
})

test('a rediscovered folder joins the ISR only once its placement is durable (S1)', async () => {
  const nodes = await TwoDisks.start()
  await nodes.stop(2)
  nodes.copyFolder(2, 'orders-0')
  nodes.replaceSecond(2)
  const [disk, resumed] = [nodes.disk(2), Promise.withResolvers()]
  disk.writeFileAtomicAsync = async (path, content) => {
    if (path.endsWith('placement')) await resumed.promise
    return SimDisk.prototype.writeFileAtomicAsync.call(disk, path, content)
  }
  await nodes.boot(2)
  await nodes.run(1_500)
  expect(nodes.partition().isr).not.toContain(2)
  resumed.resolve()
  await nodes.until(() => nodes.partition().isr.includes(2), 3_000)
})

test.each([1, 2])('replica %i of three returns to its source and rejoins the ISR', async id => {
  const nodes = await TwoDisks.start()
  nodes.second(id).fault = (operation, path) =>
    operation === 'syncDirectory' && path === 'second' ? 'DISK_FAILED' : null
  await nodes.move(id, 'second', 'kept')
  await nodes.until(() => nodes.lines('replica returned to the source of its move').length > 0)
  await nodes.until(() => nodes.partition('kept').isr.length === 3)
  expect(await nodes.send('kept', 'd')).toBe(0)
  expect(nodes.replica(id, 'kept').log).toMatchObject({ logDirectory: 'logs', logEndOffset: 4 })
})
