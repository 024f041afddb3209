/** The user looks away, or the cluster changes, while the page is working. */
import { ClusterClient } from '@trimaran/client'
import { findTransaction } from '@trimaran/admin/transactions'
import { apiOf } from '@trimaran/test-support/console/console-api'
import { begin } from '@trimaran/test-support/testkit/transactions'
import type { Page } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'
import { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

/** Playwright keeps every page visible, so this does what the browser does for another tab. */
const setVisibility = (page: Page, state: 'hidden' | 'visible'): Promise<void> =>
  page.evaluate(value => {
    Object.defineProperty(document, 'visibilityState', { value, configurable: true })
    document.dispatchEvent(new Event('visibilitychange'))
  }, state)

walk('Follow shows the records that arrived while its tab was hidden', async stage => {
  const { cluster, viewer } = stage
  const { page } = viewer
  onTestFinished(() => setVisibility(page, 'visible'))
  await cluster.createTopic({ name: 'unwatched', partitions: 1, records: [{ value: 'old' }] })
  await viewer.open('#/topics/unwatched/records?mode=follow')
  await viewer.sees(/^Following$/)
  await Promise.all([
    page.waitForEvent('requestfailed', request => request.url().includes('records/follow')),
    setVisibility(page, 'hidden'),
  ])
  await cluster.produce('unwatched', { value: 'a' }, { value: 'b' })
  await setVisibility(page, 'visible')
  const values = page.getByRole('group', { name: 'Records' }).locator('td:last-child')
  await expect.poll(() => values.allTextContents()).toEqual(['b', 'a'])
})

walk('a failure to produce is reported after Escape and on another screen', async ({ viewer }) => {
  const { page } = viewer
  const route = '**/actions/produce'
  onTestFinished(() => page.unroute(route))
  await viewer.open('#/topics/audit-log/records')
  await viewer.click(/^Produce(?! again)/)
  await page.getByRole('textbox', { name: 'Value' }).fill('lost')
  await viewer.sees('A record with a value of 4 B')
  const left = Promise.withResolvers<void>()
  const json = { status: 503, error: 'The record was not acknowledged.' }
  await page.route(route, each => left.promise.then(() => each.fulfill({ status: 503, json })))
  await viewer.click('Produce')
  await viewer.sees('Working…')
  await viewer.open('#/nodes')
  expect(await page.locator('dialog[open]').count()).toBe(0)
  left.resolve()
  await viewer.sees('"Produce to audit-log" failed. The record was not acknowledged.')
})

walk("an open Abort dialog spares the producer's next transaction", async ({ cluster, viewer }) => {
  const { page } = viewer
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(() => client.close())
  onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }))
  await cluster.createTopic({ name: 'bookings', partitions: 3 })
  const record = [{ key: null, value: Buffer.from('booked') }]
  const producer = await begin(client, 'booker', 'bookings')
  for (const partition of [1, 2]) await producer.send('bookings', partition, record)
  await viewer.open('#/clients/transactions')
  await viewer.sees('1 transaction blocking read_committed consumers in 3 partitions')
  // A refresh between the two transactions would remove the row, and with it the dialog.
  const list = '**/api/v1/transactions*'
  const frozen = await (await page.waitForResponse(list)).json()
  await page.route(list, each => each.fulfill({ json: frozen }))
  await viewer.click('Abort…')
  const name = page.getByLabel('Type the name to confirm')
  await name.fill('booker')
  await producer.commit()
  await producer.send('bookings', 1, record)
  await page.locator('dialog[open] button.main').click()
  await viewer.sees('The open transaction of booker has changed since the preview')
  await viewer.sees('Aborts the open transaction of booker in bookings-1.')
  expect(await name.inputValue()).toBe('')
  expect(await findTransaction(client, 'booker')).toMatchObject({ state: 'Ongoing' })
  await name.fill('booker')
  await viewer.confirm()
})

walk('the end of a session is not blamed on a link that was opened twice', async stage => {
  const link = stage.cluster.consoleLink(1)
  await using viewer = await Viewer.at(stage.browser, link)
  const { page } = viewer
  await Promise.all([page.waitForResponse('**/api/v1/login'), page.goto(link)])
  const heartbeat = await page.waitForResponse('**/api/v1/session')
  const { authorization } = heartbeat.request().headers()
  await apiOf(stage.cluster.consoleUrl, authorization.replace('Bearer ', '')).request('logout', {})
  expect(await page.locator('dialog[open]').innerText()).toContain('Your session has ended.')
})
