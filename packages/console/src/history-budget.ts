/** Fits the history behind the charts into the console's share of `memory.limit.bytes`. */
import type { Scope } from './route.ts'

/** At their full limits, the rates of topics take 17 MB, and the points of consumer lag 12 MB. */
const fullHistoryBytes = 29_000_000
/** The rest of the share is for the samples of the nodes, and for searches and downloads. */
const historyShare = 0.2
/** Even the smallest share has room for the charts of 100 topics. */
const fractionMin = 0.05

/** Returns the fraction of its full limit that each history may use. */
export const historyFraction = ({ memoryBytes = Infinity }: Scope): number =>
  Math.min(1, Math.max(fractionMin, (historyShare * memoryBytes) / fullHistoryBytes))
