import { expect, test } from 'vitest'
import { bucketsMax, TokenBucket, TokenBuckets } from '../src/token-bucket.ts'

test('a debt is paid at the rate, and an idle bucket saves no more than its burst', () => {
  const bucket = new TokenBucket(1000, 200, 0)
  bucket.take(700, 0)
  expect([bucket.waitMs(0), bucket.waitMs(300), bucket.waitMs(500)]).toEqual([500, 200, 0])
  bucket.take(700, 60_000)
  expect(bucket.waitMs(60_000)).toBe(500)
})

test('a debt outlives a change of the rate', () => {
  const bucket = new TokenBucket(1000, 0, 0)
  bucket.take(2000, 0)
  bucket.setRate(100, 0, 1000)
  expect(bucket.waitMs(1000)).toBe(10_000)
})

test('keys beyond the limit share a bucket until idle buckets are evicted', () => {
  const buckets = new TokenBuckets()
  const get = (key: string, nowMs: number) =>
    buckets.get(key, 'others', nowMs, () => new TokenBucket(1, 1, nowMs))
  for (let at = 0; at < 100_000; at++) get(`client-${at}`, 0).take(1, 0)
  expect(buckets.size).toBe(bucketsMax + 1)
  expect(get('late', 0)).toBe(get('later', 0))
  expect(get('late', 2000)).not.toBe(get('later', 2000))
})
