/**
 * A wide produce appends to many partitions. Each append costs a write on every replica, and may
 * have to open or create a file. The queues for that work are FIFO, so a wide produce enters them
 * in chunks, and another client's append waits for one or two chunks instead of the whole request.
 */
import { type Clock, isWide } from '@trimaran/common'
import type { Services } from '../services.ts'
import { WriteWindow } from '../wide-produce.lazy.ts'

/** About a millisecond of work, which amortizes the cost of a group write or a replica fetch. */
const chunkSizeMax = 64
/**
 * The longest wait for one write or commit, after which the request waits for no more of them. With
 * several log directories, a hung one must not delay the others. With one, a short limit would only
 * end the window on an overloaded node, where other clients need it most.
 */
const writeWaitMaxMs = { severalDirectories: 500, oneDirectory: 5_000 }
/** Covers a producer that writes once per second. */
const contentionMs = 2_000

/** The appends per chunk. A simulated clock lowers it, so that small requests have several. */
export const chunkSizeOf = (clock: Clock): number =>
  Math.min(chunkSizeMax, clock.sliceSteps?.() ?? Infinity)

/**
 * Tracks whether wide produces have to share the node. Small chunks and short time slices keep
 * concurrent requests from sharing writes, which costs a single node a third of its throughput.
 */
export class WideProduces {
  readonly #context: Services<'clock' | 'jbod' | 'table'>
  readonly #wideClients = new WeakSet<object>()
  #lastSmallClient: object | undefined
  #lastSmallMs = -Infinity
  lastCommitTimeoutMs = -Infinity

  constructor(context: Services<'clock' | 'jbod' | 'table'>) {
    this.#context = context
  }

  get chunkSize(): number {
    return chunkSizeOf(this.#context.clock)
  }

  /** In a cluster, small writes on other brokers may wait for this one as their follower. */
  get isContended(): boolean {
    const { clock, table } = this.#context
    return table.image.brokers.size > 1 || clock.monotonicMs() - this.#lastSmallMs < contentionMs
  }

  /** Records a produce, and returns its window if it is wide. A coordinator's has no client. */
  begin(
    partitionCount: number,
    timeoutMs: number,
    client: object | undefined,
    nowMs: number,
  ): WriteWindow | null {
    const { clock, jbod } = this.#context
    if (client !== undefined && isWide(clock, partitionCount)) {
      // The requests of a wide producer vary in size, and must not count as its own competition.
      this.#wideClients.add(client)
      if (this.#lastSmallClient === client) this.#lastSmallMs = -Infinity
      const { severalDirectories, oneDirectory } = writeWaitMaxMs
      return new WriteWindow(clock, this, jbod ? severalDirectories : oneDirectory, timeoutMs)
    }
    if (client === undefined || !this.#wideClients.has(client)) {
      this.#lastSmallClient = client
      this.#lastSmallMs = nowMs
    }
    return null
  }
}
