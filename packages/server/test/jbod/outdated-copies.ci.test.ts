import { ClusterError, randomUuid } from '@trimaran/common'
import { formatGenerationFile, readGenerationFile } from '@trimaran/log/generation-file'
import { SimDisk } from '@trimaran/log/testing'
import { expect, test } from 'vitest'
import { TwoDisks } from './two-disks.ts'

const offlineErrors = nodes => nodes.lines('log directory is offline').map(({ err }) => err)

/** Copies the disks of node 1, which then takes the record `d` and stops. */
async function copyThenWrite(nodes, { isRunning = false, isKilled = false } = {}) {
  if (!isRunning) await nodes.stop(1)
  const [first, second] = [nodes.disk(1).clone(), nodes.second(1).clone()]
  const store = nodes.backupOfStore(1)
  if (!isRunning) await nodes.boot(1)
  for (const topic of ['kept', 'orders']) expect(await nodes.send(topic, 'd')).toBe(0)
  if (isKilled) {
    await nodes.run(2_200)
    nodes.crash(1)
  } else await nodes.stop(1)
  return { first, second, store }
}

test.each([{}, { isRunning: true }, { isRunning: true, isKilled: true }])(
  'an outdated second directory stays offline until the current one returns: %j',
  async options => {
    const nodes = await TwoDisks.start(1)
    const { second } = await copyThenWrite(nodes, options)
    const current = nodes.second(1).clone()
    nodes.second(1).restore(second)
    for (let start = 0; start < 2; start++) {
      await nodes.boot(1)
      expect(offlineErrors(nodes)[start].message).toContain('second is an outdated copy')
      expect([nodes.leader, await nodes.values('kept')]).toEqual([-1, 'abcd'])
      await nodes.stop(1)
    }
    nodes.second(1).restore(current)
    await nodes.boot(1)
    expect(await nodes.values()).toBe('abcd')
  },
)

test.each([1, 3])('an outdated copy can be accepted once, with %i nodes', async count => {
  const nodes = await TwoDisks.start(count)
  const { second } = await copyThenWrite(nodes)
  nodes.second(1).restore(second)
  await nodes.boot(1)
  nodes.acceptRestore(offlineErrors(nodes)[0])
  await nodes.stop(1)
  await nodes.boot(1)
  await nodes.until(() => nodes.partition().isr.length === count)
  expect(await nodes.values()).toBe(count === 1 ? 'abc' : 'abcd')
  await nodes.stop(1)
  nodes.second(1).restore(second)
  await nodes.boot(1)
  expect(offlineErrors(nodes)).toHaveLength(2)
})

test.each([{}, { isRunning: true }])(
  'an outdated first directory stops startup, unless all are restored: %j',
  async options => {
    const nodes = await TwoDisks.start(1)
    const { first, second, store } = await copyThenWrite(nodes, options)
    nodes.disk(1).restore(first)
    nodes.machine(1).store = store
    await expect(nodes.boot(1)).rejects.toThrow('logs is an outdated copy')
    nodes.second(1).restore(second)
    await nodes.boot(1)
    expect([await nodes.values(), await nodes.values('kept')]).toEqual(['abc', 'abc'])
  },
)

test('an accepted first directory rejoins as a new voter, and keeps later moves', async () => {
  const nodes = await TwoDisks.start()
  await nodes.create('alone', [1])
  await nodes.send('alone', 'a')
  const { first, store } = await copyThenWrite(nodes)
  await nodes.boot(1)
  await nodes.move(1, 'second', 'alone')
  await nodes.run(1_000)
  await nodes.send('alone', 'b')
  await nodes.stop(1)
  nodes.disk(1).restore(first)
  nodes.machine(1).store = store
  nodes.acceptRestore(await nodes.boot(1).catch(error => error))
  await nodes.boot(1)
  await nodes.until(() => nodes.partition('kept').isr.length === 3)
  expect(nodes.replica(1, 'kept').logEndOffset).toBe(4)
  expect(await nodes.values('alone')).toBe('ab')
  const voterId = () =>
    nodes.node(2).raft.status.voters.find(each => each.nodeId === 1)?.directoryId
  await nodes.until(() => voterId() && voterId() !== nodes.machine(1).directoryId)
})

test('a sole voter with an accepted first directory waits, and keeps the evidence', async () => {
  const nodes = await TwoDisks.start(1)
  const { first, store } = await copyThenWrite(nodes)
  const stored = () => Buffer.from(nodes.second(1).content('second/directory-generations'))
  const before = stored()
  nodes.disk(1).restore(first)
  nodes.machine(1).store = store
  nodes.acceptRestore(await nodes.boot(1).catch(error => error))
  const node = nodes.start(1, [1], { properties: nodes.properties })
  await nodes.run(3_000)
  expect(node.hasBeenAdmitted).toBe(false)
  await nodes.stop(1)
  expect(stored()).toEqual(before)
})

test('a power loss, a hang or a corrupt generation file is not taken for an outdated copy', async () => {
  const nodes = await TwoDisks.start(1, { 'flush.messages': '1' })
  nodes.held.set(1, [])
  await nodes.send('kept', 'd')
  await nodes.run(3_000)
  nodes.crash(1, 'lose-all')
  nodes.held.delete(1)
  await nodes.boot(1)
  await nodes.stop(1)
  nodes.second(1).writeFileAtomic('second/directory-generations', Buffer.from('garbage'))
  await nodes.boot(1)
  expect([offlineErrors(nodes), await nodes.values()]).toEqual([[], 'abc'])
})

test('a sole voter does not bootstrap over the partitions of its other directories', async () => {
  const nodes = await TwoDisks.start(1)
  await nodes.stop(1)
  const { second, secondaryLogDirs } = nodes.machine(1)
  nodes.wipe(1)
  const disk = new SimDisk({ random: nodes.random.fork(9) })
  Object.assign(nodes.machine(1), { disk, second, secondaryLogDirs })
  const node = nodes.start(1, [1], { properties: nodes.properties })
  await nodes.run(3_000)
  expect([node.hasBeenAdmitted, nodes.folders(1)]).toEqual([false, ['second/orders-0']])
  expect(nodes.lines('log directory has partitions without metadata')).toMatchObject([
    { path: 'second', hint: expect.stringContaining('quorum recover') },
  ])
})

test('a generation that never became durable does not make its directory outdated', async () => {
  const nodes = await TwoDisks.start(1, { 'flush.messages': '1' })
  await nodes.stop(1)
  const [disk, path] = [nodes.second(1), 'second/directory-generations']
  const { id } = nodes.machine(1).second
  const onDevice = disk.clone()
  // The file system became read-only after a rename that is visible only until the next mount.
  const file = readGenerationFile({ id, path: 'second', disk })
  const generations = { ...file.generations, [id]: file.generations[id] + 1 }
  disk.writeFileAtomic(path, formatGenerationFile({ ...file, generations }))
  disk.fault = operation =>
    /write|sync|remove|rename|append/i.test(operation) ? 'DISK_FAILED' : null
  await nodes.boot(1)
  await nodes.stop(1)
  disk.restore(onDevice)
  await nodes.boot(1)
  expect(offlineErrors(nodes).map(({ code }) => code)).toEqual(['DISK_FAILED'])
  expect(await nodes.values()).toBe('abc')
})

test('a corrupt generation file can be rebuilt while another directory is offline', async () => {
  const nodes = await TwoDisks.start(1)
  for (let round = 0; round < 2; round++) {
    await copyThenWrite(nodes)
    nodes.disk(1).writeFileAtomic('logs/directory-generations', Buffer.from('garbage'))
    await nodes.boot(1, { isMounted: false })
    await nodes.stop(1)
    await nodes.boot(1)
    expect(await nodes.values()).toBe(round === 0 ? 'abcd' : 'abcdd')
  }
})

test('a write failure while the first directory is restored is the startup error', async () => {
  const nodes = await TwoDisks.start(1)
  const { first } = await copyThenWrite(nodes)
  nodes.disk(1).restore(first)
  nodes.acceptRestore(await nodes.boot(1).catch(error => error))
  nodes.disk(1).fault = operation => (operation === 'writeFileAtomic' ? 'DISK_FAILED' : null)
  await expect(nodes.boot(1)).rejects.toMatchObject({ code: 'DISK_FAILED' })
})

test.each(
  [
    { disks: ['second'] },
    { disks: ['disk', 'second'] },
    { disks: ['disk'], isMounted: false },
  ].flatMap(each => [each, { ...each, isLastInSync: true }]),
)(
  'an undetectable copy loses no replicated record: %j',
  async ({ disks, isMounted, isLastInSync }) => {
    const nodes = await TwoDisks.start(3, {}, { 'min.insync.replicas': '2' })
    if (isLastInSync) nodes.crash(3)
    await nodes.run(3_000)
    const copies = disks.map(name => nodes[name](1).clone())
    for (const topic of ['kept', 'orders']) expect(await nodes.send(topic, 'd')).toBe(0)
    for (const id of isLastInSync ? [1, 2] : [1, 2, 3]) nodes.crash(id)
    for (const [index, name] of disks.entries()) nodes[name](1).restore(copies[index])
    await Promise.all([nodes.boot(1, { isMounted }), nodes.boot(3)])
    await nodes.run(3_000)
    await nodes.boot(2)
    expect(offlineErrors(nodes).map(({ code }) => code)).not.toContain('WRONG_DIRECTORY')
    expect([await nodes.values(), await nodes.values('kept')]).toEqual(['abcd', 'abcd'])
  },
)

test.each([true, false])(
  'a new first directory does not hide an outdated metadata log: %s',
  async isOutdated => {
    const nodes = await TwoDisks.start(1)
    const { store } = await copyThenWrite(nodes)
    nodes.disk(1).wipe()
    Object.assign(
      nodes.machine(1),
      { directoryId: randomUuid(nodes.random) },
      isOutdated && { store },
    )
    const node = nodes.start(1, [1], { properties: nodes.properties })
    await nodes.run(1_000)
    expect(node.raft.status.leaderId).toBe(isOutdated ? null : 1)
  },
)

test.each(['intact', 'corrupt', 'unreadable'])(
  'a restored folder does not displace a longer one that is %s',
  async state => {
    const nodes = await TwoDisks.start(1)
    const first = nodes.disk(1).clone()
    await nodes.move(1, 'second', 'kept')
    await nodes.run(1_000)
    for (const value of ['d', 'e']) await nodes.send('kept', value)
    await nodes.stop(1)
    nodes.disk(1).restore(first)
    nodes.acceptRestore(await nodes.boot(1).catch(error => error))
    if (state === 'corrupt')
      nodes
        .second(1)
        .corruptFile('second/kept-0/00000000000000000000.log', bytes => bytes.slice(0, 20))
    nodes.second(1).fault = (operation, path) => {
      if (state === 'unreadable' && operation.startsWith('read') && /kept-0.*log$/.test(path))
        throw new ClusterError('DISK_FAILED', 'EIO', { cause: { code: 'EIO' } })
      return null
    }
    await nodes.boot(1)
    expect(nodes.folders(1, 'kept')).toEqual([
      expect.stringMatching(/^logs.*-stray$/),
      'second/kept-0',
    ])
    expect(nodes.partition('kept').leader).toBe(state === 'intact' ? 1 : -1)
  },
)

test('the log directory of an accepted empty disk survives a power loss', async () => {
  const nodes = await TwoDisks.start()
  await copyThenWrite(nodes)
  nodes.disk(1).wipe()
  nodes.acceptRestore(await nodes.boot(1).catch(error => error))
  await nodes.boot(1)
  await nodes.stop(1)
  nodes.disk(1).crash('lose-all')
  expect(nodes.disk(1).exists('logs/directory-generations')).toBe(true)
})
