export interface TextTableOptions {
  /** A column is aligned to the right if all its cells match this; by default if they are numbers. */
  readonly rightAligned?: RegExp
  readonly paintTitle?: (title: string) => string
}

// oxlint-disable-next-line no-control-regex -- colour sequences take no room on the screen
const visibleLength = (text: string): number => text.replaceAll(/\u001b\[\d+m/g, '').length

export function textTable(
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
  { rightAligned = /^-?[\d.,]*$/, paintTitle = title => title }: TextTableOptions = {},
): string[] {
  const cells = rows.map(row => row.map(String))
  const isRight = head.map(
    (_, at) => cells.length > 0 && cells.every(row => rightAligned.test(row[at] ?? '')),
  )
  const widths = head.map((title, at) =>
    Math.max(title.length, ...cells.map(row => visibleLength(row[at] ?? ''))),
  )
  const pad = (text: string, at: number): string => {
    const gap = ' '.repeat((widths[at] ?? 0) - visibleLength(text))
    return isRight[at] === true ? gap + text : text + gap
  }
  const titles = head.map((title, at) => paintTitle(pad(title, at)))
  return [titles, ...cells.map(row => row.map(pad))].map(row => row.join('  ').trimEnd())
}
