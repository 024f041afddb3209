import { expect, test } from 'vitest'
import { nodeSettings } from '../src/processes/node-config.ts'
import { newCluster } from '../src/processes/startup.ts'

test.each([
  [1, undefined],
  [2, undefined],
  [3, '2'],
])('a cluster that grew from %i nodes configures min.insync.replicas=%s', (initial, expected) => {
  const { clusterId, nodes } = newCluster(4, 9092)
  const state = { clusterId, nodes: nodes.map(node => ({ ...node, joined: node.id > initial })) }
  for (const node of state.nodes)
    expect(nodeSettings(state, node).get('min.insync.replicas')).toBe(expected)
})
