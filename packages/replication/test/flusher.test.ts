import { Prng, writeThrough } from '@trimaran/common'
import { LogDirectory } from '@trimaran/log'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { defaultLogConfig, SimDisk } from '@trimaran/log/testing'
import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { Flusher } from '../src/flusher.ts'
import { Partition } from '../src/partition.ts'

const topicId = 'topicAAAAAAAAAAAAAAAAA'

function open() {
  const syncs: (() => void)[] = []
  const disk = new SimDisk({
    random: new Prng(1),
    afterSync: complete => void syncs.push(complete),
  })
  const config = { ...defaultLogConfig, flushMessages: 1 }
  const directory = LogDirectory.open({
    random: new Prng(1),
    disk: writeThrough(disk),
    directory: 'logs',
    clock: new SimClock(),
    logEvent: () => {},
    configFor: () => config,
  })
  const log = directory.create({ topicId, topicName: 'orders', partition: 0, config })
  const image = {
    partition: 0,
    replicas: [1],
    isr: [1],
    addingReplicas: [],
    removingReplicas: [],
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    recovering: false,
  }
  const partition = new Partition({
    awaitingCheckpoint: new Set(),
    log,
    image,
    config: { log: config, minInsyncReplicas: 1 },
    highWatermark: 0,
  })
  const append = (): void => {
    log.appendAsLeader(encodeBatch({ records: [{ value: new Uint8Array(9), timestampMs: 1 }] }), 0)
  }
  return { directory, log, partition, syncs, append }
}

/**
 * Ends the first fsyncs of a new log: of its directory, its identity, and the directory of all
 * logs.
 */
async function syncNames(syncs: (() => void)[]): Promise<void> {
  expect(syncs).toHaveLength(3)
  for (const complete of syncs.splice(0)) complete()
  await new Promise(resolve => setImmediate(resolve))
}

test('records that are appended during a flush share the next one', async () => {
  const { log, partition, syncs, append } = open()
  let flushes = 0
  const flusher = new Flusher({ onWrittenOrSynced: () => flushes++, onFailure: () => {} })
  append()
  flusher.request(partition)
  await syncNames(syncs)
  syncs.shift()?.()
  await new Promise(resolve => setImmediate(resolve))
  // The first flush also syncs the header journal.
  expect(log.recoveryPoint).toBe(0)
  for (let count = 0; count < 2; count++) {
    append()
    flusher.request(partition)
  }
  syncs.shift()?.()
  await new Promise(resolve => setImmediate(resolve))
  expect(log.recoveryPoint).toBe(1)
  syncs.shift()?.()
  await new Promise(resolve => setImmediate(resolve))
  expect(log.recoveryPoint).toBe(3)
  expect(flushes).toBe(2)
})

test('a log that is deleted while it is flushed is not flushed again, ever (B71)', async () => {
  const { directory, log, partition, syncs, append } = open()
  const flush = log.flush.bind(log)
  let flushes = 0
  // A deleted log flushes in no time, so an endless series would starve the event loop. The tenth
  // flush never ends.
  log.flush = () => (++flushes < 10 ? flush() : new Promise(() => {}))
  let durables = 0
  const flusher = new Flusher({ onWrittenOrSynced: () => durables++, onFailure: () => {} })
  append()
  flusher.request(partition)
  directory.delete(topicId, 0)
  await syncNames(syncs)
  syncs.shift()?.()
  await new Promise(resolve => setImmediate(resolve))
  expect({ flushes, durables }).toEqual({ flushes: 1, durables: 0 })
  expect(partition.isFlushing).toBe(false)
})

test('a write that completes in the former log directory does not end the current wait', () => {
  const waits = []
  const log = { logDirectory: 'a', hasPendingWrite: true, whenWritten: wait => waits.push(wait) }
  const partition = { log, needsFlushBeforeAck: true }
  let writtenCount = 0
  const flusher = new Flusher({ onWrittenOrSynced: () => writtenCount++, onFailure: () => {} })
  flusher.request(partition)
  log.logDirectory = 'b'
  flusher.restart(partition)
  const [former, current] = waits
  former.onWritten()
  expect(writtenCount).toBe(0)
  log.hasPendingWrite = false
  current.onWritten()
  expect(writtenCount).toBe(1)
})
