import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CliCluster, votersOf } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { kept, verdict } from './numbers.ts'
import { startWorkload } from './workload.ts'

const topics = ['replaced-bundled', 'replaced-kafkajs'] as const
const partitions = 3
const calmMs = 500
const lost = 3

let cluster: CliCluster
beforeAll(async () => {
  cluster = await CliCluster.up({ port: await allocatePorts() })
})
afterAll(async () => cluster?.down())

test(
  'a permanently lost node is replaced under load, and the quorum regains its fault tolerance',
  { timeout: 180_000 },
  async () => {
    for (const topic of topics) await cluster.createTopic(topic, partitions)
    const workload = await startWorkload(cluster.brokers, topics, partitions)
    await sleep(calmMs)

    await cluster.loseNode(lost)
    await cluster.trimaran('quorum', 'remove', '--id', String(lost))
    expect(votersOf(await cluster.quorum())).toEqual([1, 2])
    const added = await cluster.addNode()
    expect(votersOf(await cluster.quorum())).toEqual([1, 2])
    await cluster.trimaran('quorum', 'add', '--id', String(added))
    expect(votersOf(await cluster.quorum())).toEqual([1, 2, added])

    const plan = join(cluster.directory, 'plan.json')
    const moves = topics.flatMap(topic =>
      Array.from({ length: partitions }, (_, partition) => ({
        topic,
        partition,
        replicas: [1, 2, added],
      })),
    )
    writeFileSync(plan, JSON.stringify({ version: 1, partitions: moves }))
    await cluster.trimaran('reassign', '--file', plan)
    await cluster.whenHealed()

    // Two of the three voters, one of them the new one, are a majority.
    const leader = await cluster.controllerId()
    await cluster.one('kill', leader)
    await cluster.controllerId({ otherThan: leader })
    await sleep(calmMs)
    await cluster.one('restart', leader)
    await cluster.whenHealed()

    // An operator can remove the leader, too: another voter takes over, and the node stays as a
    // broker.
    const leaving = await cluster.controllerId()
    await cluster.trimaran('quorum', 'remove', '--id', String(leaving))
    await cluster.controllerId({ otherThan: leaving })
    expect(votersOf(await cluster.quorum())).toEqual([1, 2, added].filter(id => id !== leaving))
    await cluster.trimaran('quorum', 'add', '--id', String(leaving))
    await cluster.whenHealed()
    expect(votersOf(await cluster.quorum())).toEqual([1, 2, added])

    await sleep(calmMs)
    const history = await workload.finish()
    expect(history.sends.filter(({ status }) => status === 'acked').length).toBeGreaterThan(100)
    expect(verdict(history)).toBe(kept)
  },
)
