import { createTopics } from '@trimaran/admin/topics'
import { ClusterClient } from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import { apis } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '@trimaran/test-support/console/console-api'
import { fill } from '../support/admin-cluster.ts'

const topicCount = 1000
const groupCount = 10_000
const budgetMs = 1500

async function makeGroups(client: ClusterClient, first: number, count: number): Promise<void> {
  const ids = Array.from({ length: count }, (_, at) => `group-${first + at}`)
  const request = { key: '', keyType: 0, coordinatorKeys: ids }
  const { coordinators } = await client.request(apis.findCoordinator, request)
  const errorCodes = await Promise.all(
    coordinators.map(async ({ key: groupId, nodeId }, at) => {
      const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }]
      const topics = [{ name: `topic-${(first + at) % topicCount}`, partitions }]
      const commit = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics }
      const response = await (await client.broker(nodeId)).requestUpTo(apis.offsetCommit, 9, commit)
      return response.topics[0].partitions[0].errorCode
    }),
  )
  expect(new Set(errorCodes)).toEqual(new Set([0]))
}

test(
  'with 1,000 topics, 10,000 groups and one paused node, each list comes within 1.5 s',
  { timeout: 400_000 },
  async () => {
    // The paused node stays registered, so that each list has to detect that it is unresponsive.
    await using cluster = await startCluster({
      nodes: 3,
      console: true,
      config: { 'broker.session.timeout.ms': 120_000 },
    })
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    onTestFinished(() => client.close())
    await createTopics(
      client,
      Array.from({ length: topicCount }, (_, at) => ({
        name: `topic-${at}`,
        partitions: 1,
        replicationFactor: 3,
      })),
    )
    for (let at = 0; at < 10; at++) await fill(client, `topic-${at}`)
    await client.coordinator('any')
    await expect
      .poll(() => makeGroups(client, 0, 200).then(() => true), { timeout: 60_000 })
      .toBe(true)
    for (let first = 0; first < groupCount; first += 500) await makeGroups(client, first, 500)

    const api = apiOf(cluster.consoleUrl, null)
    await api.request('users')
    const times: Record<string, number> = {}
    const timed = async (path: string, name: string) => {
      const startMs = performance.now()
      const response = await api.request(path)
      times[name] = Math.round(performance.now() - startMs)
      return response
    }
    const all = await timed('groups', 'groups, all nodes')
    expect([all.total, all.rows.length, all.rows[0].lag]).toEqual([groupCount, 100, 10])

    const paused = cluster.nodeIds.find(id => id !== 1 && id !== cluster.controller())!
    cluster.pause(paused)
    await new Promise(resolve => setTimeout(resolve, 5000))
    for (const path of ['groups', 'transactions', 'moves', 'clients'])
      expect([path, (await timed(path, path)).silent]).toEqual([path, [paused]])
    cluster.resume(paused)
    process.stdout.write(`${JSON.stringify(times)}\n`)
    expect(Object.entries(times).filter(([, ms]) => ms > budgetMs)).toEqual([])
  },
)
