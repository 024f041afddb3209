import { expect } from 'vitest'
import { hostileText } from '../sample.ts'
import { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

walk('an unknown URL shows a not-found page', async ({ viewer }) => {
  await viewer.open('#/nowhere/%')
  await viewer.sees('No page exists at this URL')
  expect(await viewer.faults('nowhere')).toEqual([])
})

walk(
  'Ctrl-K goes to a topic, and to a group of any name, by keyboard alone',
  async ({ viewer }) => {
    const { page } = viewer
    await viewer.open('#/')
    await page.keyboard.press('Control+k')
    await page.getByRole('combobox').fill('<img')
    await page.getByRole('option').filter({ hasText: 'U+202E' }).waitFor()
    expect(await viewer.faults('finder')).toEqual([])
    await page.keyboard.press('Enter')
    await page.waitForURL(url => url.hash === `#/groups/${encodeURIComponent(hostileText)}`)
    await page.keyboard.press('Control+k')
    await page.getByRole('combobox').fill('PAYM')
    await page.keyboard.press('Enter')
    await page.waitForURL(url => url.hash === '#/topics/payments')
  },
)

walk(
  'the code of a screen does not wait for the session, nor that of a tab for its topic',
  async ({ browser, cluster }) => {
    await using viewer = await Viewer.at(browser, cluster.consoleLink(1))
    const { page } = viewer
    await viewer.open('#/topics/payments/groups')
    for (const [held, script] of [
      [/api\/v1\/session$/, /assets\/topic-.*\.js$/],
      [/api\/v1\/topic\?/, /assets\/groups-.*\.js$/],
    ]) {
      // This handler leaves the request unanswered.
      await page.route(held, () => {})
      await page.reload()
      await expect
        .poll(() => page.evaluate('performance.getEntries().map(each => each.name)'), {
          timeout: 20_000,
        })
        .toContainEqual(expect.stringMatching(script))
      await page.unroute(held)
    }
  },
)
