/** Formats and compares schema text, separately from rendering. */
import type { SchemaVersion } from '@trimaran/console/schemas/routes'
import { diffArrays } from 'diff'
import { layOutJson } from '../records/json-layout.ts'

export interface Line {
  readonly kind: 'unchanged' | 'added' | 'removed'
  readonly text: string
  readonly oldNumber: number | null
  readonly newNumber: number | null
}

/** A run of unchanged lines that a diff omits. */
export interface Gap {
  readonly kind: 'gap'
  readonly lineCount: number
}

/**
 * Limits the diff, whose running time is quadratic in the number of changed lines and blocks the
 * page.
 */
export const changedLinesMax = 2000
const contextLines = 6

export function formatSchema({ type, schema }: Pick<SchemaVersion, 'type' | 'schema'>): string[] {
  const formatted =
    type === 'PROTOBUF' ? schema : Array.from(layOutJson(schema), token => token.text).join('')
  return formatted.trimEnd().split(/\r?\n/)
}

export const numberLines = (lines: readonly string[]): Line[] =>
  lines.map((text, index) => ({ kind: 'unchanged', text, oldNumber: null, newNumber: index + 1 }))

/**
 * Lines are compared without their trailing comma. Appending a JSON member adds a comma to the
 * previous line, which should not appear as a change.
 */
const withoutComma = (line: string): string => line.replace(/,$/, '')

/** Returns null if more than `changedLinesMax` lines differ. */
export function diffLines(oldLines: readonly string[], newLines: readonly string[]): Line[] | null {
  const changes = diffArrays(oldLines.map(withoutComma), newLines.map(withoutComma), {
    maxEditLength: changedLinesMax,
  })
  if (changes === undefined) return null
  let oldCount = 0
  let newCount = 0
  return changes.flatMap(({ added, removed, value }) =>
    value.map((): Line => ({
      kind: added ? 'added' : removed ? 'removed' : 'unchanged',
      text: (removed ? oldLines[oldCount] : newLines[newCount]) ?? '',
      oldNumber: added ? null : ++oldCount,
      newNumber: removed ? null : ++newCount,
    })),
  )
}

/** Replaces the lines that are far from every change with gaps. */
export function collapseUnchanged(lines: readonly Line[]): (Line | Gap)[] {
  const rows: (Line | Gap)[] = []
  for (const [index, line] of lines.entries()) {
    const nearby = lines.slice(Math.max(0, index - contextLines), index + contextLines + 1)
    const last = rows.at(-1)
    if (nearby.some(({ kind }) => kind !== 'unchanged')) rows.push(line)
    else if (last?.kind === 'gap')
      rows[rows.length - 1] = { ...last, lineCount: last.lineCount + 1 }
    else rows.push({ kind: 'gap', lineCount: 1 })
  }
  return rows
}
