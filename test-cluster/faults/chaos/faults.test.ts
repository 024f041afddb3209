import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, seconds, until } from '../../support/run.ts'
import { kept, verdict } from './numbers.ts'
import { startWorkload } from './workload.ts'

const partitions = 3
/** How long the clients write between a failover and the return of the node. */
const calmMs = 700
/** Each client gets this many sends acknowledged before a fault, and as many after the recovery. */
const sendsMin = 40
/** Nine partitions then still have sends in flight most of the time, and restarts get CPU time. */
const pauseMs = 30

let cluster: CliCluster
beforeAll(async () => {
  cluster = await CliCluster.up({ port: await allocatePorts() })
})
afterAll(async () => cluster?.down())

/** Injects `fault` while three clients write and one reads, then reads and checks all records. */
async function survive(name: string, fault: (topic: string) => Promise<void>): Promise<string> {
  const topics = ['bundled', 'kafkajs', 'platformatic'].map(client => `${name}-${client}`)
  const shape = ['--partitions', String(partitions), '--replication-factor', '3']
  await cluster.trimaran('topics', 'create', ...topics, ...shape)
  await cluster.whenHealed()
  const workload = await startWorkload(cluster.brokers, topics, partitions, {
    readsAlong: true,
    pauseMs,
  })
  const ackedCount = (topic: string): number =>
    workload.history.sends.filter(
      send => send.status === 'acked' && send.partition.startsWith(topic),
    ).length
  const untilWrittenTo = async (topic: string): Promise<void> => {
    const target = ackedCount(topic) + sendsMin
    await until(
      `${topic} has ${target} acknowledged sends`,
      () => ackedCount(topic) >= target,
      60_000,
    )
  }
  await Promise.all(topics.map(untilWrittenTo))
  await fault(`${name}-bundled`)
  await cluster.whenHealed()
  await Promise.all(topics.map(untilWrittenTo))
  return verdict(await workload.finish())
}

const timeout = 120_000

test('a leader is killed, and comes back', { timeout }, async () => {
  const outcome = await survive('killed-leader', async topic => {
    const leader = await cluster.leaderOf(topic, 0)
    await cluster.one('kill', leader)
    await cluster.untilNewLeader(topic, 0, leader)
    await sleep(calmMs)
    await cluster.one('restart', leader)
  })
  expect(outcome).toBe(kept)
})

test('the controller is killed, and comes back', { timeout }, async () => {
  const outcome = await survive('killed-controller', async () => {
    const controllerId = await cluster.controllerId()
    const startedMs = performance.now()
    await cluster.one('kill', controllerId)
    await cluster.controllerId({ otherThan: controllerId })
    measured(
      `another controller ${seconds(performance.now() - startedMs)} after the command was given`,
    )
    await sleep(calmMs)
    await cluster.one('restart', controllerId)
  })
  expect(outcome).toBe(kept)
})

test('a leader hangs, is replaced, and wakes up as a follower', { timeout }, async () => {
  const outcome = await survive('paused-leader', async topic => {
    const controllerId = await cluster.controllerId()
    const all = await cluster.partitionsOf(topic)
    const leader = all.map(each => each.leader).find(each => each !== controllerId) ?? -1
    const partition = all.find(each => each.leader === leader)?.partition ?? -1
    await cluster.one('pause', leader)
    await cluster.untilNewLeader(topic, partition, leader)
    await sleep(calmMs)
    await cluster.one('resume', leader)
  })
  expect(outcome).toBe(kept)
})

test('the controller hangs, is replaced, and wakes up as a follower', { timeout }, async () => {
  const outcome = await survive('paused-controller', async () => {
    const controllerId = await cluster.controllerId()
    await cluster.one('pause', controllerId)
    await cluster.controllerId({ otherThan: controllerId })
    await sleep(calmMs)
    await cluster.one('resume', controllerId)
  })
  expect(outcome).toBe(kept)
})

test('a leader shuts down gracefully, and no client waits long', { timeout }, async () => {
  const outcome = await survive('stopped-leader', async topic => {
    const leader = await cluster.leaderOf(topic, 0)
    await cluster.one('stop', leader)
    await cluster.untilNewLeader(topic, 0, leader)
    await sleep(calmMs)
    await cluster.one('restart', leader)
  })
  expect(outcome).toBe(kept)
})

test('every node is restarted, one after the other', { timeout }, async () => {
  const outcome = await survive('rolling-restart', async () => {
    for (const nodeId of cluster.nodeIds) {
      await cluster.one('restart', nodeId)
      await cluster.whenHealed()
    }
  })
  expect(outcome).toBe(kept)
})

test(
  'all nodes are killed at once, and start again with all that was acknowledged',
  { timeout },
  async () => {
    const outcome = await survive('killed-all', async () => {
      await Promise.all(cluster.nodeIds.map(nodeId => cluster.one('kill', nodeId)))
      await cluster.command('up', '--detach')
    })
    expect(outcome).toBe(kept)
  },
)
