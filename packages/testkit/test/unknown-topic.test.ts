import { expect, test, vi } from 'vitest'
import { unknownTopic } from '../src/checker/faults/unknown-topic.ts'

/** Runs the script for an application that does not discover its input topics by itself. */
async function hideInputs(generationCount: number) {
  const host = {
    setup: { baseline: { inputs: [], durationMs: 0 } },
    traffic: { hasDelivered: false, generationCount },
    setOutage: vi.fn<() => void>(),
    closeIdleConnections: vi.fn<() => void>(),
  }
  const skip = async () => {}
  await unknownTopic.variants[0].start({
    host,
    until: skip,
    sleep: skip,
    allowBackoff: skip,
    note: skip,
  })
  return host
}

// kafka-go without WatchPartitionChanges keeps its empty assignment until it has to rejoin.
test('a group member keeps the connection that carries its heartbeats', async () => {
  const host = await hideInputs(1)
  expect(host.setOutage).not.toHaveBeenCalled()
  expect(host.closeIdleConnections).toHaveBeenCalledOnce()
})

test('a client that has not joined a group loses all connections', async () => {
  expect((await hideInputs(0)).setOutage.mock.calls).toEqual([[true], [false]])
})
