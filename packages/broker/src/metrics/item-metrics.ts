import type { SeriesLimit, WriteText } from '@trimaran/common/metrics'
import { scanInSteps, type Steps } from '@trimaran/common'
import { isMigrating, type TopicImage } from '@trimaran/metadata'
import type { Broker } from '../broker.ts'
import { endOffsetReader, type RemoteEndOffsets } from './group-end-offsets.ts'
import { writeGroupMetrics } from './group-series.ts'
import { writeInventoryMetrics, writeMirrorMetrics } from '../mirror.lazy.ts'
import { writePartitionMetrics } from './partition-series.ts'
import { writeQuotaMetrics } from '../quotas/quota-series.ts'

interface Scrape {
  /** The wall-clock time. */
  readonly nowMs: number
  readonly limit: SeriesLimit
  /** Null omits the groups, because another broker may coordinate them by now. */
  readonly groupEnds: RemoteEndOffsets | null
}

/** A node without mirrors does not load their code. */
function* writeMirrors(
  write: WriteText,
  { image, groups }: Broker,
  { nowMs, limit }: Scrape,
): Steps {
  const mirrors: TopicImage[] = []
  yield* scanInSteps(image.topicsById.values(), each => isMigrating(each) && mirrors.push(each))
  if (mirrors.length === 0) return
  yield* writeMirrorMetrics(write, { image, groups }, mirrors, nowMs, limit)
  yield* writeInventoryMetrics(write, groups, mirrors, nowMs, limit)
}

/** Writes the per-partition, per-group, per-mirror and per-client quota metrics. */
export function* writeItemMetrics(write: WriteText, broker: Broker, scrape: Scrape): Steps {
  const { replicas } = broker
  const { limit, groupEnds } = scrape
  yield* writePartitionMetrics(write, broker.partitions(), limit)
  const groups = groupEnds === null ? [] : broker.groups.committed()
  yield* writeGroupMetrics(write, groups, endOffsetReader(broker, groupEnds ?? new Map()), limit)
  yield* writeMirrors(write, broker, scrape)
  if (replicas.tiering) yield* replicas.tiering.reporter.writeMetrics(write, limit)
  yield* writeQuotaMetrics(write, broker.quotas, limit)
}
