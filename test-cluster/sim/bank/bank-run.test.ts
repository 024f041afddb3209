import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { parseOptions } from '../options.ts'
import { packagesUrl } from './mutation.ts'
import { failureIn } from './scripted-tests.ts'

const main = fileURLToPath(new URL('../main.ts', import.meta.url))

function bank(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const options = { encoding: 'utf8', env: { ...process.env, ...env } } as const
  return spawnSync(process.execPath, [main, '--bank', ...args], options)
}

test('the bank puts a bug into a scripted test, and scores it', { timeout: 120_000 }, () => {
  const { status, stdout } = bank(['--bug', 'B22'])
  expect(stdout).toMatch(/^1\/1 ✓ B22 +test log: partition-log\.test\.ts$/m)
  expect(stdout).toContain('\n    1 by a scripted test alone\n    0 by nothing\n')
  expect(status).toBe(0)
})

test('a simulator that dies at once has noticed nothing, and the bank fails', () => {
  const dying = '--import=data:text/javascript,process.env.SIM_BUG&&process.exit(3)'
  const { status, stdout } = bank(['--bug', 'B06'], { NODE_OPTIONS: dying })
  expect(stdout).toContain('\n    1 by nothing\n        B06\n✗ B06: 4 seeds in a row crash')
  expect(status).toBe(1)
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

test('--seeds replaces the budgets, a bug brings its focus, and --missing names its successor', () => {
  expect(parseOptions(['--bank'])).toMatchObject({ bankSeeds: null, focus: undefined })
  expect(parseOptions(['--bank', '--seeds', '7'])).toMatchObject({ bankSeeds: 7 })
  expect(parseOptions(['--bug', 'B04'])).toMatchObject({ focus: 'blackouts' })
  expect(parseOptions(['--focus', 'all'])).toMatch(
    /^there is no focus all; there are badDisks, blackouts/,
  )
  expect(parseOptions(['--bank', '--missing'])).toContain('--bank --bug NAME --seeds N')
})
