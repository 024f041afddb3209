import { setTimeout as sleep } from 'node:timers/promises'
import { apis } from '@trimaran/protocol'
import { standInBroker } from '@trimaran/test-support/client/stand-in-broker'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { awaitListing, awaitResponse, busyTimeoutMs } from '../src/network/busy-broker.ts'
import { ClusterClient } from '../src/cluster-client.ts'

afterEach(() => void vi.useRealTimers())

const never = () => new Promise(() => {})

async function measureTimeout(probe) {
  vi.useFakeTimers()
  const startMs = performance.now()
  const result = awaitResponse(never(), 1000, { probe })
  await vi.runAllTimersAsync()
  const waitedMs = performance.now() - startMs
  expect(await result).toMatchObject({ kind: 'timeout', waitedMs })
  return waitedMs
}

test.each([
  ['gets no response', never],
  ['fails', () => Promise.reject(new Error('connection refused'))],
])('a probe that %s does not extend the timeout', async (_, probe) => {
  expect(await measureTimeout(probe)).toBe(1000)
})

test('the timeout counts from the last successful probe', async () => {
  let count = 0
  expect(await measureTimeout(async () => (++count > 8 ? never() : null))).toBe(3000)
})

test('a broker that responds only to probes times out at the limit', async () => {
  expect(await measureTimeout(async () => {})).toBe(busyTimeoutMs)
})

test.each([
  [true, async () => {}],
  [false, never],
])(
  'a wait that probes cannot extend reports whether the broker is busy: %s',
  async (isBusy, probe) => {
    vi.useFakeTimers()
    const result = awaitResponse(never(), 1000, { probe }, 1000)
    await vi.runAllTimersAsync()
    expect(await result).toEqual({ kind: 'timeout', waitedMs: 1000, isBusy })
  },
)

test("a listing's error has the time that it waited", async () => {
  vi.useFakeTimers()
  let count = 0
  const connection = { host: 'a', port: 1, probe: async () => (++count > 3 ? never() : null) }
  const failure = awaitListing(connection, apis.metadata, never(), 1000).catch(error => error)
  await vi.runAllTimersAsync()
  expect((await failure).message).toBe('a:1 did not respond to Metadata within 1750 ms')
})

test('a listing of all topics outlasts the query timeout, and closes its probe connection', async () => {
  const queryTimeoutMs = 1000
  const broker = await standInBroker({ Metadata: () => sleep(1.5 * queryTimeoutMs, {}) })
  const client = new ClusterClient({ ...broker, queryTimeoutMs, retryTimeoutMs: 0 })
  onTestFinished(() => client.close())
  expect((await client.metadata(null)).brokers).toHaveLength(1)
  await expect(client.metadata([])).rejects.toThrow('did not respond to Metadata within 1000 ms')
  await client.close()
  await expect.poll(() => broker.sockets.map(({ destroyed }) => destroyed)).toEqual([true, true])
})

async function connectToBusyBroker() {
  const broker = await standInBroker({ Metadata: never })
  const client = new ClusterClient(broker)
  onTestFinished(() => client.close())
  const connection = await client.anyBroker()
  const occupy = () => void connection.request(apis.metadata, { topics: null }).catch(() => {})
  return { broker, connection, occupy }
}

test('concurrent probes share a request, and use a second connection only if needed', async () => {
  const { broker, connection, occupy } = await connectToBusyBroker()
  const heardBefore = broker.heard.length
  await Promise.all([connection.probe(), connection.probe()])
  expect(broker.heard).toHaveLength(heardBefore + 1)
  expect(broker.sockets).toHaveLength(1)
  occupy()
  await connection.probe()
  expect(broker.sockets).toHaveLength(2)
})

test('a probe reconnects if the broker has closed its connection', async () => {
  const { broker, connection, occupy } = await connectToBusyBroker()
  occupy()
  await connection.probe()
  broker.sockets[1].destroy()
  await Promise.all([connection.probe(), connection.probe()])
  expect(broker.sockets).toHaveLength(3)
})
