/** Builds the table of clients in docs/reference/compatibility.md. */

/** One client's self-description and step results. Null means that the step passed. */
export interface ClientReport {
  readonly client: string
  readonly version: string
  readonly steps: ReadonlyMap<string, string | null>
}

const columns = [
  { title: 'topics and settings', steps: ['admin'] },
  { title: 'every codec', steps: ['none', 'gzip', 'snappy', 'lz4', 'zstd'] },
  { title: 'seeks by offset and time', steps: ['seek'] },
  { title: 'group rebalance', steps: ['group'] },
  { title: 'commits', steps: ['commits'] },
  { title: 'failover', steps: ['failover'] },
] as const

export const allSteps: readonly string[] = columns.flatMap(({ steps }) => steps)

const begin = '<!-- Written by `npm run compat -- -u`. -->\n\n'
const end = '\n<!-- The end of what is written. -->'

function row({ client, version, steps }: ClientReport): string {
  const cells = columns.map(column => {
    const failed = column.steps.filter(step => steps.get(step) !== null)
    return failed.length === 0 ? '✓' : `✗ ${failed.join(', ')}`
  })
  return `| ${[client, version, ...cells].join(' | ')} |`
}

/** Returns the page with a table of these reports in place of the old one. */
export function withTable(page: string, reports: readonly ClientReport[]): string {
  const from = page.indexOf(begin)
  const to = page.indexOf(end)
  if (from < 0 || to < from) throw new Error('the page has no place for the table of clients')
  const table = [
    `| client | version | ${columns.map(({ title }) => title).join(' | ')} |`,
    `|---|---|${columns.map(() => ':-:|').join('')}`,
    ...reports.map(row),
  ].join('\n')
  return `${page.slice(0, from)}${begin}${table}\n${page.slice(to)}`
}
