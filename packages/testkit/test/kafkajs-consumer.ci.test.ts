import { expect, test } from 'vitest'
import { createClosableConsumer } from '../src/cluster/clients/kafkajs-consumer.ts'

const retryOf = (options, clientRetry) =>
  createClosableConsumer(passed => passed, options, clientRetry).client.retry

test.each([
  [{}, 5],
  [{ retry: undefined }, 5],
  [{ retry: { factor: 1 } }, 10],
  [{ retry: { retries: 2 } }, 2],
])('a consumer with %o retries %i times, as in kafkajs', async (options, retries) => {
  const retry = retryOf(options, { retries: 10, restartOnFailure: async () => false })
  expect([retry.retries, await retry.restartOnFailure(new Error())]).toEqual([retries, false])
})

test('a restartOnFailure that returns no promise fails, as in kafkajs', () => {
  const { restartOnFailure } = retryOf({ retry: { restartOnFailure: () => true } })
  expect(() => restartOnFailure(new Error())).toThrow(TypeError)
})
