/**
 * What `mirror run` last saw of each source partition. It is stored on the target, so that nodes
 * can report the lag, and so that the figures outlive the source.
 */
import { mirrorGroupId } from './mirror.ts'

/**
 * Holds one observation per partition, in the metadata of a committed offset. It is separate from
 * the checkpoints, because a periodic write to those would conflict with every other copier.
 * Coordinators hide it like the checkpoints, because its name starts with theirs.
 */
export const observationGroupId = `${mirrorGroupId}_observations`

/** Times are from the wall clock of the machine that runs the copier. Null means unknown. */
export interface MirrorObservation {
  /** The source's high watermark at `observedAtMs`. */
  readonly sourceEndOffset: number | null
  /** Every committed source record below this offset was on the target at `observedAtMs`. */
  readonly copiedOffset: number | null
  /** Advances every few seconds while the copier can reach both leaders, even without records. */
  readonly observedAtMs: number | null
  /** The target has every group's offset for this partition as of this time. */
  readonly groupOffsetsAtMs: number | null
  /** The target has the schemas as of this time. */
  readonly schemasAtMs: number | null
  /** The kind of stop, such as `truncated`, or null if the partition was not stopped. */
  readonly stop: string | null
}

/** Release 0.6.0 stored no observations. */
export const noObservation: MirrorObservation = {
  sourceEndOffset: null,
  copiedOffset: null,
  observedAtMs: null,
  groupOffsetsAtMs: null,
  schemasAtMs: null,
  stop: null,
}

export const encodeObservation = (observation: MirrorObservation): string =>
  JSON.stringify(observation, (_key, value: unknown) => value ?? undefined)

const numberOrNull = (value: unknown): number | null =>
  Number.isSafeInteger(value) ? (value as number) : null

/** Never throws. Anything that is missing or unreadable is unknown. */
export function decodeObservation(metadata: string | undefined): MirrorObservation {
  let fields: Partial<Record<keyof MirrorObservation, unknown>>
  try {
    fields = { ...(JSON.parse(metadata || '{}') as object) }
  } catch {
    return noObservation
  }
  return {
    sourceEndOffset: numberOrNull(fields.sourceEndOffset),
    copiedOffset: numberOrNull(fields.copiedOffset),
    observedAtMs: numberOrNull(fields.observedAtMs),
    groupOffsetsAtMs: numberOrNull(fields.groupOffsetsAtMs),
    schemasAtMs: numberOrNull(fields.schemasAtMs),
    stop: typeof fields.stop === 'string' ? fields.stop : null,
  }
}

/** The lag in offsets, which include transaction markers and aborted records. */
export const observedLag = ({
  sourceEndOffset,
  copiedOffset,
}: Pick<MirrorObservation, 'sourceEndOffset' | 'copiedOffset'>): number | null =>
  sourceEndOffset === null || copiedOffset === null
    ? null
    : Math.max(0, sourceEndOffset - copiedOffset)

/** Undefined if the time is unknown. The copier's clock may be ahead of the reader's. */
export const observationAgeMs = (atMs: number | null, nowMs: number): number | undefined =>
  atMs === null ? undefined : Math.max(0, nowMs - atMs)
