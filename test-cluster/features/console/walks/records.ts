import { readFileSync } from 'node:fs'
import { expect } from 'vitest'
import { hostileText } from '../sample.ts'
import { Viewer } from '../viewer.ts'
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

walk('every control of the record toolbar applies the typed filter', async ({ viewer }) => {
  const { page } = viewer
  await viewer.open('#/topics/payments/records')
  const filter = page.getByRole('textbox', { name: 'Filter' })
  await filter.fill('declined')
  await viewer.click('Search')
  await viewer.sees('6 matches')
  await filter.fill('paid')
  await page.getByLabel('From').selectOption('oldest')
  await viewer.sees('24 matches')
  await filter.fill('ord-880007')
  await viewer.click('Export')
  const lines = await saved(viewer, () => viewer.click('1 row as JSON Lines'))
  expect(JSON.parse(lines).key).toBe('ord-880007')
  await viewer.click('Close')
})

walk(
  'Follow catches up after a pause, lists the newest first, and exports',
  async ({ cluster, viewer }) => {
    const { page } = viewer
    const produce = (...values: string[]) =>
      cluster.produce('tailed', ...values.map(value => ({ value })))
    const listed = () => locateRecordRows(page).locator('td:last-child').allTextContents()
    await cluster.createTopic({ name: 'tailed', partitions: 1, records: [{ value: 'old' }] })
    await viewer.open('#/topics/tailed/records?mode=follow')
    await viewer.sees(/^Following$/)
    await viewer.click('Pause')
    await produce('a', 'b')
    await viewer.click('Resume')
    await locateRecordRows(page).first().hover()
    await produce('c')
    await expect.poll(listed, { timeout: 10_000 }).toEqual(['c', 'b', 'a'])
    await viewer.click('Export')
    const lines = await saved(viewer, () => viewer.click('New records as JSON Lines'))
    expect(
      lines
        .trimEnd()
        .split('\n')
        .map(line => JSON.parse(line).value),
    ).toEqual(['a', 'b', 'c'])
    await viewer.click('Close')
  },
)

walk('Follow exports with an edited filter, and keeps its rows', async ({ cluster, viewer }) => {
  const { page } = viewer
  await cluster.createTopic({ name: 'edited', partitions: 1 })
  await viewer.open('#/topics/edited/records?mode=follow')
  await viewer.sees(/^Following$/)
  await cluster.produce('edited', { value: 'paid' }, { value: 'declined' })
  await viewer.sees('2 new records')
  await page.getByRole('textbox', { name: 'Filter' }).fill('paid')
  await viewer.click('Export')
  await viewer.sees('While paused, an export ends where the pause began.')
  const lines = await saved(viewer, () => viewer.click('New matches as JSON Lines'))
  expect(JSON.parse(lines).value).toBe('paid')
  await viewer.click('Close')
  expect(await locateRecordRows(page).count()).toBe(2)
})

walk('Follow restarts after the topic is recreated', async ({ cluster, viewer }) => {
  const listed = () => locateRecordRows(viewer.page).locator('td:last-child').allTextContents()
  await cluster.createTopic({ name: 'recreated', partitions: 1 })
  await viewer.open('#/topics/recreated/records?mode=follow')
  await viewer.sees(/^Following$/)
  await cluster.produce('recreated', { value: 'before' })
  await viewer.sees('1 new record')
  await viewer.click('Pause')
  await cluster.deleteTopic('recreated')
  await cluster.createTopic({ name: 'recreated', partitions: 1 })
  await viewer.click('Resume')
  await viewer.sees('recreated was deleted and recreated. Following restarted')
  await viewer.sees(/^Following$/)
  await cluster.produce('recreated', { value: 'after' })
  await expect.poll(listed, { timeout: 10_000 }).toEqual(['after'])
})

walk('an ambiguous start offset is rejected', async ({ viewer }) => {
  await viewer.open('#/topics/payments/records?from=offset')
  const offset = viewer.page.getByLabel('Start offset')
  await offset.fill('0,500')
  await offset.press('Enter')
  await viewer.sees(/^Start offset.*"0,500"/)
  expect(viewer.page.url()).not.toContain('start=')
  await offset.fill('1,500')
  await offset.press('Enter')
  await expect.poll(() => viewer.page.url()).toContain('start=1500')
})

walk('times are shown and read in the named time zone', async ({ cluster, browser }) => {
  const zone = 'America/Los_Angeles'
  await using viewer = await Viewer.at(browser, cluster.consoleLink(1), zone)
  const { page } = viewer
  await page.setViewportSize({ width: 1280, height: 800 })
  await viewer.open('#/topics/hostile/records')
  await viewer.sees(`Times are in ${zone}.`)
  const shown = await locateRecordRows(page).locator('time').innerText()
  await page.getByRole('textbox', { name: 'Filter' }).fill(`time = ${shown}`)
  await viewer.click('Search')
  await viewer.sees('1 match')
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(1280)
  await viewer.shoot('records-zone', 'light')
  await viewer.open('#/groups/billing')
  await viewer.click('Reset offsets…')
  await page.getByLabel('Reset to').selectOption('Timestamp')
  await page.getByLabel(`Time (${zone})`).fill('2026-07-01T10:00')
  await viewer.sees('2026-07-01T17:00')
})

walk('Produce keeps the value across Tombstone, and warns about schemas', async ({ viewer }) => {
  const value = viewer.page.getByRole('textbox', { name: 'Value' })
  await viewer.open('#/topics/payments/records')
  await viewer.click(/^Produce(?! again)/)
  await value.fill('{"total":1}')
  await viewer.click('Tombstone')
  await viewer.page.getByRole('group', { name: 'Value encoding' }).getByText('Text').click()
  expect(await value.inputValue()).toBe('{"total":1}')
  await viewer.sees('The subject payments-value has a schema, but this value has no schema ID.')
  await viewer.open('#/topics/_schemas/records')
  await viewer.click(/^Produce(?! again)/)
  await viewer.page.getByRole('textbox', { name: 'Key' }).fill('k')
  await viewer.sees("_schemas stores the schema registry's data")
})
