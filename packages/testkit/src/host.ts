import { Buffer } from 'node:buffer'
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { StartClusterOptions } from './index.ts'
import { framed, FrameReader } from './frames.ts'
import { Loan } from './loan.ts'
import type { LocalCluster } from './local-cluster.ts'
import {
  type HostResponse,
  pack,
  packError,
  type HostRequest,
  testHasEnded,
  unpack,
} from './messages.ts'
import type { ClusterPool } from './pool.ts'
import { Verbs } from './verbs.ts'

const secretBytes = 32

export interface Host {
  /** A `HostLink` connects to this address: `secret@path`. */
  readonly address: string
  close(): void
}

/**
 * Leases a pool's clusters to other processes of the same user that authenticate with the secret.
 */
export async function openHost(pool: ClusterPool): Promise<Host> {
  const secret = randomBytes(secretBytes).toString('hex')
  // mkdtemp creates a directory that only its owner can access.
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

interface Taken {
  readonly cluster: LocalCluster
  readonly loan: Loan
  readonly verbs: Verbs
  isUnused: boolean
}

/**
 * The connection of one test worker, and its leased clusters. They return to the pool when the
 * worker disconnects.
 */
class Caller {
  readonly #socket: Socket
  readonly #pool: ClusterPool
  readonly #reader = new FrameReader()
  readonly #secret: Buffer
  readonly #clusters = new Map<number, Taken>()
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
        // Malformed message or failed authentication.
        socket.destroy()
      }
    })
    socket.on('error', () => {
      // The `close` event follows.
    })
    socket.on('close', () => {
      this.#isGone = true
      for (const id of this.#clusters.keys()) this.#release(id, false)
    })
  }

  /**
   * Handles one buffered message, and returns false if there is none. Before authentication,
   * messages longer than the secret are rejected.
   */
  #hear(): boolean {
    const message = this.#reader.next(this.#isKnown ? undefined : this.#secret.length)
    if (message === null) return false
    if (this.#isKnown) void this.#answer(unpack<HostRequest>(message))
    else {
      this.#isKnown =
        message.length === this.#secret.length && timingSafeEqual(message, this.#secret)
      if (!this.#isKnown) throw new Error('invalid host secret')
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
    if (verb === 'take') return this.#take(args[0] as StartClusterOptions)
    if (verb === 'release') return this.#release(id, args[0] === true)
    const taken = this.#clusters.get(id)
    if (taken === undefined) throw testHasEnded(verb)
    if (verb === 'unfinished') return taken.loan.unfinished
    taken.isUnused = false
    if (verb === 'begin') return taken.cluster.endWaitsIn(args[0] as number)
    return taken.verbs.execute(verb, args)
  }

  async #take(options: StartClusterOptions): Promise<object> {
    const cluster = await this.#pool.acquire(options)
    const id = ++this.#lastCluster
    const loan = new Loan(cluster)
    this.#clusters.set(id, { cluster, loan, verbs: new Verbs(loan.cluster), isUnused: true })
    if (this.#isGone) this.#release(id, false)
    const { clusterId } = cluster
    return { id, clusterId }
  }

  #release(id: number, hasFailed: boolean): void {
    const taken = this.#clusters.get(id)
    this.#clusters.delete(id)
    if (taken === undefined) return
    const { cluster, loan, isUnused } = taken
    this.#pool.release(cluster, { isUnused, hasFailed: hasFailed && !isUnused, calls: loan.end() })
  }
}
