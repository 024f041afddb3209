import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import { expect, onTestFinished, test, vi } from 'vitest'
import { apis, encodeBatch } from '@trimaran/protocol'
import { leaderClient, start } from '@trimaran/test-support/testkit/clusters'

test('a node validates a highly compressed batch in a worker thread, preserves order, and terminates the thread on stop', async () => {
  const posted = vi.spyOn(Worker.prototype, 'postMessage')
  onTestFinished(() => posted.mockRestore())
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const client = leaderClient(cluster, 'orders', 0)
  const produce = async (sizeBytes: number) => {
    const record = { timestampMs: Date.now(), value: new Uint8Array(sizeBytes) }
    const records = encodeBatch({ records: [record], compression: 'zstd' })
    const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
    const request = { transactionalId: null, acks: -1, timeoutMs: 10_000, topicData }
    const { responses } = await client.request(apis.produce, 9, request)
    return responses[0].partitionResponses[0].baseOffset
  }
  const threads = () => posted.mock.contexts.filter((_, at) => posted.mock.calls[at][0].payloads)
  expect(await produce(1000)).toBe(0)
  expect(threads()).toEqual([])
  expect(await Promise.all([produce(9 * 2 ** 20), produce(1000)])).toEqual([1, 2])
  expect(threads().length > 0).toBe(availableParallelism() > 1)
  await cluster.stop()
  await expect.poll(() => threads().filter(({ threadId }) => threadId !== -1)).toEqual([])
})
