import { expect, onTestFinished } from 'vitest'
import { walk } from '../walk.ts'

walk('an outdated preview is shown again, and no failure is lost', async ({ cluster, viewer }) => {
  const { page } = viewer
  const route = '**/actions/add-partitions'
  onTestFinished(() => page.unroute(route))
  for (const name of ['sizing', 'sizing-old']) await cluster.createTopic({ name, partitions: 1 })
  await viewer.open('#/topics?filter=sizing')
  await page.getByLabel('Select sizing', { exact: true }).check()
  await page.getByLabel('Select sizing-old').check()
  await viewer.sees('Add partitions to 2 topics…')
  await cluster.deleteTopic('sizing-old')
  await viewer.sees('Add partitions to 1 topic…')

  await page.route(route, request => request.abort(), { times: 1 })
  await viewer.click('Add partitions to 1 topic…')
  await viewer.click('Retry preview')
  await viewer.sees('sizing grows from 1 to 2 partitions.')

  await page.getByLabel('Total partitions').fill('5')
  await viewer.sees('sizing grows from 1 to 5 partitions.')
  await cluster.deleteTopic('sizing')
  await cluster.createTopic({ name: 'sizing', partitions: 3 })
  await page.locator('dialog[open] button.main').dblclick({ delay: 100 })
  await viewer.sees('The topic sizing has changed since the preview')
  await viewer.sees('sizing grows from 3 to 5 partitions.')

  const closed = Promise.withResolvers<void>()
  await page.route(route, request => closed.promise.then(() => request.abort()), { times: 1 })
  await viewer.click('Add partitions')
  await viewer.click('Close')
  expect(await page.locator('dialog[open]').count()).toBe(0)
  closed.resolve()
  await viewer.sees('"Add partitions to sizing" failed.')
  await cluster.deleteTopic('sizing')
})
