import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

const run = (...args: string[]) =>
  startTrimaran(['test', ...args], { cwd: import.meta.dirname }).ended
const relay = (bug: string) => ['--', 'node', 'queueing-relay.ts', bug]

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-effects-'))
afterAll(() => rmSync(scratch, { recursive: true }))

function copierSpec(directory: string, reset: string): string {
  const file = join(scratch, `${directory}.json`)
  const effects = { command: ['cat', `$${directory}/ids`], match: { line: 'value.id' } }
  const spec = {
    reset,
    env: { SHARED: scratch },
    input: { topic: 'orders', count: 9 },
    expect: { ...effects, guarantee: 'at-least-once', allowOthers: true },
  }
  writeFileSync(file, JSON.stringify(spec))
  return file
}

describe.concurrent('trimaran test', { timeout: 300_000 }, () => {
  test.for([
    ['none', 0, /passed +backlog \(5 scenarios/],
    ['drops-when-full', 4, /Missing.*Scenario: [\w-]+\/stalled output/s],
    ['skips-on-rebalance', 4, /Missing.*Scenario: [\w-]+\/a rebalance/s],
  ] as const)('backlog with the bug %s exits with %i', async ([bug, code, text]) => {
    const result = await run('queueing-relay.yaml', '--fault', 'backlog', ...relay(bug))
    expect(result.stdout).toMatch(text)
    expect(result.code).toBe(code)
  })

  test.for([
    ['none', 0, /passed +backlog \(4 scenarios/],
    ['retries-last', 4, /Scenario: [\w-]+\/produce errors/],
    ['dead-letters-one-of-three', 4, /Missing \(3\).*Scenario: [\w-]+\/produce errors/s],
    ['checkpoints-whole-page', 4, /Missing.*Scenario: [\w-]+\/repeated crashes/s],
  ] as const)('a source with the bug %s exits with %i', async ([bug, code, text]) => {
    const args = ['--all-faults', '--fault', 'backlog', '--', 'node', 'file-source.ts', bug]
    const result = await run('file-source.yaml', ...args)
    expect(result.stdout).toMatch(text)
    expect(result.code).toBe(code)
  })

  test.for([
    ['backlog', 'no-heartbeats', 'in a rebalance loop'],
    ['backlog', 'none', 'Passed.'],
    ['malformed-input', 'rejoins-after-invalid', 'invalid records caused'],
    ['malformed-input', 'none', 'Passed.'],
  ])('%s with the bug %s reports "%s"', async ([fault, bug, text]) => {
    const command = ['node', 'rebalancing-sink.ts', bug]
    const { stdout } = await run('rebalancing-sink.yaml', '--fault', fault, '--', ...command)
    expect(stdout).toContain(text)
  })

  test.for([
    ['drains-queue', 4, 'did not rejoin group sink within its rebalance timeout of 10000 ms'],
    ['none', 0, 'Passed.'],
  ] as const)('a long backlog with the bug %s exits with %i', async ([bug, code, text]) => {
    const args = ['--all-faults', '--scenario', 'backlog/a rebalance with a full queue']
    const result = await run('draining-sink.yaml', ...args, '--', 'node', 'draining-sink.ts', bug)
    expect(result.stdout).toContain(text)
    expect(result.code).toBe(code)
  })

  test('--all-faults crashes a service after it has acknowledged calls', async () => {
    const args = ['--all-faults', '--fault', 'crash-in-flight', '--fault', 'tombstone']
    const { stdout } = await run('queueing-api.yaml', ...args, ...relay('acknowledges-early'))
    expect(stdout).toMatch(/Missing.*Rerun this test: .* --all-faults --scenario .crash-in-flight/s)
    expect(stdout).toMatch(/inapplicable +tombstone/)
  })

  test('backlog rejects a stale effect of a generated record', async () => {
    const file = copierSpec('TEST_DIR', 'echo 20 > "$TEST_DIR/ids"')
    const { code, stdout } = await run(file, '--fault', 'backlog', '--', 'node', 'copier.ts')
    expect(stdout).toContain('lists effects of the records that backlog generates')
    expect(code).toBe(3)
  })

  test('--jobs does not overlap scenarios that share their effects', async () => {
    const file = copierSpec('SHARED', ': > "$SHARED/ids" && ln -s "$SHARED/ids" "$TEST_DIR"')
    const args = ['--jobs', '2', '--fault', 'aborted-input', '--fault', 'unreplicated-write']
    const { stdout, stderr } = await run(file, ...args, '--', 'node', 'copier.ts')
    expect(stderr).toContain('one at a time despite --jobs 2')
    expect(stdout).toMatch(/inapplicable +unreplicated-write.*passed +aborted-input/s)
  })
})
