import { PassThrough } from 'node:stream'
import { emptyImage, quotaEntityKey } from '@trimaran/metadata'
import { afterEach, expect, test, vi } from 'vitest'
import { connectionRules as rulesOf } from '../../config/src/limits/connection-rules.ts'
import { loadConfig } from '../../config/src/server-config.ts'
import {
  ConnectionLimiter,
  protectedListenerExtraConnections,
  delayedConnectionsMax,
} from '../src/flow-control/connection-limiter.ts'
import { echo, framed, limitedBy, listening, text } from '@trimaran/test-support/listener/listening'

afterEach(() => void vi.useRealTimers())

/** A gate in virtual time. `dial` returns connections whose `state` is served, waits or closed. */
function gateWith(properties: Record<string, string>, image = () => emptyImage) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] })
  const lines: unknown[] = []
  const { connectionRules } = limitedBy(properties, image)
  const gate = new ConnectionLimiter(
    connectionRules,
    () => Date.now(),
    (_level, _phrase, fields) => lines.push(fields),
  )
  const dial = (count: number, { ip = '10.0.0.1', listener = 'PLAINTEXT' } = {}) =>
    Array.from({ length: count }, () => {
      const socket = Object.assign(new PassThrough(), { remoteAddress: ip, isServed: false })
      gate.accept(socket, listener, () => (socket.isServed = true))
      return socket
    })
  return { dial, lines }
}

const served = (sockets): number => sockets.filter(({ isServed }) => isServed).length
const closed = (sockets): number => sockets.filter(({ destroyed }) => destroyed).length

test('an override applies to any spelling of its address, and to the addresses of a host name', async () => {
  const { dial, lines } = gateWith({
    'max.connections.per.ip': '1',
    'max.connections.per.ip.overrides': '10.0.0.2:3, [2001:DB8:0::1]:2,localhost:4,10.0.0.3:0',
  })
  const ips = ['10.0.0.1', '::ffff:10.0.0.2', '2001:db8::1', '10.0.0.3']
  expect(ips.map(ip => served(dial(5, { ip })))).toEqual([1, 3, 2, 0])
  expect(lines).toEqual([{ ip: '10.0.0.1', limit: 'max.connections.per.ip', refused: 1, open: 1 }])
  vi.useRealTimers()
  let count = 0
  await expect.poll(() => (count += served(dial(5, { ip: '127.0.0.1' })))).toBe(4)
})

test('malformed overrides prevent startup, and per-listener limits are not reported as having no effect', () => {
  expect(() =>
    loadConfig({ overrides: { 'max.connections.per.ip.overrides': 'gateway' } }),
  ).toThrow(/max\.connections\.per\.ip\.overrides.*10\.0\.0\.1:200/)
  const overrides = { 'listener.name.plaintext.max.connections': '5' }
  expect(loadConfig({ overrides }).notices).toEqual(loadConfig({}).notices)
})

test('the limit of a listener that the node does not have is named in a warning', () => {
  const keys = ['plaintext', 'plaintxt'].map(name => `listener.name.${name}.max.connections`)
  const config = loadConfig({ overrides: Object.fromEntries(keys.map(key => [key, '5'])) })
  const lines: unknown[] = []
  rulesOf(
    config,
    () => emptyImage,
    (_level, _phrase, fields) => lines.push(fields),
  )
  expect(lines).toEqual([{ keys: [keys[1]] }])
})

test('a listener has a limit of its own, and that between brokers has places that a flood cannot take', async () => {
  const { dial } = gateWith({
    'max.connections': '5',
    'listener.name.plaintext.max.connections': '3',
    'inter.broker.listener.name': 'inside',
  })
  const first = dial(10)
  expect(served(first)).toBe(3)
  first[0].destroy()
  await new Promise(setImmediate)
  expect(served(dial(10))).toBe(1)
  expect(served(dial(10, { listener: 'CONTROLLER' }))).toBe(2)
  expect(served(dial(100, { listener: 'INSIDE' }))).toBe(protectedListenerExtraConnections)
})

test('a limit in the metadata wins over the file, from the next connection on', () => {
  let image = emptyImage
  const { dial } = gateWith({ 'max.connections': '2' }, () => image)
  expect(served(dial(5))).toBe(2)
  image = { ...image, configs: new Map([['broker:', new Map([['max.connections', '4']])]]) }
  expect(served(dial(5))).toBe(2)
})

test.each(['max.connection.creation.rate', 'listener.name.plaintext.max.connection.creation.rate'])(
  'over %s connections wait for their turn (bound: connections that wait for a rate)',
  key => {
    const { dial } = gateWith({ [key]: '10', 'inter.broker.listener.name': 'INSIDE' })
    const sockets = dial(100 + delayedConnectionsMax + 7)
    expect([served(sockets), closed(sockets)]).toEqual([100, 7])
    expect(served(dial(3, { listener: 'INSIDE' }))).toBe(3)
    vi.advanceTimersByTime(5000)
    expect(served(sockets.slice(0, 150))).toBe(150)
    expect(served(sockets)).toBe(150)
  },
)

test('over the rate of its address a connection is closed a moment later, and other addresses are served', () => {
  const quotas = [
    [null, 1],
    ['10.0.0.2', 2],
  ].map(([ip, rate]) => {
    const values = new Map([['connection_creation_rate', rate]])
    return [quotaEntityKey({ ip }), { entity: { ip }, values }]
  })
  const image = { ...emptyImage, clientQuotas: new Map(quotas) }
  const { dial } = gateWith({}, () => image)
  const sockets = dial(15)
  expect([served(sockets), closed(sockets)]).toEqual([10, 0])
  expect(['10.0.0.2', '10.0.0.3'].map(ip => served(dial(30, { ip })))).toEqual([20, 10])
  vi.advanceTimersByTime(1000)
  expect([served(sockets), closed(sockets), served(dial(5))]).toEqual([10, 5, 1])
})

test('a connection that has waited is served with what it sent meanwhile', async () => {
  const rules = limitedBy({ 'max.connection.creation.rate': '10', 'quota.window.num': '2' })
  const { dial, listener } = await listening(echo, {}, { ...rules, clock: slowAtFirst() })
  const clients = Array.from({ length: 11 }, dial)
  for (const client of clients) client.send(text('a'))
  await Promise.all(clients.map(client => client.receive(5)))
  expect(listener.delayedCount).toBe(1)
})

/** A clock that stands still for its first 300 ms. */
function slowAtFirst() {
  const startMs = performance.now() + 300
  return { monotonicMs: () => Math.max(0, performance.now() - startMs) }
}

test('a muted client has its response, holds little memory, is not idle, and is served afterwards, also behind its FIN', async () => {
  let isMuted = true
  let handledCount = 0
  const { dial, listener } = await listening(
    connection => {
      handledCount++
      connection.mutedForMs = () => (isMuted ? 10 : 0)
      return Promise.resolve([text('a')])
    },
    { connectionsMaxIdleMs: 1, halfClosedMaxMs: 500 },
  )
  const [large, small] = [dial(), dial()]
  large.socket.end(Buffer.concat([text('first'), framed(Buffer.alloc(900_000))]))
  small.socket.end(Buffer.concat([text('first'), text('second')]))
  await Promise.all([large.receive(5), small.receive(5)])
  // The listener looks for stalled connections once a second, and has done so when it has closed
  // this one.
  await dial().ended
  expect([handledCount, listener.connectionCount >= 2]).toEqual([2, true])
  expect(listener.requestBytes).toBeLessThan(200_000)
  isMuted = false
  await Promise.all([large.receive(10), small.receive(10)])
})
