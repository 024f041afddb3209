/** The words that tables and notices show. */
import { deleteGroup } from '@trimaran/admin/groups'
import { withClient } from '@trimaran/client'
import { expect, onTestFinished } from 'vitest'
import { commit } from '../support/admin-cluster.ts'
import { walk } from '../walk.ts'

walk('a filter finds rows by the words that their table shows', async ({ viewer }) => {
  for (const [hash, table, filter, names] of [
    ['#/groups', 'Groups', 'No active consumers payments', ['mailer']],
    ['#/topics/audit-log/settings', 'Settings', 'this topic', ['min.insync.replicas']],
    ['#/topics/audit-log/settings', 'Settings', 'policy delete', ['cleanup.policy']],
    ['#/schemas', 'Subjects', 'Clicks-value ', ['clicks-value']],
  ] as const) {
    await viewer.open(hash)
    await viewer.page.getByLabel(/^Filter/).fill(filter)
    const cells = viewer.page.getByRole('group', { name: table }).locator('td:first-child')
    await expect.poll(() => cells.allTextContents()).toEqual(names)
  }
})

walk('several nodes are named in the plural', async ({ viewer }) => {
  const { page } = viewer
  onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }))
  const move = { topic: 'orders', from: [1], to: [2, 3], waitsFor: [2, 3], totalBytes: null }
  const changes = {
    clients: { unable: [2, 3] },
    moves: { total: 2, rows: [[], [2, 3]].map((down, at) => ({ ...move, partition: at, down })) },
  }
  for (const [path, change] of Object.entries(changes))
    await page.route(new RegExp(`/api/v1/${path}(\\?|$)`), async route =>
      route.fulfill({ json: { ...(await (await route.fetch()).json()), ...change } }),
    )
  await viewer.open('#/clients')
  await viewer.sees('Connections cannot be listed on nodes 2 and 3')
  await viewer.open('#/moves')
  await viewer.sees('Replicating to nodes 2 and 3')
  await viewer.sees('Waiting for nodes 2 and 3, which are down')
})

walk('a group says how many partitions the lag omits', async ({ viewer, cluster }) => {
  await cluster.createTopic({ name: 'half-read', partitions: 3 })
  onTestFinished(() => cluster.deleteTopic('half-read'))
  await withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
    await commit(client, 'half-reader', 'half-read', 0)
    await viewer.open('#/groups/half-reader')
    await viewer.sees('The lag omits 2 partitions')
    await deleteGroup(client, 'half-reader')
  })
})
