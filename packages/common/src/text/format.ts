/** Formats sizes and lists. The web console bundles this module, so it must not import Node. */

const sizeUnits = ['B', 'kB', 'MB', 'GB', 'TB', 'PB']

/** Formats a size in decimal units, with up to one decimal below 100: `14.6 GB`, `830 MB`. */
export function formatBytes(bytes: number): string {
  let power = 0
  // The unit is chosen after rounding, so that the result is `1 MB` instead of `1000 kB`.
  while (power < sizeUnits.length - 1 && Math.abs(bytes) / 1000 ** power >= 999.5) power++
  const value = bytes / 1000 ** power
  const decimals = power > 0 && Math.abs(value) < 100 ? 1 : 0
  return `${Number(value.toFixed(decimals))} ${sizeUnits[power]}`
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
