/** What stays in view in a window as narrow as a phone's, with a pointer or with the keyboard. */
import type { Locator } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'
import type { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

const window = { width: 375, height: 560 }

async function openNarrow(viewer: Viewer, hash: string): Promise<void> {
  onTestFinished(() => viewer.wear('light'))
  await viewer.page.setViewportSize(window)
  await viewer.open(hash)
}

async function isInWindow(locator: Locator): Promise<boolean> {
  const { y, height } = (await locator.boundingBox())!
  return y + height / 2 > 0 && y + height / 2 < window.height
}

walk('a narrow window shows every section, tab and node role', async ({ viewer }) => {
  const clipped = (selector: string) =>
    viewer.page
      .locator(selector)
      .evaluateAll(all => all.map(each => each.scrollWidth > each.clientWidth))
  await openNarrow(viewer, '#/topics/payments/groups')
  expect(await clipped('nav')).toEqual([false, false])
  await viewer.open('#/nodes')
  await viewer.sees('controller')
  expect(await clipped('[aria-label=Nodes] td:first-child')).toEqual([false, false, false])
})

walk('the arrow keys keep a row in view, and Enter shows its details', async ({ viewer }) => {
  const { page } = viewer
  for (const [hash, table, details] of [
    ['#/topics/payments/records', 'Records', '.record h2'],
    ['#/topics/payments/replicas', 'Partitions', '#partition h2'],
    ['#/why', 'Incidents', '.incidents h2'],
  ] as const) {
    await openNarrow(viewer, hash)
    const rows = page.locator(`[aria-label=${table}] tr.choosable`)
    await page.locator(details).first().waitFor()
    await rows.first().press('ArrowDown')
    const selected = page.locator(`[aria-label=${table}] tr:focus[aria-current]`)
    await selected.waitFor()
    await page.evaluate('new Promise(done => requestAnimationFrame(() => setTimeout(done)))')
    expect([table, await isInWindow(selected)]).toEqual([table, true])

    await page.evaluate(`document.activeElement.scrollIntoView({ block: 'end' })`)
    await page.keyboard.press('Enter')
    await expect
      .poll(() => isInWindow(page.locator(details).first()), { timeout: 10_000 })
      .toBe(true)
  }
})
