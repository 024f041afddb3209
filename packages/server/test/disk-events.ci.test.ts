import { expect, test } from 'vitest'
import { DiskEvents } from '../src/journal/disk-events.ts'

const [GB, minute, hour] = [1e9, 60_000, 3_600_000]
const reserveBytes = 0.5 * GB

/** Checks a 1 TB disk every 5 s until it is full, or for `durationMs`. */
function eventsOf(usedBytesAt, durationMs) {
  const events = []
  let nowMs = 0
  const clock = { monotonicMs: () => nowMs }
  const emit = ({ kind, facts }) => events.push({ kind, atMs: nowMs, fullInMs: facts.fullInMs })
  const disk = new DiskEvents({ nodeId: 1, clock, emit })
  for (; nowMs <= durationMs; nowMs += 5_000) {
    const usableBytes = 1000 * GB - usedBytesAt(nowMs)
    if (usableBytes < reserveBytes) break
    disk.onSpaceChecked({ totalBytes: 1000 * GB, usableBytes, reserveBytes })
  }
  return events
}

const kindsOf = events => events.map(({ kind }) => kind)
const sawtooth = (periodMs, bytes) => atMs => ((atMs % periodMs) / periodMs) * bytes

test.each([5 * minute, hour, 5 * hour])(
  'a disk that fills in %i ms is reported with over half of that time left',
  fullAtMs => {
    const events = eventsOf(atMs => (atMs / fullAtMs) * 1000 * GB, fullAtMs)
    expect(events[0].atMs).toBeLessThan(0.4 * fullAtMs)
    expect(events[0].fullInMs / (fullAtMs - events[0].atMs)).toBeCloseTo(1, 0)
    expect(new Set(kindsOf(events))).toEqual(new Set(['disk.low']))
    expect(events.length).toBeLessThan(16)
    // The health rule ends when an estimate expires, so the next one must come first.
    for (const [index, next] of events.slice(1).entries())
      expect(next.atMs).toBeLessThanOrEqual(events[index].atMs + events[index].fullInMs)
  },
)

test('a disk that fills slowly is reported six hours before it is full', () => {
  const [first] = eventsOf(atMs => 900 * GB + (atMs / (10 * hour)) * 99.5 * GB, 5 * hour)
  expect(first.atMs / hour).toBeCloseTo(4, 1)
  expect(first.fullInMs / hour).toBeCloseTo(6, 1)
})

test('growth is reported although retention deletes ten times as much', () => {
  const cycle = sawtooth(5 * minute, 20 * GB)
  const events = eventsOf(atMs => 800 * GB + (atMs / hour) * 24 * GB + cycle(atMs), 6 * hour)
  expect(events[0].atMs).toBeLessThan(4 * hour)
  expect(kindsOf(events)).not.toContain('disk.freed')
})

test.each([
  ['a burst of 1 GB/s for three minutes', atMs => Math.min(atMs, 3 * minute) * 1e6],
  ['a large file that appears at once', atMs => (atMs < hour ? 0 : 700 * GB)],
  ['retention every five minutes, at 500 MB/s', sawtooth(5 * minute, 150 * GB)],
  ['retention every hour', sawtooth(hour, 150 * GB)],
  ['growth that takes two days', atMs => (atMs / (48 * hour)) * 1000 * GB],
])('%s is not reported', (_, usedBytesAt) => {
  expect(eventsOf(usedBytesAt, 3 * hour)).toEqual([])
})

test('a cycle that takes most of the free space is reported only the first time', () => {
  const events = eventsOf(sawtooth(hour, 600 * GB), 4 * hour)
  expect(events[0].kind).toBe('disk.low')
  expect(events.at(-1).kind).toBe('disk.freed')
  expect(events.at(-1).atMs).toBeLessThan(1.5 * hour)
})

test('the report ends when the disk stops filling', () => {
  const events = eventsOf(atMs => Math.min(atMs, 10 * minute) * 0.5e6, hour)
  expect(events[0].kind).toBe('disk.low')
  expect(events.at(-1).kind).toBe('disk.freed')
  expect(events.at(-1).atMs).toBeLessThan(13 * minute)
})

test('a disk that was freed at the last moment is reported in time when it fills again', () => {
  const events = eventsOf(sawtooth(hour, 995 * GB), 2 * hour)
  const again = events.find(({ kind, atMs }) => kind === 'disk.low' && atMs > 1.4 * hour)
  expect(again.fullInMs).toBeGreaterThan(14 * minute)
})

test('the report ends as soon as the data that filled the disk is deleted', () => {
  const events = eventsOf(atMs => (atMs < 2 * hour ? (atMs / hour) * 400 * GB : 0), 3 * hour)
  expect(events[0].kind).toBe('disk.low')
  expect(events.at(-1).kind).toBe('disk.freed')
  expect(events.at(-1).atMs).toBe(2 * hour)
})
