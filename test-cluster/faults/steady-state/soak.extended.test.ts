import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { run } from '../../support/run.ts'
import { parseOptions, UsageError } from './options.ts'
import { soak } from './soak.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-soak-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

test.each([
  ['--soak', { mode: 'soak', durationMs: Infinity }],
  ['--soak --for 90s --seconds-per-turn 5', { durationMs: 90_000, turnMs: 5000 }],
  ['--soak --for 30m --seeds-per-turn 2', { durationMs: 1_800_000, seedsPerTurn: 2 }],
  ['--soak --for 2h --port 29192', { durationMs: 7_200_000, port: 29_192 }],
  ['--out d', { mode: 'flatness', durationMs: 7_200_000 }],
  ['--out d --profile secured --seed 7', { mode: 'production', seed: 7, durationMs: 600_000 }],
])('the options %s', (line, options) => {
  expect(parseOptions(line.split(' '))).toMatchObject(options)
})

test.each([
  ...['0h', '2', 'h', '-1m', '1d', ''].map(time => `--soak --for ${time}`),
  '--soak --port x',
  '--soak --forever',
  '--soak --bug none',
  '--out d --seed 7',
  '--out d --profile none',
  '--profile compose',
])('%s is a usage error', line => {
  expect(() => parseOptions(line.split(' '))).toThrow(UsageError)
})

test('a soak stops at a failed production run, and keeps only its files', async () => {
  const directory = join(scratch, 'production')
  const lines = []
  const isPassed = await soak({
    seed: 1,
    durationMs: Infinity,
    directory,
    seedsPerTurn: 1,
    bug: null,
    print: line => lines.push(line),
    runProduction: async () => ['FAIL a record is lost'],
  })
  expect(isPassed).toBe(false)
  expect(lines.at(-1)).toContain('FAIL a record is lost')
  expect(readdirSync(directory)).toEqual([expect.stringMatching(/^compose-\d+$/)])
}, 120_000)

test('npm run soak stops when the simulator detects a mutation', async () => {
  const directory = join(scratch, 'bug')
  const args = ['--for', '1s', '--seed', '1', '--bug', 'voteBeforeDurable', '--dir', directory]
  const main = join(import.meta.dirname, 'main.ts')
  const { code, stdout } = await run(process.execPath, [main, '--soak', ...args])
  expect(stdout).toMatch(/--bug voteBeforeDurable exited with 12[789]/)
  expect(code).toBe(1)
  const [turn] = readdirSync(directory)
  expect(readFileSync(join(directory, turn, 'output.txt'), 'utf8')).not.toBe('')
}, 90_000)
