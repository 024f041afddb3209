import { ClusterClient } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { standInBroker } from '@trimaran/test-support/client/stand-in-broker'
import { expect, onTestFinished, test } from 'vitest'
import { nodeTimeoutMs } from '../src/query-all-nodes.ts'
import { RequestRound } from '../src/request-round.ts'

test("a node is not unresponsive because it is busy with another round's listing", async () => {
  const response = Promise.withResolvers()
  const broker = await standInBroker({ Metadata: () => response.promise })
  const client = new ClusterClient(broker)
  onTestFinished(() => client.close())
  client.learn([{ ...broker, nodeId: 1 }])
  const list = round => round.request(1, node => node.request(apis.metadata, { topics: null }))
  const first = list(new RequestRound(client))
  await expect.poll(() => broker.heard.map(({ name }) => name)).toContain('Metadata')
  const round = new RequestRound(client)
  const second = list(round)
  setTimeout(() => response.resolve({}), 1.5 * nodeTimeoutMs)
  expect(await Promise.all([first, second])).toMatchObject([{ topics: [] }, { topics: [] }])
  expect(round.unresponsive).toEqual([])
})
