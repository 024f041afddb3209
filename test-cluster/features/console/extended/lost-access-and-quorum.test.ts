/** What an open tab shows after its user or the quorum is gone. */
import { deleteUser, setCredential } from '@trimaran/admin/users'
import { ClusterClient } from '@trimaran/client'
import { startCluster } from 'trimaran'
import { expect, test } from 'vitest'
import { commit } from '../support/admin-cluster.ts'
import { hasChromium } from '../support/browser-test.ts'
import { launch, Viewer } from '../viewer.ts'

const options = { timeout: 120_000 }

test.runIf(hasChromium)(
  'a tab on another node loses access when its credential changes',
  options,
  async () => {
    const mechanism = 'SCRAM-SHA-512'
    const bob = { password: 'first', acls: [{ allow: ['read'], topic: 'orders' }] } as const
    const security = { protocol: 'SASL_PLAINTEXT', mechanism, users: { bob } } as const
    await using cluster = await startCluster({ nodes: 2, console: true, security })
    cluster.waitMs = 20_000
    await cluster.createTopic({ name: 'orders', partitions: 1 })
    const sasl = { mechanism, username: 'admin', password: cluster.credentials().password }
    const admin = new ClusterClient({
      bootstrapServers: cluster.bootstrapServers,
      security: { sasl },
    })
    await using _closing = { [Symbol.asyncDispose]: () => admin.close() }
    await using browser = await launch()
    const { origin } = new URL(cluster.consoleLink(2))
    await using viewer = await Viewer.at(browser, `${origin}/#/topics/orders/records?mode=follow`)
    const { page } = viewer
    for (const [password, revoke] of [
      [
        'first',
        () => setCredential(admin, 'bob', { mechanism, password: 'second', iterations: 4096 }),
      ],
      ['second', () => deleteUser(admin, 'bob', [mechanism])],
    ] as const) {
      await page.getByLabel('Username').fill('bob')
      await page.getByLabel('Password').fill(password)
      await page.keyboard.press('Enter')
      await viewer.sees(/^Following$/)
      await cluster.produce('orders', { value: `read with ${password}` })
      await viewer.sees(`read with ${password}`)
      await revoke()
      await page.getByLabel('Username').waitFor()
      await viewer.sees('Your session has ended.')
      expect(await page.locator('body').innerText()).not.toContain('read with')
    }
  },
)

test.runIf(hasChromium)(
  'with two of three nodes killed, unknown values are marked',
  options,
  async () => {
    await using cluster = await startCluster({ nodes: 3, console: true })
    await cluster.createTopic({ name: 'single', partitions: 3, replicationFactor: 1 })
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    for (let at = 0; at < 11; at++) await commit(client, `group-${at}`, 'single', 0)
    await client.close()
    await using browser = await launch()
    await using probe = await Viewer.at(browser, cluster.consoleLink(1))
    await probe.open('#/nodes')
    const leaderRow = probe.page
      .getByRole('row')
      .filter({ has: probe.page.getByText('controller', { exact: true }) })
    const leader = Number(/Node (\d)/.exec(await leaderRow.first().innerText())[1])
    const killed = [leader, (leader % 3) + 1]
    const survivor = cluster.nodeIds.find(id => !killed.includes(id))
    await using viewer = await Viewer.at(browser, cluster.consoleLink(survivor))
    const { page } = viewer
    await page.getByRole('link', { name: /^All 11 groups/ }).waitFor()
    await Promise.all(killed.map(id => cluster.kill(id)))

    await page.getByRole('link', { name: 'View groups' }).waitFor()
    const textsOf = (table: string, cells: string) => () =>
      page.getByRole('group', { name: table }).locator(cells).allTextContents()
    await expect.poll(textsOf('Topics', 'tr:has-text("single") td:last-child')).toEqual(['–'])
    for (const hash of ['#/', '#/nodes']) {
      await viewer.open(hash)
      await expect.poll(() => page.getByText('controller', { exact: true }).count()).toBe(0)
    }
    await viewer.open('#/moves')
    await expect
      .poll(textsOf('Replicas and leaders per node', 'tr:has(:text-is("Up")) td:first-child'))
      .toEqual([`Node ${survivor}`])
  },
)
