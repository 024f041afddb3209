import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, expect, test, vi } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { LinkNetwork } from '../src/network/link-network.ts'
import { LinkProxy } from '../src/network/link-proxy.ts'
import { newCluster } from '@trimaran/local-cluster/processes/startup'

const closing: (() => void)[] = []
afterEach(() => {
  for (const close of closing.splice(0)) close()
})

/** Bytes cross the loopback interface within this time, even on a busy machine. */
const moment = 150

interface Ends {
  readonly proxy: LinkProxy
  readonly server: Server
  readonly accepted: Socket[]
  dial(): Promise<Heard>
}

interface Heard {
  readonly socket: Socket
  readonly bytes: () => number
  readonly events: readonly string[]
}

function listenTo(socket: Socket): Heard {
  let bytes = 0
  const events: string[] = []
  socket.on('data', chunk => (bytes += chunk.length))
  for (const name of ['end', 'error', 'close'] as const) socket.on(name, () => events.push(name))
  closing.push(() => socket.destroy())
  return { socket, bytes: () => bytes, events }
}

async function ends(onAccept: (socket: Socket) => void = () => {}): Promise<Ends> {
  const accepted: Socket[] = []
  const server = createServer({ allowHalfOpen: true }, socket => {
    socket.on('error', () => {})
    closing.push(() => socket.destroy())
    accepted.push(socket)
    onAccept(socket)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const proxy = await LinkProxy.open({ host: '127.0.0.1', port })
  closing.push(
    () => server.close(),
    () => proxy.close(),
  )
  return {
    proxy,
    server,
    accepted,
    dial: async () => {
      const socket = connect({ port: proxy.port, host: '127.0.0.1', allowHalfOpen: true })
      await once(socket, 'connect')
      return listenTo(socket)
    },
  }
}

/** Returns both ends of an established connection. */
async function joined(): Promise<Ends & { readonly here: Heard; readonly there: Heard }> {
  const both = await ends()
  const here = await both.dial()
  here.socket.write('a')
  await expect.poll(() => both.accepted.length).toBe(1)
  const there = listenTo(both.accepted[0] as Socket)
  await expect.poll(there.bytes).toBe(1)
  return { ...both, here, there }
}

const echo = (socket: Socket): void => void socket.pipe(socket)

test('data, FIN and RST pass in both directions', async () => {
  const { dial, accepted } = await ends(echo)
  const one = await dial()
  one.socket.end(Buffer.alloc(3_000_000))
  await expect.poll(one.bytes).toBe(3_000_000)
  await expect.poll(() => one.events).toEqual(['end', 'close'])
  const two = await dial()
  two.socket.write('x')
  await expect.poll(two.bytes).toBe(1)
  accepted[1]?.resetAndDestroy()
  await expect.poll(() => two.events).toContain('error')
})

test('a partition blocks data, FIN and RST, and delivers them when it heals', async () => {
  const { dial, accepted, proxy, here, there } = await joined()
  proxy.forward.isBlocked = true
  proxy.backward.isBlocked = true
  here.socket.write('bcd')
  const late = await dial()
  accepted[0]?.write('news')
  accepted[0]?.end()
  await sleep(moment)
  expect(here.bytes()).toBe(0)
  expect(there.bytes()).toBe(1)
  expect(here.events).toEqual([])
  // The target does not see a connection that was opened during the partition.
  expect(accepted).toHaveLength(1)
  expect(late.events).toEqual([])
  proxy.forward.isBlocked = false
  proxy.backward.isBlocked = false
  await expect.poll(here.bytes).toBe(4)
  await expect.poll(there.bytes).toBe(4)
  await expect.poll(() => here.events).toEqual(['end'])
  await expect.poll(() => accepted.length).toBe(2)
})

test('a connection opened during a partition is closed with the proxy, and may be reset earlier', async () => {
  const { dial, proxy } = await ends()
  proxy.forward.isBlocked = true
  const reset = await dial()
  const waiting = await dial()
  reset.socket.write('a')
  await sleep(moment)
  reset.socket.resetAndDestroy()
  await sleep(moment)
  proxy.close()
  await expect.poll(() => waiting.events).toContain('end')
})

test('a process exit during a partition is detected only when the link heals', async () => {
  const { dial, accepted, proxy } = await ends(echo)
  const here = await dial()
  here.socket.write('a')
  await expect.poll(here.bytes).toBe(1)
  proxy.backward.isBlocked = true
  accepted[0]?.resetAndDestroy()
  await sleep(moment)
  expect(here.events).toEqual([])
  proxy.backward.isBlocked = false
  await expect.poll(() => here.events).toContain('close')
})

test('a single direction can be blocked', async () => {
  const { accepted, proxy, here, there } = await joined()
  proxy.backward.isBlocked = true
  here.socket.write('b')
  accepted[0]?.write('c')
  await expect.poll(there.bytes).toBe(2)
  await sleep(moment)
  expect(here.bytes()).toBe(0)
})

test('a partition applies backpressure to the sender instead of buffering in memory', async () => {
  const { dial, proxy } = await ends(echo)
  const here = await dial()
  here.socket.write('a')
  await expect.poll(here.bytes).toBe(1)
  proxy.forward.isBlocked = true
  const before = process.memoryUsage().arrayBuffers
  const chunk = Buffer.alloc(1024 * 1024)
  for (let sent = 0; sent < 64; sent++) here.socket.write(chunk)
  await sleep(moment)
  // The kernel's buffers have taken some of the data. Most of it still waits at the sender.
  expect(here.socket.writableLength).toBeGreaterThan(32 * 1024 * 1024)
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(16 * 1024 * 1024)
  proxy.forward.isBlocked = false
  await expect.poll(here.bytes, { timeout: 10_000 }).toBe(64 * chunk.length + 1)
})

// Retried because the throughput bound is in wall-clock time.
test('a delay applies to every byte without reducing throughput', { retry: 1 }, async () => {
  const { dial, proxy } = await ends(echo)
  proxy.delayMs = 100
  const here = await dial()
  const startMs = performance.now()
  here.socket.write(Buffer.alloc(2_000_000))
  await expect.poll(here.bytes).toBeGreaterThan(0)
  expect(performance.now() - startMs).toBeGreaterThan(190)
  await expect.poll(here.bytes, { timeout: 5000 }).toBe(2_000_000)
  // If every piece of 64 KiB waited for the one before it, two megabytes would take six seconds.
  expect(performance.now() - startMs).toBeLessThan(3000)
})

test('after the delay is lowered, new data does not overtake overdue data', async () => {
  const { proxy, here, there } = await joined()
  let received = ''
  there.socket.on('data', chunk => (received += String(chunk)))
  // A fake timer stays overdue, as a real one does while the event loop is busy.
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  closing.push(() => vi.useRealTimers())
  proxy.delayMs = 20
  here.socket.write('b')
  while (vi.getTimerCount() === 0) await sleep(1)
  await sleep(moment)
  proxy.delayMs = 0
  here.socket.write('c')
  await sleep(moment)
  vi.runAllTimers()
  vi.useRealTimers()
  await expect.poll(there.bytes).toBe(3)
  expect(received).toBe('bc')
})

test('a connection to a target that is not listening fails', async () => {
  const { dial, server } = await ends()
  server.close()
  const here = await dial()
  await expect.poll(() => here.events).toContain('close')
})

test('node faults block the correct directions of the correct links', async () => {
  const network = await LinkNetwork.open(newCluster(3, await allocatePorts()))
  closing.push(() => network.close())
  const heard = (): string =>
    [1, 2, 3]
      .flatMap(from => [1, 2, 3].filter(to => to !== from).map(to => ({ from, to })))
      .filter(({ from, to }) => network.canReach(from, to))
      .map(({ from, to }) => `${from}${to}`)
      .join(' ')
  expect(heard()).toBe('12 13 21 23 31 32')
  network.inject(1, 'cut')
  expect(heard()).toBe('23 32')
  expect(network.isReachableByClients(1)).toBe(true)
  network.inject(1, 'unplug')
  expect(heard()).toBe('23 32')
  expect(network.isReachableByClients(1)).toBe(false)
  network.inject(1, 'mute')
  expect(heard()).toBe('21 23 31 32')
  network.inject(1, 'deafen')
  expect(heard()).toBe('12 13 23 32')
  network.inject(2, 'mute')
  expect(heard()).toBe('12 13 32')
  network.inject(1, 'slow-links')
  expect(heard()).toBe('12 13 31 32')
  network.reconnect(1)
  expect(heard()).toBe('12 13 31 32')
  network.reconnect(2)
  expect(heard()).toBe('12 13 21 23 31 32')
  expect(network.isReachableByClients(1)).toBe(true)
  const settings = network.proxySettings({ id: 2, port: 1, nodePort: 2, httpPort: 3 })
  expect(settings.get('test.peer.addresses')).toMatch(/^1@127.0.0.1:\d+,3@127.0.0.1:\d+$/)
})
