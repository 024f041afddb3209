/* oxlint-disable vitest/no-standalone-expect -- the linter does not recognize testWith */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { afterAll, describe, expect, test } from 'vitest'
import { HostProvider, openProvider } from '../src/runners/cluster-provider.ts'
import { endLease } from '../src/runners/cluster-tests.ts'
import { testWith } from '../src/runners/vitest.ts'
import { watchWarnings } from './support/warnings.ts'

const options = { nodes: 1 }

// vitest and Jest report the error of `endLease` as the test's failure. The rows use different
// assertions, because each warning is emitted only once.
describe.each([
  ['this process', openProvider(), 'atLeastOnce'],
  ['the host process', new HostProvider(), 'exactlyOnce'],
])('with a cluster in %s', (_, provider, kind) => {
  afterAll(() => provider.close())

  async function begin() {
    const lease = await provider.acquire(options)
    return { assert: lease.begin(10_000).assert, end: () => endLease(lease, false) }
  }

  test('a failed assertion that is not awaited fails the test, at its call', async () => {
    const { assert, end } = await begin()
    void assert.atLeastOnce(['a'], ['b'], { timeoutMs: 20 })
    await expect(end()).rejects.toThrow(
      /assert.atLeastOnce was not awaited, in .*unawaited-assertions.ci.test.ts.*is violated/s,
    )
  })

  test('one that passes, or that the test has raced, only causes a warning', async () => {
    const { assert, end } = await begin()
    const warnings = watchWarnings()
    await assert.orderedByKey([{ key: 'a' }], [{ key: 'a' }], { key: 'key' })
    await expect(assert.atLeastOnce([], ['a'], { timeoutMs: 0 })).rejects.toThrow('is violated')
    await Promise.race([assert[kind]([], ['a'], { timeoutMs: 1000 }), Promise.resolve()])
    void assert[kind](['a'], ['a'])
    await end()
    expect(warnings()).toEqual([
      expect.stringMatching(`^The test ended before assert.${kind} completed`),
      expect.stringMatching(`^assert.${kind} was not awaited.*It passed`),
    ])
  })
})

testWith(options).fails('vitest fails a test whose assertion is still pending', ({ cluster }) => {
  void cluster.assert.atLeastOnce([], ['a'], { timeoutMs: 60_000 })
})

test('node:test fails the test, and reports the location of its definition', async () => {
  const run = promisify(execFile)(
    process.execPath,
    ['--test-reporter=tap', 'support/node-test-process.ts'],
    { cwd: import.meta.dirname, timeout: 25_000 },
  )
  const { stdout } = await run.catch(error => error)
  expect(stdout).toMatch(/^not ok 1 - forgets await.*atLeastOnce was not awaited.*^not ok 2/ms)
  expect(stdout).toMatch(/^not ok 2 - fails without faults/m)
  expect(stdout).toMatch(/location: '.*node-test-process.ts:6:6'/)
  expect(stdout).toMatch(/location: '.*node-test-process.ts:10:6'/)
}, 30_000)
