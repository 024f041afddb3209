import { expect, test } from 'vitest'
import { apiBudgetProblems } from '../package/api-budget.ts'

const types = (lineCount: number) =>
  new Map([
    ['index.d.ts', 'type A = 1\n'.repeat(lineCount - 1)],
    ['index.d.cts', 'type B = 1\n'],
  ])

test('a package at the limits passes', () => {
  expect(apiBudgetProblems(150, types(11_000))).toEqual([])
})

test.each([
  ['151 exports', 151, types(1)],
  ['11001 lines', 1, types(11_001)],
  ['client.d.ts has a deprecated member', 1, new Map([['client.d.ts', '/** @deprecated */\n']])],
])('the check reports: %s', (message, exportCount, declarations) => {
  expect(apiBudgetProblems(exportCount, declarations)).toEqual([expect.stringContaining(message)])
})
