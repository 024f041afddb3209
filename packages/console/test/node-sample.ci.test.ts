import { expect, test } from 'vitest'
import { sampleNode } from '../src/node-sample.ts'

test('the node facts shared by all users contain no topic names', async () => {
  const replicaProblems = [{ topic: 'salaries', partition: 0, kind: 'corrupt', timeMs: -1 }]
  const node = {
    disk: { totalBytes: 1 },
    replicaProblems,
    tier: { failures: [{ topic: 'salaries' }] },
  }
  const request = async () => ({ errorCode: 0, node, topics: [], nextCursor: null })
  const { facts } = await sampleNode({ versionOf: () => 0, request })
  expect(facts).toEqual({ ...node, replicaProblems: [], tier: null })
})
