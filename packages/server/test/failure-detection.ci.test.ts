import { expect, test } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { decodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { Nodes } from './support/nodes.ts'

const ids = [1, 2, 3]

async function cluster(overrides = {}) {
  const nodes = new Nodes()
  const { properties } = loadConfig({ overrides })
  for (const id of ids) nodes.start(id, ids, { properties })
  await nodes.run(1000)
  await nodes.createTopic(1, 'orders', 3)
  await nodes.run(1000)
  const leaderAt = id => nodes.running.get(id).raft.status.leaderId
  const leader = leaderAt(1)
  const [follower, witness] = ids.filter(id => id !== leader)
  const [fences, elections] = [[], []]
  const { journal } = nodes.running.get(witness)
  journal.subscribe(({ kind, about, facts }) => {
    if (kind === 'broker.fenced') fences.push({ node: about.nodes[0], ...facts })
    if (kind === 'quorum.leader') elections.push(facts)
  })
  return {
    nodes,
    leader,
    follower,
    fences,
    elections,
    leaderNow: () => leaderAt(witness),
    isr: () => nodes.running.get(witness).image.topicsByName.get('orders').partitions[0].isr,
    cut: id => (nodes.onTheWay = (from, to, frame) => (from === id || to === id ? null : frame)),
    heal: () => (nodes.onTheWay = (_from, _to, frame) => frame),
  }
}

const minTimeout = timeoutMs => ({ 'silence.detection.min.timeout.ms': String(timeoutMs) })
const timeouts = [
  [1500, minTimeout(1500)],
  [2500, {}],
  [6000, minTimeout(6000)],
]

test.each(timeouts)(
  'an unresponsive follower leaves the ISR after %i ms, and rejoins when it responds again',
  async (timeoutMs, settings) => {
    const { nodes, follower, fences, isr, cut, heal } = await cluster(settings)
    cut(follower)
    await nodes.run(timeoutMs - 600)
    expect(fences).toEqual([])
    await nodes.run(800)
    expect(isr()).not.toContain(follower)
    expect(fences).toMatchObject([{ node: follower, reason: 'silent', patienceMs: timeoutMs }])
    heal()
    await nodes.run(6000)
    expect(isr()).toContain(follower)
    expect(fences).toHaveLength(1)
  },
)

test.each(timeouts)(
  'an unresponsive quorum leader is replaced, is fenced after %i ms, and fences nobody itself',
  async (timeoutMs, settings) => {
    const { nodes, leader, leaderNow, fences, elections, isr, cut } = await cluster(settings)
    const { logEndOffset } = nodes.running.get(leader).raft.status
    cut(leader)
    await nodes.run(timeoutMs + 300)
    expect(leaderNow()).not.toBe(leader)
    expect(isr()).not.toContain(leader)
    expect(fences).toMatchObject([{ node: leader, reason: 'silent' }])
    expect(elections).toMatchObject([{ former: leader, reason: 'silent' }])
    expect(nodes.running.get(leader).raft.status.logEndOffset).toBe(logEndOffset)
  },
)

// Timeouts run from the last message, so this tries every phase of the fetch interval.
test.each([0, 100, 200, 300, 400])(
  'a quorum leader survives the same outage as a broker, starting after %i ms',
  async phaseMs => {
    const { nodes, leader, fences, elections, cut, heal } = await cluster()
    await nodes.run(phaseMs)
    cut(leader)
    await nodes.run(1900)
    heal()
    for (const id of ids) if (id !== leader) nodes.running.get(id).raft.peerReachable(leader)
    await nodes.run(5000)
    expect([...fences, ...elections]).toEqual([])
  },
)

test('a quorum leader that responds to probes but not to fetches is replaced within 5 s', async () => {
  const { nodes, leader, leaderNow } = await cluster()
  nodes.onTheWay = (from, _to, frame) =>
    from === leader && decodeEnvelope(frame).kind === 'quorum' ? null : frame
  await nodes.run(3900)
  expect(leaderNow()).toBe(leader)
  await nodes.run(1100)
  expect(ids.filter(id => id !== leader)).toContain(leaderNow())
})

test('a quorum leader that sends but receives nothing is replaced when it resigns', async () => {
  const { nodes, leader, leaderNow } = await cluster()
  nodes.onTheWay = (_from, to, frame) => (to === leader ? null : frame)
  await nodes.run(3200)
  expect(ids.filter(id => id !== leader)).toContain(leaderNow())
})

test('a node that sends nothing on its own, as with a hung disk, stays because it responds to probes', async () => {
  const { nodes, follower, fences } = await cluster()
  nodes.onTheWay = (from, _to, frame) =>
    from === follower && decodeEnvelope(frame).kind !== 'failure' ? null : frame
  await nodes.run(5000)
  expect(fences).toEqual([])
})

test.each([{ 'broker.session.timeout.ms': '9000' }, { 'silence.detection.enable': 'false' }])(
  'with %o an unresponsive broker gets its full session timeout',
  async settings => {
    const { nodes, follower, fences, cut } = await cluster(settings)
    cut(follower)
    await nodes.run(8000)
    expect(fences).toEqual([])
    await nodes.run(1200)
    expect(fences).toMatchObject([{ node: follower, reason: 'sessionTimeout' }])
  },
)

test.each([
  [{ 'broker.session.timeout.ms': '30000' }, 1],
  [{ 'silence.detection.enable': 'false' }, 0],
  [{ 'silence.detection.enable': 'false', 'disconnect.detection.enable': 'true' }, 1],
  [{ 'disconnect.detection.enable': 'false' }, 0],
])('with %o a killed broker is fenced %i times within half a second', async (settings, count) => {
  const { nodes, follower, fences } = await cluster(settings)
  nodes.kill(follower)
  await nodes.run(500)
  expect(fences).toHaveLength(count)
  await nodes.run(9000)
  expect(fences).toMatchObject([{ node: follower }])
})

test.each([
  ['follower', minTimeout(8000)],
  ['follower', { 'broker.session.timeout.ms': '30000', 'disconnect.detection.enable': 'true' }],
  ['leader', { 'controller.quorum.fetch.timeout.ms': '8000', ...minTimeout(8000) }],
])('a keepalive timeout on the links of a %s does not preempt %o', async (role, settings) => {
  const { nodes, fences, elections, cut, [role]: victim } = await cluster(settings)
  cut(victim)
  await nodes.run(4000)
  for (const id of ids) if (id !== victim) nodes.receiver(id).gone(victim, false, true)
  await nodes.run(2000)
  expect([...fences, ...elections]).toEqual([])
})

test('a configured fetch timeout determines how long voters wait for their leader', async () => {
  const settings = { 'controller.quorum.fetch.timeout.ms': '4000' }
  const { nodes, leader, leaderNow, fences, cut } = await cluster(settings)
  cut(leader)
  await nodes.run(3400)
  expect(leaderNow()).toBe(leader)
  await nodes.run(1500)
  expect(fences).toMatchObject([{ node: leader, reason: 'silent' }])
})

test('nodes that are suspended together, as on a laptop, fence nobody when they resume', async () => {
  const { nodes, fences } = await cluster()
  nodes.clock.nowMs += 3_600_000
  await nodes.run(5000)
  expect(fences).toEqual([])
})
