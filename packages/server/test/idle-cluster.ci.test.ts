import { expect, test, vi } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { decodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { Nodes } from './support/nodes.ts'

const ids = [1, 2, 3]
const gibibyte = 1024 ** 3

/** Three nodes that lead and follow, on volumes that a test can fill. */
async function idleCluster(overrides = {}) {
  const nodes = new Nodes()
  const { properties } = loadConfig({ overrides })
  const volumes = ids.map(() => ({ totalBytes: 100 * gibibyte, usableBytes: 50 * gibibyte }))
  const looks = ids.map((id, at) =>
    vi.spyOn(nodes.machine(id).disk, 'volume').mockImplementation(async () => ({ ...volumes[at] })),
  )
  for (const id of ids) nodes.start(id, ids, { properties })
  await nodes.run(1000)
  await nodes.createTopic(1, 'orders', 3, 6)
  await nodes.clock.run(3700)
  return { nodes, volumes, looks }
}

/** Returns the requests and Raft messages sent in that time, by name. */
async function sentWithin(nodes, forMs) {
  const sent = {}
  nodes.onTheWay = (from, _to, frame) => {
    const { kind, call, body } = decodeEnvelope(frame)
    if (kind !== 'response') (sent[call ?? kind] ??= []).push({ from, ...body })
    return frame
  }
  await nodes.clock.run(forMs)
  return sent
}

const countsOf = sent =>
  Object.fromEntries(Object.entries(sent).map(([name, { length }]) => [name, length]))

test('an idle cluster sends few messages, and its timers fire together', async () => {
  const { nodes, looks } = await idleCluster()
  const { clock } = nodes
  const instants = new Set()
  const wakeAt = clock.wakeAt.bind(clock)
  clock.after = (delayMs, deliver) => wakeAt(clock.nowMs + delayMs, deliver)
  clock.wakeAt = (deadlineMs, wake) =>
    wakeAt(deadlineMs, () => {
      instants.add(clock.nowMs)
      wake()
    })
  looks[0].mockClear()
  const sent = await sentWithin(nodes, 20_000)
  // Two quorum followers get a fetch response twice a second, and there are six replica fetchers.
  expect(countsOf(sent)).toEqual({ quorum: 160, heartbeat: 20, replicaFetch: 12 })
  expect(looks[0]).toHaveBeenCalledTimes(4)
  // Each second has two expirations of delayed fetches, one of them on the tick, and two checks of
  // each failure detector.
  expect(instants.size / 20).toBeLessThan(8)
})

test.each([
  [{ 'broker.heartbeat.interval.ms': '1000' }, 'heartbeat', 10],
  [{ 'broker.session.timeout.ms': '1500' }, 'heartbeat', 20],
  [{ 'silence.detection.enable': 'false' }, 'heartbeat', 20],
  [{ 'replica.fetch.wait.max.ms': '500' }, 'replicaFetch', 60],
  [{ 'replica.fetch.min.bytes': '100' }, 'replicaFetch', 60],
  [{ 'replica.lag.time.max.ms': '3000' }, 'replicaFetch', 30],
])('with %o an idle node does not skip the %s', async (settings, call, count) => {
  const { nodes } = await idleCluster(settings)
  expect((await sentWithin(nodes, 5050))[call].length).toBeGreaterThanOrEqual(count)
})

test('an idle node reports a full disk to its leaders immediately, and to the controller within a second', async () => {
  const { nodes, volumes } = await idleCluster()
  const id = ids.find(each => nodes.running.get(each).raft.status.role === 'follower')
  volumes[id - 1].usableBytes = 4 * gibibyte
  await nodes.clock.run(11_300)
  volumes[id - 1].usableBytes = gibibyte / 4
  const fromNode = requests => requests?.filter(({ from }) => from === id)
  const full = { diskState: 'full', maxWaitMs: 500 }
  const { replicaFetch } = await sentWithin(nodes, 750)
  expect(fromNode(replicaFetch).slice(0, 2)).toMatchObject([full, full])
  const { heartbeat } = await sentWithin(nodes, 1000)
  expect(fromNode(heartbeat).at(-1).disk.state).toBe('full')
})
