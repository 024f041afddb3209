import { readFileSync } from 'node:fs'
import { expect } from 'vitest'
import { hostileText } from '../sample.ts'
import { walk } from '../walk.ts'

const locateRecordRows = page => page.getByRole('group', { name: 'Records' }).locator('tbody tr')

async function saved({ page }, press: () => Promise<void>): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), press()])
  return readFileSync(await download.path(), 'utf8')
}

walk(
  'a filter finds a record, numbers keep their precision, and the matches are exported',
  async ({ viewer }) => {
    const { page } = viewer
    await viewer.open('#/topics/orders/records')
    await viewer.sees('The newest 100 records')
    await viewer.click('Show older')
    await viewer.sees('and no more in this range')
    const filter = page.getByRole('textbox', { name: 'Filter' })
    await filter.fill('status = "declined"')
    await filter.press('Enter')
    await viewer.sees('such as value.status')
    await filter.fill('value.status = "declined" and value.total > 500')
    await filter.press('Enter')
    await viewer.sees('18 matches')
    await locateRecordRows(page).filter({ hasText: 'ord-880100' }).click()
    await page.locator('pre', { hasText: '"id": 7314510714175488223' }).waitFor()
    expect(await page.locator('pre mark').allTextContents()).toEqual(['"declined"', '1249.00'])
    await viewer.sees(/billing (has consumed it|has not consumed it yet)/)
    expect(await viewer.faults('records')).toEqual([])
    await viewer.click('Export')
    const csv = await saved(viewer, () => viewer.click('18 rows as CSV'))
    expect(csv.trimEnd().split('\r\n')).toHaveLength(19)
    await viewer.click('Close')
    await viewer.click('Search for this key')
    await viewer.sees('1 match')
  },
)

walk('markup, escape sequences and formulas in a record stay text', async ({ viewer }) => {
  await viewer.open('#/topics/hostile/records')
  await viewer.page
    .locator('pre', { hasText: '<img src=x onerror=alert(1)>U+001B[31mU+202E' })
    .waitFor()
  expect(await viewer.faults('records-hostile')).toEqual([])
  expect(await saved(viewer, () => viewer.click('Download'))).toBe(hostileText)
})

walk(
  'a record is produced, followed, produced again with a change, and deleted',
  async ({ cluster, viewer }) => {
    const { page } = viewer
    await cluster.createTopic({ name: 'typed', partitions: 1 })
    await viewer.open('#/topics/typed/records')
    await viewer.click('Produce a record…')
    await page.getByRole('textbox', { name: 'Value' }).fill('{"first":1}')
    await viewer.sees('A record with a value of 11 B will be sent to')
    expect(await viewer.faults('records-produce')).toEqual([])
    await viewer.confirm()
    await locateRecordRows(page).first().click()
    await viewer.click('Follow')
    await viewer.sees('Following')
    await viewer.click('Produce again…')
    await page.getByLabel('Edit before producing').check()
    await page.getByRole('textbox', { name: 'Value' }).fill('second')
    await viewer.sees('A record with a value of 6 B will be sent to')
    await viewer.confirm()
    await locateRecordRows(page).filter({ hasText: 'second' }).waitFor()
    await viewer.shoot('records-follow', 'light')
    await viewer.click('Search')
    await viewer.click('More')
    await viewer.click('Delete records…')
    await viewer.click('All')
    await page.getByLabel('Type the name to confirm').fill('typed')
    await viewer.confirm()
    await viewer.sees('has removed everything before 2')
  },
)
