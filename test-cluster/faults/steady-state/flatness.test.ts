import { expect, test } from 'vitest'
import { analyzeTrends } from './flatness.ts'

const kib = 1024
const mib = 1024 * kib

/** Judges a two-hour series with one sample per minute. */
function isFlat(name, valueAt) {
  const samples = Array.from({ length: 121 }, (_, minute) => ({
    elapsedMs: minute * 60_000,
    values: { [name]: valueAt(minute) },
  }))
  return analyzeTrends(samples)[0].isWithinLimit
}

test.each([
  ['main heap', 24 * mib, 12 * kib],
  ['main buffers', 6 * mib, 32 * kib],
  ['rss', 180 * mib, 256 * kib],
  ['descriptors', 100, 1 / 3],
  ['disk bytes', 12 * mib, 8 * kib],
  ['bucket files', 300, 1],
])('%s near %d fails with a leak of %d per minute, and passes without', (name, level, leak) => {
  const warmUp = minute => level * Math.min(1, minute / 55)
  const sawtooth = minute => (minute % 7) * 20 * leak
  const spikes = minute => (minute === 65 || minute > 118 ? level : 0)
  const healthy = minute => warmUp(minute) + sawtooth(minute) + spikes(minute)
  expect(isFlat(name, healthy)).toBe(true)
  expect(isFlat(name, minute => healthy(minute) + leak * minute)).toBe(false)
})

test('a leak that grows in one step, as a hash table does, fails', () => {
  expect(isFlat('heap', minute => (minute < 90 ? 20 : 20.5) * mib)).toBe(false)
})

test('a series that ends early fails', () => {
  expect(isFlat('heap', minute => (minute < 102 ? mib : undefined))).toBe(false)
})

test('the journal may grow up to its size limit', () => {
  expect(isFlat('journal', minute => (minute * mib) / 2)).toBe(true)
  expect(isFlat('journal', minute => minute * mib)).toBe(false)
})
