import { expect, test } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

const violations = {
  'offset-gaps': /Missing.*Scenario: [\w-]+\/gaps/s,
  backlog: /Missing.*Scenario: [\w-]+\/growing bursts/s,
  'duplicate-input': /Repeated \(\d\)/,
  'large-record': /Missing \(5\):\s+\{ line: '4' \}/,
  'malformed-input': /Missing.*Scenario: [\w-]+\/empty/s,
}
const options = { timeout: 240_000 }

function run(faults: string[], bug: string) {
  const args = ['test', 'copier.yaml', '--jobs', '3', ...faults.flatMap(name => ['--fault', name])]
  return startTrimaran([...args, '--', 'node', 'copier.ts', bug], { cwd: import.meta.dirname })
    .ended
}

test.concurrent('a correct application passes every input fault', options, async () => {
  const { code, stdout } = await run(Object.keys(violations), 'none')
  expect(stdout).toMatch(/passed +backlog \(3 scenarios.*\n6 passed/s)
  expect(code).toBe(0)
})

test.concurrent.for(Object.entries(violations))(
  '%s finds its bug',
  options,
  async ([fault, text]) => {
    const { code, stdout } = await run([fault], fault)
    expect(stdout).toMatch(text)
    expect(code).toBe(4)
  },
)

test.concurrent('malformed-input includes valid JSON with an invalid field', options, async () => {
  const { stdout } = await run(['malformed-input'], 'negative')
  expect(stdout).toMatch(/Missing.*Scenario: [\w-]+\/copies with a missing field/s)
})
