/**
 * Mutates the detector of each storage fault so that it reports nothing. The symptom rule must then
 * be the only one that applies, which also proves that the mutation took effect.
 */
import { runToCompletion } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { evaluateRunningCluster } from '@trimaran/diagnostics/verdict'
import { LogDirectory } from '@trimaran/log'
import { HungDiskDetector } from '@trimaran/storage/hung-disk-detector'
import { SlowDiskDetector } from '@trimaran/storage/write-behind/slow-disk-detector'
import { afterEach, expect, test, vi } from 'vitest'
import { TierMonitor } from '../../tiering/src/monitor.ts'
import { selectHealthEvents } from '../src/health/health-events.ts'
import { healthMetrics } from '../src/health/health-metrics.ts'
import { snapshotOfStatuses } from '../src/health/status-snapshot.ts'
import { DiskEvents } from '../src/journal/disk-events.ts'
import { DiskSpace } from '../src/node/disks/disk-space.ts'
import { BadDisks } from './support/bad-disks.ts'

afterEach(() => void vi.restoreAllMocks())

const disable = ({ prototype }, method, result?) =>
  vi.spyOn(prototype, method).mockReturnValue(result)

function disableDiskTimers() {
  for (const detector of [HungDiskDetector, SlowDiskDetector]) {
    disable(detector, 'begin', {})
    disable(detector, 'end')
  }
}

function verdictOf(nodes) {
  const observed = nodes.ids.map(id => ({ id, status: nodes.status(id), hasJournal: true }))
  const { status, conditions } = evaluateRunningCluster(
    snapshotOfStatuses(observed, nodes.clock.wallMs()),
    nodes.ids.flatMap(id =>
      runToCompletion(selectHealthEvents(runToCompletion(nodes.node(id).journal.eventsInSteps()))),
    ),
  )
  expect(runToCompletion(healthMetrics(nodes.node(nodes.leader)))).toContain(
    `{status="${status}"} 1`,
  )
  return [status, ...conditions.map(({ rule }) => rule)]
}

/** Sends a request each second, and returns the resulting status and rules. */
async function retry(nodes, rule, seconds) {
  for (let second = 0; second < seconds; second++) {
    const client = nodes.client(nodes.leader)
    if (rule === 'fetchStalled') void client.consume('orders', 0, 2)
    else void client.produce('orders', 0, 'x'.repeat(20_000), nodes.clock.wallMs())
    await nodes.run(1000)
  }
  return verdictOf(nodes)
}

test.each([
  ['a record', 70],
  ['a base offset', 5],
])('undetected corruption of %s', async (_, position) => {
  disable(LogDirectory, 'onCorruption')
  const nodes = await BadDisks.start()
  nodes.disk(nodes.leader).flipBit(nodes.file(2), position * 8)
  expect(await retry(nodes, 'fetchStalled', 12)).toEqual(['unhealthy', 'fetchStalled'])
})

test.each(['EIO', 'ENOENT', 'EMFILE'])('an undetected %s', async code => {
  disable(LogDirectory, 'onCorruption')
  const nodes = await BadDisks.start()
  const disk = nodes.disk(nodes.leader)
  disk.failReads(nodes.file(2), code)
  expect(await retry(nodes, 'fetchStalled', 12)).toEqual(['unhealthy', 'fetchStalled'])
  disk.endReadErrors()
  expect(await retry(nodes, 'fetchStalled', 3)).toEqual(['healthy'])
})

test.each([
  ['read', 'leader', 'fetchStalled'],
  ['write', 'leader', 'produceStalled'],
  ['write', 'follower', 'produceStalled'],
])('an undetected hung %s on a %s', async (kind, role, rule) => {
  disableDiskTimers()
  // This keeps the follower in the ISR.
  const nodes = await BadDisks.start(3, { 'replica.lag.time.max.ms': '600000' })
  const id = nodes.ids.find(each => (each === nodes.leader) === (role === 'leader'))
  nodes.hang(id, [kind])
  expect(await retry(nodes, rule, 12)).toEqual(['unhealthy', rule])
  nodes.resume(id)
  expect(await retry(nodes, rule, 3)).toEqual(['healthy'])
})

test('an undetected full disk', async () => {
  disableDiskTimers()
  disable(DiskSpace, 'check', Promise.resolve())
  disable(DiskEvents, 'stateChanged')
  vi.spyOn(DiskSpace.prototype, 'start').mockImplementation(function () {
    Object.defineProperty(this, 'state', { get: () => 'hasRoom', set: () => {} })
  })
  const nodes = await BadDisks.start(1)
  nodes.disk(1).capacityBytes = 0
  expect(await retry(nodes, 'produceStalled', 12)).toEqual(['unhealthy', 'produceStalled'])
  nodes.disk(1).capacityBytes = Infinity
  expect(await retry(nodes, 'produceStalled', 3)).toEqual(['healthy'])
})

test.each(['unavailable', 'denied', 'missing'])(
  'an undetected object store error: %s',
  async reason => {
    disable(TierMonitor, 'fail')
    const store = new MemoryObjectStore()
    const nodes = await BadDisks.start(
      1,
      { 'remote.log.storage.system.enable': 'true', 'remote.log.manager.task.interval.ms': '200' },
      { 'remote.storage.enable': 'true', 'local.retention.bytes': '0' },
      store,
    )
    const [{ log }] = nodes.node(1).broker.partitions()
    await nodes.until(() => log.logStartOffset > 2)
    const get = vi.spyOn(store, 'get').mockRejectedValue(new ObjectStoreError(reason, 'injected'))
    expect(await retry(nodes, 'fetchStalled', 12)).toEqual(['unhealthy', 'fetchStalled'])
    get.mockRestore()
    expect(await retry(nodes, 'fetchStalled', 3)).toEqual(['healthy'])
  },
)
