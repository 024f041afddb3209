import { Prng } from '@trimaran/common'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { apiByKey, apis, errorCodes, type Api } from '@trimaran/protocol'
import { BrokerMetrics, ControllerEndpoint } from '../src/index.ts'
import { readResponse, requestFrame, TestClient } from '@trimaran/test-support/broker/client'
import { minimalRequest } from '@trimaran/test-support/broker/minimal-request'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { plainExchange, SaslSession, scramExchange } from '@trimaran/protocol/sasl'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { createHashing } from '../../runtime/src/hashing.ts'

const cluster = await TestCluster.start()
afterAll(() => cluster.stop())

const voters = [
  { nodeId: 1, host: 'host1', port: 9093 },
  { nodeId: 7, host: 'host7', port: 9093 },
]
let hasLoadedMetadata = true
const endpoint = new ControllerEndpoint({
  hasLoadedMetadata: () => hasLoadedMetadata,
  nodeId: 7,
  clusterId: 'cluster-of-the-test',
  config: { properties: new Map([['process.roles', 'controller']]), requestTimeoutMs: 30_000 },
  clock: cluster.clock,
  hashing: createHashing(new Prng(7)),
  logEvent: () => {},
  controller: cluster.controller,
  peers: { awaitMetadata: (id, request) => cluster.broker(id).awaitMetadata(request) },
  metrics: new BrokerMetrics(),
  image: () => cluster.controller.image,
  quorum: () => ({ leaderId: 7, voters }),
})
const tool = new TestClient(endpoint)

/**
 * A controller of Kafka 4.4.0 advertises these apis, apart from those that only nodes and
 * transactions need.
 */
const kafka = [
  [17, 0, 1],
  [18, 0, 5],
  [19, 2, 7],
  [20, 1, 6],
  [29, 1, 3],
  [30, 1, 3],
  [31, 1, 3],
  [32, 1, 4],
  [33, 0, 2],
  [36, 0, 2],
  [37, 0, 3],
  [38, 1, 3],
  [39, 1, 2],
  [40, 1, 2],
  [41, 1, 3],
  [43, 0, 2],
  [44, 0, 1],
  [45, 0, 1],
  [46, 0, 0],
  [49, 0, 1],
  [50, 0, 0],
  [51, 0, 0],
  [55, 0, 2],
  [57, 0, 2],
  [60, 0, 2],
  [64, 0, 0],
  [80, 0, 1],
  [81, 0, 0],
  [94, 0, 0],
]

test('the controller listener advertises what a controller of Kafka does, and responds to every version of it', async () => {
  expect(endpoint.advertised.map(api => [api.apiKey, api.minVersion, api.maxVersion])).toEqual(
    kafka,
  )
  for (const { apiKey, minVersion, maxVersion } of endpoint.advertised) {
    const api = apiByKey(apiKey) as Api
    for (let version = minVersion; version <= maxVersion; version++) {
      for (const elements of [0, 1] as const) {
        const request = minimalRequest(api, version, elements)
        const pending = tool.raw(requestFrame(api, version, request as never, 9))
        await flushMicrotasks()
        await cluster.clock.run(1000)
        expect(readResponse(api, version, (await pending) ?? [], 9)).toBeDefined()
      }
    }
  }
})

test('controllers are described on their own listener, brokers on theirs', async () => {
  const request = (client: TestClient, endpointType: number) =>
    client.call(apis.describeCluster, 1, {
      includeClusterAuthorizedOperations: false,
      endpointType,
    })
  expect(await request(tool, 2)).toMatchObject({
    errorCode: errorCodes.NONE,
    endpointType: 2,
    controllerId: 7,
    brokers: voters.map(({ nodeId, host, port }) => ({ brokerId: nodeId, host, port })),
  })
  const mismatched = { errorCode: errorCodes.MISMATCHED_ENDPOINT_TYPE, brokers: [] }
  expect(await request(tool, 1)).toMatchObject(mismatched)
  expect(await request(cluster.client(), 2)).toMatchObject(mismatched)
  expect(await request(cluster.client(), 1)).toMatchObject({ errorCode: errorCodes.NONE })
  for (const client of [tool, cluster.client()])
    expect((await request(client, 3)).errorCode).toBe(errorCodes.UNSUPPORTED_ENDPOINT_TYPE)
  const oldest = await tool.call(apis.describeCluster, 0, {
    includeClusterAuthorizedOperations: false,
  })
  expect(oldest.errorCode).toBe(errorCodes.INVALID_REQUEST)
})

test('a node without the broker role describes its own configuration', async () => {
  const { results } = await tool.call(apis.describeConfigs, 4, {
    resources: [{ resourceType: 4, resourceName: '7', configurationKeys: ['process.roles'] }],
    includeSynonyms: false,
    includeDocumentation: false,
  })
  expect(results).toMatchObject([{ configs: [{ name: 'process.roles', value: 'controller' }] }])
})

test('before the metadata is loaded, PLAIN authenticates and SCRAM is disconnected instead of rejected', async () => {
  hasLoadedMetadata = false
  onTestFinished(() => void (hasLoadedMetadata = true))
  const logIn = async (mechanism: string, first, message: string) => {
    const client = new TestClient(endpoint)
    const listener = {
      mechanisms: new Map([[mechanism, { first, sessionMaxMs: 0 }]]),
      report: () => {},
    }
    Object.assign(client.connection, {
      principal: null,
      sasl: new SaslSession(listener, client.connection),
    })
    await client.call(apis.saslHandshake, 1, { mechanism })
    const response = client.call(apis.saslAuthenticate, 1, { authBytes: Buffer.from(message) })
    return (await Promise.all([response, cluster.clock.run(0)]))[0]
  }
  expect((await logIn('PLAIN', plainExchange(new Map([['a', 'b']])), '\0a\0b')).errorCode).toBe(0)
  await expect(
    logIn('SCRAM-SHA-256', scramExchange('SCRAM-SHA-256', null), 'n,,n=a,r=x'),
  ).rejects.toThrow('has not loaded the metadata')
})
