import { apiByKey, apis, errorCodes, versionRange, type Api } from '@trimaran/protocol'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readResponse, requestFrame } from '@trimaran/test-support/broker/client'
import { minimalRequest } from '@trimaran/test-support/broker/minimal-request'
import { flushMicrotasks, TestCluster } from '@trimaran/test-support/broker/test-cluster'

let cluster: TestCluster

beforeAll(async () => {
  cluster = await TestCluster.start()
})
afterAll(() => cluster.stop())

/** A fresh Kafka 4.4.0 advertises these versions for the same keys. */
const kafka: ReadonlyMap<number, readonly [number, number]> = new Map([
  [0, [0, 13]],
  [1, [4, 18]],
  [2, [1, 11]],
  [3, [0, 13]],
  [8, [2, 10]],
  [9, [1, 10]],
  [10, [0, 6]],
  [11, [0, 9]],
  [12, [0, 4]],
  [13, [0, 5]],
  [14, [0, 5]],
  [15, [0, 6]],
  [16, [0, 5]],
  [17, [0, 1]],
  [18, [0, 5]],
  [19, [2, 7]],
  [20, [1, 6]],
  [21, [0, 2]],
  [22, [0, 5]],
  [23, [2, 4]],
  [24, [0, 5]],
  [25, [0, 4]],
  [26, [0, 5]],
  [27, [1, 2]],
  [28, [0, 6]],
  [29, [1, 3]],
  [30, [1, 3]],
  [31, [1, 3]],
  [32, [1, 4]],
  [33, [0, 2]],
  [34, [1, 2]],
  [35, [1, 5]],
  [36, [0, 2]],
  [37, [0, 3]],
  [38, [1, 3]],
  [39, [1, 2]],
  [40, [1, 2]],
  [41, [1, 3]],
  [42, [0, 3]],
  [43, [0, 2]],
  [44, [0, 1]],
  [45, [0, 1]],
  [46, [0, 0]],
  [47, [0, 0]],
  [48, [0, 1]],
  [49, [0, 1]],
  [50, [0, 0]],
  [51, [0, 0]],
  [55, [0, 2]],
  [57, [0, 2]],
  [60, [0, 2]],
  [61, [0, 0]],
  [64, [0, 0]],
  [65, [0, 0]],
  [66, [0, 2]],
  [68, [0, 1]],
  [69, [0, 1]],
  [74, [0, 1]],
  [75, [0, 0]],
  [76, [1, 1]],
  [77, [1, 1]],
  [78, [1, 2]],
  [79, [1, 2]],
  [80, [0, 1]],
  [81, [0, 0]],
  [88, [0, 1]],
  [89, [0, 1]],
  [90, [0, 1]],
  [91, [0, 0]],
  [92, [0, 0]],
  [94, [0, 0]],
])

test('the broker advertises the versions that Kafka 4.4.0 advertises for the same keys', () => {
  const ours = cluster
    .broker(1)
    .advertised.map(api => [api.apiKey, [api.minVersion, api.maxVersion]])
  expect(ours).toEqual([...kafka])
})

test('no version is advertised that cannot be decoded', () => {
  for (const { apiKey, maxVersion } of cluster.broker(1).advertised) {
    const definition = apiByKey(apiKey)
    expect(definition).toBeDefined()
    expect(versionRange((definition as Api).versions).max).toBeGreaterThanOrEqual(maxVersion)
  }
})

for (const [apiKey, [advertisedMin, max]] of kafka) {
  const api = apiByKey(apiKey) as Api
  const min = apiKey === apis.produce.key ? 3 : advertisedMin
  for (let version = min; version <= max; version++) {
    for (const elements of [0, 1] as const) {
      const size = elements === 0 ? 'smallest' : 'smallest non-empty'
      test(`${api.name} v${version} responds to the ${size} request`, async () => {
        const request = minimalRequest(api, version, elements)
        if (apiKey === apis.produce.key) request['acks'] = 1
        const pending = cluster.client().raw(requestFrame(api, version, request as never, 9))
        await flushMicrotasks()
        await cluster.clock.run(1000)
        const response = await pending
        expect(response).not.toBeNull()
        expect(readResponse(api, version, response ?? [], 9)).toBeDefined()
      })
    }
  }
}

test('ApiVersions v3 keeps the name of the client and rejects a malformed one', async () => {
  const client = cluster.client()
  await client.call(apis.apiVersions, 3, {
    clientSoftwareName: 'kafkajs',
    clientSoftwareVersion: '2.2.4',
  })
  expect(client.connection.clientSoftware).toEqual({ name: 'kafkajs', version: '2.2.4' })
  for (const name of ['', 'a b', '-a', 'a\r\nb', '{}', 'x'.repeat(1000)]) {
    const rejected = await client.call(apis.apiVersions, 4, {
      clientSoftwareName: name,
      clientSoftwareVersion: '1',
    })
    expect(rejected.errorCode).toBe(errorCodes.INVALID_REQUEST)
  }
})

test('the voters are in the log from the start: kraft.version has no level 0', async () => {
  const client = cluster.client()
  for (const version of [3, 4]) {
    const response = await client.call(apis.apiVersions, version, {
      clientSoftwareName: 'x',
      clientSoftwareVersion: '1',
    })
    expect(response.supportedFeatures).toContainEqual({
      name: 'kraft.version',
      minVersion: 1,
      maxVersion: 1,
    })
  }
})

test('ApiVersions v5 detects a misrouted connection (KIP-1242)', async () => {
  const client = cluster.client(1)
  const { clusterId: own } = await client.call(apis.metadata, 2, { topics: [] })
  const software = { clientSoftwareName: 'x', clientSoftwareVersion: '1' }
  for (const [clusterId, nodeId, error] of [
    [null, -1, 'NONE'],
    [own, 1, 'NONE'],
    [own, 2, 'REBOOTSTRAP_REQUIRED'],
    ['other', 1, 'REBOOTSTRAP_REQUIRED'],
    [own, -1, 'INVALID_REQUEST'],
    [null, 1, 'INVALID_REQUEST'],
  ]) {
    const response = await client.call(apis.apiVersions, 5, { ...software, clusterId, nodeId })
    expect(response.errorCode, `${clusterId} ${nodeId}`).toBe(errorCodes[error])
  }
})
