/** Requests fail for a reason that no rule knows. */
import { emptyBytes } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { TestClient } from '@trimaran/test-support/broker/client'
import { expectSameVerdict, healthy } from './front-ends.ts'
import { up } from './in-process-cluster.ts'
import { write } from './reports.ts'

vi.setConfig({ testTimeout: 60_000 })

test('every front end reports stalled fetches and writes until they succeed', async () => {
  const { cluster, client, create, scene } = await up({ 'request.stalled.after.ms': 300 }, 1)
  await create('orders', [[1]])
  const { broker } = cluster.node(1)
  const [{ log }] = broker.partitions()
  vi.spyOn(log, 'fetch').mockReturnValue({ records: emptyBytes, abortedTransactions: null })
  vi.spyOn(log, 'isInMemory').mockReturnValue(true)
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 }]
  const topics = [{ topic: 'orders', partitions }]
  const fetched = new TestClient(broker).call(apis.fetch, 12, {
    maxWaitMs: 60_000,
    minBytes: 1,
    maxBytes: 1e6,
    topics,
  })
  await expectSameVerdict(scene, {
    rule: 'fetchStalled',
    sentence: /^Consumers cannot read orders-0\.$/,
    cause: /On node 1, fetches of orders-0 at offset 0 have returned no records for \d/,
  })
  vi.restoreAllMocks()
  await write(client, 'orders')
  await fetched

  const { produces } = broker.replicas
  const resumed = Promise.withResolvers()
  const finish = produces.finish.bind(produces)
  vi.spyOn(produces, 'finish').mockImplementation((produce, listener) => {
    const onResults = results => void resumed.promise.then(() => listener.onResults(results))
    finish(produce, { onResults })
  })
  const written = write(client, 'orders')
  await expectSameVerdict(scene, {
    rule: 'produceStalled',
    sentence: /^Producers cannot write to orders-0\.$/,
    cause: /On node 1, writes to orders-0 have been timing out for \d/,
  })
  resumed.resolve()
  expect(await written).toBe(errorCodes.NONE)
  await expectSameVerdict(scene, healthy)
})
