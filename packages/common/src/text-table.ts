import { printable } from './printable.ts'

type Colorize = (text: string) => string

/** A cell's color is separate from its text, because control characters in the text are escaped. */
export type Cell = string | number | { readonly text: string; readonly paint: Colorize }

export interface TextTableOptions {
  /**
   * A column is aligned to the right if all its cells match this; by default if they are numbers.
   */
  readonly rightAligned?: RegExp
  readonly paintTitle?: Colorize
}

const plain: Colorize = text => text

const toPrintableCell = (cell: Cell): Exclude<Cell, string | number> =>
  typeof cell === 'object'
    ? { text: printable(cell.text), paint: cell.paint }
    : { text: printable(String(cell)), paint: plain }

export function textTable(
  head: readonly string[],
  rows: readonly (readonly Cell[])[],
  { rightAligned = /^-?[\d.,]*$/, paintTitle = plain }: TextTableOptions = {},
): string[] {
  const cells = rows.map(row => row.map(toPrintableCell))
  const isRightAligned = head.map(
    (_, at) => cells.length > 0 && cells.every(row => rightAligned.test(row[at]?.text ?? '')),
  )
  const widths = head.map((title, at) =>
    cells.reduce((widest, row) => Math.max(widest, row[at]?.text.length ?? 0), title.length),
  )
  const pad = ({ text, paint }: ReturnType<typeof toPrintableCell>, at: number): string => {
    const gap = ' '.repeat((widths[at] ?? 0) - text.length)
    return isRightAligned[at] === true ? gap + paint(text) : paint(text) + gap
  }
  const titles = head.map((text, at) => pad({ text, paint: paintTitle }, at))
  return [titles, ...cells.map(row => row.map(pad))].map(row => row.join('  ').trimEnd())
}
