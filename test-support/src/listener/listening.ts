import { connect, type Socket } from 'node:net'
import { afterEach } from 'vitest'
import { emptyImage } from '@trimaran/metadata'
import { connectionRules } from '../../../packages/config/src/limits/connection-rules.ts'
import { KafkaListener } from '../../../packages/listener/src/kafka-listener.ts'
import type { ListenerLimits } from '../../../packages/config/src/limits/listener-limits.ts'
import type { KafkaListenerOptions } from '../../../packages/listener/src/kafka-listener.ts'

export type Handle = KafkaListenerOptions['handle']

interface Listening {
  readonly listener: KafkaListener
  readonly log: { phrase: string; fields: Readonly<Record<string, unknown>> | undefined }[]
  readonly failures: unknown[]
  readonly port: number
  readonly dial: () => Client
}

const running = new Set<KafkaListener>()
const clients = new Set<Socket>()
afterEach(() => {
  for (const socket of clients) socket.destroy()
  for (const listener of running) listener.destroy()
  clients.clear()
  running.clear()
})

const defaults: ListenerLimits = {
  requestMaxBytes: 1_000_000,
  queuedMaxBytes: 10_000_000,
  unreadResponseMaxBytes: 275 * 1024 * 1024,
  connectionsMaxIdleMs: 600_000,
}

export async function listening(
  handle: Handle,
  limits: Partial<ListenerLimits> = {},
  machine: Partial<KafkaListenerOptions> = {},
): Promise<Listening> {
  const log: Listening['log'] = []
  const failures: unknown[] = []
  const listener = new KafkaListener({
    listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 0 }],
    limits: { ...defaults, ...limits },
    logEvent: (level, phrase, fields) => level === 'trace' || log.push({ phrase, fields }),
    handle,
    failed: error => failures.push(error),
    ...machine,
  })
  running.add(listener)
  const [bound] = await listener.listen()
  const port = bound?.port ?? 0
  return { listener, log, failures, port, dial: () => new Client(port) }
}

/** The connection limits of a node with these properties and the metadata `image()`. */
export function limitedBy(properties: Record<string, string>, image = () => emptyImage) {
  const listeners = ['PLAINTEXT', 'INSIDE'].map(name => ({ name, host: '127.0.0.1', port: 0 }))
  const config = { nodeId: 1, properties: new Map(Object.entries(properties)), listeners }
  return { connectionRules: connectionRules(config, image, () => {}) }
}

export class Client {
  readonly socket: Socket
  readonly ended: Promise<void>
  #chunks: Buffer[] = []
  #count = 0
  #wake: () => void = () => {}

  constructor(to: number | Socket) {
    this.socket = typeof to === 'number' ? connect(to, '127.0.0.1') : to
    clients.add(this.socket)
    this.socket.on('data', chunk => {
      this.#chunks.push(chunk)
      this.#count += chunk.length
      this.#wake()
    })
    this.socket.on('error', () => {})
    this.ended = new Promise(resolve => {
      this.socket.once('end', resolve)
      this.socket.once('close', () => resolve())
    })
  }

  send(bytes: Uint8Array): void {
    this.socket.write(bytes)
  }

  /** Unlike `receive`, this does not copy everything that has arrived so far. */
  async waitForBytes(count: number): Promise<void> {
    while (this.#count < count) await new Promise<void>(resolve => (this.#wake = resolve))
  }

  async receive(count: number): Promise<Buffer> {
    await this.waitForBytes(count)
    return this.received.subarray(0, count)
  }

  get received(): Buffer {
    if (this.#chunks.length > 1) this.#chunks = [Buffer.concat(this.#chunks)]
    return this.#chunks[0] ?? Buffer.alloc(0)
  }
}

export const framed = (payload: Uint8Array): Buffer => {
  const size = Buffer.alloc(4)
  size.writeInt32BE(payload.length)
  return Buffer.concat([size, payload])
}
export const text = (content: string): Buffer => framed(Buffer.from(content))
export const echo: Handle = (_connection, frame) => Promise.resolve([framed(frame)])
