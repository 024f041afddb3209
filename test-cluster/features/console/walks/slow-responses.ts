import { expect, onTestFinished } from 'vitest'
import { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

walk(
  'Overview marks a health check that is overdue, and keeps updating the nodes',
  async ({ browser, cluster }) => {
    await using viewer = await Viewer.at(browser, cluster.consoleLink(1))
    const { page } = viewer
    await viewer.sees('Quorum: 3 of 3 voters')
    const released = Promise.withResolvers<void>()
    await page.route(/api\/v1\/overview(\/health)?$/, async route => {
      await released.promise
      await route.continue()
    })
    await page.route('**/api/v1/overview/cluster', async route => {
      const busy = [1, 2, 3].map(nodeId => ({ nodeId, sampledMs: null }))
      await route.fulfill({ json: { ...(await (await route.fetch()).json()), busy, quorum: null } })
    })
    await viewer.sees('Quorum: unknown')
    const notice = page.getByText(/^Still waiting for an update\. This data is from \d/)
    await notice.first().waitFor()
    await viewer.sees('State unknown')
    released.resolve()
    await expect.poll(() => notice.count(), { timeout: 20_000 }).toBe(0)
    await page.getByText('State unknown').waitFor({ state: 'detached' })
    await page.unrouteAll({ behavior: 'wait' })
    expect(viewer.problems).toEqual([])
  },
)

walk(
  'leaving Overview does not bring back an older cluster status',
  async ({ browser, cluster }) => {
    await using viewer = await Viewer.at(browser, cluster.consoleLink(1))
    const { page } = viewer
    const route = '**/api/v1/verdict'
    const json = { severity: 'bad', label: 'Long ago', sentence: '' }
    await page.route(route, each => each.fulfill({ json }))
    await viewer.open('#/topics')
    await viewer.sees(json.label)
    await viewer.open('#/')
    await page.getByText(json.label).waitFor({ state: 'detached' })
    // This handler leaves the next request unanswered.
    await page.route(route, () => {})
    await Promise.all([page.waitForRequest(route), viewer.open('#/nodes')])
    expect(await page.locator('header.top').innerText()).not.toContain(json.label)
  },
)

walk('a failed update is reported in whole sentences', async ({ viewer }) => {
  const { page } = viewer
  onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }))
  await viewer.open('#/topics/orders/replicas')
  const json = { status: 503, error: 'node 2 timed out' }
  await page.route('**/api/v1/topic/partitions?*', each => each.fulfill({ status: 503, json }))
  await viewer.sees('node 2 timed out. Showing the last successful response.')
})

walk('a dialog says that it is waiting for its first preview', async ({ viewer }) => {
  const { page } = viewer
  onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }))
  const held = Promise.withResolvers<void>()
  await page.route(/actions\/reset-group/, route => held.promise.then(() => route.continue()))
  await viewer.open('#/groups/billing')
  await viewer.click('Reset offsets…')
  await viewer.sees('Waiting for the preview…')
  held.resolve()
  await viewer.sees('Equivalent command')
  expect(await page.getByText('Waiting for the preview…').count()).toBe(0)
  await viewer.click('Cancel')
})
