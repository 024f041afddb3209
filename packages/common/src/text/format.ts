/** Formats sizes and lists. The web console bundles this module, so it must not import Node. */

interface SizeStyle {
  readonly units: readonly string[]
  /** Whether a whole number keeps its decimal: `1.0 GB` instead of `1 GB`. */
  readonly keepsTrailingZero: boolean
  /** Whether the unit is chosen after rounding: `1.0 MB` instead of `1000 kB`. */
  readonly roundsFirst: boolean
}

/**
 * Size formats for messages (`prose`), CLI tables (`table`) and the web console (`web`). They
 * cannot be unified, because each has been released, and scripts parse the CLI tables.
 */
const sizeStyles = {
  prose: { units: ['B', 'kB', 'MB', 'GB', 'TB'], keepsTrailingZero: false, roundsFirst: false },
  table: { units: ['B', 'KB', 'MB', 'GB', 'TB'], keepsTrailingZero: true, roundsFirst: false },
  web: { units: ['B', 'kB', 'MB', 'GB', 'TB', 'PB'], keepsTrailingZero: true, roundsFirst: true },
} satisfies Record<string, SizeStyle>

/** Formats a size in decimal units, with one decimal below 100: `14.6 GB`, `830 MB`. */
export function formatBytes(bytes: number, style: keyof typeof sizeStyles): string {
  const { units, keepsTrailingZero, roundsFirst } = sizeStyles[style]
  const [nextUnitFrom, noDecimalFrom] = roundsFirst ? [999.5, 99.95] : [1000, 100]
  let power = 0
  while (power < units.length - 1 && Math.abs(bytes) / 1000 ** power >= nextUnitFrom) power++
  if (power === 0) return `${Math.round(bytes)} ${units[0]}`
  const value = bytes / 1000 ** power
  const digits = value.toFixed(Math.abs(value) < noDecimalFrom ? 1 : 0)
  return `${keepsTrailingZero ? digits : Number(digits)} ${units[power]}`
}

/** Returns `a, b and c`, or `a, b, c` if the conjunction is null. */
export function formatList(
  items: readonly (string | number)[],
  conjunction: string | null = 'and',
): string {
  if (items.length < 2 || conjunction === null) return items.join(', ')
  return `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`
}

/** Returns `node 1`, `nodes 1, 2 and 3` or `node 1 or 2`, in the given order. */
export function formatNodes(ids: readonly number[], conjunction: string | null = 'and'): string {
  const noun = ids.length === 1 || conjunction === 'or' ? 'node' : 'nodes'
  return `${noun} ${formatList(ids, conjunction)}`
}

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)
