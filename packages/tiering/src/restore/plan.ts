/**
 * Determines from the bucket alone what a restore would bring back. It writes nothing. A tier is
 * one cluster's key prefix in the bucket; an inherited tier is an earlier one that it still reads
 * after a restore, fork or quorum recovery.
 */
import { type Clock, must, runToCompletion } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import { decodeSnapshotInSteps, type Image } from '@trimaran/metadata'
import type { MetadataBackup } from '../backup/format.ts'
import { runInSlices } from '../backup/steps.ts'
import { readDocument } from '../format/document.ts'
import { type PlannedTopic, planTopics } from './plan-topics.ts'
import { chooseSource, type RestoreSource } from './source.ts'

export { RestoreError } from './source.ts'

export interface PlanOptions {
  readonly tierId?: string | null
  /** Topics to create without their records. */
  readonly excludedTopics?: readonly string[]
  /** Lets other tasks run while the metadata are decoded. */
  readonly clock?: Clock
}

export interface RestorePlan extends RestoreSource {
  /** The backed-up metadata. */
  readonly image: Image
  /** The source tier, preceded by those that it inherited. */
  readonly tierIds: readonly string[]
  readonly topics: readonly PlannedTopic[]
  readonly warnings: readonly string[]
}

export async function readImage(
  store: ObjectStore,
  backup: MetadataBackup,
  clock?: Clock,
): Promise<Image> {
  const bytes = await readDocument(store, 'metadata', backup.snapshotKey)
  const steps = decodeSnapshotInSteps(bytes, backup.metadataOffset)
  return clock === undefined ? runToCompletion(steps) : runInSlices(clock, steps)
}

/** @throws RestoreError, or ObjectStoreError */
export async function planRestore(
  store: ObjectStore,
  options: PlanOptions = {},
): Promise<RestorePlan> {
  const warnings: string[] = []
  const source = await chooseSource(store, options.tierId ?? null, warnings)
  const image = await readImage(store, source.backup, options.clock)
  const { inherited } = must(image.tier, 'a metadata backup must have a tier')
  const tierIds = [...inherited.map(({ id }) => id), source.tierId]
  const excluded = new Set(options.excludedTopics)
  const topics = await planTopics({ ...source, store, image, tierIds, excluded, warnings })
  return { ...source, image, tierIds, topics, warnings }
}
