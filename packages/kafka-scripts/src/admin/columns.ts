/** Formats tables exactly as Kafka's tools do. */
import { printable } from '@trimaran/common/printable'

const cellText = (cell: string | number): string => printable(String(cell))

/**
 * One line of a table with columns of fixed widths, as Kafka's tools print them. Width 0 adds no
 * padding.
 */
export const formatRow = (widths: readonly number[], cells: readonly (string | number)[]): string =>
  cells.map((cell, index) => cellText(cell).padEnd(widths[index] ?? 0)).join(' ')

/** Widens the given minimum column widths to fit every cell. A width of 0 stays 0. */
export const fitColumnWidths = (
  minWidths: readonly number[],
  rows: readonly (readonly (string | number)[])[],
): number[] =>
  minWidths.map((width, index) =>
    width === 0
      ? 0
      : rows.reduce((widest, row) => Math.max(widest, cellText(row[index] ?? '').length), width),
  )

export type Row = readonly (string | number)[]

/** Returns the lines of a table whose columns have at least these widths. */
export function paddedTable(minWidths: readonly number[], rows: readonly Row[]): string[] {
  const widths = fitColumnWidths(minWidths, rows)
  return rows.map(row => formatRow(widths, row))
}

/** Omits the columns at these indexes, such as those for --verbose only. */
export const withoutColumns = (rows: readonly Row[], ...indexes: readonly number[]): Row[] =>
  rows.map(row => row.filter((_, index) => !indexes.includes(index)))

/**
 * Returns a table as Kafka's newer tools print it: each cell fills its column, and a tab follows
 * it.
 */
export function tabbedTable(rows: readonly (readonly (string | number)[])[]): string {
  const widths = fitColumnWidths(rows[0]?.map(() => 1) ?? [], rows)
  return rows
    .map(row => row.map((cell, index) => `${cellText(cell).padEnd(widths[index] ?? 0)}\t`).join(''))
    .join('\n')
}

/** Kafka's tools print this where there is no value. */
export const missingValue = '-'
