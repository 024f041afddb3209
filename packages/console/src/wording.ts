/** Returns `1 record` or `1,200 records`. */
export const counted = (amount: number, singular: string, plural = `${singular}s`): string =>
  `${amount.toLocaleString('en')} ${amount === 1 ? singular : plural}`

/** Returns `a, b and c`, or `a, b, c and 7 more`. */
export function listed(items: readonly (string | number)[], shownMax = 3): string {
  const more =
    items.length > shownMax ? [`${(items.length - shownMax).toLocaleString('en')} more`] : []
  const words = [...items.slice(0, shownMax), ...more]
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`
}

export const nodesText = (ids: readonly number[]): string =>
  `${ids.length === 1 ? 'node' : 'nodes'} ${listed(ids, 9)}`

/** Returns `830 MB` or `14.6 GB`, in powers of 1,000 as on the page. */
export function bytesText(bytes: number): string {
  const exponent = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3))
  const amount = Number((bytes / 1000 ** exponent).toPrecision(3))
  return `${amount} ${['B', 'kB', 'MB', 'GB', 'TB'][exponent]}`
}

/** Returns `1,048,210`. */
export const figure = (amount: number): string => amount.toLocaleString('en')
