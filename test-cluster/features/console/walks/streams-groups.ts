import { randomUUID } from 'node:crypto'
import { ClusterClient } from '@trimaran/client'
import { expect, onTestFinished } from 'vitest'
import { storing, streamsMember } from '@trimaran/test-support/cli/streams-groups'
import { walk } from '../walk.ts'

function createClient(bootstrapServers: string, clientId: string) {
  const client = new ClusterClient({ bootstrapServers, clientId })
  onTestFinished(() => client.close())
  return client
}

walk('the members of a streams group fit in a window of 1280 px', async ({ cluster, viewer }) => {
  await cluster.createTopic({ name: 'words', partitions: 16 })
  await cluster.configureGroup('word-count', {
    'streams.num.standby.replicas': 1,
    'streams.assignment.interval.ms': 0,
  })
  // The IDs are as long as those of Kafka Streams.
  const [first, second] = [0, 1].map(index => {
    const processId = randomUUID()
    const clientId = `word-count-${processId}-StreamThread-1-consumer`
    const client = createClient(cluster.bootstrapServers, clientId)
    const topology = storing(['words'], ['word-count-sums-changelog'])
    const member = streamsMember(client, 'word-count', topology, `m${index}`, `word-count-${index}`)
    const userEndpoint = { host: `word-count-${index}.apps.svc`, port: 7070 }
    Object.assign(member.own, { processId, userEndpoint })
    return member
  })
  await first.awaitTasks()
  await second.join()
  const { page } = viewer
  await viewer.open('#/groups/word-count')
  for (const text of ['Active tasks', 'Revoking', 'Pending tasks', second.own.processId])
    await viewer.sees(text)
  expect(await viewer.faults('streams-group')).toEqual([])
  await page.setViewportSize({ width: 1280, height: 800 })
  onTestFinished(() => viewer.wear('light'))
  const members = page.getByRole('group', { name: 'Members' })
  expect(await members.evaluate(each => each.scrollWidth - each.clientWidth)).toBe(0)
})

walk('a streams group shows why it is not ready, until it is', async ({ cluster, viewer }) => {
  await cluster.createTopic({ name: 'visits', partitions: 2 })
  await cluster.createTopic({ name: 'uneven-changelog', partitions: 1 })
  const client = createClient(cluster.bootstrapServers, 'uneven')
  const member = streamsMember(client, 'uneven', storing(['visits'], ['uneven-changelog']))
  await member.join()
  await viewer.open('#/groups/uneven')
  await viewer.sees(/wrong partition count.* uneven-changelog .* expected 2, found 1/)
  expect(await viewer.faults('streams-not-ready')).toEqual([])
  await cluster.deleteTopic('uneven-changelog')
  await member.awaitTasks()
  await viewer.page.getByText('gets no tasks').waitFor({ state: 'detached' })
})
