import { emptyImage, type Image } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { ImageWaiters } from '../src/metadata/image-waiters.ts'
import { SimClock } from '@trimaran/common/testing/sim-clock'

function given() {
  const clock = new SimClock()
  let image: Image = emptyImage
  const waiters = new ImageWaiters(clock, () => image)
  const publish = (endOffset: number): void => {
    image = { ...image, endOffset }
    waiters.onImage(image)
  }
  const wait = (endOffset: number): { done: boolean } => {
    const state = { done: false }
    void waiters.waitUntil(at => at.endOffset >= endOffset).then(() => (state.done = true))
    return state
  }
  return { clock, waiters, publish, wait }
}

test('a waiter resolves when the metadata has its change', async () => {
  const { clock, publish, wait } = given()
  const waiting = wait(5)
  publish(4)
  await clock.run(10)
  expect(waiting.done).toBe(false)
  publish(5)
  await clock.run(0)
  expect(waiting.done).toBe(true)
})

test('a waiter resolves after a timeout if its change does not arrive', async () => {
  const { clock, wait } = given()
  const waiting = wait(5)
  await clock.run(1000)
  expect(waiting.done).toBe(true)
})

test('waiters beyond the limit resolve immediately', async () => {
  const { clock, wait } = given()
  const all = Array.from({ length: 101 }, () => wait(5))
  await clock.run(0)
  expect(all.map(waiting => waiting.done).lastIndexOf(false)).toBe(99)
  expect(all.at(-1)?.done).toBe(true)
})

test('a broker that stops releases all waiters', async () => {
  const { clock, waiters, wait } = given()
  const waiting = wait(5)
  waiters.stop()
  await clock.run(0)
  expect(waiting.done).toBe(true)
})
