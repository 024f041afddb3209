import type { ComponentChildren, VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { formatNumber } from '../format.ts'
import { classes, asUserText, escapeInvisible } from './text.tsx'

export interface Column<Row> {
  readonly title: string
  /** A string is shown as `UserText`. */
  readonly cell: (row: Row) => ComponentChildren
  /** Aligns to the right, and sorts the largest first. */
  readonly isNumber?: boolean
  /** Allows the cell to wrap. Must not be used in a table with `isVirtualized`. */
  readonly wraps?: boolean
  /** Shows the title to screen readers only, for example above a column of buttons. */
  readonly hidesTitle?: boolean
  readonly hint?: string
  /**
   * In pixels. If any column has a width, the others share the remaining space and truncate their
   * text.
   */
  readonly width?: number
  /** The table sorts its rows by this when the title is clicked. */
  readonly sortBy?: (row: Row) => string | number | null | undefined
  /** For lists that the server sorts and pages: the `by` value passed to `onSort`. */
  readonly sortKey?: string
}

export interface Sort {
  readonly by: string
  readonly isDescending: boolean
}

interface TableProps<Row> {
  readonly label: string
  readonly columns: readonly (Column<Row> | false | null | undefined)[]
  readonly rows: readonly Row[]
  readonly rowKey: (row: Row) => string | number
  /** Shown instead of the table if there are no rows. */
  readonly empty?: ComponentChildren
  /** The key of the selected row. With `onSelect`, a click or an arrow key selects another. */
  readonly selectedKey?: string | number | null | undefined
  readonly onSelect?: (row: Row) => void
  /**
   * A CSS selector for the details of the selected row. A phone has no room for them beside the
   * table, so a click or Enter scrolls to them. The arrow keys do not, to keep the focus in view.
   */
  readonly detailsSelector?: string
  readonly sort?: Sort | null | undefined
  readonly onSort?: (sort: Sort) => void
  /**
   * Enables virtual scrolling, which renders only the visible rows. Supports up to 100,000
   * single-line rows.
   */
  readonly isVirtualized?: boolean
  /** Keeps the given order even under the pointer, for lists in which position means time. */
  readonly isChronological?: boolean
}

const rowPx = 34
/** Enough rows for the tallest window, plus overscan for fast scrolling. */
const renderedRowsMax = 80
const overscanRows = 10

const collator = new Intl.Collator('en', { numeric: true })

function sortRows<Row>(rows: readonly Row[], columns: readonly Column<Row>[], sort: Sort | null) {
  const sortBy = columns.find(column => column.title === sort?.by)?.sortBy
  if (sortBy === undefined) return rows
  const sign = sort?.isDescending ? -1 : 1
  return rows.toSorted((one, other) => {
    const [a, b] = [sortBy(one) ?? null, sortBy(other) ?? null]
    if (a === null || b === null) return Number(a === null) - Number(b === null)
    const areNumbers = typeof a === 'number' && typeof b === 'number'
    return sign * (areNumbers ? a - b : collator.compare(String(a), String(b)))
  })
}

/** Sorts rows in the order of `keys`. Rows with unknown keys come last. */
function sortByKeyOrder<Row, Key>(
  keys: readonly Key[],
  rows: readonly Row[],
  getKey: (row: Row) => Key,
): Row[] {
  const indexByKey = new Map(keys.map((key, index) => [key, index]))
  const indexOfRow = (row: Row): number => indexByKey.get(getKey(row)) ?? keys.length
  return rows.toSorted((one, other) => indexOfRow(one) - indexOfRow(other))
}

interface HeadingProps<Row> {
  readonly column: Column<Row>
  readonly sort: Sort | null
  readonly onSort: (sort: Sort) => void
}

function Heading<Row>({ column, sort, onSort }: HeadingProps<Row>): VNode {
  const by = column.sortKey ?? (column.sortBy && column.title)
  const isSorted = sort !== null && sort.by === by
  const isDescending = isSorted ? !sort.isDescending : column.isNumber === true
  const title = (
    <span class={classes(column.hidesTitle && 'unseen')}>{asUserText(column.title)}</span>
  )
  return (
    <th
      scope="col"
      class={classes(column.isNumber && 'num')}
      style={{ width: column.width && `${column.width}px` }}
      title={column.hint}
      aria-sort={isSorted ? (sort.isDescending ? 'descending' : 'ascending') : undefined}
    >
      {by === undefined ? (
        title
      ) : (
        <button type="button" class="plain" onClick={() => onSort({ by, isDescending })}>
          {title}
        </button>
      )}
    </th>
  )
}

/** Returns the handlers with which a click or a key selects `rows[index]` or its neighbor. */
function selectionHandlers<Row>(props: TableProps<Row>, rows: readonly Row[], index: number) {
  const { onSelect, detailsSelector } = props
  if (onSelect === undefined) return {}
  const open = (): void => {
    onSelect(rows[index] as Row)
    if (detailsSelector !== undefined && matchMedia('(width <= 700px)').matches)
      requestAnimationFrame(() => document.querySelector(detailsSelector)?.scrollIntoView())
  }
  const onKeyDown = (event: KeyboardEvent): void => {
    const element = event.currentTarget as HTMLElement
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key]
    const next = step === undefined ? undefined : rows[index + step]
    if (event.target !== element || next === undefined) return
    event.preventDefault()
    if (step === 0) return open()
    const neighbor = step === 1 ? element.nextElementSibling : element.previousElementSibling
    ;(neighbor as HTMLElement).focus()
    onSelect(next)
  }
  return { onClick: open, onKeyDown }
}

const Spacer = ({ rows }: { readonly rows: number }): VNode | null =>
  rows <= 0 ? null : (
    <tr class="spacer" aria-hidden="true">
      <td style={{ height: `${rows * rowPx}px` }} />
    </tr>
  )

/**
 * Rows keep their order while the pointer is over them, so that a refresh does not move a row just
 * before a click.
 */
export function Table<Row>(props: TableProps<Row>): VNode {
  const { label, rowKey, selectedKey, onSelect, isVirtualized = false } = props
  const columns = props.columns.filter(column => !!column)
  const [localSort, setLocalSort] = useState<Sort | null>(null)
  const [firstVisible, setFirstVisible] = useState(0)
  const frozenOrder = useRef<readonly (string | number)[] | null>(null)
  if (props.rows.length === 0 && props.empty !== undefined) {
    frozenOrder.current = null
    return <>{props.empty}</>
  }
  const sortedRows = sortRows(props.rows, columns, localSort)
  const rows =
    frozenOrder.current === null || props.isChronological
      ? sortedRows
      : sortByKeyOrder(frozenOrder.current, sortedRows, rowKey)
  const first = isVirtualized
    ? Math.max(0, Math.min(firstVisible - overscanRows, rows.length - renderedRowsMax))
    : 0
  const rendered = isVirtualized ? rows.slice(first, first + renderedRowsMax) : rows
  const tabStop = rendered.find(row => rowKey(row) === selectedKey) ?? rendered[0]
  return (
    <div
      class={classes('wide', isVirtualized && 'tall')}
      tabIndex={0}
      role="group"
      aria-label={escapeInvisible(label)}
      onScroll={event =>
        isVirtualized && setFirstVisible(Math.floor(event.currentTarget.scrollTop / rowPx))
      }
    >
      <table class={classes(columns.some(({ width }) => width !== undefined) && 'fixed')}>
        <thead>
          <tr>
            {columns.map(column => (
              <Heading
                column={column}
                sort={props.sort ?? localSort}
                onSort={props.onSort ?? setLocalSort}
              />
            ))}
          </tr>
        </thead>
        <tbody
          onPointerEnter={() => (frozenOrder.current = rows.map(rowKey))}
          onPointerLeave={() => (frozenOrder.current = null)}
        >
          <Spacer rows={first} />
          {rendered.map((row, index) => (
            <tr
              key={rowKey(row)}
              class={classes(onSelect && 'choosable', rowKey(row) === selectedKey && 'chosen')}
              aria-current={rowKey(row) === selectedKey || undefined}
              tabIndex={onSelect && (row === tabStop ? 0 : -1)}
              {...selectionHandlers(props, rendered, index)}
            >
              {columns.map(({ cell, isNumber, wraps }) => (
                <td class={classes(isNumber && 'num', wraps && 'wraps')}>
                  {asUserText(cell(row))}
                </td>
              ))}
            </tr>
          ))}
          <Spacer rows={rows.length - first - rendered.length} />
        </tbody>
      </table>
    </div>
  )
}

interface PagerProps {
  readonly offset: number
  readonly limit: number
  readonly total: number
  readonly onChange: (offset: number) => void
}

/** Pagination controls. Renders nothing if the list fits on one page. */
export function Pager({ offset, limit, total, onChange }: PagerProps): VNode | null {
  if (offset === 0 && total <= limit) return null
  const end = Math.min(total, offset + limit)
  return (
    <div class="foot row">
      <small>
        {formatNumber(Math.min(offset + 1, end))} to {formatNumber(end)} of {formatNumber(total)}
      </small>
      <button
        type="button"
        class="small end"
        disabled={offset === 0}
        onClick={() => onChange(Math.max(0, offset - limit))}
      >
        Previous
      </button>
      <button type="button" class="small" disabled={end >= total} onClick={() => onChange(end)}>
        Next
      </button>
    </div>
  )
}
