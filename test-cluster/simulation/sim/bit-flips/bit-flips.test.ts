/**
 * Flips one random bit in one random file of one replica, 300 times. Each seed is a cluster whose
 * ten partitions get one flip each. `SEED` and `SEEDS` select other seeds.
 */
import { ClusterError, Prng } from '@trimaran/common'
import { simStartWallMs } from '@trimaran/common/testing/sim-clock'
import { apis, decodeBatch, encodeBatch, forEachBatch, privateApis } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { PartitionVerifier } from '../../../../packages/admin/src/verify/partition-verifier.ts'
import { statusOf } from '../../../../packages/admin/src/verify/report.ts'
import { FlipCluster, segmentMs } from './flip-cluster.ts'

const topics = ['delete', 'compact']
const partitions = [0, 1, 2, 3, 4]
const names = topics.flatMap(topic => partitions.map(partition => ({ topic, partition })))
const victimId = 3
const modes = ['running', 'stopped', 'killed']
const derivedKinds = ['.index', '.timeindex', '.txnindex', '.snapshot']
const kinds = [...derivedKinds, 'leader-epoch-checkpoint', 'partition.metadata']
const coordinator = { topic: '__transaction_state', partition: 0 }
const transactionalId = 'flips'

/** Writes to all partitions, and remembers the records that consumers must get. */
class Producer {
  committed = new Map(names.map(name => [name, []]))
  sequence = 0
  batchCount = 0

  constructor(cluster, random) {
    Object.assign(this, { cluster, random })
  }

  async start() {
    const { cluster } = this
    const assignments = partitions.map(partitionIndex => ({
      partitionIndex,
      brokerIds: partitionIndex < 3 ? [victimId, 1, 2] : [1, 2, victimId],
    }))
    const shape = { numPartitions: -1, replicationFactor: -1, assignments }
    await cluster.request(1, apis.createTopics, 4, {
      topics: topics.map(name => ({
        name,
        ...shape,
        configs: [{ name: 'cleanup.policy', value: name }],
      })),
      timeoutMs: 5000,
      validateOnly: false,
    })
    await cluster.request(1, apis.findCoordinator, 2, { key: transactionalId, keyType: 1 })
    const init = { transactionalId, transactionTimeoutMs: 60_000 }
    const { producerId, producerEpoch } = await cluster.retry(coordinator, id =>
      cluster.request(id, apis.initProducerId, 1, init),
    )
    this.identity = { producerId, producerEpoch }
  }

  async send(transaction = null, isCommitted = true) {
    const { cluster, random } = this
    const timestampMs = simStartWallMs + Math.floor((this.batchCount++ * segmentMs) / 3.5)
    const sends = names.map(async name => {
      const records = [0, 1].map(at => ({
        key: `key ${random.chance(3, 4) ? at : random.between(0, 1000)}`,
        value: `value ${this.batchCount}.${at}`,
      }))
      const encoded = records.map(({ key, value }) => ({
        key: Buffer.from(key),
        value: Buffer.from(value),
        timestampMs,
      }))
      const batch = encodeBatch({ ...transaction, records: encoded })
      const { baseOffset } = await cluster.retry(name, async id => {
        const { responses } = await cluster.request(id, apis.produce, 9, {
          transactionalId: transaction && transactionalId,
          acks: -1,
          timeoutMs: 5000,
          topicData: [
            { name: name.topic, partitionData: [{ index: name.partition, records: batch }] },
          ],
        })
        return responses[0].partitionResponses[0]
      })
      if (isCommitted)
        this.committed
          .get(name)
          .push(...records.map((each, at) => ({ ...each, offset: baseOffset + at })))
    })
    await Promise.all(sends)
  }

  async transact(committed) {
    const { cluster, identity } = this
    await cluster.retry(coordinator, async id => {
      const response = await cluster.request(id, apis.addPartitionsToTxn, 3, {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: identity.producerId,
        v3AndBelowProducerEpoch: identity.producerEpoch,
        v3AndBelowTopics: topics.map(name => ({ name, partitions })),
      })
      return {
        errorCode: response.resultsByTopicV3AndBelow[0].resultsByPartition[0].partitionErrorCode,
      }
    })
    await this.send({ ...identity, isTransactional: true, baseSequence: this.sequence }, committed)
    this.sequence += 2
    const end = { transactionalId, ...identity, committed }
    await cluster.retry(coordinator, id => cluster.request(id, apis.endTxn, 3, end))
    await cluster.pause(20)
  }

  /** Leaves several segments, three leader epochs, and committed and aborted transactions. */
  async fill() {
    const { cluster } = this
    for (const phase of [0, 1, 2]) {
      if (phase === 1) await cluster.stopNode(cluster.node(victimId))
      if (phase === 2) await cluster.startNode(cluster.node(victimId))
      if (phase !== 1) await cluster.settle(names)
      await this.transact(phase === 1)
      for (let count = 0; count < 4; count++) await this.send()
    }
    await cluster.pause(1000)
  }
}

/** Reads like a read_committed consumer that trusts the broker's offsets. */
async function consume(cluster, name, partitionMaxBytes, replicaId = null) {
  const consumed = []
  for (let fetchOffset = 0, endOffset = 1; fetchOffset < endOffset;) {
    const result = await cluster.retry(name, async leader => {
      const { responses } = await cluster.request(replicaId ?? leader, apis.fetch, 11, {
        maxWaitMs: 100,
        minBytes: 1,
        maxBytes: 1e6,
        isolationLevel: 1,
        topics: [{ topic: name.topic, partitions: [{ ...name, fetchOffset, partitionMaxBytes }] }],
      })
      return responses[0].partitions[0]
    })
    endOffset = result.highWatermark
    const aborted = result.abortedTransactions.map(({ firstOffset }) => firstOffset)
    let position = 0
    forEachBatch(result.records, header => {
      const isAborted = header.isTransactional && aborted[0] <= header.lastOffset
      if (header.isControl && isAborted) aborted.shift()
      const records =
        header.isControl || isAborted ? [] : decodeBatch(result.records, position).records
      for (const { key, value, offset } of records)
        consumed.push({ key: String(Buffer.from(key)), value: String(Buffer.from(value)), offset })
      position += header.sizeBytes
      fetchOffset = header.lastOffset + 1
    })
  }
  return consumed
}

/** Compaction may remove a record only if a later one has its key. */
function expectRecords(consumed, produced, { name, description }) {
  const isRequired = ({ key, offset }) =>
    name.topic === 'delete' ||
    produced.findLast(each => each.key === key).offset === offset ||
    consumed.some(each => each.offset === offset)
  expect(consumed, `after flipping ${description}`).toEqual(produced.filter(isRequired))
}

/** Half of the flips are in segments, and most of those in the bytes outside the checksums. */
function flipRandomBit(disk, name, random, mode) {
  const directory = `logs/${name.topic}-${name.partition}`
  const paths = disk.list(directory).map(file => `${directory}/${file}`)
  const filesOf = kind => paths.filter(path => path.endsWith(kind) && disk.content(path).length > 0)
  const kind = random.chance(1, 2)
    ? '.log'
    : random.pick(kinds.filter(each => filesOf(each).length > 0))
  const path = random.pick(filesOf(kind))
  let byte = random.between(0, disk.content(path).length - 1)
  if (kind === '.log' && random.chance(2, 3)) {
    const starts = [0]
    forEachBatch(disk.content(path), header => starts.push(starts.at(-1) + header.sizeBytes))
    // Small changes of the offset and the epoch are the hardest to detect.
    byte = random.pick(starts.slice(0, -1)) + random.pick([7, 15, random.between(0, 16)])
  }
  const bit = byte * 8 + random.between(0, 7)
  disk.flipBit(path, bit)
  const flipped = Buffer.from(disk.content(path))
  const stemOf = file => file.slice(0, file.lastIndexOf('.'))
  const segments = paths.filter(each => each.endsWith('.log')).map(stemOf)
  // The indexes of the active segment are in memory, and a snapshot inside a segment is obsolete.
  const inUse = kind === '.snapshot' ? segments : segments.slice(0, -1)
  // Startup rebuilds the epochs in memory, and the next flush replaces the file.
  const isSuperseded = kind === 'leader-epoch-checkpoint' && mode !== 'running'
  return {
    name,
    kind,
    description: `bit ${bit} of ${path}`,
    isInUse: derivedKinds.includes(kind) ? inUse.includes(stemOf(path)) : !isSuperseded,
    isPresent: () =>
      disk.exists(path) && flipped.equals(disk.content(path).subarray(0, flipped.length)),
  }
}

async function verify(cluster, { topic, partition }) {
  const send = (nodeId, request) => cluster.request(nodeId, privateApis.verifyReplica, 0, request)
  const verifier = new PartitionVerifier(send, cluster.topic(topic).id, partition, [1, 2, 3])
  return statusOf(verifier.replicas, await verifier.run())
}

async function flipAndCheck(cluster, seed, flips) {
  const random = new Prng(seed)
  const mode = modes[seed % modes.length]
  const victim = cluster.node(victimId)
  const producer = new Producer(cluster, random)
  await cluster.start()
  await producer.start()
  await producer.fill()
  if (mode === 'stopped') await cluster.stopNode(victim)
  if (mode === 'killed') victim.crash('process')
  flips.push(...names.map(name => flipRandomBit(victim.disks.logs, name, random, mode)))
  await cluster.startNode(victim)
  await cluster.settle(names)
  const expectConsumed = async (flip, replicaId) => {
    const consumed = await consume(cluster, flip.name, random.pick([1, 300, 1e6]), replicaId)
    expectRecords(consumed, producer.committed.get(flip.name), flip)
  }
  const expectDetected = async flip => {
    // Startup or a fetch may already have caused a repair.
    const mustBeFound = flip.isInUse && flip.isPresent()
    const status = await verify(cluster, flip.name)
    // Loading an index rebuilds it, which may happen before the check reaches that file.
    const isRebuilt = flip.kind.endsWith('index') && !flip.isPresent()
    const isMissed = mustBeFound && !isRebuilt && status === 'ok'
    expect(isMissed, `verify missed ${flip.description}`).toBe(false)
  }
  const checks = flips.map(async flip => {
    const steps = [expectConsumed, expectDetected]
    for (const step of random.chance(1, 2) ? steps : steps.toReversed()) await step(flip)
  })
  await Promise.all(checks)
  await cluster.until(() => flips.every(flip => !flip.isInUse || !flip.isPresent()))
  await cluster.settle(names)
  await producer.send()
  await cluster.pause(600)
  for (const flip of flips) {
    await expectConsumed(flip, victimId)
    expect(await verify(cluster, flip.name), `after flipping ${flip.description}`).toBe('ok')
  }
}

const firstSeed = Number(process.env['SEED'] ?? 1)
const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? 30) }, (_, at) => firstSeed + at)
const flippedKinds = new Set()

test.for(seeds)('flipped bits reach no consumer, and are repaired (seed %i)', async seed => {
  using cluster = new FlipCluster(seed)
  const flips = []
  await cluster
    .run(90_000, () => flipAndCheck(cluster, seed, flips))
    .catch(error => {
      const remaining = flips.filter(flip => flip.isPresent()).map(flip => flip.description)
      error.message += ['', ...remaining, ...cluster.warnings.slice(-10)].join('\n')
      throw error
    })
  for (const { kind } of flips) flippedKinds.add(kind)
  expect(cluster.warnings.join('\n')).not.toContain('committed records are lost')
})

test('the seeds cover every kind of file', () => {
  expect(flippedKinds).toEqual(new Set(['.log', ...kinds]))
})

test.for([
  { isPersistent: true, outcome: 'rebuilt if the error persists' },
  { isPersistent: false, outcome: 'reopened if the error has ended' },
])(
  'a read error during recovery affects one replica, which is $outcome',
  async ({ isPersistent }) => {
    using cluster = new FlipCluster(1)
    await cluster.run(90_000, async () => {
      const [victim, producer] = [cluster.node(victimId), new Producer(cluster, new Prng(1))]
      await cluster.start()
      await producer.start()
      await producer.fill()
      victim.crash('process')
      const { logs: disk } = victim.disks
      const { fault } = disk
      const strays = () => disk.list('logs').filter(name => name.endsWith('-stray'))
      disk.fault = (operation, path) => {
        if (operation !== 'read' || !/delete-0\/.*\.log$/.test(path)) return null
        // The rebuilt log has the same path, but not the bad sector.
        if (strays().length > 0) return null
        throw new ClusterError('DISK_FAILED', `read ${path}: EIO`, { cause: { code: 'EIO' } })
      }
      victim.start()
      if (!isPersistent) disk.fault = fault
      await cluster.startNode(victim)
      await cluster.settle(names)
      expect(strays().map(name => name.split('.')[0])).toEqual(isPersistent ? ['delete-0'] : [])
      expect(await consume(cluster, names[0], 1e6, victimId)).toEqual(
        producer.committed.get(names[0]),
      )
    })
  },
)

test('a replica whose directory is inaccessible at startup is rebuilt', async () => {
  using cluster = new FlipCluster(1)
  await cluster.run(90_000, async () => {
    const [victim, producer] = [cluster.node(victimId), new Producer(cluster, new Prng(1))]
    await cluster.start()
    await producer.start()
    await producer.fill()
    await cluster.stopNode(victim)
    const { logs: disk } = victim.disks
    const [fault, list] = [disk.fault, disk.list.bind(disk)]
    const strays = () => list('logs').filter(name => name.endsWith('-stray'))
    const checkAccess = path => {
      if (path.startsWith(`logs/${strays()[0] ?? 'delete-0'}/`))
        throw new ClusterError('DISK_FAILED', `${path}: EACCES`, { cause: { code: 'EACCES' } })
    }
    disk.list = path => checkAccess(`${path}/`) ?? list(path)
    disk.fault = (operation, path, ...rest) => checkAccess(path) ?? fault(operation, path, ...rest)
    for (let starts = 0; starts < 2; starts++) {
      await cluster.startNode(victim)
      await cluster.settle(names)
      expect(strays()).toEqual([expect.stringContaining('delete-0.')])
      expect(await consume(cluster, names[0], 1e6, victimId)).toEqual(
        producer.committed.get(names[0]),
      )
      await cluster.pause(6000)
      await cluster.stopNode(victim)
    }
  })
})
