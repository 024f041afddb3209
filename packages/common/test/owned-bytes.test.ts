import { expect, test } from 'vitest'
import {
  emptyBytes,
  freeBuffer,
  isOwned,
  lendView,
  releaseBuffer,
  markOwned,
  markShared,
  markTransferable,
  retainBuffer,
  transferableCopy,
  transferList,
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

test('bytes before a message belong to it only if the caller declares them as its header', () => {
  expect(isOwned(markOwned(new Uint8Array(50_005).subarray(5)))).toBe(false)
  const message = markOwned(new Uint8Array(50_005).subarray(5), 5)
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

const send = (bytes: Uint8Array) => structuredClone(bytes, { transfer: transferList(bytes) })

test('only a marked buffer is transferred, and only once', () => {
  const shared = Uint8Array.of(1, 2, 3)
  expect(() => send(shared)).toThrow('not marked as owned')
  expect(() => transferList(shared.buffer)).toThrow('only bytes and message ports')
  const copy = transferableCopy(shared)
  expect([...send(copy)]).toEqual([1, 2, 3])
  expect([shared.length, copy.length]).toEqual([3, 0])
  const listed = transferableCopy(shared)
  transferList(listed)
  expect(() => transferList(listed)).toThrow('not marked as owned')
})

test('a buffer with a reader is not transferred', () => {
  const bytes = markOwned(new Uint8Array(10_000))
  retainBuffer(bytes)
  expect(() => send(bytes)).toThrow('still being read')
  releaseBuffer(bytes)
  expect(send(bytes).length).toBe(10_000)
})

test('the shared empty buffer is never detached, even if it is marked by mistake', () => {
  for (const mark of [markOwned, markShared, markTransferable]) {
    expect(send(mark(emptyBytes)).length).toBe(0)
    freeBuffer(mark(emptyBytes))
  }
  expect(emptyBytes.buffer.detached).toBe(false)
})
