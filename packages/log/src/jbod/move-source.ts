import { ClusterError, type Offset } from '@trimaran/common'
import type { LogDirectory } from '../directory/log-directory.ts'
import { describeForSalvage } from '../directory/losses.ts'
import type { EpochStart } from '../leader-epochs.ts'
import type { LogState } from '../log-state.ts'
import { PartitionLog } from '../partition-log.ts'
import { Salvage } from '../recovery/salvage.ts'

/**
 * The files that a log left behind when it switched to the target of a move. Until the move is
 * committed, they have every record that the replica has acknowledged.
 */
export class MoveSource {
  readonly #logs: LogDirectory
  readonly #stored: ReturnType<typeof describeForSalvage>
  readonly #epochs: readonly EpochStart[]
  readonly #highWatermark: Offset
  #scan: Salvage | null = null
  #reopened: PartitionLog | null = null
  #isCancelled = false

  /** Call this just before the switch-over. */
  constructor(logs: LogDirectory, log: PartitionLog, state: LogState, highWatermark: Offset) {
    this.#logs = logs
    this.#stored = describeForSalvage(log, state.segments)
    this.#epochs = [...state.epochs.starts]
    this.#highWatermark = highWatermark
  }

  get isReopening(): boolean {
    return this.#scan !== null
  }

  /**
   * Scans the files off the event loop, and calls `onReopened` once their directory has the log
   * again. If they are corrupt or unreadable, they are left to the recovery of the next start.
   */
  async reopen(onReopened: () => void): Promise<void> {
    const { context } = this.#logs
    const { readableState, directory: path } = this.#stored
    const { latestEpoch } = readableState
    this.#scan = new Salvage(context, this.#stored, readableState, latestEpoch, this.#epochs)
    try {
      await context.disk.settled(path)
      if (this.#isCancelled) return
      const open = await this.#scan.run()
      if (this.#isCancelled) return
      const log = (this.#reopened = new PartitionLog(context, this.#stored, open))
      await log.flush()
      if (this.#isCancelled) return
      this.#logs.receiveMovedLog(log, this.#highWatermark)
      this.#reopened = null
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err
      if (this.#isCancelled) return
      this.cancel()
      const hint = 'restart the node to recover the replica'
      return context.logEvent('error', 'cannot reopen the source of a move', { path, err, hint })
    }
    context.logEvent('warn', 'replica returned to the source of its move', { path })
    onReopened()
  }

  /** No file is modified after this call. */
  cancel(): void {
    this.#isCancelled = true
    this.#scan?.cancel()
    this.#reopened?.abandon()
  }
}
