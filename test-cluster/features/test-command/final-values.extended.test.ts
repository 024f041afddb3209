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

test.concurrent.for([
  ['count', [], 0, /passed +backlog.*Passed\./s],
  ['sum', ['--fault', 'backlog'], 0, /Passed\./],
  ['lossy', ['--fault', 'backlog'], 4, /Wrong final value.*alice-\d+/s],
  ['careless', ['--fault', 'produce-outage'], 4, /Wrong final value.*last write 1/s],
] as const)(
  "the %s counter is checked with the guide's spec for totals",
  { timeout: 900_000 },
  async ([version, args, code, stdout]) => {
    const spec = version === 'sum' ? 'counter-sum.yaml' : 'counter.yaml'
    const { ended } = startTrimaran(['test', spec, ...args, '--', 'node', 'counter.ts', version], {
      cwd: import.meta.dirname,
    })
    expect(await ended).toMatchObject({ code, stdout: expect.stringMatching(stdout) })
  },
)
