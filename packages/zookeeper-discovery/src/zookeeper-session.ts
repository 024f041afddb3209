import { createConnection, type Socket } from 'node:net'
import type { HostPort } from '@trimaran/common'

/** Timeout for the handshake and for each request. */
const responseTimeoutMs = 2_000
/** The caller polls every second, which keeps the session alive without pings. */
const sessionTimeoutMs = 10_000
/** ZooKeeper limits a znode's data to 1 MiB (`jute.maxbuffer`). */
const replyBytesMax = 2 * 1024 * 1024

const operations = { create: 1, getData: 4, setData: 5, getChildren: 8, close: -11 } as const
const codes = { none: 0, noNode: -101, noAuth: -102, badVersion: -103, nodeExists: -110 } as const
/** NoAuth, InvalidACL, AuthFailed and SessionClosedRequireAuth. */
const denialCodes: readonly number[] = [codes.noAuth, -114, -115, -124]
const allPermissions = 31
/** A reply starts with the request ID (xid), a transaction ID (zxid) and an error code. */
const replyHeaderBytes = 16
/** In a Stat, two zxids and two timestamps precede the version. */
const versionInStat = 32

/**
 * `unreachable`: the connection failed. `closed`: the server disconnected, as a ZooKeeper without a
 * quorum does. `timeout`: it did not respond. `foreign`: it speaks another protocol. `denied`: it
 * requires authentication. `failed`: it responded with any other error.
 */
export type FailureKind = 'unreachable' | 'closed' | 'timeout' | 'foreign' | 'denied' | 'failed'

export class ZookeeperFailure extends Error {
  readonly kind: FailureKind

  constructor(kind: FailureKind, message: string) {
    super(message)
    this.kind = kind
  }
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

const lengthPrefixed = (...parts: readonly Buffer[]): Buffer => {
  const bytes = Buffer.concat(parts)
  return Buffer.concat([int(bytes.length), bytes])
}
const text = (value: string): Buffer => lengthPrefixed(Buffer.from(value))
const noWatch = Buffer.alloc(1)
const openToAll = Buffer.concat([int(1), int(allPermissions), text('world'), text('anyone')])

/**
 * A connection to one ZooKeeper server, for one request at a time. It has no watches and never
 * reconnects. Every method can throw ZookeeperFailure, after which the session is unusable.
 */
export class ZookeeperSession {
  readonly #socket: Socket
  #received = Buffer.alloc(0)
  #waiting: PromiseWithResolvers<Buffer> | null = null
  #failure: ZookeeperFailure | null = null
  #isConnected = false
  #lastId = 0

  static async open(server: HostPort): Promise<ZookeeperSession> {
    const session = new ZookeeperSession(server)
    const [lastSeen, sessionId, password] = [Buffer.alloc(8), Buffer.alloc(8), Buffer.alloc(16)]
    const hello = [int(0), lastSeen, int(sessionTimeoutMs), sessionId, lengthPrefixed(password)]
    const reply = await session.#exchange(lengthPrefixed(...hello, Buffer.alloc(1)))
    if (reply.readInt32BE(0) !== 0 || reply.readInt32BE(4) <= 0) throw session.#notZookeeper()
    return session
  }

  private constructor({ host, port }: HostPort) {
    this.#socket = createConnection({ host, port, noDelay: true })
      .on('connect', () => (this.#isConnected = true))
      .on('data', (chunk: Buffer) => this.#receive(chunk))
      .on('error', ({ code, message }: NodeJS.ErrnoException) =>
        this.#fail(this.#isConnected ? 'closed' : 'unreachable', code ?? message),
      )
      .on('close', () => this.#fail('closed', 'the server closed the connection'))
  }

  /** Returns null if the znode does not exist. */
  async read(path: string): Promise<{ readonly data: string; readonly version: number } | null> {
    const body = await this.#request(operations.getData, path, [noWatch], [codes.noNode])
    if (body === null) return null
    const end = 4 + Math.max(0, this.#intAt(body, 0))
    return { data: body.toString('utf8', 4, end), version: this.#intAt(body, end + versionInStat) }
  }

  async countChildren(path: string): Promise<number> {
    const absent = [codes.noNode, codes.noAuth]
    const body = await this.#request(operations.getChildren, path, [noWatch], absent)
    return body === null ? 0 : this.#intAt(body, 0)
  }

  /** Creates a znode and any missing parents. Returns false if it already exists. */
  async create(path: string, data: string): Promise<boolean> {
    const parent = path.slice(0, path.lastIndexOf('/'))
    if (parent !== '' && (await this.read(parent)) === null) await this.create(parent, '')
    const fields = [text(data), openToAll, int(0)]
    return (await this.#request(operations.create, path, fields, [codes.nodeExists])) !== null
  }

  /** Returns false if the znode no longer has this version. */
  async replace(path: string, data: string, version: number): Promise<boolean> {
    const [fields, changed] = [
      [text(data), int(version)],
      [codes.badVersion, codes.noNode],
    ]
    return (await this.#request(operations.setData, path, fields, changed)) !== null
  }

  close(): void {
    if (this.#failure !== null) return
    this.#failure = new ZookeeperFailure('closed', 'the session is closed')
    this.#socket.end(lengthPrefixed(int(++this.#lastId), int(operations.close)))
    this.#socket.setTimeout(responseTimeoutMs, () => this.#socket.destroy()).unref()
  }

  /** Returns the body of the reply, or null for one of the `expected` errors. */
  async #request(
    operation: number,
    path: string,
    fields: readonly Buffer[],
    expected: readonly number[],
  ): Promise<Buffer | null> {
    const id = ++this.#lastId
    const reply = await this.#exchange(
      lengthPrefixed(int(id), int(operation), text(path), ...fields),
    )
    if (reply.readInt32BE(0) !== id) throw this.#notZookeeper()
    const code = reply.readInt32BE(replyHeaderBytes - 4)
    if (code === codes.none) return reply.subarray(replyHeaderBytes)
    if (expected.includes(code)) return null
    throw denialCodes.includes(code)
      ? this.#fail('denied', `access to ${path} requires authentication, error ${code}`)
      : this.#fail('failed', `the request for ${path} failed with error ${code}`)
  }

  async #exchange(request: Buffer): Promise<Buffer> {
    if (this.#failure !== null) throw this.#failure
    this.#waiting = Promise.withResolvers()
    this.#socket.write(request)
    const onTimeout = (): void =>
      void this.#fail(
        this.#isConnected ? 'timeout' : 'unreachable',
        `no response within ${responseTimeoutMs} ms`,
      )
    const timer = setTimeout(onTimeout, responseTimeoutMs)
    return this.#waiting.promise.finally(() => clearTimeout(timer))
  }

  #receive(chunk: Buffer): void {
    if (this.#failure !== null) return
    this.#received = Buffer.concat([this.#received, chunk])
    if (this.#received.length < 4) return
    const size = this.#received.readInt32BE(0)
    if (size < replyHeaderBytes || size > replyBytesMax || this.#waiting === null) {
      this.#notZookeeper()
    } else if (this.#received.length >= 4 + size) {
      this.#waiting.resolve(this.#received.subarray(4, 4 + size))
      this.#waiting = null
      this.#received = Buffer.alloc(0)
    }
  }

  #intAt(body: Buffer, offset: number): number {
    if (offset + 4 > body.length) throw this.#notZookeeper()
    return body.readInt32BE(offset)
  }

  #notZookeeper(): ZookeeperFailure {
    return this.#fail('foreign', 'the response is not from a ZooKeeper server')
  }

  #fail(kind: FailureKind, message: string): ZookeeperFailure {
    this.#failure ??= new ZookeeperFailure(kind, message)
    this.#waiting?.reject(this.#failure)
    this.#waiting = null
    this.#socket.destroy()
    return this.#failure
  }
}
