/** Runs one scenario on one product. main.ts starts this process in new namespaces. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { Cluster, voterIds } from './cluster.ts'
import type { Result, Side } from './comparison.ts'
import { createNetwork } from './network.ts'
import { type Scenario, scenarios } from './scenarios.ts'
import { all, type Context, elect, expectIsr, expectLeader, sequence, write } from './steps.ts'
import { checkHealth, runCommand, trimaranProduct } from './trimaran.ts'
import { topic, Workload } from './workload.ts'

export interface Job {
  readonly side: Side
  readonly scenario: string
  readonly directory: string
  readonly resultFile: string
  readonly kafkaJars: string
  readonly kafkaCache: string
}

/** Fills four segments and half of a fifth. */
const initialRecords = 4500
const healthAttempts = 5

async function setUp(cluster: Cluster, scenario: Scenario, side: Side): Promise<Context> {
  const workload = new Workload(cluster)
  await Promise.all(cluster.nodes.map(node => cluster.start(node)))
  const controller = await workload.retry(async client => {
    assert.equal((await client.metadata()).brokers.length, cluster.nodes.length)
    return cluster.node(await client.activeController())
  })
  const next = (distance: number) =>
    cluster.node(((controller.id - 1 + distance) % voterIds.length) + 1)
  const nodes = { controller, leader: next(1), follower: next(2) }
  const context = { side, cluster, workload, nodes, notes: [], responses: {} }
  console.log(all.map(role => `${role}: node ${nodes[role].id}`).join(', '))

  const { replicas = all, topicSettings } = scenario
  const assignment = [replicas.map(role => nodes[role].id)]
  const settings = { 'segment.bytes': 1024 * 1024, ...topicSettings }
  await workload.retry(client => client.createTopic(topic, assignment, settings))
  await workload.retry(client => client.commitOffset('before-the-fault', topic))
  await sequence(
    write(initialRecords),
    expectIsr(...replicas),
    elect('preferred'),
    expectLeader(must(replicas[0], 'a replica')),
  )(context)
  const activeId = await workload.retry(client => client.activeController())
  assert.equal(activeId, controller.id, 'the active controller changed before the fault')
  return context
}

async function runScenario(job: Job): Promise<Result> {
  const scenario = must(
    scenarios.find(({ name }) => name === job.scenario),
    job.scenario,
  )
  await createNetwork()
  const product =
    job.side === 'trimaran'
      ? await trimaranProduct()
      : await (await import('./kafka.ts')).kafkaProduct(job.kafkaJars, job.kafkaCache)
  const cluster = await Cluster.create(product, job.directory, scenario)
  const context = await setUp(cluster, scenario, job.side)
  for (const [index, step] of scenario.steps.entries()) {
    console.log(`${new Date().toISOString()} step ${index + 1}`)
    await step(context)
  }

  const { workload, notes, responses } = context
  console.log(`${new Date().toISOString()} measuring`)
  const observation = await workload.observe()
  const exited = cluster.nodes.filter(node => node.hasExitedByItself).length
  if (exited > 0) notes.push(`${exited} of ${cluster.nodes.length} nodes exited`)
  const result = { version: product.version, ...observation, notes, responses }
  if (job.side === 'kafka') return result

  let health = await checkHealth(cluster)
  // Replicas may still be catching up.
  const isSettled = (): boolean =>
    health.why.rule === health.clusterStatus.rule &&
    !(scenario.endsHealthy && observation.lost === 0 && health.why.status !== 'healthy')
  for (let attempt = 1; attempt < healthAttempts && !isSettled(); attempt++) {
    await sleep(2000)
    health = await checkHealth(cluster)
  }
  if (observation.outage === null || health.command === null) return { ...result, health }
  // The advice is meant for a terminal, where these commands ask for confirmation.
  const prompts = /^trimaran (elect|quorum recover|strays restore)\b/.test(health.command)
  const { code } = await runCommand(cluster, `${health.command}${prompts ? ' --yes' : ''}`)
  return { ...result, health, afterCommand: code === 0 ? await workload.observe() : observation }
}

const job = JSON.parse(must(process.argv[2], 'a job')) as Job
writeFileSync(job.resultFile, JSON.stringify(await runScenario(job)))
// This is the init process of its PID namespace, so the kernel kills all nodes when it exits.
process.exit(0)
