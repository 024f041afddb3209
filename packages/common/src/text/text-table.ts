/** Formats rows as a plain-text table with aligned columns, for terminal output. */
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
  header: readonly string[],
  rows: readonly (readonly Cell[])[],
  { rightAligned = /^-?[\d.,]*$/, paintTitle = plain }: TextTableOptions = {},
): string[] {
  const cells = rows.map(row => row.map(toPrintableCell))
  const isRightAligned = header.map(
    (_, column) =>
      cells.length > 0 && cells.every(row => rightAligned.test(row[column]?.text ?? '')),
  )
  const widths = header.map((title, column) =>
    cells.reduce((widest, row) => Math.max(widest, row[column]?.text.length ?? 0), title.length),
  )
  const pad = ({ text, paint }: ReturnType<typeof toPrintableCell>, column: number): string => {
    const gap = ' '.repeat((widths[column] ?? 0) - text.length)
    return isRightAligned[column] === true ? gap + paint(text) : paint(text) + gap
  }
  const titles = header.map((text, column) => pad({ text, paint: paintTitle }, column))
  return [titles, ...cells.map(row => row.map(pad))].map(row => row.join('  ').trimEnd())
}
