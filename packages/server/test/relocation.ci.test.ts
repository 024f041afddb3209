import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { loadConfig } from '../../config/src/server-config.ts'
import { executeRecovery, planRecovery } from '@trimaran/quorum-recovery/recovery-plan'
import { forwarder, waitOptions, problemsOf, Site } from '@trimaran/test-support/server/sites'

const firstPort = await allocatePorts()
const all = [1, 2, 3]
const slow = { timeout: 180_000 }
const locationFile = (site, id) => site.path(id, 'quorum', 'node-location.json')

/** Returns a stopped cluster, and a site at other addresses with a copy of its data. */
async function backedUp() {
  const [original, copy] = [new Site(firstPort), new Site(firstPort + 10)]
  await original.start(all, original.voters())
  await expect.poll(problemsOf(original), waitOptions).toEqual([])
  await original.stop()
  original.copyTo(copy)
  return [original, copy]
}

const withheld = id => new RegExp(`dial failed {"peer":${id},"reason":"not dialed`)

describe('a restored copy stays apart from its original', slow, () => {
  test.each([
    ['intact', () => {}],
    ['missing, as in a backup of an earlier release', path => rmSync(path)],
    ['corrupt', path => writeFileSync(path, '{"address":')],
  ])('if it starts first and restarts, with a location file that is %s', async (_, change) => {
    const [original, copy] = await backedUp()
    for (const id of all) change(locationFile(copy, id))
    await original.start([2, 3], original.bootstrap())
    await copy.start([1], copy.bootstrap())
    await copy.logged(withheld(2))
    await copy.start([2], copy.bootstrap())
    await expect.poll(() => copy.hosts.get(1).node.hasBeenAdmitted, waitOptions).toBe(true)
    await copy.stop()
    copy.log.length = 0
    await copy.start([1, 2], copy.bootstrap())
    await copy.logged(withheld(3))
    await original.start([1], original.bootstrap())
    await copy.start([3], copy.bootstrap())
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
    await expect.poll(problemsOf(copy), waitOptions).toEqual([])
    expect(original.log.join('\n')).not.toContain('link refused')
  })

  test('with static voters, which do not name a broker of the original', async () => {
    const [original, copy] = [new Site(firstPort), new Site(firstPort + 10)]
    const broker = { 'process.roles': 'broker' }
    await original.start([1], original.voters([1]))
    await original.start([2], { ...original.voters([1]), ...broker })
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
    await original.stop([1])
    original.copyTo(copy, [1])
    await copy.start([1], copy.voters([1]))
    // An empty node learns the broker's address from the metadata of the copy.
    await copy.start([3], { ...copy.voters([1]), ...broker })
    await expect.poll(problemsOf(copy), waitOptions).toEqual([])
    for (const host of copy.hosts.values()) host.ensureLink(2)
    for (const { node } of copy.hosts.values()) {
      const reason = () => node.unreachable.find(({ nodeId }) => nodeId === 2)?.reason
      await expect.poll(reason, waitOptions).toContain('may be a restored copy')
    }
    await copy.logged(/peer is unreachable .*list a running node/)
    await original.start([1], original.voters([1]))
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
  })

  test('if it is a snapshot of a running node that has stopped since', async () => {
    const [original, copy] = await backedUp()
    await original.start(all, original.voters())
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
    copyFileSync(locationFile(original, 1), locationFile(copy, 1))
    await original.stop([1])
    await copy.start([1], original.voters())
    await original.logged(/link refused .*runs on a copy/)
    expect(copy.hosts.get(1).node.hasBeenAdmitted).toBe(false)
  })

  test.each(['voters', 'bootstrap'])('if its %s setting still names the original', async key => {
    const [original, copy] = await backedUp()
    await original.start(all, original[key]())
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
    await original.stop()
    await original.start([2, 3], original[key]())
    await copy.start([1], original[key]())
    for (const site of [original, copy])
      await site.logged(/link refused .*runs on a copy .*move the metadata directory/)
    await original.start([1], original[key]())
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
    expect(copy.hosts.get(1).node.hasBeenAdmitted).toBe(false)
    const warnings = () => original.hosts.get(2).node.status().warnings.join()
    await expect.poll(warnings, waitOptions).toContain('A restored copy is rejected')
    await copy.stop()
    await expect.poll(warnings, waitOptions).not.toContain('copy')
  })
})

describe('nodes that move stay in their cluster', slow, () => {
  test.each([
    ['static voters', site => site.voters()],
    ['bootstrap servers that name one voter', site => site.bootstrap([1])],
    ['a load balancer', site => forwarder(() => site.port(2))],
  ])('all together, with %s', async (_, settingsOf) => {
    const [, moved] = await backedUp()
    const settings = await settingsOf(moved)
    await moved.start(all, settings)
    await expect.poll(problemsOf(moved), waitOptions).toEqual([])
    await moved.stop()
    await moved.start([2, 3], settings)
    await expect.poll(() => moved.hosts.get(3).node.hasBeenAdmitted, waitOptions).toBe(true)
  })

  test('one by one, as pods that get new IPs behind a service that leads to node 1', async () => {
    const [before, after] = [new Site(firstPort), new Site(firstPort + 10)]
    await before.start(all, before.voters())
    await expect.poll(problemsOf(before), waitOptions).toEqual([])
    await before.stop()
    const service = await forwarder(() => (after.hosts.has(1) ? after : before).port(1))
    await before.start(all, service)
    await expect.poll(problemsOf(before), waitOptions).toEqual([])
    for (const id of [2, 1, 3]) {
      await before.stop([id])
      before.copyTo(after, [id])
      await after.start([id], service)
      await expect.poll(problemsOf(before, after), waitOptions).toEqual([])
    }
  })

  test('one whose only bootstrap server is a member that is down', async () => {
    const [before, after] = await backedUp()
    await before.start([2], before.bootstrap([1]))
    await after.start([3], before.bootstrap([1]))
    await expect.poll(() => after.hosts.get(3).node.hasBeenAdmitted, waitOptions).toBe(true)
  })

  test('a grown quorum whose static voters name only its first node', async () => {
    const [, moved] = await backedUp()
    await moved.start([1], moved.voters([1]))
    await moved.start([2, 3], moved.bootstrap([1]))
    await expect.poll(problemsOf(moved), waitOptions).toEqual([])
  })

  test('one that is restored elsewhere without its metadata directory', async () => {
    const [original, copy] = await backedUp()
    await original.start(all, original.bootstrap())
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
    await original.stop([1])
    rmSync(copy.path(1, 'quorum'), { recursive: true })
    await copy.start([1], original.bootstrap())
    await expect.poll(problemsOf(original, copy), waitOptions).toEqual([])
  })

  test('one that could not record its last start', async () => {
    const [before, after] = await backedUp()
    mkdirSync(`${locationFile(before, 1)}.tmp`)
    await before.start(all, before.bootstrap())
    await before.logged(/cannot record the address at which this node runs/)
    await expect.poll(problemsOf(before), waitOptions).toEqual([])
    await before.stop([1])
    rmSync(`${locationFile(before, 1)}.tmp`, { recursive: true })
    rmSync(after.path(1), { recursive: true })
    before.copyTo(after, [1])
    await after.start([1], before.bootstrap())
    await expect.poll(problemsOf(before, after), waitOptions).toEqual([])
  })
})

test('upgraded nodes at their old addresses need no bootstrap server', slow, async () => {
  const [site] = await backedUp()
  for (const id of all) rmSync(locationFile(site, id))
  await site.start(all, site.bootstrap([9]))
  await expect.poll(problemsOf(site), waitOptions).toEqual([])
})

describe('a quorum that is recovered from a backup', slow, () => {
  async function recovered() {
    const [original, copy] = await backedUp()
    await original.start(all, original.bootstrap())
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
    await original.stop([1])
    await executeRecovery(
      await planRecovery(loadConfig({ overrides: { 'log.dirs': copy.path(1) } })),
    )
    return [original, copy]
  }

  test('leaves the running original alone', async () => {
    const [original, copy] = await recovered()
    await copy.start([1], copy.bootstrap())
    await expect.poll(problemsOf(copy), waitOptions).toEqual([])
    copy.hosts.get(1).ensureLink(2)
    await copy.logged(withheld(2))
    await expect.poll(problemsOf(original), waitOptions).toEqual([])
  })

  test('is not rejected by the survivors that its configuration names', async () => {
    const [original, copy] = await recovered()
    await original.stop([2])
    await copy.start([1], original.bootstrap())
    await expect.poll(() => copy.hosts.get(1).ensureLink(3), waitOptions).toBe(true)
  })
})
