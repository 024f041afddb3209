/**
 * Prometheus metrics for the lag of mirrors. They come from the observations that the copier stores
 * on the target, so they keep aging when the copier is dead.
 */
import { scanInSteps, type Steps } from '@trimaran/common'
import { labelText, SeriesLimit, type WriteText } from '@trimaran/common/metrics'
import {
  ItemSeries,
  type PerItemGauge,
  writePerItemGauges,
} from '@trimaran/common/metrics/item-series'
import type { GroupCoordinator } from '@trimaran/coordinator'
import { consumerOffsetsTopic, type Image, type TopicImage } from '@trimaran/metadata'
import { unfinishedCommand } from '@trimaran/metadata/mirror-cutover'
import {
  decodeObservation,
  type MirrorObservation,
  noObservation,
  observationAgeMs,
  observationGroupId,
  observedLag,
} from '@trimaran/metadata/mirror-observation'
import { errorCodes } from '@trimaran/protocol'

interface Sources {
  readonly image: Pick<Image, 'topicsByName'>
  readonly groups: Pick<GroupCoordinator, 'fetchOffsets'>
}

interface PartitionRow {
  readonly topic: string
  readonly partition: number
  readonly observation: MirrorObservation
}

/** The worst values of a topic's partitions, or of all topics if `topic` is null. */
interface TopicRow {
  readonly topic: string | null
  lagAgeMs: number
  groupOffsetsAgeMs: number
  stoppedCount: number
}

const partitionFamilies: readonly PerItemGauge<PartitionRow>[] = [
  {
    name: 'trimaran_mirror_lag_offsets',
    help: 'Last known lag of a mirror behind its source, in offsets',
    value: each => observedLag(each.observation) ?? undefined,
  },
  {
    name: 'trimaran_mirror_source_end_offset',
    help: 'Last known high watermark of the source',
    value: each => each.observation.sourceEndOffset ?? undefined,
  },
  {
    name: 'trimaran_mirror_copied_offset',
    help: 'Offset up to which the source had been copied when its high watermark was read',
    value: each => each.observation.copiedOffset ?? undefined,
  },
]

const topicFamilies: readonly PerItemGauge<TopicRow>[] = [
  {
    name: 'trimaran_mirror_lag_age_seconds',
    help: 'Age of the oldest last known lag',
    value: each => each.lagAgeMs / 1000,
  },
  {
    name: 'trimaran_mirror_group_offsets_age_seconds',
    help: 'Time since the group offsets were last copied for all partitions',
    value: each => each.groupOffsetsAgeMs / 1000,
  },
  {
    name: 'trimaran_mirror_stopped_partitions',
    help: 'Partitions whose copy has stopped',
    value: each => each.stoppedCount,
  },
]

const topicLabels = ({ topic }: { readonly topic: string | null }): string =>
  topic === null ? '' : labelText({ topic })
const partitionLabels = (each: PartitionRow): string =>
  `${topicLabels(each)},partition="${each.partition}"`
const byTopic = { getKey: (each: PartitionRow) => each.topic, formatLabels: topicLabels }

/** A promotion suspends the copy of group offsets, and has a health rule of its own. */
const needsCopier = ({ mirror }: TopicImage): boolean =>
  mirror?.state === 'preparing' ||
  (mirror?.state === 'mirroring' && unfinishedCommand(mirror) === null)

/** Returns null unless this broker is the active coordinator of the observations. */
function readObservation({ image, groups }: Sources, name: string, partition: number) {
  // There is no coordinator yet if the first copier died at its start, so every broker reports.
  if (!image.topicsByName.has(consumerOffsetsTopic)) return noObservation
  const { errorCode, topics } = groups.fetchOffsets({
    groupId: observationGroupId,
    topics: [{ name, partitions: [partition] }],
    requireStable: false,
  })
  return errorCode === errorCodes.NONE
    ? decodeObservation(topics[0]?.partitions[0]?.metadata)
    : null
}

const newRow = (topic: string | null): TopicRow => ({
  topic,
  lagAgeMs: 0,
  groupOffsetsAgeMs: 0,
  stoppedCount: 0,
})

/** A topic that the source has deleted cannot fall behind, and must not mask a dead copier. */
const isRetired = ({ stop }: MirrorObservation): boolean => stop === 'deleted'

/** An unknown age is infinite, so that an alert also covers a copier that has never reported. */
function addTo(row: TopicRow, observation: MirrorObservation, nowMs: number): void {
  if (observation.stop !== null) row.stoppedCount++
  if (isRetired(observation)) return
  const ageOf = (atMs: number | null): number => observationAgeMs(atMs, nowMs) ?? Infinity
  row.lagAgeMs = Math.max(row.lagAgeMs, ageOf(observation.observedAtMs))
  row.groupOffsetsAgeMs = Math.max(row.groupOffsetsAgeMs, ageOf(observation.groupOffsetsAtMs))
}

/** Only the coordinator of the observations writes anything. `nowMs` is the wall-clock time. */
export function* writeMirrorMetrics(
  write: WriteText,
  sources: Sources,
  topics: readonly TopicImage[],
  nowMs: number,
  limit = new SeriesLimit(),
): Steps {
  const partitions = new ItemSeries(partitionFamilies, partitionLabels, [byTopic], limit)
  const rows: TopicRow[] = []
  const total = newRow(null)
  let isCoordinator = true
  for (const topic of topics) {
    yield
    if (!needsCopier(topic)) continue
    const row = newRow(topic.name)
    rows.push(row)
    yield* scanInSteps(topic.partitions.keys(), partition => {
      const observation = readObservation(sources, topic.name, partition)
      if (observation === null) return void (isCoordinator = false)
      if (!isRetired(observation)) partitions.add({ topic: topic.name, partition, observation })
      for (const each of [row, total]) addTo(each, observation, nowMs)
    })
    // The coordinator can also move during the scan, and incomplete sums would be wrong.
    if (!isCoordinator) return
  }
  yield* partitions.write(write)
  // Ages cannot be summed, as `ItemSeries` would do above its limit.
  const shown = rows.length > limit.max ? [total] : rows
  yield* writePerItemGauges(write, topicFamilies, shown, topicLabels, limit)
}
