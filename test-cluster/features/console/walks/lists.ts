import type { Locator } from 'playwright-core'
import { startCluster } from 'trimaran'
import { expect } from 'vitest'
import { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

/** True if a cell is displayed, and its table need not be scrolled sideways to see it. */
const isInView = (cell: Locator): Promise<boolean> =>
  cell.evaluate(element => {
    const { right, width } = element.getBoundingClientRect()
    return width > 0 && right <= element.closest('.wide').getBoundingClientRect().right + 1
  })

walk(
  'quick search finds schemas, and ranks an exact name above screens',
  async ({ cluster, viewer }) => {
    const { page } = viewer
    await cluster.createTopic({ name: 'client', partitions: 1 })
    for (const [text, hash] of [
      ['client', '#/topics/client'],
      ['clicks-value', '#/schemas/clicks-value'],
    ]) {
      await viewer.open('#/')
      await page.keyboard.press('Control+k')
      await page.getByRole('combobox').fill(text)
      await page.keyboard.press('Enter')
      await page.waitForURL(url => url.hash === hash)
    }
  },
)

walk(
  'Overview orders groups by lag, and does not call a partial list complete',
  async ({ viewer }) => {
    const { page } = viewer
    await viewer.open('#/groups?search=payments')
    await page.getByRole('link', { name: 'mailer' }).waitFor()
    await page.route('**/api/v1/{overview,groups}*', async route => {
      const json = await (await route.fetch()).json()
      ;(json.groups ?? json).silent = [2, 3]
      await route.fulfill({ json })
    })
    try {
      await viewer.sees('At least 1 group')
      await viewer.open('#/')
      await viewer.sees('Groups may be missing')
      expect(await page.getByRole('link', { name: /^All \d+ groups/ }).count()).toBe(0)
      expect(
        await page.getByRole('group', { name: 'Groups' }).getByRole('link').first().innerText(),
      ).toBe('click-rollup')
    } finally {
      await page.unrouteAll({ behavior: 'ignoreErrors' })
    }
  },
)

walk("a phone shows a record's key and a setting's value", async ({ viewer }) => {
  const cellOf = (table: string, column: number) =>
    viewer.page.getByRole('group', { name: table }).locator('td').nth(column)
  await viewer.wear('phone')
  try {
    await viewer.open('#/topics/orders/records')
    expect(await cellOf('Records', 2).innerText()).toMatch(/^ord-/)
    expect(await isInView(cellOf('Records', 2))).toBe(true)
    await viewer.shoot('records-list', 'phone')
    await viewer.open('#/nodes/1/settings')
    expect(await isInView(cellOf('Settings', 1))).toBe(true)
    await viewer.shoot('node-settings', 'phone')
  } finally {
    await viewer.wear('light')
  }
})

walk("long names do not hide an ACL's permission and operation at 1280 px", async ({ browser }) => {
  const acls = [{ allow: ['read'], topic: 't'.repeat(200) }] as const
  const users = { ['u'.repeat(80)]: { password: 'correct horse', acls } }
  await using cluster = await startCluster({ nodes: 1, console: true, security: { users } })
  await using viewer = await Viewer.at(browser, `${cluster.consoleUrl}/#/access`)
  const { page } = viewer
  await page.setViewportSize({ width: 1280, height: 800 })
  await page.getByLabel('Username').fill('admin')
  await page.getByLabel('Password').fill(cluster.credentials().password ?? '')
  await page.keyboard.press('Enter')
  expect(await isInView(page.getByRole('cell', { name: 'read', exact: true }).first())).toBe(true)
  await viewer.shoot('acls-long', 'light')
})
