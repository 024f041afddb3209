import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until } from '../../support/run.ts'
import { kept, verdict } from './numbers.ts'
import { startWorkload } from './workload.ts'

const topics = ['moving-bundled', 'moving-kafkajs'] as const
const partitions = 3
const calmMs = 500
const added = 4
const target = [added, 2, 3]

let cluster: CliCluster
beforeAll(async () => {
  // All five are voters. With the new replica and one more node down, three of them still are a
  // majority.
  cluster = await CliCluster.up({ port: await allocatePorts(), nodes: 5 })
})
afterAll(async () => cluster?.down())

const statesOf = async (): Promise<readonly string[]> => {
  const all = await Promise.all(topics.map(topic => cluster.partitionsOf(topic)))
  return all.flat().map(({ replicas }) => (replicas.join() === target.join() ? 'moved' : 'moving'))
}

/**
 * The node comes back before the next one dies, because two replicas in sync are enough and one is
 * not.
 */
async function killAndRestart(
  nodeId: number,
  untilReplaced: () => Promise<unknown>,
): Promise<void> {
  await cluster.one('kill', nodeId)
  await untilReplaced()
  await sleep(calmMs)
  await cluster.one('restart', nodeId)
  await until(`node ${nodeId} is in sync again`, async () => {
    const all = await Promise.all(topics.map(topic => cluster.partitionsOf(topic)))
    return all
      .flat()
      .every(({ isr, replicas }) => !replicas.includes(nodeId) || isr.includes(nodeId))
  })
}

test(
  'a reassignment survives the deaths of its nodes and of the controller',
  { timeout: 120_000 },
  async () => {
    for (const topic of topics) {
      const assignment = Array.from({ length: partitions }, () => '1:2:3').join()
      await cluster.trimaran('topics', 'create', topic, '--replica-assignment', assignment)
    }
    await cluster.whenHealed()
    const workload = await startWorkload(cluster.brokers, topics, partitions, { readsAlong: true })
    await sleep(calmMs)

    // The new replica is down, so no reassignment can end before it is back.
    await cluster.one('kill', added)
    const plan = join(cluster.directory, 'plan.json')
    const moves = topics.flatMap(topic =>
      Array.from({ length: partitions }, (_, partition) => ({
        topic,
        partition,
        replicas: target,
      })),
    )
    writeFileSync(plan, JSON.stringify({ version: 1, partitions: moves }))
    await cluster.trimaran('reassign', '--file', plan, '--no-wait')
    const leader = await cluster.leaderOf(topics[0], 0)
    expect(leader).toBe(1)
    await killAndRestart(leader, () => cluster.untilNewLeader(topics[0], 0, leader))
    const controllerId = await cluster.controllerId()
    await killAndRestart(controllerId, () => cluster.controllerId({ otherThan: controllerId }))
    expect(new Set(await statesOf())).toEqual(new Set(['moving']))

    await cluster.one('restart', added)
    await until('everything is moved', async () => !(await statesOf()).includes('moving'))
    await cluster.whenHealed()
    expect(await cluster.trimaran('reassign', '--list')).toBe('Nothing is being reassigned.\n')
    await sleep(calmMs)
    const history = await workload.finish()
    expect(history.sends.filter(({ status }) => status === 'acked').length).toBeGreaterThan(100)
    expect(verdict(history)).toBe(kept)
  },
)
