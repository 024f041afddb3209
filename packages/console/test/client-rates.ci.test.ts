import { describeClientRates } from '@trimaran/admin/client-rates'
import { ClusterClient, KafkaConnection } from '@trimaran/client'
import { ConnectionError } from '@trimaran/client/errors'
import { apis, privateApis } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { clientRates } from '../src/clients/rates.ts'
import { toHttpError } from '../src/http-error.ts'

const cluster = await startCluster({ nodes: 1 })
const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
afterAll(() => client.close().then(() => cluster.stop()))
afterEach(() => void vi.restoreAllMocks())

test('a group of rows counts a request for several topics once', async () => {
  const names = ['a', 'b', 'c']
  for (const name of names) await cluster.createTopic({ name })
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const topics = names.map(topic => ({ topic, partitions }))
  const broker = await client.anyBroker()
  await broker.requestUpTo(apis.fetch, 12, { maxWaitMs: 0, minBytes: 0, maxBytes: 1000, topics })
  // The window grows between two reports, so rates are compared with a tolerance.
  const rateOf = async (query: object) => {
    const { clients } = await describeClientRates(client, { order: 'requests', ...query })
    return clients[0].fetchRequestsPerSecond
  }
  for (const query of [{ groupBy: 'principal' }, { groupBy: 'principal', topic: 'c' }]) {
    const ratio = (await rateOf(query)) / (await rateOf({}))
    expect(Math.round(ratio)).toBe(1)
  }
})

const failure = () =>
  clientRates.handle({ client }, { search: '', order: 'bytes' }).then(() => null, toHttpError)

test('a cluster without the API gives status 501', async () => {
  const { versionOf } = KafkaConnection.prototype
  vi.spyOn(KafkaConnection.prototype, 'versionOf').mockImplementation(function (api) {
    return api === privateApis.describeClientRates ? null : versionOf.call(this, api)
  })
  expect(await failure()).toMatchObject({ status: 501 })
})

test('an outage gives status 503', async () => {
  vi.spyOn(client, 'nodeAt').mockRejectedValue(new ConnectionError('The connection was refused.'))
  expect(await failure()).toMatchObject({ status: 503 })
})
