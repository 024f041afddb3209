import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

const run = (...args: string[]) =>
  startTrimaran(['test', ...args], { cwd: import.meta.dirname }).ended
const relay = (bug: string) => ['--', 'node', 'queueing-relay.ts', bug]

describe.concurrent('trimaran test', { timeout: 300_000 }, () => {
  test.for([
    ['none', 0, /passed +backlog \(3 scenarios/],
    ['drops-when-full', 4, /Missing.*Scenario: stalled output/s],
    ['skips-on-rebalance', 4, /Missing.*Scenario: a rebalance/s],
  ] as const)('backlog with the bug %s exits with %i', async ([bug, code, text]) => {
    const result = await run('queueing-relay.yaml', '--fault', 'backlog', ...relay(bug))
    expect(result.stdout).toMatch(text)
    expect(result.code).toBe(code)
  })

  test('--all-faults crashes a service after it has acknowledged calls', async () => {
    const args = ['--all-faults', '--fault', 'crash-in-flight', '--fault', 'tombstone']
    const { stdout } = await run('queueing-api.yaml', ...args, ...relay('acknowledges-early'))
    expect(stdout).toMatch(/Missing.*Rerun this test: .* --all-faults --fault crash-in-flight/s)
    expect(stdout).toMatch(/inapplicable +tombstone/)
  })

  test('backlog rejects a stale effect of a generated record', async ({ onTestFinished }) => {
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-stale-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const file = join(directory, 'spec.json')
    const spec = {
      reset: 'echo 20 > "$TEST_DIR/ids"',
      input: { topic: 'orders', count: 9 },
      expect: {
        command: ['cat', '$TEST_DIR/ids'],
        guarantee: 'at-least-once',
        match: { line: 'value.id' },
        allowOthers: true,
      },
    }
    writeFileSync(file, JSON.stringify(spec))
    const { code, stdout } = await run(file, '--fault', 'backlog', '--', 'node', 'copier.ts')
    expect(stdout).toContain('lists effects of the records that backlog generates')
    expect(code).toBe(3)
  })
})
