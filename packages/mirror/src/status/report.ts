/** The result of `trimaran mirror status`. A field is absent if it is unknown or not applicable. */
import type { ClusterClient } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { type MirrorState, needsConfirmation } from '@trimaran/metadata'
import type { PlanIssue } from '@trimaran/metadata/migration/plan-issues'
import { type CutoverCommand, unfinishedCommand } from '@trimaran/metadata/mirror-cutover'
import {
  differenceCount,
  type ItemKind,
  type Section,
  type Sections,
  sectionsOf,
} from '@trimaran/metadata/mirror-inventory'
import { observationAgeMs } from '@trimaran/metadata/mirror-observation'
import { type CutoverDetails, withDetails } from '../cutover/details.ts'
import { inScope, type Item } from '../inventory/items.ts'
import { matchesAny, matchesTopic } from '../plan/selection.ts'
import type { Divergence } from '../standby/divergence.ts'
import { describeMirrors, type Mirror } from '../target-state.ts'

export interface PartitionStatus {
  readonly copiedOffset?: number | undefined
  /** The source's high watermark. */
  readonly sourceEndOffset?: number | undefined
  readonly lag?: number | undefined
  /** Only without the source. What the source accepted within this time is not part of `lag`. */
  readonly lagAgeMs?: number | undefined
  readonly groupOffsetsAgeMs?: number | undefined
  /** The offsets that the source deleted before they were copied, and that the copy skipped. */
  readonly missedOffsets?: number
  readonly stop?: { readonly kind: string; readonly message: string } | null
  /** Why the partition could not be inspected, or how its fence contradicts its state. */
  readonly problem?: string | null | undefined
  /** The source's last stable offset, if the copy is waiting there for a transaction. */
  readonly blockedOffset?: number | undefined
  blockingTransaction?: string
  /** The offsets that the source has gained since the promotion, if a producer wrote any. */
  readonly laterWrites?: number
  /** The gained offsets that could not be inspected, because the source has deleted them. */
  readonly deletedOffsets?: number | null
  /** How the source differs after a promotion with `--source-lost`, or null if it does not. */
  readonly divergence?: Divergence | null
}

export interface TopicStatus extends Pick<Mirror, 'name' | 'state'> {
  readonly step: NonNullable<CutoverDetails['step']> | null
  readonly unfinishedCommand: CutoverCommand | null
  /** Whether `back` holds its lock on the group offsets. */
  readonly isLocked: boolean
  /** The state before a quorum recovery, until it is confirmed. */
  readonly lastKnownState?: MirrorState | undefined
  /** The time of a promotion with `--source-lost`. */
  readonly sourceLostAtMs?: number | undefined
  readonly partitions: readonly (PartitionStatus & { readonly partition: number })[]
}

export interface InventoryRow extends Pick<Section, 'count' | 'problem'> {
  readonly kind: ItemKind
  readonly differenceCount: number
  /** Null if the items have never been compared. */
  readonly ageMs: number | null
}

export interface MirrorStatus {
  /** False if the figures are those that the target has recorded. */
  readonly isSourceChecked: boolean
  readonly topics: readonly TopicStatus[]
  /** The sum of the known lags. Without the source it is absent, because it would be outdated. */
  readonly lag?: number
  readonly remainingMs?: number | null
  /** The comparison of each kind of item. Absent if no topic is being copied. */
  readonly inventory?: readonly InventoryRow[]
  /** What a promotion would leave behind, apart from the lag. */
  readonly differences?: readonly Item[]
  /** The findings of the readiness check. */
  readonly issues?: readonly PlanIssue[]
  /** Only after a promotion with `--source-lost`: the source's topics that are not mirrored. */
  readonly uncopiedTopics?: readonly string[]
  /** Why `inventory` or `uncopiedTopics` is unknown. */
  readonly problem?: string
}

/** Returns the mirrors that match the patterns, or all if there are none. */
export async function findMirrors(target: ClusterClient, patterns: readonly string[]) {
  const all = await describeMirrors(target)
  const missing = patterns.filter(pattern => !all.some(({ name }) => matchesTopic(pattern, name)))
  if (missing.length > 0) throw new CliError(`The target has no mirror of ${missing.join(', ')}.`)
  return all.filter(({ name }) => patterns.length === 0 || matchesAny(patterns, name))
}

export function toTopicStatus(mirror: Mirror, partitions: TopicStatus['partitions']): TopicStatus {
  const { name, state, step = null, offsetsLock, ...details } = withDetails(mirror)
  return {
    name,
    state,
    step,
    unfinishedCommand: unfinishedCommand(mirror),
    isLocked: offsetsLock !== undefined,
    lastKnownState: needsConfirmation(mirror) ? details.lastKnownState : undefined,
    sourceLostAtMs: details.sourceLostAtMs,
    partitions,
  }
}

export function toInventoryStatus(
  sections: Sections,
  items: readonly Item[],
  patterns: readonly string[],
  nowMs: number,
): Pick<MirrorStatus, 'inventory' | 'differences'> {
  const inventory = sectionsOf(sections).map(([kind, each]) => ({
    kind,
    count: each.count,
    differenceCount: differenceCount(each),
    ageMs: observationAgeMs(each.checkedAtMs, nowMs) ?? null,
    problem: each.problem,
  }))
  return { inventory, differences: inScope(items, patterns) }
}
