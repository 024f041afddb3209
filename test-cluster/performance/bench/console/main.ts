/** Measures how long each screen of the web console takes to show its first useful content. */
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { requireNode } from '@trimaran/local-cluster/processes/state'
import type { Browser } from 'playwright-core'
import { launch } from '../../../features/console/viewer.ts'
import { buildPackage, root } from '../builds.ts'
import { absent, format, formatRatio, medianOf } from '../figures.ts'
import { UsageError } from '../options.ts'
import { formatConditions } from '../report.ts'
import { readConditions } from '../results.ts'
import { fillCluster, password, type Size, startCluster } from './large-cluster.ts'
import { overview, type Screen, screens } from './screens.ts'

const sizes: readonly Size[] = [
  { partitions: 500, groups: 200, acls: 1000 },
  { partitions: 5000, groups: 2000, acls: 10_000 },
]
const contentTimeoutMs = 20_000
/** Each round has new clusters, because a console has only one first visit. */
const roundCount = 3

interface Role {
  readonly name: string
  readonly nodeId: number
  readonly screens: readonly Screen[]
}

/** Each role has the console of its own node, so that neither warms it up for the other. */
const rolesFor = (selected: readonly Screen[]): [Role, Role] => [
  { name: 'admin', nodeId: 1, screens: selected },
  { name: 'reader', nodeId: 2, screens: selected.filter(each => each.isForEverybody) },
]

const firstVisit = 'First visit'
/** The console caches responses for each user, so every measurement logs in as a new one. */
const usersOf = (role: Role): string[] =>
  [firstVisit, ...role.screens].map((_, index) => `${role.name}${index}`)

const usage = `Measures each console screen's time to its first useful content, at two cluster sizes.
Requires Linux and Chromium.

  npm run bench -- --console [options]

  --only TITLES    Measure only these screens, separated by commas, as in 'Overview,Topic: Groups'.
                   The first visit is always measured, because it starts the console.
  --package DIR    Measure this built package, such as the generated folder of another checkout.

Exits with code 1 if a screen does not show its content, and 2 on a usage error.
`

function parseConsoleOptions(args: string[]) {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
  try {
    const options = { only: text, package: text, console: flag, help: flag }
    return parseArgs({ args, options }).values
  } catch (error) {
    throw new UsageError((error as Error).message, { cause: error })
  }
}

function selectScreens(only: string | undefined): readonly Screen[] {
  if (only === undefined) return screens
  const titles = only.split(',').map(title => title.trim())
  const known = [firstVisit, ...screens.map(screen => screen.title)]
  const unknown = titles.find(title => !known.includes(title))
  if (unknown !== undefined)
    throw new UsageError(`There is no screen "${unknown}". The screens are: ${known.join(', ')}`)
  return screens.filter(screen => titles.includes(screen.title))
}

async function logIn(url: string, user: string): Promise<string> {
  const response = await fetch(`${url}/api/v1/login`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ user, password }),
  })
  if (!response.ok) throw new Error(`${user} cannot log in: ${await response.text()}`)
  return ((await response.json()) as { token: string }).token
}

const log = (text: string): boolean => process.stderr.write(`${text}\n`)

/**
 * Returns the milliseconds from the start of a page load, by the browser's own clock, or NaN if the
 * content does not appear.
 */
async function timeScreen(browser: Browser, url: string, token: string, screen: Screen) {
  await using page = await browser.newPage({
    viewport: { width: 1440, height: 900 },
    extraHTTPHeaders: { authorization: `Bearer ${token}` },
  })
  await page.addInitScript(`
    globalThis.contentMs = new Promise(resolve => {
      setTimeout(resolve, ${contentTimeoutMs}, null)
      new MutationObserver(() => {
        if (document.querySelector(${JSON.stringify(screen.content)}) !== null)
          requestAnimationFrame(() => resolve(performance.now()))
      }).observe(document, { childList: true, subtree: true })
    })`)
  await page.goto(`${url}/#/${screen.path}`)
  const contentMs = await page.evaluate<number | null>('contentMs')
  if (contentMs !== null) log(`  ${screen.title}: ${format(contentMs, 'ms')}`)
  else log(`  ${screen.title} has no content: ${await page.locator('main').innerText()}`)
  return contentMs ?? NaN
}

/** Returns the times by screen title. */
async function measureRole(browser: Browser, url: string, role: Role) {
  const [firstUser = '', ...users] = usersOf(role)
  // The login starts the console, which has neither a sample of the nodes nor compiled code yet.
  const startMs = performance.now()
  const token = await logIn(url, firstUser)
  const loginMs = performance.now() - startMs
  const times = new Map([[firstVisit, loginMs + (await timeScreen(browser, url, token, overview))]])
  if (Number.isNaN(times.get(firstVisit))) throw new Error(`${firstUser} cannot use the console`)
  for (const [index, screen] of role.screens.entries()) {
    const screenToken = await logIn(url, users[index] ?? '')
    times.set(screen.title, await timeScreen(browser, url, screenToken, screen))
  }
  return times
}

/** Returns the times of each role. */
async function measureSize(browser: Browser, main: string, size: Size, roles: [Role, Role]) {
  const cluster = await startCluster(main, usersOf(roles[0]), usersOf(roles[1]))
  try {
    const client = await fillCluster(cluster, size)
    const times = []
    for (const role of roles) {
      const url = `http://127.0.0.1:${requireNode(cluster.state, role.nodeId).httpPort}`
      times.push(await measureRole(browser, url, role))
    }
    await client.close()
    return times
  } finally {
    await cluster.stop()
  }
}

/** Returns NaN if any load has failed, so that the other loads do not hide that. */
const medianMs = (times: readonly number[]): number =>
  times.some(Number.isNaN) ? NaN : medianOf(times)

function tableCells(smallTimes: readonly number[], largeTimes: readonly number[]): string[] {
  if (smallTimes.length === 0) return [absent, absent]
  const [smallMs, largeMs] = [medianMs(smallTimes), medianMs(largeTimes)]
  return [`${format(smallMs)} → ${format(largeMs)}`, formatRatio([largeMs], [smallMs])]
}

const print = (text: string): boolean => process.stdout.write(`${text}\n`)

/** Returns the exit code. */
export async function runConsole(args: string[]): Promise<number> {
  const options = parseConsoleOptions(args)
  if (options.help === true) {
    process.stdout.write(usage)
    return 0
  }
  const selected = selectScreens(options.only)
  const roles = rolesFor(selected)
  // The exit handlers stop the nodes, which are detached processes.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
  const conditions = formatConditions(readConditions())
  const main = resolve(options.package ?? (await buildPackage(root)), 'bin/trimaran')
  await using browser = await launch()
  const results: { size: Size; times: Map<string, number>[] }[] = []
  for (let round = 1; round <= roundCount; round++)
    for (const size of sizes) {
      log(`Round ${round} of ${roundCount}, with ${format(size.partitions)} partitions…`)
      results.push({ size, times: await measureSize(browser, main, size, roles) })
    }
  print('| screen | administrator, ms | ratio | restricted user, ms | ratio |')
  print('| --- | ---: | ---: | ---: | ---: |')
  for (const title of [firstVisit, ...selected.map(screen => screen.title)]) {
    const cells = roles.flatMap((_, index) => {
      const [small = [], large = []] = sizes.map(size =>
        results
          .filter(result => result.size === size)
          .flatMap(({ times }) => times[index]?.get(title) ?? []),
      )
      return tableCells(small, large)
    })
    print(`| ${[title, ...cells].join(' | ')} |`)
  }
  print(`\n${conditions}`)
  const allTimes = results.flatMap(({ times }) => times)
  return allTimes.some(times => times.values().some(Number.isNaN)) ? 1 : 0
}
