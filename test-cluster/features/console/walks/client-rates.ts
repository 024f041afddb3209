import { ClusterClient, clientSecurityOf } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { expect, onTestFinished } from 'vitest'
import { hostileText } from '../sample.ts'
import { fill } from '../support/admin-cluster.ts'
import { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

walk('the clients that load a topic or a partition are listed', async ({ cluster, viewer }) => {
  const { bootstrapServers } = cluster
  const [heavy, light] = ['bulk-loader', hostileText].map(
    clientId => new ClusterClient({ bootstrapServers, clientId }),
  )
  onTestFinished(() => Promise.all([heavy.close(), light.close()]))
  await cluster.createTopic({ name: 'sensors', partitions: 2 })
  // Counts expire, so each screen gets new traffic.
  const produce = () =>
    Promise.all([
      fill(heavy, 'sensors', { valueBytes: 9000, partition: 1 }),
      fill(light, 'sensors'),
    ])
  const rows = viewer.page.getByRole('group', { name: 'Client rates' }).locator('tbody tr')
  const expectRows = (...patterns: RegExp[]) =>
    expect
      .poll(() => rows.allInnerTexts(), { timeout: 8000 })
      .toEqual(patterns.map(pattern => expect.stringMatching(pattern)))

  await produce()
  await viewer.open('#/clients/rates?search=sensors')
  await expectRows(/^bulk-loader\s[^]*sensors[^]*kB\/s/, /<img src=x/)
  expect(await viewer.faults('client-rates')).toEqual([])

  await produce()
  await rows.first().getByRole('link', { name: 'sensors' }).click()
  await viewer.sees('Average rates')
  await expectRows(/^bulk-loader\s[^]*\s1 \(/, /<img src=x/)
  expect(await viewer.faults('topic-client-rates')).toEqual([])

  await produce()
  await viewer.page.getByLabel('Partition', { exact: true }).selectOption('0')
  await expectRows(/<img src=x/)
})

walk('client rates are offered only to users who may read them', async ({ browser }) => {
  const describesOrders = { allow: 'describe', topic: 'orders' } as const
  const password = 'a password'
  const users = {
    shop: { password, acls: [describesOrders] },
    monitor: { password, acls: [describesOrders, { allow: 'describe', cluster: true }] },
  } as const
  await using cluster = await startCluster({ nodes: 1, console: true, security: { users } })
  await cluster.createTopic({ name: 'orders' })
  const openTraffic = async (user: string): Promise<Viewer> => {
    const viewer = await Viewer.at(browser, `${cluster.consoleUrl}/#/topics/orders/traffic`)
    await viewer.page.getByLabel('Username').fill(user)
    await viewer.page.getByLabel('Password').fill(password)
    await viewer.page.keyboard.press('Enter')
    await viewer.sees('that host its replicas')
    return viewer
  }

  await using shop = await openTraffic('shop')
  await shop.settled()
  expect(await shop.page.locator('body').innerText()).not.toMatch(/Client rates|Not authorized/)
  await shop.open('#/clients/rates')
  await shop.sees('this requires DESCRIBE on')
  expect(await shop.page.getByText('By requests').count()).toBe(0)

  // This client has an empty ID, and its fetch returns no bytes.
  await using monitor = await openTraffic('monitor')
  const security = await clientSecurityOf(cluster.credentials().librdkafka)
  const { bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers, security, clientId: '' })
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const topics = [{ topic: 'orders', partitions }]
  const broker = await client.anyBroker()
  await broker.requestUpTo(apis.fetch, 12, { maxWaitMs: 0, minBytes: 0, maxBytes: 1000, topics })
  await client.close()
  const rows = monitor.page.getByRole('group', { name: 'Client rates' }).locator('tbody tr')
  await expect
    .poll(() => rows.allInnerTexts(), { timeout: 8000 })
    .toContainEqual(expect.stringMatching(/^none\s+admin\s[^]*\snone$/))
})
