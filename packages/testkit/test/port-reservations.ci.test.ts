import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { PortReservations } from '../src/cluster/port-reservations.ts'
import { startCluster } from '../src/index.ts'

const host = '127.0.0.1'
const isLinux = process.platform === 'linux'

/** Returns the port that the kernel gave to a listener, which is closed again. */
async function ephemeralPort() {
  const server = createServer().listen(0, host)
  await once(server, 'listening')
  const { port } = server.address()
  server.close()
  return port
}

/** Returns those of the ports that have a socket which is connected to itself. */
function reserved(ports) {
  const sockets = readFileSync('/proc/net/tcp', 'utf8')
  return ports.filter(port => {
    const address = `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`
    return sockets.includes(`${address} ${address}`)
  })
}

test.runIf(isLinux)('no listener is assigned a reserved port, which refuses clients', async () => {
  const reservations = new PortReservations()
  onTestFinished(() => reservations.close())
  reservations.onListening()
  const requested = []
  for (let count = 0; count < 100; count++) {
    requested.push(await ephemeralPort())
    reservations.reserve(requested.slice(-1))
  }
  // A parallel test may have taken one first.
  const ports = reserved(requested)
  expect(ports.length).toBeGreaterThan(90)
  // Without the reservations, dozens of these would be among them.
  for (let count = 0; count < 3000; count++) expect(ports).not.toContain(await ephemeralPort())
  expect((await once(connect(ports[0], host), 'error'))[0].code).toBe('ECONNREFUSED')
})

test.runIf(isLinux).for(['kill', 'stop'])('a port is reserved after a %s', async action => {
  const cluster = await startCluster({ nodes: 1, console: true })
  onTestFinished(() => cluster.stop())
  const urls = [`kafka://${cluster.bootstrapServers}`, cluster.consoleUrl]
  const ports = urls.map(url => Number(new URL(url).port))
  for (const release of [() => cluster.restart(1), () => cluster.stop()]) {
    await cluster[action](1)
    await expect.poll(() => reserved(ports), { timeout: 10_000 }).toEqual(ports)
    // A socket that is released before it has reported its connection is closed without a reset.
    for (let count = 0; count < 2; count++) await setImmediate()
    await release()
    await expect.poll(() => reserved(ports), { timeout: 10_000 }).toEqual([])
  }
})
