import { withClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'
import { applyTopics, findTopics, planTopics, readTopics } from '../src/declarative/topics.ts'

test('a plan does not delete a topic that was created again after it was made', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  const names = ['recreated', 'old']
  for (const name of names) await cluster.createTopic({ name })
  await withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
    const actual = await readTopics(client, await findTopics(client, names))
    const { changes } = planTopics([], actual, { topic: () => true })
    await deleteTopics(client, ['recreated'])
    await cluster.createTopic({ name: 'recreated' })
    const failures = await applyTopics(client, changes)
    await expect
      .poll(async () => (await findTopics(client, names)).map(({ name }) => name))
      .toEqual(['recreated'])
    expect(failures).toMatchObject([
      { change: { topic: 'recreated' }, message: expect.stringContaining('Run the command again') },
    ])
  })
})
