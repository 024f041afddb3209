import { errorCodes } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { BatchSender } from '../src/produce/batch-sender.ts'
import { ProducerPool } from '../src/produce/producer-pool.ts'

/** Responds to InitProducerId. */
const client = { retry: async () => ({ producerId: 1, producerEpoch: 0 }) }

test.for(['OUT_OF_ORDER_SEQUENCE_NUMBER', 'UNKNOWN_PRODUCER_ID'])(
  '%s is retriable, because the retry has a new epoch',
  async name => {
    using sent = vi.spyOn(BatchSender.prototype, 'send')
    sent.mockResolvedValue({ baseOffset: -1, error: name, errorCode: errorCodes[name] })
    const pool = new ProducerPool(1)
    const topic = { name: 'a', partitions: [{}] }
    const send = () =>
      pool.use('a', lease => lease.send(client, topic, [{ key: null, value: null }]))
    expect(await send()).toMatchObject([{ error: { isRetriable: true } }])
    await send()
    const [first, second] = sent.mock.calls.map(call => call[2])
    expect(second.producerEpoch).toBeGreaterThan(first.producerEpoch)
    expect(second.baseSequence).toBe(0)
  },
)
