import { expect } from 'vitest'
import { walk } from '../walk.ts'

walk(
  'subjects can be filtered, and their names and schemas are shown as text',
  async ({ viewer }) => {
    const { page } = viewer
    await viewer.open('#/schemas')
    await viewer.sees('6 subjects')
    expect(await page.getByRole('row', { name: 'orders-value' }).innerText()).toMatch(
      /Avro\s+3\s+5\s+1/,
    )
    expect(await viewer.faults('schemas')).toEqual([])
    await page.getByLabel('Filter subjects').fill('ONERROR')
    await viewer.sees('1 subject')
    await viewer.click(/onerror/)
    expect(await page.getByRole('region', { name: 'Schema' }).innerText()).toMatch(
      /<img .*U\+202E/s,
    )
  },
)

walk('a topic links to its subjects, whose versions can be compared', async ({ viewer }) => {
  const { page } = viewer
  const changes = page.getByRole('region', { name: 'Changes' })
  await viewer.open('#/topics/orders/schemas')
  await viewer.sees('2 subjects')
  await viewer.click('orders-value')
  await viewer.sees('BACKWARD')
  await page.getByLabel('Compare with').selectOption('1')
  await viewer.sees('6 lines added, 1 removed')
  expect(await changes.getByRole('deletion').innerText()).toContain('"type": "int"')
  await viewer.sees('shop.Money: shop/money, version 2')
  expect(await viewer.faults('schema-diff')).toEqual([])

  expect(await changes.innerText()).not.toContain('"status"')
  await page.getByLabel('Show all lines').check()
  await viewer.sees('"status"')
  await page.getByLabel('Version', { exact: true }).selectOption('2')
  await viewer.sees('5 lines added, 0 removed')
  expect(new URL(page.url()).hash).toBe('#/schemas/orders-value?version=2&compare=1&lines=all')

  await viewer.click('shop/money')
  await viewer.sees('"cents"')
  expect(await page.locator('main').innerText()).not.toContain('currency')
})
