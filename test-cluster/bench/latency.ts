import { runEndToEnd, type EndToEndReport } from 'trimaran/perf'
import type { Figure } from './figures.ts'
import { bootstrapOf, partitionCount, withTopic } from './load.ts'
import type { Measurement } from './measurement.ts'
import { besideNote, figureOf, inRunningTurns, withRunning, type FigureRow } from './running.ts'

const usualRounds = { headline: 3, other: 1 } as const
const rates = [100, 1_000, 10_000] as const
const headlineRate = 1_000
const valueBytes = 200
const warmUpMs = 1_000
const durationMs = 5_000

/** Measures record latency at rates that do not saturate the machine. */
export const latency: Measurement = {
  name: 'latency',
  title: 'acknowledgement and end-to-end latency at 100, 1,000 and 10,000 records/s',
  areRunning: true,
  async measure(context) {
    const figures = await withRunning(context, async clusters => {
      const all: Figure[] = []
      for (const rate of rates) {
        const rounds = context.rounds(
          rate === headlineRate ? usualRounds.headline : usualRounds.other,
        )
        const turns = await inRunningTurns(clusters, rounds, async ({ addresses, label }, at) => {
          const topic = `latency-${rate}-${at}-${process.pid}`
          const report = await withTopic(addresses, topic, () =>
            runEndToEnd({
              bootstrapServers: bootstrapOf(addresses),
              topic,
              throughput: rate,
              recordSizeBytes: valueBytes,
              warmUpMs,
              durationMs,
            }),
          )
          context.progress(`${rate}/s ${at}/${rounds}${label}: ${told(report)}`)
          return report
        })
        for (const what of ['acknowledged', 'endToEnd'] as const) {
          for (const percentile of ['p50', 'p99'] as const) {
            all.push(
              figureOf(turns, rowOf(rate, what, percentile), report =>
                millis(report, what, percentile),
              ),
            )
          }
        }
      }
      return all
    })
    return {
      figures,
      settings:
        `One idempotent producer sends ${valueBytes} B records at a fixed rate to ` +
        `${partitionCount} partitions (linger 0, acks=all), and one consumer reads them. ` +
        `Latency counts from each record's scheduled send time. A round lasts ` +
        `${durationMs / 1000} s after ${warmUpMs / 1000} s of warm-up.${besideNote(context)}`,
    }
  },
}

type Which = 'acknowledged' | 'endToEnd'

function rowOf(rate: number, what: Which, percentile: 'p50' | 'p99'): FigureRow {
  const isHeadline = rate === headlineRate && what === 'acknowledged'
  return {
    group: what === 'acknowledged' ? 'produce latency' : 'end-to-end latency',
    name: `${rate.toLocaleString('en-US')} records/s, ${percentile}`,
    ...(isHeadline && { headline: percentile === 'p50' ? 'latencyP50' : 'latencyP99' }),
    unit: 'ms',
    ratioMust: { below: 0.5 },
  }
}

const millis = (report: EndToEndReport, what: Which, percentile: 'p50' | 'p99'): number =>
  percentile === 'p50' ? report[what].p50Ms : report[what].p99Ms

const told = (report: EndToEndReport): string =>
  (['acknowledged', 'endToEnd'] as const)
    .map(
      what =>
        `${what} p50 ${millis(report, what, 'p50').toFixed(1)} p99 ${millis(report, what, 'p99').toFixed(1)} ms`,
    )
    .join(', ')
