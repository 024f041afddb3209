/**
 * The server side of the host process, which runs the clusters of a test run. Test workers connect
 * to it to lease a cluster and call its methods.
 */
import { Buffer } from 'node:buffer'
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import type { StartClusterOptions } from '../../index.ts'
import { readFrames, writeFrame } from './frames.ts'
import { ClusterGuard } from '../cluster-guard.ts'
import type { LocalCluster } from '../../local-cluster.ts'
import {
  type HostResponse,
  serializeMessage,
  serializeError,
  type HostRequest,
  testEndedError,
  deserializeMessage,
} from './host-protocol.ts'
import type { ClusterPool } from '../pool.ts'
import { Dispatcher } from '../dispatcher.ts'

const secretBytes = 32

export interface ClusterHostServer {
  /** A `HostConnection` connects to this address: `secret@path`. */
  readonly address: string
  close(): void
}

/**
 * Leases a pool's clusters to other processes of the same user that authenticate with the secret.
 */
export async function openHost(pool: ClusterPool): Promise<ClusterHostServer> {
  const secret = randomBytes(secretBytes).toString('hex')
  // mkdtemp creates a directory that only its owner can access.
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-test-'))
  const isWindows = process.platform === 'win32'
  const path = isWindows ? `\\\\.\\pipe\\${secret.slice(0, 16)}` : join(directory, 'host')
  const server = createServer(socket => new WorkerConnection(socket, secret, pool))
  await once(server.listen(path), 'listening')
  return {
    address: `${secret}@${path}`,
    close: () => {
      server.close()
      removePathSync(directory, { recursive: true, force: true })
    },
  }
}

interface LeasedCluster {
  readonly cluster: LocalCluster
  readonly guard: ClusterGuard
  readonly methods: Dispatcher
  isUnused: boolean
}

/**
 * The connection of one test worker, and its leased clusters. They return to the pool when the
 * worker disconnects.
 */
class WorkerConnection {
  readonly #socket: Socket
  readonly #pool: ClusterPool
  readonly #secret: Buffer
  readonly #clusters = new Map<number, LeasedCluster>()
  #lastCluster = 0
  #isAuthenticated = false
  #isClosed = false

  constructor(socket: Socket, secret: string, pool: ClusterPool) {
    this.#socket = socket
    this.#pool = pool
    this.#secret = Buffer.from(secret)
    const bytesMax = (): number => (this.#isAuthenticated ? Infinity : this.#secret.length)
    readFrames(socket, message => this.#onMessage(message), bytesMax)
    socket.on('error', () => {
      // The `close` event follows.
    })
    socket.on('close', () => {
      this.#isClosed = true
      for (const id of this.#clusters.keys()) this.#release(id, false)
    })
  }

  #onMessage(message: Buffer): void {
    if (this.#isAuthenticated) void this.#respond(deserializeMessage<HostRequest>(message))
    else {
      this.#isAuthenticated =
        message.length === this.#secret.length && timingSafeEqual(message, this.#secret)
      if (!this.#isAuthenticated) throw new Error('invalid host secret')
    }
  }

  async #respond({ id, cluster, method, args }: HostRequest): Promise<void> {
    let response: Buffer
    try {
      response = serializeMessage({ id, value: await this.#execute(cluster, method, args) })
    } catch (error) {
      response = serializeMessage({ id, error: serializeError(error) } satisfies HostResponse)
    }
    if (!this.#isClosed) writeFrame(this.#socket, response)
  }

  async #execute(id: number, method: string, args: readonly unknown[]): Promise<unknown> {
    if (method === 'acquire') return this.#acquire(args[0] as StartClusterOptions)
    if (method === 'release') return this.#release(id, args[0] === true)
    const leased = this.#clusters.get(id)
    if (leased === undefined) throw testEndedError(method)
    if (method === 'pendingCalls') return leased.guard.pendingCallReports
    if (method === 'unfiredFaults') return leased.guard.takeUnfiredFaults()
    leased.isUnused = false
    return leased.methods.execute(method, args)
  }

  async #acquire(options: StartClusterOptions): Promise<object> {
    const cluster = await this.#pool.acquire(options)
    const id = ++this.#lastCluster
    const guard = new ClusterGuard(cluster)
    this.#clusters.set(id, {
      cluster,
      guard,
      methods: new Dispatcher(guard.cluster),
      isUnused: true,
    })
    if (this.#isClosed) this.#release(id, false)
    const { clusterId } = cluster
    return { id, clusterId }
  }

  #release(id: number, hasFailed: boolean): void {
    const leased = this.#clusters.get(id)
    this.#clusters.delete(id)
    if (leased === undefined) return
    const { cluster, guard, isUnused } = leased
    this.#pool.release(cluster, { isUnused, hasFailed: hasFailed && !isUnused, calls: guard.end() })
  }
}
