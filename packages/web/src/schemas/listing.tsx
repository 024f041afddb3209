import type { SchemaVersion } from '@trimaran/console/schemas/routes'
import type { VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { formatNumber, pluralize } from '../format.ts'
import { Card, Checkbox, classes, Empty, UserText } from '../kit/index.ts'
import { useQuery } from '../location.ts'
import {
  changedLinesMax,
  collapseUnchanged,
  diffLines,
  formatSchema,
  type Gap,
  type Line,
  numberLines,
} from './schema-lines.ts'

/**
 * The number of lines shown at first, and added by each "Show more". A schema of 1 MB can have
 * 100,000 lines, which would take seconds to render.
 */
const rowsPerStep = 2000

/** JSON keys and leading Protobuf keywords, which are dimmed so that names and types stand out. */
const syntax =
  /("[\w$.-]+":|^\s*(?:syntax|package|import|option|message|enum|oneof|reserved|repeated|optional|required) )/

const markers = { unchanged: '', added: '+', removed: '−' } as const
const elements = { unchanged: 'span', added: 'ins', removed: 'del' } as const

function Row({ row, isDiff }: { readonly row: Line | Gap; readonly isDiff: boolean }): VNode {
  if (row.kind === 'gap')
    return <div class="omitted">{pluralize(row.lineCount, 'unchanged line')}</div>
  const Text = elements[row.kind]
  return (
    <div class={row.kind}>
      {isDiff && <i aria-hidden="true">{row.oldNumber}</i>}
      <i aria-hidden="true">{row.newNumber}</i>
      <b>{markers[row.kind]}</b>
      <Text>
        {row.text.split(syntax).map((part, index) => (
          <span class={classes(index % 2 === 1 && 'soft')}>
            <UserText keepsLines>{part}</UserText>
          </span>
        ))}
      </Text>
    </div>
  )
}

interface ListingProps {
  readonly label: string
  readonly rows: readonly (Line | Gap)[]
  readonly isDiff?: boolean
}

function Listing({ label, rows, isDiff = false }: ListingProps): VNode {
  const [shownCount, setShownCount] = useState(rowsPerStep)
  return (
    <>
      <div class="listing mono" role="region" aria-label={label}>
        {rows.slice(0, shownCount).map(row => (
          <Row row={row} isDiff={isDiff} />
        ))}
      </div>
      {rows.length > shownCount && (
        <div class="foot row">
          <small>
            {formatNumber(shownCount)} of {pluralize(rows.length, 'line')}
          </small>
          <button
            type="button"
            class="small end"
            onClick={() => setShownCount(shownCount + rowsPerStep)}
          >
            Show more
          </button>
        </div>
      )}
    </>
  )
}

export const SchemaText = ({ version }: { readonly version: SchemaVersion }): VNode =>
  useMemo(
    () => <Listing label="Schema" rows={numberLines(formatSchema(version))} />,
    [version.schema],
  )

interface DiffProps {
  readonly from: SchemaVersion
  readonly to: SchemaVersion
}

const referenceLines = ({ references }: SchemaVersion): string[] =>
  references.map(({ name, subject, version }) => `${name}: ${subject}, version ${version}`)

/**
 * Shows the changed references. Two versions can have the same text and differ only in the versions
 * that they reference.
 */
export function ReferenceDiff({ from, to }: DiffProps): VNode | null {
  const lines = diffLines(referenceLines(from), referenceLines(to)) ?? []
  const changed = lines.filter(({ kind }) => kind !== 'unchanged')
  if (changed.length === 0) return null
  return (
    <Card title="Changed references">
      <Listing label="Changed references" rows={changed} isDiff />
    </Card>
  )
}

export function SchemaDiff({ from, to }: DiffProps): VNode {
  const [shown, setShown] = useQuery<'changed' | 'all'>('lines', 'changed')
  const lines = useMemo(
    () => diffLines(formatSchema(from), formatSchema(to)),
    [from.schema, to.schema],
  )
  if (lines === null)
    return (
      <Empty title={`More than ${formatNumber(changedLinesMax)} lines differ`}>
        Copy both versions and compare them with a diff tool.
      </Empty>
    )
  const added = lines.filter(({ kind }) => kind === 'added').length
  const removed = lines.filter(({ kind }) => kind === 'removed').length
  if (added + removed === 0) return <Empty title="Both versions have the same schema text" />
  return (
    <>
      <Listing label="Changes" rows={shown === 'all' ? lines : collapseUnchanged(lines)} isDiff />
      <div class="foot row">
        <small>
          {pluralize(added, 'line')} added, {formatNumber(removed)} removed
        </small>
        <div class="end">
          <Checkbox
            checked={shown === 'all'}
            onChange={isAll => setShown(isAll ? 'all' : 'changed')}
          >
            Show all lines
          </Checkbox>
        </div>
      </div>
    </>
  )
}
