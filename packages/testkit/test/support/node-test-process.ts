/** A file of node:test whose tests must fail. */
import { testWith } from '../../src/runners/node-test.ts'

const test = testWith({ nodes: 1 })

void test('forgets await', ({ cluster }) => {
  void cluster.assert.atLeastOnce(['a'], ['b'], { timeoutMs: 20 })
})

test.underFaults('fails', { faults: ['eviction'] }, () => {
  throw new Error('a bug')
})
