import { Socket } from 'node:net'
import { expect, test, vi } from 'vitest'
import { delayedConnectionsMax } from '../src/flow-control/connection-limiter.ts'
import { DelayedConnections } from '../src/delayed-connections.ts'

test('held connections are bounded, and closed on shutdown', () => {
  const held = new DelayedConnections(
    () => true,
    () => Promise.resolve(),
  )
  const sockets = Array.from({ length: delayedConnectionsMax + 1 }, () => new Socket())
  for (const socket of sockets) held.afterLoad(socket, expect.unreachable)
  expect(sockets.findIndex(socket => socket.destroyed)).toBe(delayedConnectionsMax)
  held.close()
  expect(sockets.every(socket => socket.destroyed)).toBe(true)
})

test('open connections are admitted once the trust stores of the snapshot are loaded', async () => {
  let isLoading = true
  const stores = Promise.withResolvers<void>()
  const whenStoresLoaded = vi.fn<() => Promise<void>>(() => stores.promise)
  const held = new DelayedConnections(() => isLoading, whenStoresLoaded)
  const sockets = [new Socket(), new Socket(), new Socket()]
  const admitted = []
  for (const [at, socket] of sockets.entries()) held.afterLoad(socket, () => admitted.push(at))
  isLoading = false
  await expect.poll(() => whenStoresLoaded).toHaveBeenCalled()
  expect(admitted).toEqual([])
  sockets[1].destroy()
  stores.resolve()
  await expect.poll(() => admitted).toEqual([0, 2])
})
