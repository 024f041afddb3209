import { regionBytesMin } from '@trimaran/log'
import { FileFetch } from '../file-fetch.ts'
import type { StalledDirs } from '../disks/stalled-dirs.ts'
import type { FetchPartition, FetchRequest, Requester } from '../types.ts'
import { type FindDiskRead, totalBytesMaxOf, usesVerificationWindow } from './response-loader.ts'

/** With more busy consumers, a broker has no idle time to use. */
const consumersMax = 2
/** Keeps the checksum thread busy while the event loop handles a result. */
const concurrentReads = 2

/**
 * Prepares the file regions of a consumer's next response while it processes the current one. A
 * segment's own readahead cannot do that, because the next response has other partitions.
 */
export class RegionReadahead {
  readonly #findDiskRead: FindDiskRead
  readonly #stalledDirs: StalledDirs | null
  readonly #queues = new Map<Requester, FetchPartition[]>()

  constructor(findDiskRead: FindDiskRead, stalledDirs: StalledDirs | null) {
    this.#findDiskRead = findDiskRead
    this.#stalledDirs = stalledDirs
  }

  cancel(requester: Requester): void {
    this.#queues.get(requester)?.splice(0)
  }

  /** Prepares as many partitions of `queue` as fit into a response to `request`. */
  async run(requester: Requester, request: FetchRequest, queue: FetchPartition[]): Promise<void> {
    // Without the window, the next fetch would verify the regions a second time.
    if (!usesVerificationWindow(request)) return
    if (this.#queues.size >= consumersMax || this.#queues.has(requester)) return
    let leftBytes = totalBytesMaxOf(request)
    const prepare = async (): Promise<void> => {
      while (queue.length > 0 && leftBytes > 0 && !requester.closed) {
        const read = this.#findDiskRead(queue.shift() as FetchPartition, request)
        if (read === null || read.maxBytes < regionBytesMin) continue
        const { log, offset, endOffset, maxBytes } = read
        leftBytes -= maxBytes
        const limits = {
          maxBytes,
          endOffset,
          minOneBatch: false,
          reader: request.isolation,
          isReadahead: true,
          usesVerificationWindow: true,
          leavesChecksumsToClient: read.leavesChecksumsToClient,
        }
        const { loaded } = new FileFetch(log, offset, limits, true)
        await (this.#stalledDirs?.awaitRead(log, loaded) ?? loaded)
      }
    }
    this.#queues.set(requester, queue)
    try {
      await Promise.all(Array.from({ length: concurrentReads }, prepare))
    } finally {
      this.#queues.delete(requester)
    }
  }
}
