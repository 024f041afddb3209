import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { extraReportVariable } from '../tiers/extra-report.ts'
import { runStage } from '../tiers/run-stage.ts'
import { listStageFiles, purePackages, root, stages } from '../tiers/stages.ts'
import { emptyTally, summaryText } from '../tiers/tally.ts'

const testStages = stages.filter(stage => 'files' in stage)
const tiers = (...args) =>
  spawnSync(process.execPath, [join(root, 'scripts/tiers/main.ts'), ...args], { encoding: 'utf8' })

test('every test file is in a stage', () => {
  const staged = new Set(testStages.flatMap(listStageFiles))
  expect(listStageFiles({ files: ['**/*'] }).filter(file => !staged.has(file))).toEqual([])
})

test('every stage has files, because vitest runs all tests when given none', () => {
  expect(testStages.filter(stage => listStageFiles(stage).length === 0)).toEqual([])
})

test('CI runs no file twice', () => {
  const files = testStages.filter(({ tier }) => tier !== 'extended').flatMap(listStageFiles)
  expect(files.filter((file, at) => files.indexOf(file) !== at)).toEqual([])
})

test('the nightly workflow runs every extended stage that a hosted runner can run', () => {
  const workflow = readFileSync(join(root, '.github/workflows/nightly.yml'), 'utf8')
  const listed = [...workflow.matchAll(/^ {10}- ([a-z -]+)$/gm)].flatMap(row => row[1].split(' '))
  const extended = stages.filter(({ tier }) => tier === 'extended').map(({ name }) => name)
  const excluded = ['kubernetes', 'wire', 'bench', 'more-bench']
  expect([...listed, ...excluded].toSorted()).toEqual(extended.toSorted())
})

test('a stage whose external tool is missing is skipped', async () => {
  const output = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => output.mockRestore())
  const tally = emptyTally()
  const command = ['trimaran-missing-tool']
  await runStage({ tier: 'ci', name: 'tool', about: '', command, isExternal: true }, tally)
  expect(tally).toMatchObject({ skipped: ['tool: trimaran-missing-tool is not installed'] })
})

describe('retries', () => {
  const countIn = (file, pattern) => readFileSync(join(root, file), 'utf8').match(pattern)?.length
  const retryOption = /\bretry: [1-9]/g

  test('every retried test gives its reason', () => {
    const unexplained = listStageFiles({ files: ['**/*'] }).filter(
      file => countIn(file, retryOption) !== countIn(file, /^ *\/\/ Retried because /gm),
    )
    expect(unexplained).toEqual([])
  })

  test('deterministic, safety and security tests are never retried', () => {
    const files = listStageFiles({
      files: [
        purePackages,
        'test-cluster/{sim,checkers,chaos,hostile,upgrade,recipes,full-disk,groups,tiering}/**/*',
        'test-cluster/{security,compat/security}/**/*',
      ],
    })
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
  spawnSync(join(root, 'node_modules/.bin/vitest'), args, { cwd: directory, env })
  expect(JSON.parse(readFileSync(report, 'utf8'))).toEqual({
    errors: [expect.stringContaining('on purpose')],
    nearTimeout: [expect.stringMatching(/^sample.test.js: slow > test \(\d+ of 2 s\)$/)],
  })
})

test('a failure in an earlier tier fails a run that shares its tally', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-tally-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'tally.json')
  writeFileSync(file, JSON.stringify({ ...emptyTally(), passed: 7, failures: ['earlier'] }))
  const { status, stdout } = tiers('check', 'lint', '--tally', file)
  expect([status, stdout.trimEnd().split('\n').at(-1)]).toEqual([
    1,
    '8 passed, 1 failed, 0 skipped',
  ])
})

test('a skipped test is listed, and fails the run with --fail-on-skip', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-tally-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'tally.json')
  writeFileSync(file, JSON.stringify({ ...emptyTally(), skipped: ['chart.test.ts: renders'] }))
  const { status, stdout } = tiers('check', 'format', '--tally', file, '--fail-on-skip')
  expect(status).toBe(1)
  expect(stdout).toMatch(/- chart.test.ts: renders\n[^]*Tests were skipped[^]*1 failed, 1 skipped/)
})

test.each([
  'test-cluster/{upgrade,security,hostile,incidents,full-disk}/*',
  'test-cluster/recipes/{backup,only-copy,quorum,take-back}',
  'packages/*/test/**/*',
])('CI runs the safety and security tests %s', pattern => {
  const inCi = new Set(testStages.filter(({ tier }) => tier !== 'extended').flatMap(listStageFiles))
  const files = listStageFiles({ files: [pattern] })
  expect(files).not.toEqual([])
  expect(files.filter(file => !inCi.has(file))).toEqual([])
})

test('an unknown stage is rejected with a list of the valid ones', () => {
  const { status, stderr } = tiers('extended', 'mutatoins')
  expect(status).toBe(2)
  expect(stderr).toMatch(/no stage "mutatoins"[^]*\n {2}mutations /)
})

test('earlier stage names remain as aliases', () => {
  const { stdout } = tiers('extended', 'bank', 'marks', '--list')
  expect(stdout).toMatch(/^ {2}mutations .*\n {2}coverage-points .*\n$/)
})
