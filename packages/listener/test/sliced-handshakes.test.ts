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
  /** Runs iterations until the promise resolves, because a handshake is queued twice. */
  const runUntil = async <T>(promise: Promise<T>): Promise<T> => {
    const timer = setInterval(() => clock.runIteration(), 1)
    return promise.finally(() => clearInterval(timer))
  }
  return { ...(await tlsListening({}, { clock })), clock, counts, untilQueued, runUntil }
}

test('handshakes that arrive together continue in time slices', async () => {
  const { clock, counts, untilQueued, runUntil, whoIs } = await start()
  const principals = Array.from({ length: 5 }, () => whoIs())
  await untilQueued(5)
  clock.runIteration()
  expect(counts.replied).toBe(1)
  expect(await runUntil(Promise.all(principals))).toEqual(Array(5).fill('User:ANONYMOUS'))
})

test('a client may leave or send its last request before its connection is set up', async () => {
  const { clock, listener, untilQueued, runUntil, dialTls, request } = await start()
  const [silent, sending] = [dialTls(), dialTls()]
  await untilQueued(2)
  const secured = [silent, sending].map(({ socket }) => once(socket, 'secureConnect'))
  while (clock.runIteration());
  await Promise.all(secured)
  const principal = request(sending)
  await Promise.all([silent, sending].map(({ socket }) => once(socket.end(), 'finish')))
  await untilQueued(3)
  expect(sending.received).toHaveLength(0)
  expect(await runUntil(principal)).toBe('User:ANONYMOUS')
  await runUntil(silent.ended)
  await expect.poll(() => listener.connectionCount).toBe(0)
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
  const { clock, port, lines, untilQueued, runUntil, whoIs } = await start()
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
  expect(await runUntil(principal)).toBe('User:ANONYMOUS')
})
