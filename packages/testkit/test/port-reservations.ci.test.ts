import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startCluster } from '../src/index.ts'
import { PortReservations } from '../src/cluster/port-reservations.ts'

const host = '127.0.0.1'

/** Returns the ports that the kernel gives to this many successive listeners. */
async function ephemeralPorts(count) {
  const ports = []
  while (ports.length < count) {
    const server = createServer().listen(0, host)
    await once(server, 'listening')
    ports.push(server.address().port)
    server.close()
  }
  return ports
}

test('no other listener gets a reserved port, which refuses connections', async () => {
  const ports = [...new Set(await ephemeralPorts(100))]
  const reservations = new PortReservations()
  onTestFinished(() => reservations.release())
  await reservations.reserve(ports)
  // Without the reservations, Linux reuses dozens of them.
  expect((await ephemeralPorts(3000)).filter(port => ports.includes(port))).toEqual([])
  expect((await once(connect(ports[0], host), 'error'))[0].code).toBe('ECONNREFUSED')
})

test.for(['kill', 'stop'])('a node keeps its ports from %s until its restart', async action => {
  const cluster = await startCluster({ nodes: 1, registry: true, console: true })
  onTestFinished(() => cluster.stop())
  const { prototype } = PortReservations
  const [reserve, release] = ['reserve', 'release'].map(name => vi.spyOn(prototype, name))
  onTestFinished(() => [reserve, release].forEach(spy => spy.mockRestore()))
  await cluster[action](1)
  const [[ports]] = reserve.mock.calls
  expect(new Set(ports.filter(port => port > 0)).size).toBe(4)
  expect(ports).toContain(Number(cluster.bootstrapServers.split(':')[1]))
  release.mockClear()
  await cluster.restart(1)
  expect(release).toHaveBeenCalledOnce()
  await cluster.stop()
  expect(release.mock.invocationCallOrder.at(-1)).toBeGreaterThan(
    reserve.mock.invocationCallOrder.at(-1),
  )
})
