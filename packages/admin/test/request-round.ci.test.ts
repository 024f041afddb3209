import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { standInBroker } from '@trimaran/test-support/client/stand-in-broker'
import { expect, onTestFinished, test } from 'vitest'
import { nodeTimeoutMs } from '../src/query-all-nodes.ts'
import { RequestRound } from '../src/request-round.ts'

async function connect(handlers, options = {}) {
  const broker = await standInBroker(handlers)
  const client = new ClusterClient({ ...broker, ...options })
  onTestFinished(() => client.close())
  client.learn([{ ...broker, nodeId: 1 }])
  return { broker, client }
}

const list = (round, timeoutMs?: number) =>
  round.request(1, node => node.request(apis.metadata, { topics: null }, timeoutMs))

test("a node is not unresponsive because it is busy with another round's listing", async () => {
  const response = Promise.withResolvers()
  const { broker, client } = await connect({ Metadata: () => response.promise })
  const first = list(new RequestRound(client))
  await expect.poll(() => broker.heard.map(({ name }) => name)).toContain('Metadata')
  const round = new RequestRound(client)
  const second = list(round)
  setTimeout(() => response.resolve({}), 1.5 * nodeTimeoutMs)
  expect(await Promise.all([first, second])).toMatchObject([{ topics: [] }, { topics: [] }])
  expect(round.unresponsive).toEqual([])
})

test("a listing outlasts the client's request timeout", async () => {
  const { client } = await connect({ Metadata: () => sleep(400, {}) }, { requestTimeoutMs: 200 })
  expect(await list(new RequestRound(client))).toMatchObject({ topics: [] })
})

test('a round does not wait behind a request that has timed out, as on a hung disk', async () => {
  let count = 0
  const { client } = await connect({ Metadata: () => (++count > 1 ? {} : new Promise(() => {})) })
  expect(await list(new RequestRound(client), 100)).toBeNull()
  expect(await list(new RequestRound(client), 2000)).toMatchObject({ topics: [] })
})
