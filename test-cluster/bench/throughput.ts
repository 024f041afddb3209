import {
  consumeFor,
  megabytesPerSecond,
  partitionCount,
  producerCount,
  produceTo,
  recordSizes,
  withTopic,
  type RecordSize,
} from './load.ts'
import { rateIsKept, type Figure } from './figures.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { untilWrittenBack } from './page-cache.ts'
import {
  besideNote,
  figureOf,
  inRunningTurns,
  withRunning,
  type RunningCluster,
} from './running.ts'

/**
 * Large records have a row in the first table, and only they are compared with the earlier release.
 */
const usualRounds = { large: 3, small: 1 } as const
const warmUpMs = 2_000
const durationMs = 6_000
const consumeMs = 3_000
const groupMembers = 3

interface Round {
  readonly producedMegabytes: number
  readonly producedRecords: number
  readonly consumedMegabytes: number
  readonly groupMegabytes: number
  readonly groupFormedMs: number
}

/** Measures the rate of producers, of one consumer and of a group. */
export const throughput: Measurement = {
  name: 'throughput',
  title: 'produce, consume by one and by a group of three; 1 KiB and 100 B records, RF 3, acks=all',
  areRunning: true,
  async measure(context) {
    const figures = await withRunning(
      context,
      async clusters => {
        const all: Figure[] = []
        for (const size of recordSizes) all.push(...(await measureSize(context, clusters, size)))
        return all
      },
      { hasRelease: true },
    )
    const batches = recordSizes
      .map(({ label, batchBytes }) => `${batchBytes / 1024} KiB of ${label}`)
      .join(', ')
    return {
      figures,
      settings:
        `The single-threaded generator of \`trimaran perf\` runs ${producerCount} idempotent ` +
        `producers with five requests in flight per broker (${partitionCount} partitions, RF 3, ` +
        `min.insync.replicas=2, acks=all, default flush settings). Batches are incompressible ` +
        `(${batches}). A round lasts ${durationMs / 1000} s after ${warmUpMs / 1000} s of ` +
        `warm-up. After disk writeback, one consumer and then groups of ${groupMembers} reread ` +
        `the topic for ${consumeMs / 1000} s. A group's rate counts from its first fetch. The ` +
        `time to form the first group depends on group.initial.rebalance.delay.ms, which ` +
        `\`cluster up\` sets to 0. An MB is 10⁶ bytes of produced values or consumed ` +
        `batches.${besideNote(context)}`,
    }
  },
}

async function measureSize(
  context: BenchContext,
  clusters: readonly RunningCluster[],
  size: RecordSize,
): Promise<Figure[]> {
  const { label } = size
  const group = `records of ${label}`
  const isLarge = size === recordSizes[0]
  const rounds = context.rounds(isLarge ? usualRounds.large : usualRounds.small)
  const measured = clusters.filter(({ side }) => isLarge || side !== 'release')
  const turns = await inRunningTurns(measured, rounds, async (cluster, at) => {
    const round = await measureRound(cluster, size, at)
    context.progress(
      `${label} ${at}/${rounds}${cluster.label}: produce ${round.producedMegabytes.toFixed(0)} MB/s, consume ${round.consumedMegabytes.toFixed(0)}, group of three ${round.groupMegabytes.toFixed(0)} MB/s after ${round.groupFormedMs.toFixed(0)} ms`,
    )
    return round
  })
  const produce = { group, name: 'produce', ratioMust: { atLeast: 1.2 }, releaseMust: rateIsKept }
  return [
    isLarge
      ? figureOf(turns, { ...produce, unit: 'MB/s' }, round => round.producedMegabytes)
      : figureOf(turns, { ...produce, unit: 'records/s' }, round => round.producedRecords),
    figureOf(
      turns,
      {
        group,
        name: 'consume, one consumer',
        ...(isLarge && { headline: 'consume' }),
        unit: 'MB/s',
        ratioMust: { atLeast: 0.8 },
        releaseMust: rateIsKept,
      },
      ({ consumedMegabytes }) => consumedMegabytes,
    ),
    figureOf(
      turns,
      {
        group,
        name: 'consume, group of three',
        unit: 'MB/s',
        ratioMust: { atLeast: 1 },
        releaseMust: rateIsKept,
      },
      ({ groupMegabytes }) => groupMegabytes,
    ),
    figureOf(
      turns,
      { group, name: 'time to form the group', unit: 'ms' },
      ({ groupFormedMs }) => groupFormedMs,
    ),
  ]
}

function measureRound(
  { addresses }: RunningCluster,
  { valueBytes, batchBytes }: RecordSize,
  at: number,
): Promise<Round> {
  const topic = `throughput-${valueBytes}-${at}-${process.pid}`
  return withTopic(addresses, topic, async () => {
    const produced = await produceTo(addresses, topic, {
      recordSizeBytes: valueBytes,
      batchBytes,
      warmUpMs,
      durationMs,
    })
    // Otherwise the faster cluster would be read while more of its writeback is still pending.
    await untilWrittenBack()
    const consumed = await consumeFor(addresses, topic, null, consumeMs)
    const group = await consumeFor(addresses, topic, groupMembers, consumeMs)
    return {
      producedMegabytes: megabytesPerSecond(produced),
      producedRecords: produced.recordsPerSecond,
      consumedMegabytes: megabytesPerSecond(consumed),
      groupMegabytes: megabytesPerSecond(group),
      groupFormedMs: group.groupFormedMs ?? Number.NaN,
    }
  })
}
