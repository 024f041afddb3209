/**
 * Drives the web console in Debian's Chromium, and records script errors and security violations.
 */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { execFileSync } from 'node:child_process'
import { AxeBuilder } from '@axe-core/playwright'
import { type Browser, chromium, type Page } from 'playwright-core'

const quiet =
  '--disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update --disable-sync'

export const launch = (...flags: string[]): Promise<Browser> =>
  chromium.launch({
    executablePath: execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim(),
    args: [...quiet.split(' '), ...flags],
  })

export const looks = {
  dark: { colorScheme: 'dark', width: 1440, height: 900 },
  phone: { colorScheme: 'light', width: 390, height: 844 },
  light: { colorScheme: 'light', width: 1440, height: 900 },
} as const

export type Look = keyof typeof looks

/** The dark theme differs from the light one only in its colors. */
const colourRules = ['color-contrast', 'link-in-text-block']

export class Viewer {
  readonly page: Page
  /** Script errors, CSP violations, browser dialogs, and requests to other hosts. */
  readonly problems: string[] = []

  private constructor(page: Page) {
    this.page = page
  }

  /** Opens a console's link in a browser context of its own. */
  static async at(browser: Browser, link: string, timezoneId = 'UTC'): Promise<Viewer> {
    const { colorScheme, ...viewport } = looks.light
    const context = await browser.newContext({ colorScheme, viewport, timezoneId })
    const viewer = new Viewer(await context.newPage())
    const { page, problems } = viewer
    const { origin } = new URL(link)
    page.setDefaultTimeout(20_000)
    page.on('pageerror', error => problems.push(`a script has failed: ${error.stack}`))
    page.on('dialog', dialog => {
      problems.push(`a script has opened a dialog: ${dialog.message()}`)
      void dialog.dismiss()
    })
    page.on('console', message => {
      // The browser also logs every API error response, which the page handles itself.
      if (message.type() === 'error' && !message.text().startsWith('Failed to load resource'))
        problems.push(message.text())
    })
    page.on('request', request => {
      if (new URL(request.url()).origin !== origin) problems.push(`a request for ${request.url()}`)
    })
    // The first visit also starts the browser's renderer and the node's console thread.
    await page.goto(link, { timeout: 60_000 })
    await viewer.settled()
    return viewer
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.page.context().close()
  }

  /** Navigates to a URL such as `#/topics/orders`, and waits for it to load. */
  async open(hash: string): Promise<void> {
    await this.page.keyboard.press('Escape')
    await this.page.evaluate(
      `new Promise(done => { location.hash = ${JSON.stringify(hash)}; setTimeout(done, 30) })`,
    )
    await this.settled()
  }

  async settled(): Promise<void> {
    await this.page.locator('main:not(:has(.loading)) h1').waitFor()
  }

  /** Waits until the page shows a text. */
  async sees(text: string | RegExp): Promise<void> {
    await this.page.getByText(text).filter({ visible: true }).first().waitFor()
  }

  async click(name: string | RegExp): Promise<void> {
    const dialog = this.page.locator('dialog[open]')
    const within = (await dialog.count()) > 0 ? dialog : this.page
    const options = { name, exact: true }
    await within.getByRole('button', options).or(within.getByRole('link', options)).first().click()
  }

  /**
   * Presses the button of an action's dialog once its preview is there, and waits until it is done.
   */
  async confirm(): Promise<void> {
    const dialog = this.page.locator('dialog[open]')
    await dialog.locator('button.main').click()
    await dialog.waitFor({ state: 'detached' }).catch(async (error: Error) => {
      throw new Error(`the dialog stays open:\n${await dialog.innerText()}`, { cause: error })
    })
  }

  /** Returns the recorded problems and the text of the page. */
  async account(): Promise<string> {
    const shown = await this.page.locator('body').innerText()
    return [
      ...this.problems.splice(0),
      `The page shows: ${shown.replaceAll(/\s+/g, ' ').slice(0, 2000)}`,
    ].join('\n')
  }

  async wear(look: Look): Promise<void> {
    const { colorScheme, ...viewport } = looks[look]
    await this.page.emulateMedia({ colorScheme })
    await this.page.setViewportSize(viewport)
    await this.page.evaluate('new Promise(done => requestAnimationFrame(() => setTimeout(done)))')
  }

  /** Writes `NAME-LOOK.png` into the folder that TRIMARAN_SCREENSHOTS names, if it names one. */
  async shoot(
    name: string,
    look: Look,
    folder = process.env['TRIMARAN_SCREENSHOTS'],
  ): Promise<void> {
    if (!folder) return
    mkdirSync(folder, { recursive: true })
    // Hiding the caret would add a style sheet, which the CSP forbids.
    const path = join(folder, `${name}-${look}.png`)
    await this.page.screenshot({ path, fullPage: true, caret: 'initial' })
  }

  /**
   * Checks the current screen in the light theme, the dark theme and at 390 px. Returns the faults,
   * including previously recorded problems.
   */
  async faults(name: string): Promise<string[]> {
    const faults: string[] = []
    for (const look of Object.keys(looks) as Look[]) {
      await this.wear(look)
      await this.shoot(name, look)
      // The builder evaluates axe's megabyte of source twice per analysis, unless it gets another.
      const isAxeLoaded = await this.page.evaluate<boolean>('"axe" in window')
      const axe = new AxeBuilder({ page: this.page, ...(isAxeLoaded && { axeSource: ';' }) })
        .setLegacyMode()
        .options({ resultTypes: ['violations'] })
      const { violations } = await (look === 'dark' ? axe.withRules(colourRules) : axe).analyze()
      for (const { id, nodes } of violations)
        faults.push(`${name}, ${look}: ${id} at ${nodes[0]?.html}: ${nodes[0]?.failureSummary}`)
      if (await this.page.evaluate('document.documentElement.scrollWidth > innerWidth'))
        faults.push(`${name}, ${look}: the page is wider than the window`)
      const text = await this.page.locator('body').textContent()
      if (look === 'light' && ['\x1b', '\u202e'].some(each => text?.includes(each)))
        faults.push(`${name}: a control character is shown as it is; use UserText`)
    }
    return [...faults, ...this.problems.splice(0)]
  }
}
