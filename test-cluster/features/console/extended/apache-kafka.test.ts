/** The standalone console in a browser, against one Apache Kafka node. */
import { ClusterClient } from '@trimaran/client'
import { assets } from '@trimaran/console/assets'
import { expect, onTestFinished, test } from 'vitest'
import { testConsole } from '@trimaran/test-support/console/console-api'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { startApacheCluster } from '../../../support/apache-cluster.ts'
import { hasApacheKafka } from '../../../support/apache.ts'
import { until } from '../../../support/run.ts'
import { fill } from '../support/admin-cluster.ts'
import { confirmByName, expectRows, fieldOf, hasChromium } from '../support/browser-test.ts'
import {
  resetShareGroup,
  resetStreamsGroup,
  watchReconciliation,
  watchShareLag,
} from '../support/modern-group-steps.ts'
import { launch, Viewer } from '../viewer.ts'

const settings = [
  ...['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'].flatMap(prefix => [
    `${prefix}.replication.factor=1`,
    `${prefix}.num.partitions=1`,
  ]),
  'transaction.state.log.min.isr=1',
  'share.coordinator.state.topic.min.isr=1',
  'group.streams.initial.rebalance.delay.ms=0',
]

async function createTopic({ client, viewer }): Promise<void> {
  await viewer.open('#/topics')
  await viewer.click('Create topic…')
  await fieldOf(viewer, 'Name').fill('jobs')
  await fieldOf(viewer, 'Partitions').fill('2')
  await viewer.sees('Creates jobs with 2 partitions, and 1 replica of each.')
  await viewer.confirm()
  await until('the topic exists', async () => (await client.metadata(null)).topics.length > 0)
  await fill(client, 'jobs', { count: 100 })
  await viewer.open('#/topics')
  await expectRows(viewer, 'Topics').toMatchObject([
    { Name: 'jobs', State: 'In sync', Records: '100', In: '–', Out: '–' },
  ])
  await viewer.open('#/topics/jobs/records?filter=offset>=93')
  await viewer.sees('7 matches')
}

async function findUnknownValues({ viewer }): Promise<void> {
  const text = () => viewer.page.locator('main').innerText()
  await viewer.open('#/')
  await viewer.sees('Not checked: corruption and data loss on node 1')
  await viewer.open('#/nodes')
  await expectRows(viewer, 'Nodes').toMatchObject([{ State: 'Up', In: '–', Out: '–' }])
  await viewer.open('#/topics/jobs/replicas')
  await viewer.sees('No replica state is available')
  await viewer.open('#/topics/jobs/why')
  await viewer.sees('This cluster has no event journal')
  expect.soft(await text()).not.toContain('0 incidents')
  await viewer.open('#/clients')
  await viewer.sees('Connections cannot be listed on node 1')
  expect.soft(await text()).not.toMatch(/0 clients|No clients$/m)
}

async function abortTransaction({ client, viewer }): Promise<void> {
  const producer = await begin(client, 'shop', 'jobs')
  await viewer.open('#/clients/transactions')
  await expectRows(viewer, 'Open transactions by partition').toMatchObject([
    { Partition: 'jobs-0', State: 'Open', 'Transactional ID': 'shop', 'Start offset': '100' },
  ])
  await viewer.click('Abort…')
  await viewer.sees('Aborts the open transaction of shop in jobs-0.')
  await confirmByName(viewer, 'shop')
  await viewer.page.getByText('blocking read_committed').waitFor({ state: 'detached' })
  await expect(producer.commit()).rejects.toThrow(/fenced|epoch/i)
}

async function changeAndDeleteTopic({ client, viewer }): Promise<void> {
  await viewer.open('#/topics/jobs/settings')
  await viewer.click('Set a value…')
  await fieldOf(viewer, 'Key').fill('max.message.bytes')
  await fieldOf(viewer, 'Value').fill('2000000')
  await viewer.confirm()
  await expectRows(viewer, 'Settings').toContainEqual(
    expect.objectContaining({ Setting: 'max.message.bytes', Source: 'this topic' }),
  )
  await viewer.click('More')
  await viewer.click('Delete topic…')
  await confirmByName(viewer, 'jobs')
  await expect
    .poll(async () => (await client.metadata(null)).topics.map(each => each.name))
    .not.toContain('jobs')
}

test.runIf(hasApacheKafka && hasChromium)(
  'shows what Apache Kafka reports, marks the rest as unknown, and acts as previewed',
  { timeout: 600_000 },
  async () => {
    const { bootstrapServers } = await startApacheCluster(1, settings)
    const client = new ClusterClient({ bootstrapServers })
    onTestFinished(() => client.close())
    const served = await testConsole({ bootstrapServers, assets })
    await using browser = await launch()
    const viewer = await Viewer.at(browser, served.link())
    for (const step of [
      createTopic,
      findUnknownValues,
      resetStreamsGroup,
      resetShareGroup,
      watchShareLag,
      watchReconciliation,
      abortTransaction,
      changeAndDeleteTopic,
    ])
      await step({ bootstrapServers, client, viewer }).catch(async (error: Error) => {
        throw new Error(`${step.name} failed. ${await viewer.account()}`, { cause: error })
      })
    expect(viewer.problems).toEqual([])
  },
)
