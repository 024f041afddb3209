import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { mayImport } from '../layers.ts'
import { extraReportVariable } from '../tiers/extra-report.ts'
import { listProjectFiles, listTestFiles, root } from '../tiers/projects.ts'
import { countResults, runStage, toNodeArguments } from '../tiers/run-stage.ts'
import { select, stagesOf } from '../tiers/selection.ts'
import { emptyTally, summaryText } from '../tiers/tally.ts'

const allFiles = listTestFiles({ include: ['**/*.test.ts'] })
const filesOf = stages => stages.flatMap(stage => stage.files ?? [])
const inCi = filesOf(['test', 'ci'].flatMap(stagesOf))
const tiers = (...args) =>
  spawnSync(process.execPath, [join(root, 'scripts/tiers/main.ts'), ...args], { encoding: 'utf8' })

test('every test file runs once, and scaled files once more at their full size', () => {
  const scaled = allFiles.filter(file => file.includes('.scaled.'))
  expect([...inCi, ...filesOf(stagesOf('extended'))].toSorted()).toEqual(
    [...allFiles, ...scaled].toSorted(),
  )
  expect(new Set(inCi).size).toBe(inCi.length)
})

test('no test file has an unknown suffix, or more than one', () => {
  const valid = /\/[\w-]+(\.\d+)*(\.(smoke|ci|heavy|serial|scaled|extended))?\.test\.ts$/
  expect(allFiles.filter(file => !valid.test(file))).toEqual([])
})

test('every package has tests in the first tier', () => {
  const tested = new Set(listProjectFiles('fast').map(file => file.split('/', 2).join('/')))
  expect(Object.keys(mayImport).filter(name => !tested.has(`packages/${name}`))).toEqual([])
})

test('the nightly workflow runs every extended test that a hosted runner can run', () => {
  const workflow = readFileSync(join(root, '.github/workflows/nightly.yml'), 'utf8')
  const listed = [...workflow.matchAll(/^ {10}- ([a-z /*.-]+)$/gm)].flatMap(row =>
    row[1].split(' '),
  )
  const excluded = ['kubernetes', 'wire-differences', 'bench', 'bench/checks']
  expect(listed.filter(name => select('extended', [name]).length === 0)).toEqual([])
  expect(select('extended', [...listed, ...excluded])).toEqual(stagesOf('extended'))
})

test.each([
  'leader-kill',
  'test-cluster/faults/chaos/',
  '.\\test-cluster\\faults\\chaos',
  'test-cluster/*/ch*/*',
])('%s selects only files of the tier, in their usual stage', name => {
  expect(select('test', [name])).toMatchObject([
    { name: 'packages', files: ['test-cluster/faults/chaos/leader-kill.smoke.test.ts'] },
  ])
})

test('a stage whose external tool is missing is skipped', async () => {
  const output = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => output.mockRestore())
  const tally = emptyTally()
  const command = ['trimaran-missing-tool']
  await runStage({ tier: 'ci', name: 'tool', about: '', command, isExternal: true }, tally)
  expect(tally).toMatchObject({ skipped: ['tool: trimaran-missing-tool is not installed'] })
})

test('--bail reports a file that cannot load, but not the files that it canceled', () => {
  const testResults = [
    { name: join(root, 'broken'), status: 'failed', message: 'no module', assertionResults: [] },
    { name: join(root, 'canceled'), status: 'failed', message: '', assertionResults: [] },
  ]
  const failedFiles = bails => {
    const tally = emptyTally()
    countResults({ numPassedTests: 0, testResults }, tally, bails)
    return tally.failures.map(failure => failure.split(':')[0])
  }
  expect(failedFiles(true)).toEqual(['broken'])
  expect(failedFiles(false)).toEqual(['broken', 'canceled'])
})

describe('retries', () => {
  const countIn = (file, pattern) => readFileSync(join(root, file), 'utf8').match(pattern)?.length
  const purePackages =
    /^packages\/(common|protocol|raft|schema|security|log|metadata|controller|coordinator|journal|tiering|diagnostics|replication|broker)\//
  const retryOption = /\bretry: [1-9]/g

  test('every retried test gives its reason', () => {
    const unexplained = allFiles.filter(
      file => countIn(file, retryOption) !== countIn(file, /^ *\/\/ Retried because /gm),
    )
    expect(unexplained).toEqual([])
  })

  test('deterministic, safety and security tests are never retried', () => {
    const files = listTestFiles({
      include: [
        'test-cluster/*/{sim,checkers,chaos,hostile,upgrade,recipes,full-disk,groups,tiering}/**/*',
        'test-cluster/*/{security,compat/security}/**/*',
        'packages/{admin,server,transport}/test/{link-,rejecting-,sasl-,tls-}*',
      ],
    })
    files.push(...allFiles.filter(file => purePackages.test(file)))
    expect(files.filter(file => countIn(file, retryOption) !== undefined)).toEqual([])
  })
})

test('a failed command is counted, and the summary repeats its last lines', async () => {
  const output = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => output.mockRestore())
  const tally = emptyTally()
  const stage = (name, code) => ({ tier: 'test', name, about: '', command: ['node', '-e', code] })
  await runStage(stage('good', '0'), tally)
  await runStage(stage('bad', 'console.error("on purpose"); process.exitCode = 3'), tally)
  expect(summaryText(tally)).toMatch(
    /✗ bad exited with 3\n +on purpose\n\n✓ good +[\d.]+ s\n✗ bad +[\d.]+ s\n +total .*\n\n1 passed, 1 failed, 0 skipped$/,
  )
})

test('the extra report lists hook failures and tests that are close to their timeout', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-report-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const report = join(directory, 'report.json')
  // Hooks count toward a test's duration but not its timeout, so load cannot fail the slow test.
  writeFileSync(
    join(directory, 'sample.test.js'),
    `test('fast', { timeout: 60_000 }, () => {})
    describe('slow', () => {
      beforeEach(() => new Promise(resolve => setTimeout(resolve, 1100)))
      test('test', { timeout: 2000 }, () => {})
    })
    afterAll(() => Promise.reject(new Error('on purpose')))`,
  )
  const reporter = `--reporter=${join(root, 'scripts/tiers/extra-report.ts')}`
  const env = { ...process.env, [extraReportVariable]: report }
  const args = ['run', '--globals', reporter]
  spawnSync(process.execPath, toNodeArguments('vitest', args), { cwd: directory, env })
  expect(JSON.parse(readFileSync(report, 'utf8'))).toEqual({
    errors: [expect.stringContaining('on purpose')],
    files: [{ name: 'sample.test.js', ms: expect.toSatisfy(ms => ms > 1000) }],
    nearTimeout: [expect.stringMatching(/^sample.test.js: slow > test \(\d+ of 2 s\)$/)],
  })
})

test.each([
  ['failures', [], 1, '7 passed, 1 failed, 0 skipped'],
  ['skipped', [], 0, '7 passed, 0 failed, 1 skipped'],
  ['skipped', ['--fail-on-skip'], 1, '7 passed, 1 failed, 1 skipped'],
  ['acceptedSkips', ['--fail-on-skip'], 0, '7 passed, 0 failed, 1 skipped'],
])('with %s in a shared tally and the flags %j, a run exits with %i', (list, flags, code, line) => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-tally-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'tally.json')
  writeFileSync(file, JSON.stringify({ ...emptyTally(), passed: 7, [list]: ['an earlier test'] }))
  const { status, stdout } = tiers('check', '--only', 'tests', '--tally', file, ...flags)
  expect(stdout).toContain('an earlier test')
  expect([status, stdout.trimEnd().split('\n').at(-1)]).toEqual([code, line])
})

test('no test of the first tier needs root, because CI would never run it', () => {
  const needsRoot = file => /'needs[-]root'/.test(readFileSync(join(root, file), 'utf8'))
  expect(allFiles.filter(needsRoot)).not.toEqual([])
  expect(listProjectFiles('fast').filter(needsRoot)).toEqual([])
})

test.each([
  'test-cluster/*/{upgrade,security,hostile,incidents,full-disk,broker}/*',
  'test-cluster/faults/recipes/{backup,only-copy,quorum,take-back}.*',
  'packages/*/test/**/*',
])('CI runs the safety and security tests %s', pattern => {
  const files = listTestFiles({ include: [pattern] })
  expect(files).not.toEqual([])
  expect(files.filter(file => !inCi.includes(file))).toEqual([])
})

test('an unknown stage is rejected with a list of the valid ones', () => {
  const { status, stderr } = tiers('extended', 'mutatoins')
  expect(status).toBe(2)
  expect(stderr).toMatch(/no stage, folder or test file "mutatoins"[^]*\n {2}mutations /)
})

test('a file of another tier is rejected with the command that runs it', () => {
  const file = 'scripts/test/changed.ci.test.ts'
  const { status, stderr } = tiers('test', file)
  expect(status).toBe(2)
  expect(stderr).toContain(`Run: npm run test:ci -- ${file}\n`)
})
