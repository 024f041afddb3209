import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, test } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

const cwd = import.meta.dirname
const options = { timeout: 600_000 }
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-ledger-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const bugs = [
  ['offset-out-of-range', 'resets-to-end', /Missing \(5\)/],
  [
    'added-partitions',
    'resets-to-end',
    /Missing.*Scenario: [\w-]+\/while the application is stopped/s,
  ],
  ['idle-input', 'stops-when-idle', /Missing/],
  ['sparse-input', 'needs-full-batch', /Flush a partial batch/],
  ['sparse-input', 'exits-when-idle', /exited after orders became idle/],
  ['unusual-records', 'resumes-by-time', /Missing \(5\)/],
  ['unusual-records', 'needs-header-values', /Missing \(12\)/],
  ['duplicate-input', 'forgets-ids', /Repeated.*reset to the earliest/s],
  ['offset-gaps', 'seeks-to-watermark', /Missing.*Scenario: [\w-]+\/an upstream transaction/s],
  ['tombstone', 'never-completes-skipped', /The commits stalled/],
  ['malformed-input', 'never-completes-skipped', /The commits stalled/],
] as const

function run(faults: readonly string[], bug: string, spec = 'ledger.yaml') {
  const args = ['test', spec, '--jobs', '3', ...faults.flatMap(name => ['--fault', name])]
  return startTrimaran([...args, '--', 'node', 'ledger.ts', bug], { cwd }).ended
}

test('a correct application passes', options, async ({ expect }) => {
  const { code, stdout } = await run([...new Set(bugs.map(([fault]) => fault))], 'none')
  expect(stdout).toMatch(/did not discover the new partitions.*\n10 passed/s)
  expect(code).toBe(0)
})

test.for(bugs)('%s finds %s', options, async ([fault, bug, text], { expect }) => {
  const { code, stdout } = await run([fault], bug)
  expect(stdout).toMatch(text)
  expect(code).toBe(4)
})

test('idle-input lets an application wait for records', options, async ({ expect }) => {
  expect((await run(['idle-input'], 'needs-full-batch')).stdout).toContain('\n2 passed')
})

test('compressed-input finds a missing codec', options, async ({ expect }) => {
  const { code, stdout } = await run(['compressed-input'], 'none')
  // This is the error of kafkajs, which includes only gzip.
  expect(stdout).toContain('compression not implemented')
  expect(code).toBe(4)
})

test('discoveryTimeoutMs requires the discovery', options, async ({ expect }) => {
  const spec = join(scratch, 'spec.yaml')
  writeFileSync(spec, `${readFileSync(join(cwd, 'ledger.yaml'))}discoveryTimeoutMs: 3000\n`)
  const { code, stdout } = await run(['added-partitions'], 'none', spec)
  expect(stdout).toContain('within 3000 ms (discoveryTimeoutMs)')
  expect(code).toBe(4)
})
