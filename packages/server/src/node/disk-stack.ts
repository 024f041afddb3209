import type { Clock, Disk, LogEvent, Tell } from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import type { DiskReport } from '@trimaran/metadata'
import { DiskWatch } from '../write-behind/disk-watch.ts'
import { WriteBehindDisk } from '../write-behind/write-behind-disk.ts'
import { type Ballast, DiskSpace } from './disk-space.ts'
import { type FormerDisk, servingDiskOf } from './former-disk.ts'
import { GuardedDisk } from './guarded-disk.ts'
import { PatientDisk } from './patient-disk.ts'

/** Returns the disk that a node's parts get, its room, and the layer that queues changes, if the given disk needs one. */
export function stackDisk(
  given: Disk | FormerDisk,
  options: {
    readonly root: string
    readonly failed: (error: unknown) => void
    readonly openFileCountMax: number | undefined
    readonly clock: Clock
    readonly logEvent: LogEvent
    readonly tell: Tell
    readonly metrics: MetricsRegistry
    readonly nodeId: number
    readonly reserveBytes: number
    readonly ballast: Ballast | undefined
  },
): {
  readonly guarded: GuardedDisk
  readonly writeBehind: WriteBehindDisk | null
  readonly space: DiskSpace
  readonly diskReport: () => DiskReport | null
} {
  let watch: DiskWatch | null = null
  const space: DiskSpace = new DiskSpace({ ...options, volume: () => serving.volume() })
  const serving = servingDiskOf(
    given,
    disk =>
      new WriteBehindDisk({
        ...options,
        disk: new PatientDisk(disk, space),
        watch: (watch = new DiskWatch(options)),
      }),
  )
  const writeBehind = serving instanceof WriteBehindDisk ? serving : null
  const appended = (sizeBytes: number): void => {
    if (writeBehind === null) space.written(sizeBytes)
    space.queued(sizeBytes)
  }
  const guarded = new GuardedDisk(serving, options.failed, appended)
  return { guarded, writeBehind, space, diskReport: () => space.report(watch?.slowWaitMs ?? null) }
}
