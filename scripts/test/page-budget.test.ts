import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { budgetProblems, pageSizes } from '../package/page-budget.ts'

test.each([
  [59_000, 100_000, []],
  [61_000, 0, [expect.stringContaining('first screen')]],
  [59_000, 102_000, [expect.stringContaining('limit 160000')]],
])(
  'a first screen of %d bytes with %d more is checked against the budget',
  (first, later, problems) => {
    const folder = mkdtempSync(join(tmpdir(), 'trimaran-page-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, 'index.html'), '<script src="assets/main.js"></script>')
    writeFileSync(join(folder, 'main.js'), randomBytes(first))
    writeFileSync(join(folder, 'later.js'), randomBytes(later))
    expect(budgetProblems(pageSizes(folder))).toEqual(problems)
  },
)
