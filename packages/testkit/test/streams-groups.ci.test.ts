import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient, earliest } from '@trimaran/client'
import { Subscription } from '@trimaran/client/subscription'
import { storing, streamsMember } from '@trimaran/test-support/cli/streams-groups'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startCluster } from '../src/local-cluster.ts'
import { orders, stop, sweep } from './support/sweeps.ts'

const topology = storing(['orders'], [])

function connect({ bootstrapServers }): ClusterClient {
  const client = new ClusterClient({ bootstrapServers })
  onTestFinished(() => client.close())
  return client
}

test('the waits, evict, explain and reset apply to a streams group', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1, records: orders })
  const member = streamsMember(connect(cluster), 'billing', topology, 'first', 'static')
  await member.awaitTasks()
  await cluster.until.members('billing', 1)
  expect(cluster.lagOf('billing')).toBe(3)
  expect(String(cluster.explain())).toMatch(/billing +streams +Stable +first +orders:0 /)
  await member.commit('orders', 0, 3)
  await cluster.until.consumed('billing')

  cluster.failNext({ api: 'streamsGroupHeartbeat', error: 'FENCED_MEMBER_EPOCH' })
  expect((await member.beat()).errorCode).toBe(110)
  expect(await cluster.evict('billing')).toEqual(['first'])
  expect(cluster.membersOf('billing')).toBe(0)
  await member.awaitTasks()
  await cluster.reset()
  expect(cluster.groupIds()).toEqual([])
})

/** Reads `orders` and commits as a member, until it is stopped. */
async function startApplication(cluster, onEvicted: () => void) {
  const client = connect(cluster)
  const member = streamsMember(client, 'billing', topology)
  await member.awaitTasks()
  const subscription = new Subscription(client, {
    findTopics: async () => [await client.topic('orders')],
    groupId: null,
    readCommitted: false,
    autoCommitMs: null,
    autoOffsetReset: earliest,
    onOffsetReset: () => {},
  })
  const state = { isStopped: false, read: 0, committed: 0 }
  const running = (async () => {
    for (; !state.isStopped; await sleep(10)) {
      state.read += (await subscription.poll(5)).length
      if ((await member.beat()).errorCode !== 0) {
        onEvicted()
        await member.awaitTasks()
      }
      const { read } = state
      if (read > state.committed)
        await member.commit('orders', 0, read).then(
          () => (state.committed = read),
          () => {},
        )
    }
    await member.leave()
  })()
  return () => Object.assign(state, { isStopped: true }) && running
}

test('the eviction fault applies to the members of a streams group', async () => {
  const onEvicted = vi.fn<() => void>()
  const result = await sweep('eviction', async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders', partitions: 1, records: orders })
    await run({ start: () => startApplication(cluster, onEvicted), stop })
    await cluster.until.consumed('billing')
  })
  expect(result.outcome).toBe('passed')
  expect(onEvicted).toHaveBeenCalled()
})
