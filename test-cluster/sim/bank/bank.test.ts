import { expect, test } from 'vitest'
import { find, readBank } from './bank.ts'
import { checkFits } from './mutation.ts'
import { bugNames, mutations } from './mutations.ts'

const bank = readBank()
const found = bank.findings.filter(finding => finding.seeds !== null)
/** Any change of the code changes what happens in a seed. Then one of the next seeds has to notice the bug. */
const seedsMore = 25
/** The bank finds at least this many real bugs of other systems. */
const rowsMin = 40
const workers = 2

test('every mutation fits the sources', () => {
  for (const mutation of Object.values(mutations)) expect(() => checkFits(mutation)).not.toThrow()
})

test('the bank has every bug, and enough rows of the list of real ones', () => {
  expect(bank.findings.map(({ bug }) => bug).toSorted()).toEqual(bugNames.toSorted())
  const rows = new Set(found.flatMap(({ bug }) => mutations[bug].row ?? []))
  expect(rows.size).toBeGreaterThanOrEqual(rowsMin)
  for (const { seeds } of found) expect(seeds).toBeLessThanOrEqual(2000)
})

test('a simulator that dies at once has noticed nothing', async () => {
  const before = process.env['NODE_OPTIONS']
  process.env['NODE_OPTIONS'] = '--import=data:text/javascript,process.exit(3)'
  try {
    const args = { from: 1, seeds: 2, nodes: 3, seconds: 6 }
    expect(await find('doubleVote', args)).toMatchObject({ seeds: null, noticedBy: null })
  } finally {
    if (before === undefined) delete process.env['NODE_OPTIONS']
    else process.env['NODE_OPTIONS'] = before
  }
})

test('the stored seeds still find their bugs', { timeout: 900_000 }, async ({ annotate }) => {
  const left = [...found]
  const unnoticed: string[] = []
  const work = async (): Promise<void> => {
    for (let next = left.shift(); next !== undefined; next = left.shift()) {
      const range = { from: next.seeds ?? 1, seeds: seedsMore, nodes: 3, seconds: next.seconds }
      const { seeds } = await find(next.bug, range)
      if (seeds === null) unnoticed.push(next.bug)
      // Each seed in between costs a simulation in every run of this test, until the bank is renewed.
      else if (seeds !== next.seeds)
        await annotate(`${next.bug}: seed ${next.seeds} is stale, ${seeds} notices`)
    }
  }
  await Promise.all(Array.from({ length: workers }, work))
  // If a bug is in this list, `npm run sim -- --bank --bug NAME` finds a seed that notices it, and stores that.
  expect(unnoticed).toEqual([])
})
