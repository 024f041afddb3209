/* oxlint-disable vitest/no-standalone-expect -- the linter does not recognize testWith */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { afterAll, describe, expect, test } from 'vitest'
import { HostProvider, openProvider } from '../src/runners/cluster-provider.ts'
import { endLease } from '../src/runners/cluster-tests.ts'
import { testWith } from '../src/runners/vitest.ts'

const options = { nodes: 1 }

// vitest and Jest report the error of `endLease` as the test's failure.
describe.each([
  ['this process', openProvider()],
  ['the host process', new HostProvider()],
])('with a cluster in %s', (_, provider) => {
  afterAll(() => provider.close())

  async function begin() {
    const lease = await provider.acquire(options)
    return { assert: lease.begin(10_000).assert, end: () => endLease(lease, false) }
  }

  test('a failed assertion that is not awaited fails the test, at its call', async () => {
    const { assert, end } = await begin()
    void assert.atLeastOnce(['a'], ['b'], { timeoutMs: 20 })
    await expect(end()).rejects.toThrow(
      /assert.atLeastOnce was not awaited, in .*unawaited-assertions.ci.test.ts/,
    )
  })

  test('so does one that passes or that the test has raced, but no awaited one', async () => {
    const { assert, end } = await begin()
    await assert.orderedByKey([{ key: 'a' }], [{ key: 'a' }], { key: 'key' })
    await expect(assert.atLeastOnce([], ['a'], { timeoutMs: 0 })).rejects.toThrow('is violated')
    await Promise.race([assert.atLeastOnce([], ['a'], { timeoutMs: 1000 }), Promise.resolve()])
    void assert.exactlyOnce(['a'], ['a'])
    const error = await end().then(() => '', String)
    expect(error.match(/\w+(?= was not awaited)/g)).toEqual(['atLeastOnce', 'exactlyOnce'])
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
