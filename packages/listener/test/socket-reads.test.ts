import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { freeBuffer } from '@trimaran/common'
import { FrameReader } from '@trimaran/protocol'
import {
  type Client,
  framed,
  type Handle,
  listening,
} from '@trimaran/test-support/listener/listening'
import { tlsListening } from './support/tls-listening.ts'

const echoAndFree: Handle = (_connection, frame) => {
  const response = framed(frame)
  freeBuffer(frame)
  return Promise.resolve([response])
}

async function expectEcho(client: Client, sizes: readonly number[]): Promise<void> {
  const sent = Buffer.concat(sizes.map(size => framed(randomBytes(size).fill(0, 0, 2))))
  client.send(sent)
  expect((await client.receive(sent.length)).equals(sent)).toBe(true)
}

describe.each([
  ['direct reads', ''],
  ['data events', 'socket-onread'],
])('with %s', (_name, disabled) => {
  beforeEach(() => void vi.stubEnv('TRIMARAN_DISABLE_PRIVATE_APIS', disabled))
  afterEach(() => {
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
  })
  const request = framed(Buffer.alloc(899_996))

  test.each(['PLAINTEXT', 'SSL'])('concurrent %s requests arrive intact', async protocol => {
    const addBorrowed = vi.spyOn(FrameReader.prototype, 'addBorrowed')
    const dial =
      protocol === 'SSL'
        ? (await tlsListening({}, { handle: echoAndFree })).dialTls
        : (await listening(echoAndFree)).dial
    const sizes = [10, 900_000, 65_532, ...Array<number>(200).fill(500), 300_000, 16_380, 700_000]
    await Promise.all([dial(), dial(), dial()].map(client => expectEcho(client, sizes)))
    expect(addBorrowed.mock.calls.length > 0).toBe(disabled === '')
  })

  test.each(['PLAINTEXT', 'SSL'])('a paused %s client can half-close', async protocol => {
    const handle: Handle = (context, frame) => setTimeout(5).then(() => echoAndFree(context, frame))
    const tls = protocol === 'SSL' ? await tlsListening({}, { handle }) : null
    const { dial, listener } = tls ?? (await listening(handle))
    const client = tls?.dialTls() ?? dial()
    await expectEcho(client, [900_000])
    const echoedBytes = client.received.length
    // Requests of one API other than Produce are serialized, so the socket pauses repeatedly.
    const sizes = [300_000, 10, 200_000, 70_000, 10, 10, 40_000]
    const sent = Buffer.concat(sizes.map(size => framed(randomBytes(size).fill(1, 0, 2))))
    client.socket.end(Buffer.concat([sent, request.subarray(0, 300_000)]))
    await client.ended
    expect(client.received.subarray(echoedBytes).equals(sent)).toBe(true)
    await expect.poll(() => listener.requestBytes).toBe(0)
  })

  test('a client cannot reserve more memory than it has sent', async () => {
    const { dial, listener } = await listening(echoAndFree)
    const client = dial()
    client.send(request.subarray(0, 440_000))
    await expect.poll(() => listener.requestBytes).toBe(440_000)
    client.send(request.subarray(440_000, 460_000))
    await expect.poll(() => listener.requestBytes).toBe(900_000)
    client.send(request.subarray(460_000))
    await client.receive(request.length)
    expect(listener.requestBytes).toBe(0)
    client.send(request.subarray(0, 100))
    await expect.poll(() => listener.requestBytes).toBe(100)
  })

  test('reservations take at most an eighth of the budget, and end with the connection', async () => {
    const { dial, listener } = await listening(echoAndFree, { queuedMaxBytes: 8_000_000 })
    const [first, second] = [dial(), dial()] as const
    for (const client of [first, second]) await expectEcho(client, [900_000])
    first.send(request.subarray(0, 20_000))
    await expect.poll(() => listener.requestBytes).toBe(900_000)
    second.send(request.subarray(0, 20_000))
    await expect.poll(() => listener.requestBytes).toBe(920_000)
    first.socket.destroy()
    await expect.poll(() => listener.requestBytes).toBe(20_000)
  })
})

describe('after an uncaught exception during a read', () => {
  const program = join(import.meta.dirname, 'support/read-after-exception.ts')
  const env = { ...process.env, TRIMARAN_DISABLE_PRIVATE_APIS: '' }

  test('the connection closes instead of delivering bytes that were never received', () => {
    expect(execFileSync(process.execPath, [program], { env, encoding: 'utf8' })).toBe('ab\n')
  })

  test('a worker thread is unaffected, because it reads only into the shared buffer', async () => {
    expect(await text(new Worker(program, { env, stdout: true }).stdout)).toBe('abc\n')
  })
})
