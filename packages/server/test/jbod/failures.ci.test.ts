import { runToCompletion } from '@trimaran/common'
import { incarnationFileName } from '@trimaran/log'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { formatPlacementFile } from '../../../log/src/jbod/placement-file.ts'
import { timeoutMs } from '../support/bad-disks.ts'
import { TwoDisks } from './two-disks.ts'

test('a failed directory affects only its own replicas, and a new disk is refilled (S2)', async () => {
  const nodes = await TwoDisks.start()
  const kept = nodes.partition('kept')
  nodes.failSecond(1)
  expect(await nodes.send('orders', 'x')).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  await nodes.until(() => nodes.leader === 2, 500)
  await nodes.run(2_000)
  expect(nodes.partition('kept')).toEqual(kept)
  expect(await nodes.send('kept', 'd')).toBe(0)
  const { topics } = await nodes.request(2, apis.metadata, 9, { topics: [{ name: 'orders' }] })
  expect(topics[0].partitions[0]).toMatchObject({ isrNodes: [2, 3], offlineReplicas: [1] })
  const { results } = await nodes.request(1, apis.describeLogDirs, 4, { topics: null })
  expect(results.map(each => each.errorCode)).toEqual([0, errorCodes.KAFKA_STORAGE_ERROR])
  await nodes.stop(1)
  nodes.replaceSecond(1)
  await nodes.boot(1)
  await nodes.until(() => nodes.partition().isr.length === 3)
  expect(nodes.replica(1).logEndOffset).toBe(nodes.replica(2).logEndOffset)
})

test('the replicas of an unmounted directory stay offline until it returns (KAFKA-16234)', async () => {
  const nodes = await TwoDisks.start(1, { 'unclean.leader.election.enable': 'true' })
  nodes.crash(1)
  await nodes.boot(1, { isMounted: false })
  await nodes.run(2_000)
  expect(nodes.leader).toBe(-1)
  expect(await nodes.send('orders', 'x', { id: 1 })).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  await nodes.create('later', [1])
  expect(await nodes.send('later', 'x')).toBe(0)
  await nodes.stop(1)
  await nodes.boot(1)
  expect(await nodes.values()).toBe('abc')
  expect(nodes.folders(1)).toEqual(['second/orders-0'])
})

test('an empty replacement of the last in-sync replica does not lead (S1)', async () => {
  const nodes = await TwoDisks.start(3, {}, { 'min.insync.replicas': '1' })
  for (const id of [2, 3]) nodes.failSecond(id)
  expect(await nodes.send('orders', 'd')).toBe(0)
  await nodes.stop(1)
  nodes.replaceSecond(1)
  await nodes.boot(1)
  for (const id of [2, 3, 1]) {
    await nodes.stop(id)
    await nodes.boot(id)
  }
  await nodes.run(3_000)
  expect(nodes.leader).toBe(-1)
  await nodes.callController(1, 'electLeaders', { kind: 'unclean', partitions: null })
  expect(await nodes.values()).toBe('abc')
})

test('a topic recreated while a directory is away does not serve old records (KAFKA-14616)', async () => {
  const nodes = await TwoDisks.start(1)
  await nodes.stop(1)
  await nodes.boot(1, { isMounted: false })
  await nodes.callController(1, 'deleteTopics', { topics: [{ name: 'orders', topicId: null }] })
  await nodes.create('orders', [1])
  expect(await nodes.send('orders', 'new')).toBe(0)
  await nodes.stop(1)
  await nodes.boot(1)
  expect(await nodes.values()).toBe('new')
  expect(nodes.folders(1)).toEqual(['logs/orders-0'])
})

test('without a controller, only the leader of a failed replica stops (KAFKA-15649)', async () => {
  const nodes = await TwoDisks.start(3, {}, { 'log.dir.failure.timeout.ms': '3000' })
  nodes.onTheWay = () => null
  for (const disk of [nodes.second(1), nodes.second(2)])
    disk.offEventLoop(() => disk.removeFile('second/probe'))
  await nodes.run(7_000)
  expect(nodes.lines('log directory is offline')).toHaveLength(2)
  expect(nodes.fatal.map(String)).toEqual([expect.stringContaining('log.dir.failure.timeout.ms')])
})

test('a stall of storage that all nodes share ends without a restart', async () => {
  const nodes = await TwoDisks.start()
  const kept = nodes.partition('kept')
  for (const id of nodes.ids) nodes.held.set(id, [])
  void nodes.startSend('orders', 'd')
  await nodes.until(() => nodes.leader === -1, timeoutMs + 4_000)
  expect(await nodes.send('kept', 'd')).toBe(0)
  for (const id of nodes.ids) nodes.resumeSecond(id)
  await nodes.until(() => nodes.partition().isr.length === 3, 5_000)
  expect(await nodes.values()).toBe('abcd')
  expect(nodes.partition('kept')).toEqual(kept)
})

test("a follower's hung directory does not use up the fetch memory of the other", async () => {
  const nodes = await TwoDisks.start(3, {}, { 'memory.limit.bytes': String(160 * 1024 * 1024) })
  await nodes.configure(2, 'cordoned.log.dirs', 'logs')
  const topics = ['t1', 't2', 't3', 't4']
  for (const topic of topics) await nodes.create(topic, [1, 2])
  nodes.held.set(2, [])
  const sends = []
  for (const topic of topics) {
    sends.push(nodes.startSend(topic, 'x'.repeat(900_000)))
    await nodes.run(50)
  }
  const startMs = nodes.clock.monotonicMs()
  expect(await nodes.send('kept', 'd')).toBe(0)
  expect(nodes.clock.monotonicMs() - startMs).toBeLessThan(200)
  expect(nodes.replica(2, 't4').logEndOffset).toBe(0)
  nodes.resumeSecond(2)
  expect(await nodes.settle(Promise.all(sends))).toEqual([0, 0, 0, 0])
  expect(nodes.partition('t4').isr).toEqual([1, 2])
})

test('a hung directory blocks neither a fetch that spans both nor a shutdown', async () => {
  const nodes = await TwoDisks.start(1)
  await nodes.stop(1)
  await nodes.boot(1)
  nodes.held.set(1, [])
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const topics = ['orders', 'kept'].map(topic => ({ topic, partitions }))
  const limits = { replicaId: -1, maxWaitMs: 100, minBytes: 1, maxBytes: 10_000 }
  const { responses } = await nodes.request(1, apis.fetch, 4, { ...limits, topics })
  expect(responses.map(each => each.partitions[0].records.length > 0)).toEqual([false, true])
  await nodes.stop(1)
  expect(nodes.disk(1).exists('logs/.kafka_cleanshutdown')).toBe(true)
})

test.each([1, 2])('a full directory of node %d leaves only its own ISRs (S2)', async id => {
  const nodes = await TwoDisks.start()
  const kept = nodes.partition('kept')
  Object.assign(nodes.second(id), { capacityBytes: 100e6, externallyUsedBytes: 92e6 })
  await nodes.until(() => !nodes.partition().isr.includes(id), 5_000)
  await nodes.run(2_000)
  for (const topic of ['kept', 'orders']) expect(await nodes.send(topic, 'd')).toBe(0)
  expect(nodes.partition('kept')).toEqual(kept)
  expect(await nodes.move(id, 'second', 'kept')).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  expect(await nodes.move(id, 'logs')).toBe(0)
  await nodes.until(() => nodes.partition().isr.includes(id), 5_000)
})

test('a partition folder that was moved by hand is served from its new directory', async () => {
  const nodes = await TwoDisks.start(1)
  await nodes.stop(1)
  nodes.copyFolder(1, 'orders-0')
  nodes.second(1).rename('second/orders-0', 'elsewhere')
  await nodes.boot(1)
  expect(await nodes.values()).toBe('abc')
  expect(nodes.folders(1)).toEqual(['logs/orders-0'])
  expect(nodes.logged.filter(({ level }) => level === 'error')).toEqual([])
})

test('a duplicate folder is quarantined, or stops startup if the placement is unknown', async () => {
  const nodes = await TwoDisks.start(1)
  await nodes.stop(1)
  nodes.copyFolder(1, 'orders-0')
  await nodes.boot(1)
  expect(await nodes.values()).toBe('abc')
  expect(nodes.folders(1)).toEqual([expect.stringMatching(/^logs.*-stray$/), 'second/orders-0'])
  await nodes.stop(1)
  nodes.copyFolder(1, 'orders-0')
  nodes.disk(1).removeFile('logs/replica-placement')
  await expect(nodes.boot(1)).rejects.toThrow('logs/orders-0 and second/orders-0')
  // A replaced first directory starts with a file that lists nothing else.
  const directories = [{ id: nodes.machine(1).directoryId, path: 'logs', hasFailed: false }]
  const file = formatPlacementFile({ directories, replicas: [] })
  nodes.disk(1).writeFileAtomic('logs/replica-placement', file)
  await expect(nodes.boot(1)).rejects.toThrow('logs/orders-0 and second/orders-0')
})

test('DeleteRecords does not wait for a follower in an offline directory', async () => {
  const nodes = await TwoDisks.start()
  nodes.failSecond(2)
  expect(await nodes.send('orders', 'd')).toBe(0)
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 2 }] }]
  const response = await nodes.request(1, apis.deleteRecords, 1, { topics, timeoutMs: 5_000 })
  expect(response.topics[0].partitions).toMatchObject([{ errorCode: 0, lowWatermark: 2 }])
})

test('a coordinator does not take a stalled read for the end of its log', async () => {
  const settings = { 'offsets.topic.num.partitions': '1', 'offsets.topic.replication.factor': '1' }
  const nodes = await TwoDisks.start(1, {}, { ...settings, 'replica.lag.time.max.ms': '30000' })
  await nodes.configure(1, 'cordoned.log.dirs', 'logs')
  await nodes.request(1, apis.findCoordinator, 1, { key: 'g', keyType: 0 })
  await nodes.run(1_000)
  const partitions = [{ partitionIndex: 0, committedOffset: 2, committedMetadata: '' }]
  const commit = { groupId: 'g', memberId: '', topics: [{ name: 'orders', partitions }] }
  await nodes.request(1, apis.offsetCommit, 5, { ...commit, generationIdOrMemberEpoch: -1 })
  await nodes.stop(1)
  nodes.second(1).fault = (operation, path) => {
    if (operation === 'read' && /offsets.*log$/.test(path) && !nodes.held.has(1))
      nodes.held.set(1, [])
    return null
  }
  await nodes.boot(1)
  await nodes.run(3_000)
  const fetchOffsets = () => nodes.request(1, apis.offsetFetch, 5, { groupId: 'g', topics: null })
  expect((await fetchOffsets()).errorCode).toBe(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
  nodes.second(1).fault = () => null
  nodes.resumeSecond(1)
  await nodes.run(3_000)
  expect((await fetchOffsets()).topics).toMatchObject([{ partitions: [{ committedOffset: 2 }] }])
})

test('a waiting fetch completes when its stalled read does', async () => {
  const nodes = await TwoDisks.start(1, {}, { 'replica.lag.time.max.ms': '30000' })
  await nodes.stop(1)
  await nodes.boot(1)
  nodes.held.set(1, [])
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const limits = { replicaId: -1, maxWaitMs: 20_000, minBytes: 1, maxBytes: 10_000 }
  const topics = [{ topic: 'orders', partitions }]
  const fetching = nodes.client(1).request(apis.fetch, 4, { ...limits, topics })
  await nodes.run(3_000)
  nodes.resumeSecond(1)
  const startMs = nodes.clock.monotonicMs()
  const { responses } = await nodes.settle(fetching)
  expect(responses[0].partitions[0].records.length).toBeGreaterThan(0)
  expect(nodes.clock.monotonicMs() - startMs).toBeLessThan(500)
})

test('a hung directory is described as offline, and is no target for a move', async () => {
  const nodes = await TwoDisks.start()
  nodes.held.set(2, [])
  await nodes.send('orders', 'd')
  await nodes.run(2 * timeoutMs)
  const { results } = await nodes.request(2, apis.describeLogDirs, 2, { topics: null })
  expect(results.map(each => each.errorCode)).toEqual([0, errorCodes.KAFKA_STORAGE_ERROR])
  expect(await nodes.move(2, 'second', 'kept')).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  // Cancelling a move needs the replica's current directory.
  expect(results[1].topics).toMatchObject([{ name: 'orders' }])
  expect(await nodes.move(2, 'second')).toBe(0)
})

test.each([1, 3])('a deletion is remembered for a failed directory, with %i nodes', async count => {
  const nodes = await TwoDisks.start(count)
  nodes.failSecond(1)
  await nodes.send('orders', 'x')
  await nodes.callController(1, 'deleteTopics', { topics: [{ name: 'orders', topicId: null }] })
  await nodes.until(() => nodes.node(1).image.deletions.size === 0)
  nodes.crash(1, 'lose-all')
  await nodes.boot(1, { isMounted: false })
  await nodes.stop(1)
  await nodes.boot(1)
  expect(nodes.folders(1)).toEqual([])
})

test('a failure is remembered although the node is killed before its placement file is saved', async () => {
  const nodes = await TwoDisks.start(1)
  nodes.hang(1, ['write', 'sync'])
  nodes.second(1).fault = operation => (operation === 'append' ? 'DISK_FAILED' : null)
  expect(nodes.second(1).exists(`second/${incarnationFileName}`)).toBe(true)
  await nodes.send('orders', 'x')
  await nodes.run(10)
  expect(nodes.second(1).exists(`second/${incarnationFileName}`)).toBe(false)
})

test('produces for a stalled directory release the request memory beyond its share', async () => {
  const settings = { 'queued.max.request.bytes': '2000000', 'replica.lag.time.max.ms': '30000' }
  const nodes = await TwoDisks.start(1, {}, settings)
  const codes = []
  const send = () =>
    void nodes.startSend('orders', 'x'.repeat(600_000)).then(code => codes.push(code))
  nodes.held.set(1, [])
  send()
  await nodes.run(3_000)
  expect(codes).toEqual([])
  send()
  await nodes.run(2_200)
  expect(codes).toEqual([errorCodes.REQUEST_TIMED_OUT, errorCodes.REQUEST_TIMED_OUT])
  expect(await nodes.send('orders', 'x')).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  expect(await nodes.send('kept', 'd')).toBe(0)
  nodes.resumeSecond(1)
  await nodes.run(100)
  expect(await nodes.send('orders', 'd')).toBe(0)
})

test('produces that wait for a follower are not taken for a stalled directory', async () => {
  const settings = { 'queued.max.request.bytes': '2000000', 'replica.lag.time.max.ms': '30000' }
  const nodes = await TwoDisks.start(2, {}, settings)
  nodes.held.set(2, [])
  const sends = [1, 2].map(() => nodes.startSend('orders', 'x'.repeat(600_000)))
  await nodes.run(4_500)
  nodes.resumeSecond(2)
  expect(await nodes.settle(Promise.all(sends))).toEqual([0, 0])
})

test('directories on one volume count its space once', async () => {
  const nodes = await TwoDisks.start(1)
  for (const disk of [nodes.disk(1), nodes.second(1)]) disk.capacityBytes = 1e9
  for (const [device, totalBytes] of [
    [7, 2e9],
    ['primary', 1e9],
  ]) {
    await nodes.stop(1)
    nodes.machine(1).second.device = device
    await nodes.boot(1)
    expect(nodes.node(1).statusSources().logDirs.sizes.totalBytes).toBe(totalBytes)
  }
})

test('datasets of one ZFS pool count its free space once', async () => {
  const nodes = await TwoDisks.start(1)
  nodes.disk(1).volume = async () => ({ totalBytes: 11e9, usableBytes: 10e9 })
  nodes.second(1).volume = async () => ({ totalBytes: 13e9, usableBytes: 10e9 })
  await nodes.stop(1)
  Object.assign(nodes.machine(1).second, { device: 7, pool: '' })
  await nodes.boot(1)
  await nodes.run(5_000)
  const { totalBytes, usableBytes } = nodes.node(1).statusSources().logDirs.sizes
  // Both sizes include the few bytes that were written since the last measurement.
  expect(totalBytes / 1e9).toBeCloseTo(14)
  expect(usableBytes / 1e9).toBeCloseTo(10)
})

test('the long removal of a moved log is not reported as a slow disk', async () => {
  const nodes = await TwoDisks.start(1)
  nodes.second(1).removeDirectory = () => new Promise(resolve => nodes.clock.after(5_000, resolve))
  await nodes.move(1, 'logs')
  await nodes.run(3_000)
  expect(nodes.folders(1)).toEqual(['logs/orders-0', expect.stringMatching(/-delete$/)])
  const { logDirs: monitor } = nodes.node(1).statusSources()
  expect(monitor.describeWith(runToCompletion(monitor.measure()))[1].waitMs).toBe(0)
})

test('a failure outlives a kill although its disk rejects deletions', async () => {
  const nodes = await TwoDisks.start(1)
  const disk = nodes.disk(1)
  disk.writeFileAtomicAsync = () => new Promise(() => {})
  nodes.failSecond(1)
  await nodes.send('orders', 'x')
  nodes.crash(1)
  delete disk.writeFileAtomicAsync
  expect(nodes.second(1).exists(`second/${incarnationFileName}`)).toBe(true)
  const booting = nodes.boot(1)
  expect(nodes.second(1).exists(`second/${incarnationFileName}`)).toBe(false)
  await booting
  expect(disk.list('logs').join()).not.toContain('failed')
})
