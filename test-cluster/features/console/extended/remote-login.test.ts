/** Logins in a browser over HTTPS and through a reverse proxy, and the end of their sessions. */
import { createHash, X509Certificate } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { startCluster } from 'trimaran'
import { expect } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { apiOf } from '@trimaran/test-support/console/console-api'
import { fieldOf, walksOn } from '../support/browser-test.ts'
import { startReverseProxy } from '../support/reverse-proxy.ts'
import { launch, Viewer } from '../viewer.ts'

/** Browsers treat `localhost` as secure even without TLS, so the tests need another name. */
const host = 'console.test'
const { key, certificate } = issueCertificate(createCertificateAuthority(), {
  subject: 'console',
  hosts: [host],
})
const publicKey = new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' })
const browserFlags = [
  '--no-proxy-server',
  '--host-resolver-rules=MAP *.test 127.0.0.1',
  `--ignore-certificate-errors-spki-list=${createHash('sha256').update(publicKey).digest('base64')}`,
]
const keyStore = join(scratchDirectory(), 'console.pem')
writeFileSync(keyStore, key + certificate)
const password = 'correct horse'

async function startSecured(config = {}) {
  const cluster = await startCluster({
    nodes: 1,
    console: true,
    security: { users: { ann: { password, acls: [{ allow: ['read', 'write'], topic: '*' }] } } },
    config: { 'http.allowed.hosts': host, 'http.trust.loopback': false, ...config },
  })
  await cluster.createTopic({ name: 'orders', records: [{ value: 'first order' }] })
  return cluster
}

const walk = walksOn(async stack => {
  const [cluster, other] = [stack.use(await startSecured()), stack.use(await startSecured())]
  const targets = { kafka: cluster.consoleUrl, staging: other.consoleUrl }
  const proxy = stack.use(await startReverseProxy(targets, { key, cert: certificate }))
  const browser = stack.use(await launch(...browserFlags))
  return { cluster, proxy, origin: proxy.originAt(host), browser }
})

/** Returns the token of the new session. */
async function logIn({ page }: Viewer): Promise<string> {
  await page.getByLabel('Username').fill('ann')
  await page.getByLabel('Password').fill(password)
  const response = page.waitForResponse('**/api/v1/login')
  await page.keyboard.press('Enter')
  return (await (await response).json()).token
}

async function draftRecord(viewer: Viewer, value: string): Promise<void> {
  await viewer.click('Produce…')
  await fieldOf(viewer, 'Value').fill(value)
  await viewer.sees(`"value":"${value}"`)
}

const valuesIn = async cluster =>
  (await cluster.records('orders')).map(({ value }) => String(value))

walk('a user logs in, produces and follows behind a TLS proxy with a prefix', async stage => {
  const { cluster, origin, browser } = stage
  await using viewer = await Viewer.at(browser, `${origin}/kafka/#/topics/orders?mode=follow`)
  await logIn(viewer)
  await viewer.sees('Following')
  await draftRecord(viewer, 'proxied')
  await viewer.confirm()
  await viewer.sees('1 new record')
  expect(await valuesIn(cluster)).toContain('proxied')
  expect(viewer.problems).toEqual([])
})

walk('two consoles behind one proxy keep their own sessions', async ({ origin, browser }) => {
  await using viewer = await Viewer.at(browser, `${origin}/kafka/#/topics/orders`)
  const { page } = viewer
  const token = await logIn(viewer)
  await viewer.sees('first order')
  const sentToOther: string[] = []
  page.on('request', request => {
    if (request.url().includes('/staging/')) sentToOther.push(request.headers()['authorization'])
  })
  await page.goto(`${origin}/staging/#/topics/orders`)
  await logIn(viewer)
  await viewer.sees('first order')
  expect(sentToOther).not.toContain(`Bearer ${token}`)
  await page.goto(`${origin}/kafka/#/topics/orders`)
  await viewer.sees('first order')
})

walk('a change whose response the proxy loses is reported as possibly applied', async stage => {
  const { cluster, proxy, origin, browser } = stage
  await using viewer = await Viewer.at(browser, `${origin}/kafka/#/topics/orders`)
  await logIn(viewer)
  await draftRecord(viewer, 'unanswered')
  proxy.losesResponseTo = '/api/v1/actions/produce'
  await viewer.click('Produce')
  await viewer.sees('status 504. The change may have been applied.')
  expect(await valuesIn(cluster)).toContain('unanswered')
})

walk(
  'a proxy without TLS gets no password, and an unknown host name says what to set',
  async stage => {
    const { cluster, browser } = stage
    using plain = await startReverseProxy({ kafka: cluster.consoleUrl })
    await using viewer = await Viewer.at(browser, `${plain.originAt(host)}/kafka/`)
    await viewer.sees('your password would be sent unencrypted')
    expect(await viewer.page.getByLabel('Password').count()).toBe(0)
    await viewer.page.goto(`${plain.originAt('other.test')}/kafka/`)
    await viewer.sees('add it to http.allowed.hosts')
  },
)

walk(
  'a node with TLS redirects to HTTPS, where a session expires with its SASL session',
  async stage => {
    await using cluster = await startSecured({
      'http.ssl.enable': true,
      'listener.name.http.ssl.keystore.location': keyStore,
      'connections.max.reauth.ms': 5000,
    })
    const address = `${host}:${new URL(cluster.consoleUrl).port}`
    await using viewer = await Viewer.at(stage.browser, `http://${address}/#/topics/orders`)
    expect(viewer.page.url()).toBe(`https://${address}/#/topics/orders`)
    expect(await logIn(viewer)).toEqual(expect.any(String))
    await viewer.sees('Your session has ended.')
    expect(await viewer.page.locator('body').innerText()).not.toContain('orders')
  },
)

walk('the end of a session closes an open dialog, and applies nothing', async stage => {
  const { cluster, origin, browser } = stage
  await using viewer = await Viewer.at(browser, `${origin}/kafka/#/topics/orders`)
  const { page } = viewer
  // The console treats a session that has expired like one that was logged out.
  const end = (token: string) => apiOf(cluster.consoleUrl, token).request('logout', {})
  const first = await logIn(viewer)
  await draftRecord(viewer, 'abandoned')
  await end(first)
  await viewer.sees('Your session has ended.')
  expect(await page.locator('body').innerText()).not.toMatch(/orders|abandoned/)

  const second = await logIn(viewer)
  await viewer.sees('first order')
  await draftRecord(viewer, 'too late')
  await page.route('**/actions/produce', route => end(second).then(() => route.continue()))
  await viewer.click('Produce')
  await viewer.sees('Your session has ended, so your change was not applied.')
  await viewer.shoot('session-ended', 'light')
  await logIn(viewer)
  await viewer.sees('first order')
  expect((await valuesIn(cluster)).join()).not.toMatch(/abandoned|too late/)
  expect(viewer.problems).toEqual([])
})
