import { expect, test } from 'vitest'
import {
  bucketExpiryMs,
  bucketsMax,
  TokenBucket,
  TokenBuckets,
} from '../src/scheduling/token-bucket.ts'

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

test('a new key evicts expired buckets, but not those that are in use or in debt', () => {
  const buckets = new TokenBuckets()
  const get = (key: string, nowMs: number) =>
    buckets.get(key, 'others', nowMs, () => new TokenBucket(1, 1, nowMs))
  const [idle, active, indebted] = [get('idle', 0), get('active', 0), get('indebted', 0)]
  indebted.take(1e6, 0)
  active.take(1, 1)
  get('new', bucketExpiryMs)
  const isKept = [idle, active, indebted].map(bucket => buckets.values().includes(bucket))
  expect(isKept).toEqual([false, true, true])
})
