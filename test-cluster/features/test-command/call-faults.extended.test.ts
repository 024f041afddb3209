import { test } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

const options = { timeout: 600_000 }
const bugs = [
  ['malformed-input', 'retries-SyntaxError', /Missing \(3\).*Scenario: [\w-]+\/calls with empty/s],
  [
    'malformed-input',
    'retries-RangeError',
    /Missing \(3\).*Scenario: [\w-]+\/calls with a missing/s,
  ],
  ['oversized-record', 'retries-KafkaJSProtocolError', /Missing \(4\)/],
  ['sparse-input', 'needs-full-batch', /acknowledged calls is incomplete/],
] as const

function run(faults: readonly string[], bug: string) {
  const args = ['test', 'outbox-api.yaml', ...faults.flatMap(name => ['--fault', name])]
  return startTrimaran([...args, '--', 'node', 'outbox-api.ts', bug], { cwd: import.meta.dirname })
    .ended
}

test('a service that skips what it cannot publish passes', options, async ({ expect }) => {
  const { code, stdout } = await run(
    [...new Set(bugs.map(([fault]) => fault)), 'idle-input'],
    'none',
  )
  expect(stdout).toContain('\n5 passed')
  expect(code).toBe(0)
})

test.for(bugs)('%s finds %s', options, async ([fault, bug, text], { expect }) => {
  const { code, stdout } = await run([fault], bug)
  expect(stdout).toMatch(text)
  expect(code).toBe(4)
})
