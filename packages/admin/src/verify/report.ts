/** The result of `trimaran verify`. The field names are those of its `--json` output. */
import type { NodeId, Offset } from '@trimaran/common'

/** `toOffset` is exclusive. */
export interface OffsetRange {
  readonly fromOffset: Offset
  readonly toOffset: Offset
}

export type UncheckedReason =
  | 'unreachable'
  | 'unsupported'
  | 'offline'
  | 'diskStalled'
  | 'damaged'
  | 'outOfSync'
  | 'failed'

export interface ReplicaReport {
  readonly nodeId: NodeId
  checkedBytes: number
  readonly badRanges: (OffsetRange & { readonly message: string })[]
  readonly badFiles: { readonly path: string; readonly isRepaired: boolean }[]
  /** Why the replica cannot be confirmed as intact and complete. */
  unchecked: { readonly reason: UncheckedReason; readonly message: string } | null
}

export type Comparison =
  | ({ readonly result: 'equal' } & OffsetRange)
  /** `skipped` means that fewer than two replicas were intact and in sync. */
  | { readonly result: 'compacted' | 'skipped' | 'interrupted' }
  | {
      /** With `gap`, some replicas have no record at the offset, which compaction can explain. */
      readonly result: 'mismatch' | 'gap'
      /** The first offset at which the replicas differ. */
      readonly offset: Offset
      /** The sets of replicas that agree at that offset, largest first. */
      readonly groups: readonly (readonly NodeId[])[]
    }

/** `corrupt` takes precedence over `incomplete`, which means that something was not checked. */
export type VerifyStatus = 'ok' | 'corrupt' | 'incomplete'

export interface PartitionReport {
  readonly topic: string
  readonly partition: number
  readonly status: VerifyStatus
  readonly replicas: readonly ReplicaReport[]
  readonly comparison: Comparison
  /**
   * The remote log or backup, if there is one, as its leader read it. A bad range has the offsets
   * −1 if it is a backup or an empty manifest.
   */
  readonly bucket?: ReplicaReport
}

export interface VerifyReport {
  readonly status: VerifyStatus
  readonly checkedBytes: number
  readonly elapsedMs: number
  /** True if all topics were requested, but the caller may not describe some of them. */
  readonly hasHiddenTopics: boolean
  readonly partitions: readonly PartitionReport[]
  /** Only if all topics were requested, and the cluster uses tiered storage. */
  readonly metadataBackup?: ReplicaReport
}

export function statusOf(replicas: readonly ReplicaReport[], { result }: Comparison): VerifyStatus {
  const hasFindings = replicas.some(each => each.badRanges.length + each.badFiles.length > 0)
  if (hasFindings || result === 'mismatch') return 'corrupt'
  const isChecked = replicas.length > 0 && replicas.every(each => each.unchecked === null)
  return isChecked && result !== 'gap' && result !== 'interrupted' ? 'ok' : 'incomplete'
}
