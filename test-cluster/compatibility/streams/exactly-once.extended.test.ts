/** Three instances of a Kafka Streams application in a streams group, with standby replicas. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { alterConfigs, groupResource } from '@trimaran/admin/configs'
import { apis } from '@trimaran/protocol'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { allocatePorts } from '@trimaran/test-support/ports'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { startApacheCluster } from '../../support/apache-cluster.ts'
import { hasApacheKafka } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { hasJava } from '../../support/java.ts'
import { hasKcat } from '../../support/kcat.ts'
import { measured, seconds } from '../../support/run.ts'
import { TransactionProbe } from '../../support/transaction-probe.ts'
import { Application, buildApplication, partitionCount } from './application/application.ts'

const timeout = 900_000
const eventually = { timeout: 60_000 }
const instances = ['a', 'b', 'c']
const stableGroup = ['Stable', instances]

/** These allow the group configs, which shorten the wait for a killed instance. */
const settings = {
  'group.streams.min.heartbeat.interval.ms': '1000',
  'group.streams.min.session.timeout.ms': '15000',
}
const groupConfigs = {
  'streams.heartbeat.interval.ms': '1000',
  'streams.num.standby.replicas': '1',
  'streams.session.timeout.ms': '15000',
}

function connect(bootstrapServers: string): TransactionProbe {
  const probe = new TransactionProbe(bootstrapServers)
  onTestFinished(() => probe.close())
  return probe
}

async function startTrimaran(): Promise<CliCluster> {
  const cluster = await CliCluster.up({ port: await allocatePorts(), settings })
  onTestFinished(() => cluster.down())
  return cluster
}

async function configureGroup(probe: TransactionProbe, groupId: string): Promise<void> {
  const changes = Object.entries(groupConfigs)
  const responses = await alterConfigs(probe.client, [groupResource(groupId)], changes)
  expect(responses).toMatchObject([{ errorCode: 0 }])
}

async function createTopicsAndGroup(probe: TransactionProbe) {
  const input = await probe.newTopic('lines', partitionCount)
  const output = await probe.newTopic('counts', partitionCount)
  await configureGroup(probe, output)
  return { input, output }
}

/** Returns the state of a streams group, and the hosts of its members' endpoints. */
async function describeGroup(probe: TransactionProbe, groupId: string) {
  const coordinator = await probe.client.coordinator(groupId)
  const request = { groupIds: [groupId], includeAuthorizedOperations: false }
  const [group] = (await coordinator.request(apis.streamsGroupDescribe, request)).groups
  return [group.groupState, group.members.map(each => each.userEndpoint?.host).toSorted()]
}

/** Checks the stores, stops the instances and checks their output. */
async function assertExactResults(application: Application): Promise<void> {
  await application.untilProcessed()
  await application.untilBalanced()
  await application.assertExactStores()
  for (const name of instances) await application.stop(name)
  measured(`${await application.assertExactOutput()} words were counted exactly once`)
}

describe.skipIf(!hasJava())('a streams group with exactly_once_v2', { timeout }, () => {
  let directory: string
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'trimaran-streams-group-'))
    await buildApplication(directory)
  }, timeout)
  afterAll(() => rmSync(directory, { recursive: true, force: true }))

  test('counts exactly through coordinator and instance kills, and rolling restarts', async () => {
    const cluster = await startTrimaran()
    const probe = connect(cluster.bootstrapServers)
    const topics = await createTopicsAndGroup(probe)
    const application = new Application(directory, cluster.bootstrapServers, topics)
    const recoverFrom = async (event: string, cause: () => unknown): Promise<void> => {
      const startedMs = performance.now()
      await cause()
      await application.untilBalanced()
      await application.untilProcessed()
      measured(`${event}: balanced and caught up after ${seconds(performance.now() - startedMs)}`)
    }

    await application.underLoad(async () => {
      await recoverFrom('start', () => instances.forEach(name => application.start(name)))
      const coordinatorId = await probe.coordinatorId(topics.output, 'group')
      await recoverFrom('coordinator kill', () => cluster.one('kill', coordinatorId))
      // Only the new coordinator can notice this failure and promote the standbys.
      await recoverFrom('instance kill', () => application.kill('a'))
      await recoverFrom('return of both', async () => {
        application.start('a')
        await cluster.one('restart', coordinatorId)
      })
      for (const id of cluster.nodeIds)
        await recoverFrom(`restart of node ${id}`, () => cluster.one('restart', id))
      for (const name of instances) {
        await recoverFrom(`restart of instance ${name}`, async () => {
          await application.stop(name)
          application.start(name)
        })
      }
    })
    await expect.poll(() => describeGroup(probe, topics.output), eventually).toEqual(stableGroup)
    await assertExactResults(application)
  })

  test.skipIf(!hasApacheKafka || !hasKcat)(
    `continues its counts after a mirror from Kafka ${kafkaVersion}`,
    async () => {
      const kafka = await startApacheCluster(1, [
        ...Object.entries(settings).map(([key, value]) => `${key}=${value}`),
        'offsets.topic.replication.factor=1',
        'transaction.state.log.min.isr=1',
        'transaction.state.log.replication.factor=1',
      ])
      const source = connect(kafka.bootstrapServers)
      const topics = await createTopicsAndGroup(source)
      const cluster = await startTrimaran()
      const mirror = (...args: string[]) =>
        cluster.trimaran('mirror', ...args, '--source', kafka.bootstrapServers)

      const target = connect(cluster.bootstrapServers)
      const before = new Application(directory, kafka.bootstrapServers, topics)
      await before.underLoad(async () => {
        for (const name of instances) before.start(name)
        await before.untilBalanced()
        await before.untilProcessed()
        await expect
          .poll(() => describeGroup(source, topics.output), eventually)
          .toEqual(stableGroup)
        // The mirror does not copy group configs, and tells the user to set them.
        expect(await mirror('plan')).toContain('streams.num.standby.replicas=1')
        await configureGroup(target, topics.output)
        await mirror('run', '--until-caught-up')
        // The load continues, so the application leaves input behind.
        for (const name of instances) await before.stop(name)
      })
      await before.write(1000)
      await mirror('promote', '--yes')
      const lines = await source.values(topics.input)
      await kafka.stop()

      expect(await target.values(topics.input)).toEqual(lines)
      const after = new Application(directory, cluster.bootstrapServers, topics)
      await after.underLoad(async () => {
        for (const name of instances) after.start(name)
        await after.untilBalanced()
      })
      await expect.poll(() => describeGroup(target, topics.output), eventually).toEqual(stableGroup)
      await assertExactResults(after)
    },
  )
})
