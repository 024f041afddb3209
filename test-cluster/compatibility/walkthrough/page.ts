/** Writes the results of the walkthrough into test-cluster/compatibility/walkthrough/RESULTS.md. */
import type { Chapter, Row, Verdict } from './row.ts'

const begin = '<!-- Written by `npm run walkthrough -- -u`. -->\n\n'
const end = '\n<!-- The end of the walkthrough. -->'

export type Verdicts = ReadonlyMap<Row, Verdict>

const words = {
  works: 'works',
  differs: 'differs',
  lacks: 'does not work',
  untried: 'not tried',
} as const

export function summarizeVerdicts(verdicts: Verdicts): string {
  const count = (kind: Verdict['kind']): number =>
    [...verdicts.values()].filter(verdict => verdict.kind === kind).length
  return `${count('works')} work, ${count('differs')} differ, ${count('lacks')} do not, ${count('untried')} cannot be tried here`
}

/** Returns the verdict in words, with its reason if it has one. */
export const formatVerdict = ({ kind, words: why }: Verdict): string =>
  why === '' ? words[kind] : `${words[kind]}: ${why}`

/** Returns a link to the test that covers the row, if it has no command or check of its own. */
function source({ command, check, proof }: Row): string {
  if (proof === undefined || command !== undefined || check !== undefined) return ''
  const [file, ...titles] = proof
  return ` ([test](/${file} "${titles.join('; ')}"))`
}

/** Escapes pipes, which would end the Markdown cell. */
const cell = (text: string): string => text.replaceAll('|', '\\|')

function line(row: Row, verdict: Verdict): string {
  const { command, what = '', id } = row
  const subject = command === undefined ? what : `\`${command}\``
  return `| ${id} | ${cell(subject)} | ${cell(formatVerdict(verdict) + source(row))} |`
}

function table({ title, rows }: Chapter, verdicts: Verdicts): string {
  const lines = rows
    .toSorted((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true }))
    .flatMap(row => {
      const verdict = verdicts.get(row)
      return verdict === undefined ? [] : [line(row, verdict)]
    })
  return [`## ${title}`, '', '| | command or behaviour | |', '|---|---|---|', ...lines].join('\n')
}

/** Returns the page with these verdicts in place of the old ones. */
export function withVerdicts(
  page: string,
  chapters: readonly Chapter[],
  verdicts: Verdicts,
): string {
  const from = page.indexOf(begin)
  const to = page.indexOf(end)
  if (from < 0 || to < from) throw new Error('the page has no place for the walkthrough')
  const tables = chapters.map(chapter => table(chapter, verdicts))
  const text = [`${summarizeVerdicts(verdicts)}.`, ...tables].join('\n\n')
  return `${page.slice(0, from)}${begin}${text}\n${page.slice(to)}`
}
