/** What a user sees and reaches with only a keyboard, or on a phone. */
import { setCredential } from '@trimaran/admin/users'
import { withClient } from '@trimaran/client'
import type { Locator } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'
import { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

async function usePhone(viewer: Viewer): Promise<void> {
  onTestFinished(() => viewer.wear('light'))
  await viewer.wear('phone')
}

/** True if the element's center is in the window, and is neither clipped nor covered. */
const isInSight = (locator: Locator): Promise<boolean> =>
  locator.evaluate(element => {
    const { x, y, width, height } = element.getBoundingClientRect()
    return element.contains(element.ownerDocument.elementFromPoint(x + width / 2, y + height / 2))
  })

walk('the focus stays on Search and Follow when they switch the mode', async ({ viewer }) => {
  const { page } = viewer
  await viewer.open('#/topics/payments/records')
  for (const name of ['Follow', 'Search']) {
    await page.getByRole('button', { name, exact: true }).press('Enter')
    await page.getByRole('button', { name, pressed: true }).and(page.locator(':focus')).waitFor()
  }
})

walk('the focus goes to the heading when its control disappears', async ({ viewer }) => {
  const { page } = viewer
  const focusIsOn = (name: string | RegExp) => page.locator('h1:focus', { hasText: name }).waitFor()
  // A topic's own heading also starts with this word.
  const listHeading = /^\s*Topics$/
  await viewer.open('#/topics')
  await page.getByRole('button', { name: 'Create topic…' }).press('Enter')
  await page.getByLabel('Name', { exact: true }).fill('focused')
  await viewer.confirm()
  await focusIsOn('focused')

  await page.keyboard.press('Control+k')
  await page.getByRole('combobox', { name: /^Topic, group/ }).fill('Topics')
  await page.keyboard.press('Enter')
  await focusIsOn(listHeading)

  // The screen stays, but the button that opened the dialog disappears with the selection.
  await page.getByRole('row', { name: 'focused' }).getByRole('checkbox').check()
  await viewer.click('Add partitions to 1 topic…')
  await viewer.confirm()
  await focusIsOn(listHeading)

  await viewer.click('focused')
  await viewer.click('More')
  await viewer.click('Delete topic…')
  await page.getByLabel('Type the name to confirm').fill('focused')
  await viewer.confirm()
  await focusIsOn(listHeading)
})

walk('a menu closes when the focus leaves it', async ({ viewer }) => {
  const { page } = viewer
  await viewer.open('#/topics/payments/records')
  await page.getByRole('button', { name: 'More' }).press('Enter')
  const last = page.getByRole('button', { name: 'Delete topic…' })
  await last.press('Tab')
  await last.waitFor({ state: 'hidden' })
})

walk('quick search finds the tabs of a screen', async ({ viewer }) => {
  for (const [text, hash] of [
    ['quota', '#/access/quotas'],
    ['transactions', '#/clients/transactions'],
  ] as const) {
    await viewer.click(/^Go to anything/)
    await viewer.page.keyboard.type(text)
    await viewer.page.keyboard.press('Enter')
    await expect.poll(() => new URL(viewer.page.url()).hash, { timeout: 10_000 }).toBe(hash)
  }
})

walk('a form does not silently drop or add an entry', async ({ viewer }) => {
  const { page } = viewer
  await viewer.open('#/topics')
  await viewer.click('Create topic…')
  await page.getByLabel('Name', { exact: true }).fill('twice')
  await page.getByLabel('Settings').fill('retention.ms=2d\nretention.ms = 1h')
  await viewer.sees('retention.ms is set twice')
  expect(await page.locator('dialog button.main').isDisabled()).toBe(true)

  await viewer.open('#/topics/audit-log/records')
  await viewer.click('Produce…')
  await viewer.click('Add a header')
  await page.getByLabel('Value', { exact: true }).fill('four')
  await viewer.sees('A record with a value of 4 B will be sent')
})

walk('a dialog marks an outdated preview, and shows a failure on a phone', async ({ viewer }) => {
  const { page } = viewer
  onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }))
  await usePhone(viewer)
  await page.setViewportSize({ width: 390, height: 500 })
  await viewer.open('#/groups/billing')
  await viewer.click('Reset offsets…')
  await page.locator('.preview[aria-busy=false]').waitFor()
  expect(await page.locator('dialog form').getAttribute('autocapitalize')).toBe('off')

  const held = Promise.withResolvers<void>()
  const action = /actions\/reset-group/
  await page.route(action, route => held.promise.then(() => route.continue()), { times: 1 })
  await page.getByLabel('Reset to').selectOption('Latest')
  await page.locator('.preview[aria-busy=true]').waitFor()
  held.resolve()
  await page.locator('.preview[aria-busy=false]').waitFor()

  await page.route(action, route => route.abort(), { times: 1 })
  await page.locator('dialog button.main').click()
  const failure = page.locator('dialog .notice', { hasText: 'The change may have been applied' })
  await expect.poll(() => isInSight(failure), { timeout: 10_000 }).toBe(true)
  await failure.and(page.locator(':focus')).waitFor()
})

walk('a phone shows the whole time before which records are deleted', async ({ viewer }) => {
  await usePhone(viewer)
  await viewer.open('#/topics/payments/records')
  await viewer.click('More')
  await viewer.click('Delete records…')
  const time = viewer.page.getByLabel(/^Time \(/)
  expect((await time.boundingBox())?.width).toBeGreaterThan(230)
  await viewer.click('Cancel')
})

walk('a phone shows what a list or a tap is about', async ({ viewer, cluster }) => {
  const { page } = viewer
  const name = `shipments.${'warehouse-eu-central-1.'.repeat(4)}changelog`
  await cluster.createTopic({ name })
  onTestFinished(() => cluster.deleteTopic(name))
  await usePhone(viewer)

  await viewer.open('#/groups')
  const lag = page.getByRole('row', { name: /^billing/ }).locator('td.num')
  expect(await isInSight(lag.first())).toBe(true)

  await viewer.open('#/moves')
  await viewer.click('Reassign partitions…')
  await page.getByLabel('Filter topics').fill('shipments')
  const checkbox = page.getByRole('checkbox', { name })
  await checkbox.check()
  expect((await checkbox.boundingBox())?.width).toBe(15)
  await page.getByLabel('Replication factor').fill('2')
  const partition = page.locator('dialog td:first-child').first()
  expect((await partition.boundingBox())?.width).toBeLessThan(195)

  await viewer.open('#/why')
  await page.getByRole('group', { name: 'Incidents' }).locator('tbody tr').last().click()
  const heading = page.locator('.incidents h2').first()
  await expect.poll(() => isInSight(heading), { timeout: 10_000 }).toBe(true)
})

walk('a small phone shows the buttons of a row, and a confirmation field', async stage => {
  const { browser, cluster } = stage
  // On the shared page, the toasts of earlier tests could cover the buttons.
  await using viewer = await Viewer.at(browser, cluster.consoleLink(1))
  const { page } = viewer
  const credential = { mechanism: 'SCRAM-SHA-512', password: 'secret', iterations: 4096 } as const
  await withClient({ bootstrapServer: cluster.bootstrapServers }, client =>
    setCredential(client, 'warehouse-scanner', credential),
  )
  await page.setViewportSize({ width: 375, height: 500 })
  for (const [hash, name] of [
    ['#/topics/orders/settings?filter=retention.ms', /^retention\.ms/],
    ['#/access/users', /^warehouse-scanner/],
  ] as const) {
    await viewer.open(hash)
    const row = page.getByRole('row', { name })
    await row.evaluate(element => scrollBy(0, element.getBoundingClientRect().y - 250))
    const buttons = await row.locator('.small').all()
    expect.soft(new Set(await Promise.all(buttons.map(isInSight))), hash).toEqual(new Set([true]))
  }
  await viewer.click('Delete…')
  await viewer.confirm()

  await viewer.open('#/topics/payments/records')
  await viewer.click('More')
  await viewer.click('Delete records…')
  await page.getByLabel(/^Time \(/).fill('2099-01-01T00:00')
  const warning = page.locator('dialog .notice', { hasText: 'in the future' })
  await warning.waitFor()
  const confirmation = page.getByLabel('Type the name to confirm')
  expect(await isInSight(confirmation)).toBe(true)
  await confirmation.pressSequentially('pay')
  expect([await isInSight(confirmation), await isInSight(warning)]).toEqual([true, true])

  // The name stays typed while the time changes, and a new warning must still come into view.
  await page.getByLabel(/^Time \(/).fill('2001-01-01T00:00')
  await warning.waitFor({ state: 'hidden' })
  await page.getByLabel(/^Time \(/).fill('2098-01-01T00:00')
  await warning.waitFor()
  await expect.poll(() => isInSight(warning), { timeout: 10_000 }).toBe(true)
  expect(viewer.problems).toEqual([])
})
