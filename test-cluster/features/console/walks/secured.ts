import { startCluster } from 'trimaran'
import { expect } from 'vitest'
import { Viewer } from '../viewer.ts'
import { walk } from '../walk.ts'

const users = {
  bob: { password: 'correct horse', acls: [{ allow: ['read', 'describe'], topic: 'orders' }] },
} as const

walk(
  'a secured cluster requires a login, and then shows each user only what the ACLs allow',
  async ({ browser }) => {
    await using cluster = await startCluster({ nodes: 1, console: true, security: { users } })
    await cluster.createTopic({ name: 'orders', records: [{ key: 'ord-1', value: 'for bob' }] })
    await cluster.createTopic({ name: 'salaries', records: [{ value: 'not for bob' }] })
    await using viewer = await Viewer.at(browser, `${cluster.consoleUrl}/#/topics`)
    const { page } = viewer
    const logIn = async (name: string, password: string): Promise<void> => {
      await page.getByLabel('Username').fill(name)
      await page.getByLabel('Password').fill(password)
      await page.keyboard.press('Enter')
    }

    await logIn('bob', 'wrong')
    await viewer.sees('Incorrect username or password.')
    expect(await viewer.faults('login')).toEqual([])
    await logIn('bob', users.bob.password)
    await page.getByRole('link', { name: 'orders' }).waitFor()

    for (const hash of ['', 'why', 'topics', 'groups', 'nodes', 'clients', 'moves', 'access']) {
      await viewer.open(`#/${hash}`)
      expect(await page.locator('body').innerText()).not.toMatch(
        /salaries|has failed|Internal error|Page not found/,
      )
    }
    await viewer.open('#/schemas')
    await viewer.sees('No schema registry is configured')
    await viewer.sees('schema.registry.listener=')
    await viewer.open('#/topics/orders/records')
    await viewer.sees('for bob')
    await viewer.open('#/topics/salaries/records')
    await viewer.sees(/this requires \w+ on topic salaries/)
    expect(await viewer.faults('denied')).toEqual([])
    expect(await page.context().cookies()).toEqual([])

    await viewer.click(/^bob/)
    // A proxy's error page must not pass for a logout, because the token is still valid.
    await page.route('**/api/v1/logout', route => route.fulfill({ status: 502 }), { times: 1 })
    await viewer.click('Log out')
    await viewer.sees('You are still logged in')
    await viewer.click('Try again')
    await logIn('admin', cluster.credentials().password ?? '')
    await viewer.sees('not for bob')
    expect(viewer.problems).toEqual([])
  },
)
