import { ClusterClient } from '@trimaran/client'
import { expect, onTestFinished } from 'vitest'
import { hostileText } from '../sample.ts'
import { fill } from '../support/admin-cluster.ts'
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
