import { Buffer } from 'node:buffer'
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { StartClusterOptions } from '../index.ts'
import { framed, FrameReader } from './frames.ts'
import type { LocalCluster } from './local-cluster.ts'
import { type HostResponse, pack, packError, type HostRequest, unpack } from './messages.ts'
import type { ClusterPool } from './pool.ts'
import { Verbs } from './verbs.ts'

const secretBytes = 32

export interface Host {
  /** A `HostLink` connects to this address: `secret@path`. */
  readonly address: string
  close(): void
}

/** Lends the clusters of a pool to other processes of this user that know the secret. */
export async function openHost(pool: ClusterPool): Promise<Host> {
  const secret = randomBytes(secretBytes).toString('hex')
  // Other users cannot enter a directory of mkdtemp.
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-test-'))
  const isWindows = process.platform === 'win32'
  const path = isWindows ? `\\\\.\\pipe\\${secret.slice(0, 16)}` : join(directory, 'host')
  const server = createServer(socket => new Caller(socket, secret, pool))
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(path, resolve)
  })
  return {
    address: `${secret}@${path}`,
    close: () => {
      server.close()
      rmSync(directory, { recursive: true, force: true })
    },
  }
}

/** A worker of the test runner, and the clusters that it has taken. They go back to the pool when it dies. */
class Caller {
  readonly #socket: Socket
  readonly #pool: ClusterPool
  readonly #reader = new FrameReader()
  readonly #secret: Buffer
  readonly #clusters = new Map<number, { readonly cluster: LocalCluster; readonly verbs: Verbs }>()
  #lastCluster = 0
  #isKnown = false
  #isGone = false

  constructor(socket: Socket, secret: string, pool: ClusterPool) {
    this.#socket = socket
    this.#pool = pool
    this.#secret = Buffer.from(secret)
    socket.on('data', chunk => {
      this.#reader.push(chunk as Buffer)
      try {
        while (this.#hear());
      } catch {
        // These bytes are no message of a `HostLink`.
        socket.destroy()
      }
    })
    socket.on('error', () => {
      // The event `close` follows.
    })
    socket.on('close', () => {
      this.#isGone = true
      for (const id of this.#clusters.keys()) this.#release(id)
    })
  }

  /** Returns true if there was a message. Until the caller has sent the secret, no longer message is accepted. */
  #hear(): boolean {
    const message = this.#reader.next(this.#isKnown ? undefined : this.#secret.length)
    if (message === null) return false
    if (this.#isKnown) void this.#answer(unpack<HostRequest>(message))
    else {
      this.#isKnown =
        message.length === this.#secret.length && timingSafeEqual(message, this.#secret)
      if (!this.#isKnown) throw new Error('the secret is wrong')
    }
    return true
  }

  async #answer({ id, cluster, verb, args }: HostRequest): Promise<void> {
    let response: Buffer
    try {
      response = pack({ id, value: await this.#execute(cluster, verb, args) })
    } catch (error) {
      response = pack({ id, error: packError(error) } satisfies HostResponse)
    }
    if (this.#isGone) return
    this.#socket.cork()
    for (const part of framed(response)) this.#socket.write(part)
    this.#socket.uncork()
  }

  async #execute(id: number, verb: string, args: readonly unknown[]): Promise<unknown> {
    if (verb === 'take') return this.#take(args[0] as StartClusterOptions, args[1] as number)
    if (verb === 'release') return this.#release(id)
    const taken = this.#clusters.get(id)
    if (taken === undefined)
      throw new TypeError(`${verb}: the test has ended, and its cluster was given back`)
    return taken.verbs.execute(verb, args)
  }

  async #take(options: StartClusterOptions, waitMs: number): Promise<object> {
    const startedMs = performance.now()
    const cluster = await this.#pool.acquire(options)
    const id = ++this.#lastCluster
    this.#clusters.set(id, { cluster, verbs: new Verbs(cluster) })
    cluster.endWaitsIn(waitMs - (performance.now() - startedMs))
    if (this.#isGone) this.#release(id)
    const { clusterId } = cluster
    return { id, clusterId }
  }

  #release(id: number): void {
    const taken = this.#clusters.get(id)
    this.#clusters.delete(id)
    if (taken !== undefined) this.#pool.release(taken.cluster)
  }
}
