import { collectText, SeriesLimit } from '@trimaran/common/metrics'
import { bucketsMax, concatBytes, userPrincipal } from '@trimaran/common'
import { type QuotaEntity, quotaEntityKey, effectiveQuota } from '@trimaran/metadata'
import { apis, encodeRequest } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { writeItemMetrics } from '../src/index.ts'
import type { TestClient } from '@trimaran/test-support/broker/client'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

const itemMetricsText = broker =>
  collectText(write =>
    writeItemMetrics(write, broker, { nowMs: 0, limit: new SeriesLimit(), groupEnds: new Map() }),
  )

const rate = 100_000

async function clusterWith(entity: QuotaEntity, quotas: Record<string, number>) {
  const cluster = await TestCluster.start()
  await cluster.addTopic('orders')
  setQuotas(cluster, entity, quotas)
  return cluster
}

function setQuotas(cluster: TestCluster, entity: QuotaEntity, quotas: object): void {
  cluster.controller.commit(
    Object.entries(quotas).map(([key, value]) => ({ kind: 'clientQuota', entity, key, value })),
  )
}

const records = (bytes: number): Uint8Array => batchOf(['x'.repeat(bytes)])
const mutedMs = ({ connection }: TestClient): number => Math.max(0, connection.mutedForMs?.() ?? 0)
const smallRequest = (client: TestClient) =>
  client.call(apis.listOffsets, 4, { replicaId: -1, topics: [] })

/** Advances the clock until the response arrives. */
async function awaitResponse<T>(cluster: TestCluster, response: Promise<T>): Promise<T> {
  let hasResponse = false
  void response.finally(() => (hasResponse = true))
  await cluster.clock.run(0)
  for (let ms = 0; ms < 1000; ms++) if (!hasResponse) await cluster.clock.run(1)
  return response
}

const produce = (cluster: TestCluster, client: TestClient, bytes: number) =>
  awaitResponse(cluster, client.produce('orders', records(bytes)))

async function fetch(cluster: TestCluster, client: TestClient, fetchOffset: number) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1e7 }]
  const request = { maxWaitMs: 0, minBytes: 1, topics: [{ topic: 'orders', partitions }] }
  const response = await awaitResponse(
    cluster,
    client.call(apis.fetch, 11, { ...request, replicaId: -1, maxBytes: 1e7 }),
  )
  return { ...response, bytes: response.responses[0]?.partitions[0]?.records?.length ?? 0 }
}

/**
 * A client that honors the throttle time backs off by itself, for 20 ms longer. The listener mutes
 * every client.
 */
async function bytesPerSecond(
  cluster: TestCluster,
  client: TestClient,
  honours: boolean,
  request: () => Promise<{ bytes: number; throttleTimeMs: number }>,
): Promise<number> {
  const endMs = cluster.clock.monotonicMs() + 10_000
  let total = 0
  while (cluster.clock.monotonicMs() < endMs && total < 30 * rate) {
    const { bytes, throttleTimeMs } = await request()
    total += bytes
    if (honours && throttleTimeMs > 0) await cluster.clock.run(throttleTimeMs + 20)
    await cluster.clock.run(mutedMs(client))
  }
  return total / 10
}

describe.each([
  ['honours', true],
  ['ignores', false],
])('a client that %s the throttle time', (_name, honours) => {
  test('produces its burst, and then within 3 % of its quota', async () => {
    await using cluster = await clusterWith({ clientId: 'test' }, { producer_byte_rate: rate })
    const client = cluster.client()
    const request = async () => ({ ...(await produce(cluster, client, 9000)), bytes: 9100 })
    for (const expected of [2, 1]) {
      const got = await bytesPerSecond(cluster, client, honours, request)
      expect(Math.abs(got / rate - expected)).toBeLessThan(0.03)
    }
  })

  test('consumes its burst, and then within 3 % of its quota', async () => {
    await using cluster = await clusterWith({ user: null }, { consumer_byte_rate: rate })
    const client = cluster.client()
    const batch = records(4000)
    await awaitResponse(
      cluster,
      Promise.all(Array.from({ length: 800 }, () => client.produce('orders', batch.slice()))),
    )
    let offset = 0
    const request = async () => {
      const response = await fetch(cluster, client, offset)
      offset += response.bytes / batch.length
      return response
    }
    for (const expected of [2, 1]) {
      const got = await bytesPerSecond(cluster, client, honours, request)
      expect(Math.abs(got / rate - expected)).toBeLessThan(0.03)
    }
  })
})

test('an idle client may burst ten seconds of its quota, however long it was idle', async () => {
  await using cluster = await clusterWith({ clientId: 'test' }, { producer_byte_rate: rate })
  const client = cluster.client()
  for (const idleMs of [0, 60_000]) {
    await cluster.clock.run(idleMs)
    expect((await produce(cluster, client, 8 * rate)).throttleTimeMs).toBe(0)
    expect(mutedMs(client)).toBe(0)
    expect((await produce(cluster, client, 5 * rate)).throttleTimeMs).toBeCloseTo(3000, -2)
  }
})

test('a throttled request gets a response immediately, and the mute ends with the throttle time', async () => {
  await using cluster = await clusterWith({ clientId: 'test' }, { producer_byte_rate: 1000 })
  const client = cluster.client()
  const startMs = cluster.clock.monotonicMs()
  const { throttleTimeMs, responses } = await produce(cluster, client, 30_000)
  expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(0)
  expect(cluster.clock.monotonicMs() - startMs).toBeLessThan(5)
  expect(throttleTimeMs).toBeCloseTo(20_000, -3)
  expect(mutedMs(client)).toBeCloseTo(throttleTimeMs, -1)
  expect(itemMetricsText(cluster.broker(1))).toMatch(
    /kafka_server_produce_throttle_time\{user="",client_id="test"\} 20\d{3}/,
  )
  setQuotas(cluster, { clientId: 'test' }, { producer_byte_rate: null })
  expect(mutedMs(client)).toBe(0)
})

test('a produce with acks=0 mutes its connection without a response, and other connections continue', async () => {
  await using cluster = await clusterWith({ clientId: 'test' }, { producer_byte_rate: 1000 })
  const [producer, other] = [cluster.client(), cluster.client()]
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: records(15_000) }] }]
  const request = { transactionalId: null, acks: 0, timeoutMs: 1000, topicData }
  expect(await awaitResponse(cluster, producer.request(apis.produce, 9, request))).toBeNull()
  expect(mutedMs(producer)).toBeGreaterThan(4500)
  expect([(await smallRequest(other)).throttleTimeMs, mutedMs(other)]).toEqual([0, 0])
})

test('a consumer cannot escape throttling by reconnecting', async () => {
  await using cluster = await clusterWith({ clientId: null }, { consumer_byte_rate: 1000 })
  await produce(cluster, cluster.client(), 15_000)
  expect((await fetch(cluster, cluster.client(), 0)).bytes).toBeGreaterThan(15_000)
  const again = await fetch(cluster, cluster.client(), 0)
  expect(again).toMatchObject({ errorCode: 0, responses: [] })
  expect(again.throttleTimeMs).toBeGreaterThan(4500)
})

test('request time pauses a client for a second at most, never adds to another wait, and spares ApiVersions', async () => {
  await using cluster = await clusterWith({ user: 'ANONYMOUS' }, { request_percentage: 0.01 })
  const client = cluster.client()
  const waits: number[] = []
  for (let at = 0; at < 65; at++) waits.push((await smallRequest(client)).throttleTimeMs)
  expect([waits[45], waits.at(-1)]).toEqual([0, 1000])
  expect((await cluster.client().call(apis.apiVersions, 2, {})).throttleTimeMs).toBe(0)
  setQuotas(cluster, { user: 'ANONYMOUS' }, { producer_byte_rate: 1000 })
  const { throttleTimeMs } = await produce(cluster, client, 15_000)
  expect(throttleTimeMs).toBeCloseTo(5000, -3)
})

test('the quota of a user is shared by its connections, and a default gives each user its own', async () => {
  await using cluster = await clusterWith({ user: null }, { producer_byte_rate: 1000 })
  const seconds: number[] = []
  for (const user of ['alice', 'alice', 'bob']) {
    const client = cluster.client()
    client.connection.principal = userPrincipal(user)
    seconds.push(Math.round((await produce(cluster, client, 13_000)).throttleTimeMs / 1000))
  }
  expect(seconds).toEqual([3, 16, 3])
})

test('DescribeClientQuotas lists the client id before the user, as Kafka does', async () => {
  await using cluster = await clusterWith({ user: 'a', clientId: 'b' }, { producer_byte_rate: 1 })
  const request = { components: [], strict: false }
  const { entries } = await cluster.client().call(apis.describeClientQuotas, 1, request)
  expect(entries[0].entity.map(each => each.entityType)).toEqual(['client-id', 'user'])
})

test('the most specific entity that has the key wins', () => {
  const entities = [
    ...['alice', null].flatMap(user => [
      { user, clientId: 'app' },
      { user, clientId: null },
      { user },
    ]),
    { clientId: 'app' },
    { clientId: null },
  ]
  for (const first of entities.keys()) {
    const quotas = entities.map((entity, at) => {
      const values = new Map([[at < first ? 'consumer_byte_rate' : 'producer_byte_rate', at + 1]])
      return [quotaEntityKey(entity), { entity, values }] as const
    })
    const find = (clientId: string) =>
      effectiveQuota({ clientQuotas: new Map(quotas) }, 'producer_byte_rate', {
        user: 'alice',
        clientId,
      })
    expect(find('app')?.value).toBe(first + 1)
    expect(find('app')?.bucketKey === find('other')?.bucketKey).toBe(
      !('clientId' in entities[first]),
    )
  }
})

test('invented client ids fill a limited number of buckets (bound: quota buckets)', async () => {
  await using cluster = await clusterWith({ clientId: null }, { request_percentage: 1 })
  const client = cluster.client()
  for (let at = 0; at < bucketsMax + 100; at++) {
    const header = { correlationId: at, clientId: `${at}`.padEnd(200) }
    const frame = encodeRequest(apis.listOffsets, 4, header, { replicaId: -1, topics: [] })
    await client.raw(concatBytes(frame).subarray(4))
  }
  const buckets = cluster.broker(1).quotas.buckets.request.values()
  expect(buckets).toHaveLength(bucketsMax + 1)
  expect(buckets[0]?.key?.length).toBeLessThan(200)
  expect(itemMetricsText(cluster.broker(1)).match(/^kafka_server_request_/gm)).toHaveLength(1)
})

test.each([
  [5, false],
  [6, true],
])(
  'CreateTopics v%i identifies its client to the controller, and returns the throttle time',
  async (version, isStrict) => {
    await using cluster = await clusterWith({ clientId: 'test' }, { controller_mutation_rate: 1 })
    let named: unknown
    cluster.controller.overrides.createTopics = request => {
      named = request.client
      return { topics: [], throttleTimeMs: 60_000 }
    }
    const client = cluster.client()
    const topics = [
      { name: 'a', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
    ]
    const request = { topics, timeoutMs: 1000, validateOnly: false }
    const response = await awaitResponse(cluster, client.call(apis.createTopics, version, request))
    expect(named).toEqual({ user: 'ANONYMOUS', clientId: 'test', isStrict })
    expect(response.throttleTimeMs).toBeGreaterThan(58_000)
  },
)
