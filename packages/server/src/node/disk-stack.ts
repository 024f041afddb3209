import type { Clock, Disk, LogEvent } from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import { DiskWatch } from '../write-behind/disk-watch.ts'
import { WriteBehindDisk } from '../write-behind/write-behind-disk.ts'
import { type FormerDisk, servingDiskOf } from './former-disk.ts'
import { GuardedDisk } from './guarded-disk.ts'

/** Returns the disk that a node's parts get, and the layer of it that queues changes, if the given disk needs one. */
export function stackDisk(
  given: Disk | FormerDisk,
  options: {
    readonly root: string
    readonly failed: (error: unknown) => void
    readonly openFileCountMax: number | undefined
    readonly clock: Clock
    readonly logEvent: LogEvent
    readonly metrics: MetricsRegistry
  },
): { readonly guarded: GuardedDisk; readonly writeBehind: WriteBehindDisk | null } {
  const serving = servingDiskOf(
    given,
    disk => new WriteBehindDisk({ ...options, disk, watch: new DiskWatch(options) }),
  )
  return {
    guarded: new GuardedDisk(serving, options.failed),
    writeBehind: serving instanceof WriteBehindDisk ? serving : null,
  }
}
