/**
 * Formats the output of `--mutations`. The table and score fit in 80 columns; commands and errors
 * are not truncated.
 */
import { reproduceCommand, noticedBy, type SeedSettings } from '../report.ts'
import type { Detection, MutationResult } from './detection.ts'
import { type BugName, bugNames, mutations } from './mutations.ts'

export interface Finding extends MutationResult {
  readonly bug: BugName
  readonly settings: SeedSettings
}

const columnsMax = 80
const nameColumns = Math.max(...bugNames.map(name => name.length))

export const clipped = (line: string): string =>
  line.length <= columnsMax ? line : `${line.slice(0, columnsMax - 1)}…`

const firstLine = (text: string): string => text.split('\n')[0] ?? ''

function noticeText({ notice, settings: { focus } }: Finding): string {
  if (notice === null) return 'NOTHING'
  if (notice.by === 'test') return `test ${notice.test.file.replace(/\/test\/(.*\/)?/, ': ')}`
  const isFocused = notice.by === 'simulator' && focus !== undefined
  const seed = `seed ${notice.seed}${isFocused ? ` of ${focus}` : ''}`
  return `${notice.by}: ${noticedBy(notice.failure)}, ${seed}`
}

export function findingText(finding: Finding, done: number, total: number): string {
  const count = `${String(done).padStart(String(total).length)}/${total}`
  const mark = finding.complaints.length === 0 ? '✓' : '✗'
  return clipped(`${count} ${mark} ${finding.bug.padEnd(nameColumns)} ${noticeText(finding)}`)
}

/** Describes the mutation, how it was detected, and how to reproduce that. */
export function detailsText({ bug, notice, settings }: Finding): string {
  const lines = [`mutation:  ${mutations[bug].rule}`]
  if (notice?.by === 'test') lines.push(`test:      ${notice.test.title}`)
  if (notice !== null) {
    const { message } = notice.by === 'test' ? notice : notice.failure
    lines.push(`failure:   ${firstLine(message)}`)
  }
  if (notice?.by === 'simulator')
    lines.push(`reproduce: ${reproduceCommand(notice.seed, settings, bug)}`)
  return lines.join('\n')
}

export function computeScore(findings: readonly Finding[]) {
  const by = (what: Detection['by'] | undefined): BugName[] =>
    findings.filter(({ notice }) => notice?.by === what).map(({ bug }) => bug)
  return {
    simulator: by('simulator'),
    raftSimulator: by('raft simulator'),
    test: by('test'),
    nothing: by(undefined),
  }
}

export function scoreText(findings: readonly Finding[], wallMs: number): string {
  const { simulator, raftSimulator, test, nothing } = computeScore(findings)
  const row = (bugs: readonly BugName[], what: string): string =>
    `${String(bugs.length).padStart(5)} ${what}`
  const count = findings.length === 1 ? '1 mutation' : `${findings.length} mutations`
  return [
    `${count} in ${Math.round(wallMs / 1000)} s, detected`,
    row(simulator, 'by the simulator'),
    row(raftSimulator, 'by the raft simulator alone'),
    row(test, 'by a scripted test alone'),
    row(nothing, 'by nothing'),
    ...nothing.map(bug => `        ${bug}`),
    ...findings.flatMap(({ bug, complaints }) =>
      complaints.map(complaint => `✗ ${bug}: ${firstLine(complaint)}`),
    ),
  ].join('\n')
}
