import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startLab } from '../support/lab.ts'
import { launch, looks, Viewer } from '../viewer.ts'

test(
  'a student kills the leader with a click, and nothing is lost',
  { timeout: 180_000 },
  async () => {
    await using lab = await startLab(await allocatePorts())
    await using browser = await launch()
    const stranger = await fetch(new URL('/api/v1/actions/lab-act', lab.link), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ input: { action: 'kill', node: 1 } }),
    })
    expect(stranger.status).toBe(401)
    const viewer = await Viewer.at(browser, lab.link)
    await viewer.click('Lessons')
    await viewer.click('1. Leader failover')
    await viewer.click(/^Kill node \d$/)
    await viewer.sees('another replica from the ISR, is now the leader')
    expect(await viewer.faults('lab')).toEqual([])
    // The header is at its longest while it names a problem.
    await viewer.page.locator('header a.state:is(.warn, .bad)').waitFor()
    for (const width of [1024, 1201, 1241, 1280, 1401]) {
      await viewer.page.setViewportSize({ width, height: 720 })
      await viewer.shoot(`lab-${width}`, 'light')
      const overflows = await viewer.page.evaluate(
        `[...document.querySelectorAll('html, header, header nav')].filter(each => each.scrollWidth > each.clientWidth).map(each => each.tagName)`,
      )
      expect({ width, overflows }).toEqual({ width, overflows: [] })
    }
    await viewer.click(/^Start node \d$/)
    await viewer.sees(/In this lesson none of [\d,]+ acknowledged records was lost/)
    await viewer.click('See what happened')
    await viewer.sees(/The lab killed node \d/)
    await viewer.open('#/topics/orders/settings')
    await viewer.page.getByRole('button', { name: 'Change…' }).first().focus()
    for (let row = 1; row <= 20; row++) {
      await viewer.page.keyboard.press('Tab')
      const isAboveDock = await viewer.page.evaluate(
        `document.activeElement.getBoundingClientRect().bottom <= document.querySelector('.dock').getBoundingClientRect().top`,
      )
      expect({ row, isAboveDock }).toEqual({ row, isAboveDock: true })
    }
    const { code, stdout, left } = await lab.end()
    expect(stdout).toMatch(/\d+ records acknowledged, 0 lost, 0 duplicated/)
    expect({ code, left }).toEqual({ code: 0, left: [] })
  },
)

test(
  'a student takes a lesson with the keyboard in a narrow window',
  { timeout: 180_000 },
  async () => {
    await using lab = await startLab(await allocatePorts())
    await using browser = await launch()
    const viewer = await Viewer.at(browser, lab.link)
    await viewer.wear('phone')
    const { page } = viewer
    const pressWhenFocused = async (text: RegExp): Promise<void> => {
      const control = page.locator(':focus:not([aria-disabled=true])').filter({ hasText: text })
      await control.waitFor({ timeout: 60_000 })
      await page.keyboard.press('Enter')
    }
    await page.getByRole('button', { name: 'Lessons' }).focus()
    await pressWhenFocused(/^Lessons$/)
    await page.keyboard.press('Tab')
    await pressWhenFocused(/^1\. Leader failover$/)
    await pressWhenFocused(/^Kill node \d$/)
    await viewer.sees('another replica from the ISR, is now the leader')
    // The text is in view while the student watches the diagram at the top of the page.
    const textBottom = await page.evaluate(
      `scrollTo(0, 0), document.querySelector('.lesson p').getBoundingClientRect().bottom`,
    )
    expect(textBottom).toBeLessThan(looks.phone.height)
    await pressWhenFocused(/^Start node \d$/)
    await pressWhenFocused(/^See what happened$/)
    await viewer.sees(/The lab killed node \d/)
  },
)

test('the buttons respond while every node is paused', { timeout: 180_000 }, async () => {
  await using lab = await startLab(await allocatePorts())
  await using browser = await launch()
  await using viewer = await Viewer.at(browser, lab.link)
  const { page } = viewer
  // This tab has the most requests that wait for the nodes.
  await viewer.open('#/topics/orders/replicas')
  const dock = page.getByRole('complementary', { name: 'Lab' })
  const button = (name: string) => dock.getByRole('button', { name, exact: true })
  for (const node of [1, 2, 3]) {
    await button(`Node ${node}`).click()
    await button('Pause').click()
    await button('Resume').waitFor()
  }
  await page.evaluate('performance.clearResourceTimings()')
  const connectionWaitsMs = () =>
    page.evaluate<number[]>(
      `performance.getEntriesByName(new URL('api/v1/lab', location).href).map(each => each.requestStart - each.fetchStart)`,
    )
  await expect
    .poll(async () => (await connectionWaitsMs()).length, { timeout: 90_000 })
    .toBeGreaterThan(40)
  expect(Math.max(...(await connectionWaitsMs()))).toBeLessThan(500)
  await button('Resume').click()
  await button('Pause').waitFor()
})
