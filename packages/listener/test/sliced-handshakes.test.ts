import { once } from 'node:events'
import { connect } from 'node:net'
import { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { schedulerOf } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, onTestFinished, test } from 'vitest'
import { tlsListening } from './support/tls-listening.ts'

/** The listener's handshakes continue only when the test runs an iteration, one in each. */
async function start() {
  const clock = new SimClock()
  clock.monotonicMs = () => (clock.nowMs += 10)
  clock.stepsPerSlice = Infinity
  const scheduler = schedulerOf(clock)
  const startJob = scheduler.start.bind(scheduler)
  const counts = { queued: 0, replied: 0 }
  scheduler.start = (job, task) => {
    counts.queued++
    startJob({ ...job, onSliceStart: () => counts.replied++ }, task)
  }
  const untilQueued = (count: number) => expect.poll(() => counts.queued).toBe(count)
  return { ...(await tlsListening({}, { clock })), clock, counts, untilQueued }
}

test('handshakes that arrive together continue in time slices', async () => {
  const { clock, counts, untilQueued, whoIs } = await start()
  const principals = Array.from({ length: 5 }, () => whoIs())
  await untilQueued(5)
  clock.runIteration()
  expect(counts.replied).toBe(1)
  while (clock.runIteration());
  expect(await Promise.all(principals)).toEqual(Array(5).fill('User:ANONYMOUS'))
})

test('a queued handshake may outlive its client and its listener', async () => {
  const { clock, listener, untilQueued, dialTls, whoIs } = await start()
  const { socket } = dialTls()
  const principal = whoIs()
  await untilQueued(2)
  socket.destroy()
  await expect.poll(() => listener.connectionCount).toBe(1)
  listener.destroy()
  while (clock.runIteration());
  expect(await principal).toBe('rejected')
})

test('a client that floods its queued handshake is rejected before its turn', async () => {
  const { clock, port, lines, untilQueued, whoIs } = await start()
  const hello = await new Promise(write => connectTls({ socket: new Duplex({ read() {}, write }) }))
  const principal = whoIs()
  await untilQueued(1)
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  onTestFinished(() => void socket.destroy())
  socket.write(hello)
  await untilQueued(2)
  // This is more than the kernel buffers, so the listener has read much of it.
  socket.write(Buffer.alloc(16 * 1024 * 1024))
  await once(socket, 'drain')
  clock.runIteration()
  expect(lines).toMatchObject([{ phrase: 'TLS handshake is too large' }])
  expect(await principal).toBe('User:ANONYMOUS')
})
