import { ClusterClient } from '@trimaran/client'
import { assets } from '@trimaran/console/assets'
import { serveConsole } from '@trimaran/console/serve'
import { startCluster } from 'trimaran'
import { expect, onTestFinished } from 'vitest'
import { handOver } from '@trimaran/test-support/cli/modern-groups'
import { allowsHanging, begin, hang } from '@trimaran/test-support/testkit/transactions'
import { hostileText } from '../sample.ts'
import { commit, fill, join, withAuthorizer } from '../support/admin-cluster.ts'
import { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

function createClient(
  { bootstrapServers }: { readonly bootstrapServers: string },
  clientId = 'shop',
) {
  const client = new ClusterClient({ bootstrapServers, clientId })
  onTestFinished(() => client.close())
  return client
}

walk('a group is reset, and one with a hostile name is shown', async ({ cluster, viewer }) => {
  const client = createClient(cluster)
  await cluster.createTopic({ name: 'refunds', partitions: 2 })
  await fill(client, 'refunds', { count: 50 })
  await commit(client, 'refunder', 'refunds', 50, 0)
  await join(cluster.bootstrapServers, hostileText, 'hostile', hostileText)
  await viewer.open('#/groups')
  await viewer.sees('<img src=x')
  expect(await viewer.faults('groups')).toEqual([])
  await viewer.click(/<img src=x/)
  await viewer.sees('hostile-0')
  expect(await viewer.faults('group')).toEqual([])

  await viewer.open('#/groups/refunder')
  await viewer.click('Reset offsets…')
  await viewer.sees('The group will reprocess 50 records.')
  await viewer.sees('trimaran groups reset refunder --topic refunds --to earliest --execute')
  expect(await viewer.faults('reset')).toEqual([])
  await viewer.confirm()
  expect(cluster.lagOf('refunder')).toBe(50)
})

walk('a consumer group shows pending assignments', async ({ cluster, viewer }) => {
  await cluster.createTopic({ name: 'invoices', partitions: 2 })
  await handOver(createClient(cluster), 'invoicing', 'invoices')
  await viewer.open('#/groups/invoicing')
  await viewer.sees('Pending assignment')
  expect(await viewer.faults('hand-over')).toEqual([])
})

walk('a partition is reassigned, at first with a throttle', async ({ cluster, viewer }) => {
  await cluster.createTopic({ name: 'archive', replicationFactor: 1 })
  await fill(createClient(cluster), 'archive', { count: 30, valueBytes: 100_000 })
  const target = (cluster.leaderOf('archive', 0)! % 3) + 1
  const { page } = viewer
  await viewer.open('#/moves?topic=archive')
  await page.getByLabel('Replication factor').fill('3')
  await viewer.sees('2 new replicas: 6 MB to copy.')
  expect(await viewer.faults('plan')).toEqual([])
  await viewer.click('Cancel')

  await viewer.click('Assign manually…')
  await page.getByRole('combobox', { name: 'Topic' }).selectOption('archive')
  await page.getByLabel('Throttle (MB/s').fill('0.001')
  await page.getByLabel('New replicas of archive-0').fill(String(target))
  await viewer.sees(`--replicas ${target} --throttle 1000`)
  await viewer.shoot('by-hand', 'light')
  await viewer.confirm()
  await viewer.sees(`Replicating to node ${target}`)
  expect(await viewer.faults('moves')).toEqual([])
  await viewer.click('Cancel…')
  expect(await page.locator('dialog .foot button').allInnerTexts()).toEqual([
    'Close',
    'Cancel reassignment',
  ])
  await viewer.click('Close')
  await viewer.click('Throttle…')
  await page.getByLabel('MB/s per node').fill('')
  await viewer.sees('--unthrottle')
  await viewer.confirm()
  await viewer.sees('No reassignments in progress')
  expect(cluster.leaderOf('archive', 0)).toBe(target)
  // A later walk kills a node, which may have this topic's only replica.
  await cluster.deleteTopic('archive')
})

walk('a hanging transaction is aborted, and a user gets ACLs and a quota', async ({ browser }) => {
  await using cluster = await startCluster({
    nodes: 1,
    config: { ...allowsHanging, ...withAuthorizer },
  })
  const served = await serveConsole({ bootstrapServers: cluster.bootstrapServers, assets })
  onTestFinished(() => served.close())
  const client = createClient(cluster, hostileText)
  await cluster.createTopic({ name: 'orders' })
  await hang(client, 'orders')
  await begin(client, hostileText, 'orders')
  const viewer = await Viewer.at(browser, served.link())
  const { page } = viewer
  onTestFinished(() => page.context().close())
  const field = (name: string) => page.locator('dialog[open]').getByLabel(name, { exact: true })

  await viewer.open('#/clients')
  await viewer.sees('<img src=x')
  expect(await viewer.faults('clients')).toEqual([])
  await viewer.click('Transactions')
  await viewer.sees('Hanging:')
  expect(await viewer.faults('transactions')).toEqual([])
  await viewer.click('Abort…')
  await field('Type the name to confirm').fill('orders')
  await viewer.confirm()
  await page.getByText('Hanging:').waitFor({ state: 'detached' })

  await viewer.open('#/access/users')
  await viewer.click('Add user…')
  await field('Name').fill(hostileText)
  await field('Password').fill('open-sesame')
  await viewer.confirm()
  await viewer.sees('4,096 iterations')
  expect(await viewer.faults('users')).toEqual([])
  await viewer.click('Add user…')
  await field('Name').fill(hostileText)
  await field('Password').fill('another')
  await viewer.sees('already exists')
  await viewer.click('Cancel')

  await viewer.open('#/access?user=ann&name=orders')
  await viewer.click('Add ACL…')
  await field('User').fill('*')
  await field('Name').fill('orders*')
  await field('read').check()
  await viewer.sees('use the name "orders" with the pattern type Prefixed')
  await field('Name').fill('orders')
  await viewer.sees('acls allow')
  await viewer.shoot('add-acl', 'light')
  await viewer.confirm()
  await viewer.sees('by the ACL "allow User:* read on topic orders"')
  await viewer.click('Add ACL…')
  await field('User').fill('bob ')
  await field('Name').fill('orders')
  await field('read').check()
  await viewer.sees('the name ends with a space')
  await field('Exact names').check()
  await viewer.sees('--exact')
  await viewer.confirm()
  await viewer.sees('Unlikely to match: the name ends with a space')
  expect(await viewer.faults('acls')).toEqual([])
  // On a phone, a button that stayed in view would cover whether the ACL allows or denies.
  await viewer.wear('phone')
  const buttonCell = page.getByRole('row', { name: /Unlikely to match/ }).locator('td:last-child')
  expect((await buttonCell.boundingBox())?.x).toBeGreaterThan(350)
  await viewer.wear('light')
  await page
    .getByRole('row', { name: /Unlikely to match/ })
    .getByRole('button')
    .click()
  await viewer.confirm()
  await viewer.click('Users')
  await page.getByRole('row', { name: /4,096/ }).getByRole('link', { name: 'ACLs' }).first().click()
  await page.getByRole('row', { name: /all users/ }).waitFor()

  await viewer.click('Quotas')
  await viewer.click('Set quota…')
  await field('Client ID').fill(hostileText)
  await field('Limit, MB/s').fill('0,500')
  await viewer.sees('Limit, MB/s: "0,500" has a comma')
  expect(await page.locator('dialog[open] button.main').isDisabled()).toBe(true)
  await field('Limit, MB/s').fill('500 kB/s')
  await viewer.sees('producer_byte_rate=500000')
  await field('Limit, MB/s').fill('2.5')
  await viewer.sees('producer_byte_rate=2500000')
  await viewer.confirm()
  await viewer.sees('2.5 MB/s')
  expect(await viewer.faults('quotas')).toEqual([])
})
