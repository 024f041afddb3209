/** Decides whether resource use is flat after warm-up. */
import { must } from '@trimaran/common'
import type { Check } from './report.ts'

export interface Sample {
  readonly elapsedMs: number
  /** The last word of each name is the kind of resource. */
  readonly values: Readonly<Record<string, number>>
}

export interface Trend {
  readonly name: string
  readonly early: number
  readonly late: number
  readonly lateMax: number
  readonly isWithinLimit: boolean
}

const kib = 1024
const mib = 1024 * kib
/** These do not depend on the duration, so a longer run detects a slower leak. */
const growthMaxByKind: Readonly<Record<string, number>> = {
  heap: 384 * kib,
  buffers: mib,
  rss: 8 * mib,
  descriptors: 10,
  bytes: 256 * kib,
  files: 30,
}
/**
 * These are meant to grow for much of a run. The journal fills up to its size limit, and each
 * failover quarantines a few uncommitted records for a week. The quorum's LevelDB reclaims space
 * only after 4 MiB of writes, and the inventory of each of the two log directories after 1 MiB.
 */
const valueMaxByKind: Readonly<Record<string, number>> = {
  journal: 64 * mib,
  inventory: 2 * mib + 64 * kib,
  quorum: 6 * mib,
  strays: 256 * kib,
}
const windowSamplesMin = 5

/** A leak raises the troughs of a series. Work in progress and pauses raise only its peaks. */
function lowerQuartile(samples: readonly Sample[], name: string): number {
  const values = samples.flatMap(sample => sample.values[name] ?? []).toSorted((a, b) => a - b)
  return values.length < windowSamplesMin ? NaN : (values[Math.floor(values.length / 4)] ?? NaN)
}

/**
 * Discards the first half of the run as warm-up, and compares the first and last thirds of the
 * rest. A series with too few samples in either window fails.
 */
export function analyzeTrends(samples: readonly Sample[]): Trend[] {
  const durationMs = must(samples.at(-1), 'a sample').elapsedMs
  const between = (from: number, to: number): Sample[] =>
    samples.filter(
      ({ elapsedMs }) => elapsedMs >= from * durationMs && elapsedMs <= to * durationMs,
    )
  return [...new Set(samples.flatMap(({ values }) => Object.keys(values)))].map(name => {
    const kind = name.slice(name.lastIndexOf(' ') + 1)
    const early = lowerQuartile(between(3 / 6, 4 / 6), name)
    const late = lowerQuartile(between(5 / 6, 1), name)
    const lateMax =
      valueMaxByKind[kind] ?? early + must(growthMaxByKind[kind], `a growth limit for ${name}`)
    return { name, early, late, lateMax, isWithinLimit: late <= lateMax }
  })
}

export const toCheck = ({ name, early, late, lateMax, isWithinLimit }: Trend): Check => [
  isWithinLimit,
  Number.isNaN(early + late)
    ? `${name}: too few samples`
    : `${name}: ${early} to ${late}, growth ${late - early}, allowed ${lateMax - early}`,
]
