/** The record browser's table of records. */
import type { Excerpt, RecordRow } from '@trimaran/console/records/rows'
import type { ComponentChildren, VNode } from 'preact'
import { formatSize, formatTime, formatNumber } from '../format.ts'
import { type Column, Notice, Table, Tag, Time, UserText } from '../kit/index.ts'
import { setQuery } from '../location.ts'
import type { RecordList } from './use-records.ts'

export const recordKeyOf = ({
  partition,
  offset,
}: Pick<RecordRow, 'partition' | 'offset'>): string => `${partition}-${offset}`

/** The maximum number of characters in a cell. */
const charactersMax = 200
const characterPx = 7.6
/**
 * Column widths are measured on the first rows and the last one, so they rarely change as the list
 * grows.
 */
const measuredRows = 100

const formatCellText = ({ text, format }: Excerpt): string =>
  format === 'binary'
    ? `0x${text.slice(0, charactersMax)}`
    : (format === 'json' ? text.replaceAll(/\s*\n\s*/g, ' ') : text).slice(0, charactersMax)

const Code = ({
  text,
  class: className,
}: {
  readonly text: string
  readonly class?: string
}): VNode => (
  <code class={className}>
    <UserText>{text}</UserText>
  </code>
)

const Value = ({ row: { value, transaction, gap } }: { readonly row: RecordRow }): VNode => (
  <>
    {gap > 0 && (
      <span
        class="tag"
        title="Compaction removed the offsets between this record and the previously read record of its partition."
      >
        gap of {formatNumber(gap)}
      </span>
    )}
    {transaction === 'aborted' && <Tag tone="warn">aborted</Tag>}
    {transaction === 'open' && <Tag tone="warn">pending</Tag>}
    {value === null && <Tag>tombstone</Tag>}
    {value?.bytes === 0 && <Tag>empty</Tag>}
    {value !== null && value.bytes >= 100_000 && <Tag>{formatSize(value.bytes)}</Tag>}
    {value !== null && <Code class="soft" text={formatCellText(value)} />}
  </>
)

function buildColumns({ rows, columns }: RecordList): (Column<RecordRow> | false)[] {
  const measured = [...rows.slice(0, measuredRows), ...rows.slice(-1)]
  const measureColumnWidth = (
    getText: (row: RecordRow) => string,
    min: number,
    max: number,
  ): number =>
    Math.ceil(
      characterPx * Math.min(max, Math.max(min, ...measured.map(row => getText(row).length))),
    )
  const formatKey = ({ key }: RecordRow): string => (key === null ? '' : formatCellText(key))
  const share = Math.floor(44 / (1 + columns.length))
  return [
    {
      title: 'Time',
      width: measureColumnWidth(row => formatTime(row.timeMs, 'ms'), 12, 23) + 26,
      cell: row => (
        <span class="soft">
          <Time ms={row.timeMs} precision="ms" />
        </span>
      ),
    },
    {
      title: 'Partition · offset',
      isNumber: true,
      width:
        measureColumnWidth(row => `${row.partition} · ${formatNumber(row.offset)}`, 13, 26) + 16,
      cell: row => (
        <>
          <span class="soft">{row.partition} ·</span> {formatNumber(row.offset)}
        </>
      ),
    },
    rows.some(row => row.key !== null) && {
      title: 'Key',
      width: measureColumnWidth(formatKey, 4, Math.min(24, share)) + 34,
      cell: row => <Code text={formatKey(row)} />,
    },
    ...columns.map((column, at) => {
      const title = column.text.replace(/^value/, '')
      const getCellText = (row: RecordRow): string => row.cells[at] ?? ''
      return {
        title,
        isNumber: measured.every(row => /^[-\d.]*$/.test(getCellText(row))),
        width:
          measureColumnWidth(getCellText, Math.min(title.length, share), Math.max(share, 12)) + 34,
        cell: (row: RecordRow) => <Code text={getCellText(row)} />,
      }
    }),
    { title: 'Value', cell: row => <Value row={row} /> },
  ]
}

interface ListProps {
  readonly listed: RecordList
  readonly chosen: string | undefined
  readonly empty: ComponentChildren
}

export const List = ({ listed, chosen, empty }: ListProps): VNode => (
  <>
    {listed.error !== undefined && listed.rows.length > 0 && (
      <Notice tone="bad">{listed.error.message}</Notice>
    )}
    {listed.notices.map(notice => (
      <Notice tone="warn">{notice}</Notice>
    ))}
    <Table
      label="Records"
      isVirtualized
      isChronological
      rows={listed.rows}
      rowKey={recordKeyOf}
      columns={buildColumns(listed)}
      selectedKey={chosen}
      onSelect={row => setQuery({ at: recordKeyOf(row) })}
      detailsSelector=".record"
      empty={empty}
    />
  </>
)
