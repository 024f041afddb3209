import { Prng } from '@trimaran/common'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { SimDisk } from '@trimaran/log/testing'
import { expect, test } from 'vitest'
import { HungDiskDetector } from '../src/hung-disk-detector.ts'
import { SlowDiskDetector } from '../src/write-behind/slow-disk-detector.ts'
import { WriteBehindDisk } from '../src/write-behind/write-behind-disk.ts'

/** Each iteration of this event loop takes `iterationMs`. */
function start(iterationMs, isOutOfSpace = () => false) {
  const clock = new SimClock()
  const kinds = []
  const emit = ({ kind }) => `1.0.${kinds.push(kind)}`
  const ports = { clock, nodeId: 1, emit, isOutOfSpace, metrics: new MetricsRegistry() }
  const slow = new SlowDiskDetector(ports)
  const hung = new HungDiskDetector({ ...ports, timeoutMs: 5000 })
  const iterate = count => {
    for (let iteration = 0; iteration < count; iteration++) {
      clock.nowMs += iterationMs
      clock.runIteration()
    }
  }
  const beginWrite = () => {
    const operations = [slow.begin('replace', 'a'), hung.begin('write', 'a')]
    return () => [slow.end(operations[0]), hung.end(operations[1])]
  }
  return { clock, kinds, slow, hung, iterate, beginWrite }
}

test.each([200, 2000, 60_000])('a fast disk is not blamed for iterations of %i ms', iterationMs => {
  const { kinds, slow, hung, iterate, beginWrite } = start(iterationMs)
  for (let write = 0; write < 20; write++) {
    const end = beginWrite()
    iterate(10)
    expect(Math.max(slow.waitMs, hung.nonWriteWaitMs)).toBeLessThan(1000)
    end()
  }
  expect([kinds, slow.slowWaitMs]).toEqual([[], null])
})

test('a write that completes during a pause is not slow, even before the next timer', () => {
  const { clock, slow, beginWrite } = start(0)
  const end = beginWrite()
  clock.nowMs += 5000
  end()
  expect(slow.slowWaitMs).toBeNull()
})

test.each([
  [1, 1100],
  [20, 1300],
  [200, 4200],
])('with iterations of %i ms, a write of %i ms is slow', (iterationMs, writeMs) => {
  const { kinds, slow, iterate, beginWrite } = start(iterationMs)
  const end = beginWrite()
  iterate(writeMs / iterationMs)
  end()
  expect(kinds).toEqual(['disk.slow'])
  expect(slow.slowWaitMs).toBeGreaterThanOrEqual(1000)
  iterate(11_000 / iterationMs)
  expect(kinds).toEqual(['disk.slow', 'disk.recovered'])
})

test('a hung fsync is reported on a busy CPU', () => {
  const { kinds, hung, iterate } = start(200)
  hung.begin('sync', 'a')
  iterate(35)
  expect(kinds).toEqual(['disk.hung'])
  expect(hung.nonWriteWaitMs).toBeGreaterThanOrEqual(5000)
})

test('a write that waits for free space is neither slow nor hung', () => {
  const { kinds, slow, iterate, beginWrite } = start(10, () => true)
  const end = beginWrite()
  iterate(1000)
  end()
  expect([kinds, slow.slowWaitMs]).toEqual([[], null])
})

test('a failed write does not keep waiting', async () => {
  const { kinds, slow, iterate } = start(10)
  const disk = new SimDisk({ random: new Prng(1) })
  disk.makeDirectory('logs')
  disk.writeFileAtomicAsync = () => Promise.reject(new Error('I/O error'))
  const { promise: failure, resolve: failed } = Promise.withResolvers()
  const serving = new WriteBehindDisk({ disk, root: 'logs', failed, watch: slow })
  serving.startWriteBehind()
  serving.replaceFile('logs/a', new Uint8Array(1))
  expect(await failure).toMatchObject({ message: 'I/O error' })
  iterate(200)
  expect([kinds, slow.waitMs]).toEqual([[], 0])
})
