import { expect, test } from 'vitest'
import { giveBack, isPassing, passOn } from '../src/index.ts'

test('a buffer that was passed on is freed once, through any view on it', () => {
  const whole = passOn(new Uint8Array(100_000))
  const view = whole.subarray(10, 20)
  expect(isPassing(view)).toBe(true)
  giveBack(view)
  expect([whole.length, view.length, whole.buffer.byteLength]).toEqual([0, 0, 0])
  expect(isPassing(whole)).toBe(false)
  giveBack(whole)
})

test('a buffer is not freed if it was never passed on, is part of a pool, or is small', () => {
  const shared = new Uint8Array(100_000)
  const pooled = passOn(new Uint8Array(64 * 1024).subarray(0, 30_000))
  const small = passOn(new Uint8Array(100))
  for (const bytes of [shared, pooled, small]) {
    const { length } = bytes
    expect(isPassing(bytes)).toBe(false)
    giveBack(bytes)
    expect(bytes.length).toBe(length)
  }
})

test('five bytes of framing around a message belong to it', () => {
  const message = passOn(new Uint8Array(50_005).subarray(5))
  giveBack(message)
  expect(message.length).toBe(0)
})
