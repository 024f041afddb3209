import { expect, test } from 'vitest'
import { createRandomStreams, type Swarm } from './swarm.ts'
import { selectSwarm } from './swarm-selection.ts'

const features = [
  'logDirs',
  'tiering',
  'operators',
  'transactions',
  'groups',
  'compaction',
  'hasVoterChanges',
  'hasReassignments',
  'deletesRecords',
  'threads',
  'budgets',
] as const satisfies readonly (keyof Swarm)[]

test('any three features occur together within 2,000 seeds', () => {
  const swarms = Array.from({ length: 2_000 }, (_, at) =>
    selectSwarm(createRandomStreams(at + 1), { nodes: 3 }),
  )
  const triples = features.flatMap(a => features.flatMap(b => features.map(c => [a, b, c])))
  const missing = triples.filter(names => !swarms.some(swarm => names.every(name => swarm[name])))
  expect(missing).toEqual([])
})
