import dns from 'node:dns/promises'
import { once } from 'node:events'
import { syncBuiltinESMExports } from 'node:module'
import { connect } from 'node:net'
import { expect, test, vi } from 'vitest'
import { echo, listening } from '@trimaran/test-support/listener/listening'

/** macOS, Fedora and Debian have both of these addresses in /etc/hosts. */
const bothFamilies = [
  { address: '::1', family: 6 },
  { address: '127.0.0.1', family: 4 },
]
const found = vi.spyOn(dns, 'lookup')
syncBuiltinESMExports()

async function listenOn(host: string): Promise<number> {
  const { port } = await listening(echo, {}, { listeners: [{ name: 'PLAINTEXT', host, port: 0 }] })
  return port
}

async function canConnect(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port })
  try {
    await once(socket, 'connect')
    return true
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}

test('a listener on localhost accepts IPv4 and IPv6 clients', async () => {
  found.mockResolvedValue(bothFamilies)
  const port = await listenOn('localhost')
  expect(await canConnect('127.0.0.1', port)).toBe(true)
  expect(await canConnect('::1', port)).toBe(true)
})

test('an address that the machine has no interface for is skipped', async () => {
  // 192.0.2.0/24 is for documentation (RFC 5737), so no machine has it.
  found.mockResolvedValue([
    { address: '127.0.0.1', family: 4 },
    { address: '192.0.2.1', family: 4 },
  ])
  expect(await canConnect('127.0.0.1', await listenOn('node1'))).toBe(true)
})

test.for(['192.0.2.1', 'unresolved'])(
  'the extra host %s does not fail startup',
  async extraHost => {
    found.mockRejectedValue(new Error('ENOTFOUND'))
    const listeners = [{ name: 'PLAINTEXT', host: '127.0.0.1', extraHost, port: 0 }]
    expect(await canConnect('127.0.0.1', (await listening(echo, {}, { listeners })).port)).toBe(
      true,
    )
  },
)

test.for(['127.0.0.1', '::1'])('0.0.0.0 serves %s, and requests carry that address', async host => {
  const seen = Promise.withResolvers<string>()
  const handle = (connection, frame) => {
    seen.resolve(connection.remoteAddress)
    return echo(connection, frame)
  }
  const listeners = [{ name: 'PLAINTEXT', host: '0.0.0.0', port: 0 }]
  const { port } = await listening(handle, {}, { listeners })
  const socket = connect({ host, port })
  socket.write(Buffer.concat([Buffer.of(0, 0, 0, 16), Buffer.alloc(16)]))
  expect(await seen.promise).toBe(host)
  socket.destroy()
})
