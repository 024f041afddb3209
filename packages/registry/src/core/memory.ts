/**
 * Divides the registry's share of the node's memory. The shares limit new schemas and caches. What
 * the topic already has is always loaded, so that a lower limit never makes records undecodable.
 */
import { RegistryError } from './errors.ts'
import type { RegistryState } from './state.ts'

export interface MemoryShares {
  /** For the state, of which a reload holds two copies. */
  readonly stateBytes: number
  /** For one parsed schema. A compatibility check holds two. */
  readonly parsedBytes: number
  readonly cacheBytes: number
}

/** Enough for the latest versions of about a thousand typical subjects. */
const cacheBytesMax = 32 << 20

export const memoryShares = (budgetBytes: number): MemoryShares => ({
  stateBytes: budgetBytes / 4,
  parsedBytes: budgetBytes / 4,
  cacheBytes: Math.min(budgetBytes / 16, cacheBytesMax),
})

/** Text takes up to two bytes per character, and a version about 1 KB in the indexes. */
export const stateMemoryBytes = (state: RegistryState): number =>
  2 * state.storedBytes + 1000 * state.versionCount

const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`

export const outOfMemory = (what: string, bytes: number, bytesMax: number, fix: string) =>
  new RegistryError(
    'tooLarge',
    `${what} would need about ${mebibytes(bytes)} of memory, and this node allows ${mebibytes(bytesMax)}. Raise memory.limit.bytes, or ${fix}.`,
  )
