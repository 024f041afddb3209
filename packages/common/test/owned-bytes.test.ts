import { expect, test } from 'vitest'
import {
  freeBuffer,
  isOwned,
  lendView,
  releaseBuffer,
  markOwned,
  markShared,
} from '../src/index.ts'

test('a buffer that was passed on is freed once, through any view on it', () => {
  const whole = markOwned(new Uint8Array(100_000))
  const view = whole.subarray(10, 20)
  expect(isOwned(view)).toBe(true)
  freeBuffer(view)
  expect([whole.length, view.length, whole.buffer.byteLength]).toEqual([0, 0, 0])
  expect(isOwned(whole)).toBe(false)
  freeBuffer(whole)
})

test('a buffer is not freed if it was never passed on, is part of a pool, or is small', () => {
  const shared = new Uint8Array(100_000)
  const pooled = markOwned(new Uint8Array(64 * 1024).subarray(0, 30_000))
  const small = markOwned(new Uint8Array(100))
  for (const bytes of [shared, pooled, small]) {
    const { length } = bytes
    expect(isOwned(bytes)).toBe(false)
    freeBuffer(bytes)
    expect(bytes.length).toBe(length)
  }
})

test('five bytes of framing around a message belong to it', () => {
  const message = markOwned(new Uint8Array(50_005).subarray(5))
  freeBuffer(message)
  expect(message.length).toBe(0)
})

test('a shared buffer is freed when its owner and all its readers are done, in any order', () => {
  for (const isOwnerFirst of [true, false]) {
    const block = markShared(new Uint8Array(100_000))
    const [first, second] = [lendView(block.subarray(0, 10)), lendView(block.subarray(5, 25))]
    if (isOwnerFirst) releaseBuffer(block)
    // A reader can only end its own lease, however often and through whichever view it frees.
    for (const view of [first, first, second.subarray(1)]) freeBuffer(view)
    expect(second.length).toBe(20)
    freeBuffer(second)
    expect(block.length).toBe(isOwnerFirst ? 0 : 100_000)
    if (!isOwnerFirst) releaseBuffer(block)
    expect(block.length).toBe(0)
  }
})
