import { once } from 'node:events'
import { connect } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { TcpPorts } from '../../listener/src/tcp-ports.ts'
import { createAcceptQueued } from '../src/host/queued-connections.ts'

const iterationMs = 20
const connectionCount = 200

async function listen(acceptQueued) {
  const accepted = []
  const ports = new TcpPorts(() => {}, acceptQueued)
  const port = await ports.listen({ host: '127.0.0.1', port: 0 }, 'here', socket => {
    accepted.push(socket.on('error', () => {}))
  })
  const clients = []
  onTestFinished(() => {
    ports.close()
    for (const socket of [...clients, ...accepted]) socket.destroy()
  })
  const open = () => clients[clients.push(connect(port, '127.0.0.1').on('error', () => {})) - 1]
  return { accepted, open }
}

function blockEventLoop() {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, iterationMs)
}

test('a busy event loop accepts a burst in few iterations', { tags: 'needs-linux' }, async () => {
  const logEvent = vi.fn<() => void>()
  const acceptQueued = createAcceptQueued(logEvent)
  // Loads the binding's module, which would otherwise take an unknown number of iterations.
  await import('@trimaran/zero-copy')
  const { accepted, open } = await listen(acceptQueued)
  const clients = Array.from({ length: connectionCount }, open)
  let iterationCount = 0
  for (; accepted.length < connectionCount; iterationCount++) {
    blockEventLoop()
    await setImmediate()
  }
  expect(iterationCount).toBeLessThan(connectionCount / 4)
  expect(logEvent).not.toHaveBeenCalled()

  // Each of these sockets must work like one that Node has accepted, even after a half-close.
  for (const socket of accepted)
    socket
      .resume()
      .on('end', () => void setImmediate().then(() => socket.end(socket.remoteAddress)))
  const responses = await Promise.all(clients.map(client => once(client.end(), 'data')))
  expect(new Set(responses.map(String))).toEqual(new Set(['127.0.0.1']))
})

test('connections that do not queue up load no binding', async () => {
  const acceptQueued = vi.fn<() => null>(() => null)
  const { accepted, open } = await listen(acceptQueued)
  for (let count = 1; count <= 20; count++) {
    open()
    await expect.poll(() => accepted.length, { interval: 1 }).toBe(count)
    for (let iteration = 0; iteration < 3; iteration++) await setImmediate()
    blockEventLoop()
  }
  expect(acceptQueued).not.toHaveBeenCalled()
})
