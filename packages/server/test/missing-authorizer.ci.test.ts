import { standardAuthorizer } from '@trimaran/metadata'
import { allocatePorts } from '@trimaran/test-support/ports'
import { problemsOf, Site } from '@trimaran/test-support/server/sites'
import { expect, test } from 'vitest'

const firstPort = await allocatePorts()
const wait = { timeout: 30_000 }
const enforcing = { 'authorizer.class.name': standardAuthorizer, 'super.users': 'User:admin' }
const optedOut = { 'allow.missing.authorizer': 'true' }
const brokerOnly = { 'process.roles': 'broker' }

function openSite(portOffset: number, voterIds: number[]) {
  const site = new Site(firstPort + portOffset)
  const errors: string[] = []
  site.onFatal = error => void errors.push(error.message)
  const start = (ids, settings) => site.start(ids, { ...site.voters(voterIds), ...settings })
  const settled = () => expect.poll(problemsOf(site), wait).toEqual([])
  const stop = async id => {
    await site.hosts.get(id)?.shutdown()
    site.hosts.delete(id)
  }
  const crash = async id => {
    await site.hosts.get(id).kill()
    site.hosts.delete(id)
  }
  const restart = async (id, settings) => {
    await stop(id)
    await start([id], settings)
    await settled()
    expect(errors).toEqual([])
  }
  /** Resolves to whether the node had become a serving broker before it stopped. */
  const expectRefusal = async (id, settings) => {
    await start([id], settings)
    await expect.poll(() => errors.length, wait).toBe(1)
    expect(errors.pop()).toMatch(/enforces ACLs.*authorizer\.class\.name.*allow\.missing\./)
    const { hasBeenAdmitted } = site.hosts.get(id).node
    await crash(id)
    return hasBeenAdmitted
  }
  const warnings = id => site.hosts.get(id).node.statusSources().warnings.join()
  return { site, start, settled, stop, crash, restart, expectRefusal, warnings }
}

test('only a rolling restart or the opt-out mixes nodes with and without an authorizer', async () => {
  const { site, start, settled, stop, crash, restart, expectRefusal, warnings } = openSite(
    0,
    [1, 2, 3],
  )
  const controllerListener = `CONTROLLER://${site.address(3)}`
  await start([1, 2, 3], {})
  await settled()

  await restart(1, enforcing)
  expect(warnings(2)).toContain('node 1 enforces ACLs')
  await crash(2)
  expect(await expectRefusal(2, {})).toBe(false)
  await restart(2, enforcing)
  await restart(3, enforcing)

  // A Compose file yields an empty value if a variable is missing on one host.
  expect(await expectRefusal(4, { ...brokerOnly, 'authorizer.class.name': '' })).toBe(false)
  await stop(3)
  await expectRefusal(3, { 'process.roles': 'controller', listeners: controllerListener })

  for (const id of [3, 2, 1]) await restart(id, optedOut)
  expect(warnings(3)).not.toContain('enforces ACLs')
  await restart(1, {})
}, 120_000)

test.each([
  ['before it serves, if there are ACLs', true],
  ['when an older peer reconnects, if there are none', false],
])(
  'a sole voter that has lost its authorizer stops %s',
  async (_, hasAcls) => {
    const { site, start, settled, expectRefusal } = openSite(hasAcls ? 10 : 20, [1])
    const acls = hasAcls ? { 'initial.acls': 'ALLOW User:shop READ Topic:orders' } : {}
    await start([1], { ...enforcing, ...acls })
    await start([2], { ...enforcing, ...brokerOnly })
    await settled()
    await expect.poll(() => site.hosts.get(1).node.image.acls.size).toBe(hasAcls ? 1 : 0)
    await site.stop([1])
    const hasServed = await expectRefusal(1, {})
    expect(hasAcls && hasServed).toBe(false)

    // ACLs that remain after the authorizer's removal are no reason for a refusal.
    await site.stop([2])
    await start([1], {})
    await start([2], brokerOnly)
    await settled()
  },
  90_000,
)
