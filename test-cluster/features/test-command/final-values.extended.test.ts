import { expect, test } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

test.concurrent.for([
  ['buggy', 4, /expected { key: 'a', value: '1' }, but got .*value: '2'/],
  ['correct', 0, /passed +crash-before-commit/],
] as const)(
  'the %s counter is checked after its slow commit, over SASL_SSL',
  { timeout: 180_000 },
  async ([version, code, stdout]) => {
    const args = ['cached-counter.yaml', '--fault', 'crash-before-commit']
    const command = ['node', 'cached-counter.ts', version]
    const { ended } = startTrimaran(['test', ...args, '--', ...command], {
      cwd: import.meta.dirname,
    })
    expect(await ended).toMatchObject({ code, stdout: expect.stringMatching(stdout) })
  },
)
