import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { parseOptions } from '../options.ts'
import { packagesUrl } from './mutation.ts'
import { mutations } from './mutations.ts'
import { failureIn, runScriptedTest } from './scripted-tests.ts'

const main = fileURLToPath(new URL('../main.ts', import.meta.url))

function bank(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const options = { encoding: 'utf8', env: { ...process.env, ...env } } as const
  return spawnSync(process.execPath, [main, '--mutations', ...args], options)
}

test(
  '--mutations applies a mutation to a scripted test and scores it',
  { timeout: 120_000 },
  () => {
    const { status, stdout } = bank(['--bug', 'B22'])
    expect(stdout).toMatch(/^1\/1 ✓ B22 +test log: partition-log\.test\.ts$/m)
    expect(stdout).toContain('\n    1 by a scripted test alone\n    0 by nothing\n')
    expect(status).toBe(0)
  },
)

test('a simulator that crashes on startup detects nothing, and the run fails', () => {
  const dying = '--import=data:text/javascript,process.env.SIM_BUG&&process.exit(3)'
  const { status, stdout } = bank(['--bug', 'B06'], { NODE_OPTIONS: dying })
  expect(stdout).toContain('\n    1 by nothing\n        B06\n✗ B06: 4 seeds in a row crash')
  expect(status).toBe(1)
})

test('a scripted test that is killed reports the timeout', async () => {
  expect(await runScriptedTest(mutations.B22.test, null, 1)).toEqual({
    kind: 'broken',
    message: 'vitest wrote no report: timed out after 1 ms',
  })
})

test.for([
  ['failed', ['AssertionError: expected 1 to be 2'], 'assertion'],
  ['failed', ['TypeError: x is not a function'], 'broken'],
  ['failed', ['Error: Test timed out in 60000ms.'], 'broken'],
  ['skipped', [], 'broken'],
  ['passed', [], undefined],
] as const)('a test that is %s with %j counts as %s', ([status, failureMessages, kind]) => {
  const named = { file: 'log/test/a.test.ts', title: 'it holds' }
  const assertionResults = [
    { title: 'another one', status: 'failed', failureMessages: ['AssertionError: no'] },
    { title: named.title, status, failureMessages },
  ]
  const name = fileURLToPath(new URL(named.file, packagesUrl))
  expect(failureIn({ testResults: [{ name, message: '', assertionResults }] }, named)?.kind).toBe(
    kind,
  )
})

test('--seeds overrides the budgets, a mutation sets its focus, and --missing names its replacement', () => {
  expect(parseOptions(['--mutations'])).toMatchObject({ bankSeeds: null, focus: undefined })
  expect(parseOptions(['--mutations', '--seeds', '7'])).toMatchObject({ bankSeeds: 7 })
  expect(parseOptions(['--bug', 'B04'])).toMatchObject({ focus: 'blackouts' })
  expect(parseOptions(['--focus', 'all'])).toMatch(
    /^unknown focus all; choose from badDisks, blackouts/,
  )
  expect(parseOptions(['--mutations', '--missing'])).toContain('--mutations --bug NAME --seeds N')
})

test('--mutations and --coverage-points select their modes', () => {
  expect(parseOptions(['--mutations'])).toMatchObject({ bank: true, seconds: 6 })
  expect(parseOptions(['--coverage-points'])).toMatchObject({ marks: true })
})
