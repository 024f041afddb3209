import { ClusterError } from '@trimaran/common'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { throttleKey, TwoDisks } from './two-disks.ts'

const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' }

async function startStalledMove(nodes) {
  await nodes.configure(1, throttleKey, '0')
  expect(await nodes.move(1, 'logs')).toBe(0)
  await nodes.until(() => nodes.folders(1)[0].endsWith('-future'))
}

test('a move keeps the leader epoch, the log start and the state of expired producers', async () => {
  const nodes = await TwoDisks.start(1)
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0 }
  expect(await nodes.send('orders', 'd', producer)).toBe(0)
  await nodes.run(200)
  for (const value of ['e', 'f']) await nodes.send('orders', value)
  const before = nodes.partition()
  await startStalledMove(nodes)
  const { results } = await nodes.request(1, apis.describeLogDirs, 4, { topics: null })
  expect(results[0].topics[1].partitions).toMatchObject([{ isFutureKey: true, offsetLag: 6 }])
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 5 }] }]
  await nodes.request(1, apis.deleteRecords, 1, { topics, timeoutMs: 1000 })
  await nodes.until(() => !nodes.second(1).exists(`second/orders-0/${'3'.padStart(20, '0')}.log`))
  await nodes.configure(1, throttleKey, null)
  await nodes.untilIn(1, 'logs')
  expect(nodes.partition()).toEqual(before)
  nodes.crash(1, 'lose-all')
  await nodes.boot(1)
  expect(nodes.replica(1)).toMatchObject({ logStartOffset: 5, logEndOffset: 6 })
  expect(nodes.replica(1).producer(7)).toBeDefined()
})

test('the first append after the move of an empty log does not rebuild its indexes', async () => {
  const nodes = await TwoDisks.start(1)
  await nodes.create('empty', [1], { 'segment.bytes': '1048576' })
  // A rejected batch leaves the log with an empty segment.
  const { log } = nodes.replica(1, 'empty')
  const value = new Uint8Array(log.config.segmentBytes)
  log.appendAsLeader(encodeBatch({ records: [{ value, timestampMs: 1 }] }), 0)
  expect(log.fileState.segments.active.isEmpty).toBe(true)
  expect(await nodes.move(1, 'second', 'empty')).toBe(0)
  await nodes.until(() => nodes.lines('replica move completed').length > 0)
  expect(await nodes.send('empty', 'a')).toBe(0)
  expect(nodes.lines('segment indexes rebuilt')).toEqual([])
})

test('the throttle sets the duration of a move', async () => {
  const nodes = await TwoDisks.start(1)
  for (let at = 0; at < 4; at++) await nodes.send('orders', 'x'.repeat(500_000))
  await nodes.configure(1, throttleKey, '500000')
  const startMs = nodes.clock.monotonicMs()
  await nodes.move(1, 'logs')
  await nodes.untilIn(1, 'logs')
  expect((nodes.clock.monotonicMs() - startMs) / 1000).toBeCloseTo(4, 0)
})

test.each(['process', 'lose-all'])(
  'a %s crash at any step of a move loses nothing and raises no alarm (S3)',
  async mode => {
    const nodes = await TwoDisks.start(1, { 'flush.messages': '1', 'segment.ms': '1000000000' })
    let crashCount = 0
    for (let hasCrashed = true; hasCrashed;) {
      const target = nodes.folders(1)[0].startsWith('logs') ? 'second' : 'logs'
      let acknowledged = await nodes.values()
      let remaining = ++crashCount * 2
      hasCrashed = false
      nodes.disk(1).fault = nodes.second(1).fault = operation => {
        if (operation !== 'open' && --remaining === 0) nodes.node(1).halt()
        hasCrashed = remaining <= 0
        // A crashed process completes no further operation.
        return hasCrashed ? 'STOPPING' : null
      }
      nodes.node(1).broker.replicas.logDirs().requestMove('orders', 0, target)
      await nodes.until(() => {
        const sent = nodes.startSend('orders', 'x').catch(() => -1)
        void sent.then(errorCode => (acknowledged += errorCode === 0 ? 'x' : ''))
        return hasCrashed || nodes.folders(1).join() === `${target}/orders-0`
      })
      nodes.crash(1, mode)
      await nodes.boot(1)
      expect((await nodes.values()).slice(0, acknowledged.length)).toBe(acknowledged)
      expect(nodes.folders(1)).toEqual([expect.stringMatching(/orders-0$/)])
    }
    expect(crashCount).toBeGreaterThan(10)
    expect(nodes.logged.filter(({ level }) => level === 'error')).toEqual([])
  },
)

test('the target serves if the source is missing after a late crash (KAFKA-16082)', async () => {
  const nodes = await TwoDisks.start(1)
  nodes.second(1).fault = operation => (operation === 'rename' ? 'DISK_FAILED' : null)
  await nodes.move(1, 'logs')
  await nodes.until(() => nodes.lines('log directory is offline').length > 0)
  expect(nodes.folders(1)).toEqual(['logs/orders-0', 'second/orders-0'])
  nodes.crash(1)
  await nodes.boot(1, { isMounted: false })
  expect(await nodes.send('orders', 'd')).toBe(0)
  await nodes.stop(1)
  await nodes.boot(1)
  expect(await nodes.values()).toBe('abcd')
  expect(nodes.folders(1)).toEqual(['logs/orders-0'])
})

test('the source stays current if the target fails before the commit (KAFKA-16297)', async () => {
  const nodes = await TwoDisks.start(1)
  nodes.second(1).fault = operation => (operation === 'rename' ? 'DISK_FAILED' : null)
  await nodes.move(1, 'second', 'kept')
  await nodes.until(() => nodes.partition('kept').leader === -1)
  await nodes.stop(1)
  await nodes.boot(1, { isMounted: false })
  expect(await nodes.values('kept')).toBe('abc')
})

test.each(['replaced', 'repaired'])(
  'a partial copy is kept if its failed source is %s',
  async fate => {
    const nodes = await TwoDisks.start(1)
    await startStalledMove(nodes)
    nodes.failSecond(1)
    await nodes.send('orders', 'x')
    await nodes.stop(1)
    if (fate === 'replaced') nodes.replaceSecond(1)
    await nodes.boot(1)
    expect(nodes.folders(1)).toContainEqual(expect.stringMatching(/^logs.*-stray$/))
  },
)

test('the source is kept if the target fails while the commit is written', async () => {
  const nodes = await TwoDisks.start(1)
  nodes.disk(1).fault = (_, path) => {
    if (path.endsWith('placement') && nodes.second(1).exists('second/kept-0')) {
      const { context } = nodes.replica(1, 'kept')?.log.fileState ?? {}
      context?.fail(new ClusterError('DISK_FAILED', 'I/O error'), 'second')
    }
    return null
  }
  await nodes.move(1, 'second', 'kept')
  await nodes.until(() => nodes.partition('kept').leader === -1)
  await nodes.stop(1)
  nodes.replaceSecond(1)
  await nodes.boot(1)
  expect(await nodes.values('kept')).toBe('abc')
})

test('compaction resumes after a cancellation, an election and a move back (KAFKA-16709, 19458, 8362)', async () => {
  const nodes = await TwoDisks.start(3, compacted)
  const expectCompaction = async directory => {
    await nodes.untilIn(1, directory)
    for (let at = 0; at < 3; at++) expect(await nodes.send('orders', 'x'.repeat(1000))).toBe(0)
    await nodes.run(200)
    await nodes.send('orders', 'rolls the segment')
    await nodes.until(() => nodes.replica(1).sizeBytes < 2000, 5_000)
  }
  await startStalledMove(nodes)
  await nodes.move(1, 'second')
  await expectCompaction('second')
  await startStalledMove(nodes)
  const partitions = [{ topic: 'orders', partition: 0, replicas: [2, 1, 3] }]
  await nodes.callController(1, 'alterPartitionReassignments', { partitions })
  await nodes.callController(1, 'electLeaders', { kind: 'preferred', partitions: null })
  expect(nodes.leader).toBe(2)
  await nodes.configure(1, throttleKey, null)
  await expectCompaction('logs')
  await nodes.move(1, 'second')
  await expectCompaction('second')
})

test('a move is not described as complete before it is committed', async () => {
  const nodes = await TwoDisks.start(1)
  nodes.second(1).fault = operation => {
    if (operation === 'rename') nodes.held.set(1, [])
    return null
  }
  await nodes.move(1, 'second', 'kept')
  await nodes.until(() => nodes.held.has(1))
  const topics = [{ topic: 'kept', partitions: [0] }]
  const { results } = await nodes.request(1, apis.describeLogDirs, 4, { topics })
  expect(results.map(each => each.topics[0]?.partitions[0].isFutureKey)).toEqual([false, true])
})

test('deleting a topic during its move leaves no folder', async () => {
  const nodes = await TwoDisks.start(1)
  await startStalledMove(nodes)
  await nodes.callController(1, 'deleteTopics', { topics: [{ name: 'orders', topicId: null }] })
  await nodes.run(1_000)
  expect(nodes.folders(1)).toEqual([])
})

test("invalid moves and cordons get Kafka's errors", async () => {
  const nodes = await TwoDisks.start(1)
  expect(await nodes.move(1, 'third')).toBe(errorCodes.LOG_DIR_NOT_FOUND)
  expect(await nodes.move(1, 'logs', 'unknown')).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  const cordon = value => nodes.configure(1, 'cordoned.log.dirs', value)
  expect((await cordon('third')).errorCode).toBe(errorCodes.INVALID_REQUEST)
  expect((await cordon('logs/, second')).errorCode).toBe(0)
  expect(await nodes.move(1, 'logs')).toBe(errorCodes.INVALID_REPLICA_ASSIGNMENT)
  await expect(nodes.createTopic(1, 'placed')).rejects.toThrow('cordoned')
  await nodes.create('assigned', [1])
  expect(await nodes.send('assigned', 'a')).toBe(0)
})

test('a replica that arrives later is created in the requested directory', async () => {
  const nodes = await TwoDisks.start(2)
  await nodes.create('later', [1])
  expect(await nodes.move(2, 'second', 'later')).toBe(errorCodes.REPLICA_NOT_AVAILABLE)
  const partitions = [{ topic: 'later', partition: 0, replicas: [2] }]
  await nodes.callController(1, 'alterPartitionReassignments', { partitions })
  expect(await nodes.send('later', 'a')).toBe(0)
  expect(nodes.folders(2, 'later')).toEqual(['second/later-0'])
})

test('a move that waits for a repair is reported', async () => {
  const nodes = await TwoDisks.start(1)
  await nodes.stop(1)
  nodes
    .second(1)
    .corruptFile('second/orders-0/00000000000000000000.log', bytes => bytes.slice(0, 20))
  await nodes.boot(1)
  expect(await nodes.move(1, 'logs')).toBe(0)
  await nodes.run(500)
  expect(nodes.status(1).warnings.join()).toContain('cannot move 1 damaged replica')
})
