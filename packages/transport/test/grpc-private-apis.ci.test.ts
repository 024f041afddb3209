import { createRequire } from 'node:module'
import { credentials } from '@grpc/grpc-js'
import { afterEach, expect, test, vi } from 'vitest'
import { CallStream } from '../src/grpc/call-stream.ts'
import { systemRandom } from '../../runtime/src/random.ts'
import { closePeers } from '@trimaran/test-support/transport/peers'
import { dial, node, protocols, stores } from '@trimaran/test-support/transport/secured-peers'

afterEach(() => {
  closePeers()
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

const tls = { ...protocols('SSL'), ...stores('node') }

test('grpc-js has the version against which grpc/ and link-security/credentials.ts were reviewed', () => {
  expect(createRequire(import.meta.url)('@grpc/grpc-js/package.json').version).toBe('1.14.7')
})

test.for([
  ['', '', 4],
  ['grpc-stream', '', 2],
  ['', 'grpc-stream', 2],
  ['all', 'all', 0],
])('large frames cross with %j and %j disabled', async ([first, second, rawStreamCount]) => {
  const useRawStream = vi.spyOn(CallStream.prototype, 'useRawStream')
  vi.stubEnv('TRIMARAN_DISABLE_PRIVATE_APIS', first)
  const a = await node(1, tls)
  vi.stubEnv('TRIMARAN_DISABLE_PRIVATE_APIS', second)
  const b = await node(2, tls)
  expect(await dial(a, b)).toBe('linked')
  const large = systemRandom().bytes(3 << 20)
  large[0] = 0x12
  const arrived = [b.next('frame 1'), a.next('frame 2')]
  a.links.send(2, [large])
  b.links.send(1, [large])
  await Promise.all(arrived)
  for (const { frames } of [a, b]) expect(Buffer.compare(frames.at(-1), large)).toBe(0)
  // A slow machine may need a second dial.
  expect(useRawStream.mock.calls.length).toBeGreaterThanOrEqual(rawStreamCount)
  expect(useRawStream.mock.calls.length === 0).toBe(rawStreamCount === 0)
})

test('no link comes up if grpc-js ignores the connector that runs the handshake', async () => {
  const { createInsecure } = credentials
  vi.spyOn(credentials, 'createInsecure').mockImplementation(
    () => new Proxy(createInsecure(), { set: () => true }),
  )
  const secured = await node(1, tls)
  expect(await dial(secured, await node(2, {}))).toMatch(/has skipped the link handshake/)
  expect(secured.seen).not.toContain('reachable 2')
})
