import { expect, test } from 'vitest'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { emitToLog } from '@trimaran/journal/testing'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { defaultReserveBytes, DiskSpace } from '../src/node/disks/disk-space.ts'

const mebibyte = 1024 ** 2

function watched(totalMebibytes, more = {}) {
  const volume = { totalBytes: totalMebibytes * mebibyte, usableBytes: totalMebibytes * mebibyte }
  const phrases = []
  const emitted = []
  const metrics = new MetricsRegistry()
  const space = new DiskSpace({
    volume: async () => ({ ...volume }),
    clock: new SimClock(),
    metrics,
    emit: emitToLog((_level, phrase) => phrases.push(phrase), emitted),
    nodeId: 1,
    reserveBytes: -1,
    ...more,
  })
  const stateAt = async freeMebibytes => {
    volume.usableBytes = freeMebibytes * mebibyte
    await space.check()
    return space.state
  }
  return { space, phrases, emitted, metrics, stateAt }
}

test('the reserve grows with the volume, and a large disk that is 99% full still accepts writes', async () => {
  const reserves = [200, 1024, 10_240, 51_200, 1_024_000].map(
    total => defaultReserveBytes(total * mebibyte) / mebibyte,
  )
  expect(reserves).toEqual([25, 128, 128, 256, 512])
  expect(await watched(102_400).stateAt(1024)).toBe('hasRoom')
  expect(await watched(102_400, { reserveBytes: 2048 * mebibyte }).stateAt(1024)).toBe('full')
})

test('a disk that hovers at its reserve changes state once, and logs it', async () => {
  const { stateAt, phrases, metrics, space } = watched(200)
  const states = []
  for (const free of [100, 40, 24, 26, 24, 0.1, 10]) states.push(await stateAt(free))
  expect(states).toEqual(['hasRoom', 'hasRoom', 'full', 'full', 'full', 'exhausted', 'full'])
  expect(metrics.prometheusText()).toContain('kafka_log_logmanager_volumefull 1\n')
  expect(space.warnings[0]).toContain('The disk of node 1 is full (10.5 MB free')
  expect(await stateAt(29)).toBe('hasRoom')
  expect(phrases).toEqual([
    'disk nearly full',
    'disk is full, writes are rejected',
    'disk is full, its reserve is used up',
    'disk is full, writes are rejected',
    'disk has free space again',
  ])
})

test('queued bytes count before any free space check has seen them', async () => {
  const { stateAt, space } = watched(200)
  await stateAt(100)
  space.queued(80 * mebibyte)
  expect(space.state).toBe('full')
  await Promise.resolve()
  expect(await stateAt(100)).toBe('full')
  space.written(80 * mebibyte)
  expect(await stateAt(100)).toBe('hasRoom')
})

test('a killed node does not retry a write that is waiting for free space', async () => {
  const { space } = watched(200)
  let attemptCount = 0
  const written = space.retryUntilWritten(async () => ++attemptCount > 0)
  space.halt()
  expect([await written, attemptCount]).toEqual([false, 0])
})

test('ballast is released for startup and votes, but not for commits', async () => {
  let releaseCount = 0
  const ballast = { release: () => ++releaseCount > 0, restore: () => {} }
  const { stateAt } = watched(200, { ballast })
  const counts = []
  for (const free of [0.4, 0.4, 0.1]) counts.push([await stateAt(free), releaseCount][1])
  expect(counts).toEqual([1, 1, 2])
})

test('a volume that reports no size is not treated as full', async () => {
  expect(await watched(0).stateAt(0)).toBe('hasRoom')
})

test('a hung disk gets only one free space check', async () => {
  let requestCount = 0
  const { space } = watched(200, { volume: () => new Promise(() => requestCount++) })
  void space.check()
  await space.check()
  expect(requestCount).toBe(1)
})
