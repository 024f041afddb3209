import { expect, test } from 'vitest'
import { released } from './support/released.ts'
import * as main from 'trimaran'
import * as chaos from 'trimaran/chaos'
import * as client from 'trimaran/client'
import * as history from 'trimaran/history'
import * as perf from 'trimaran/perf'

const modules: Record<string, object> = {
  trimaran: main,
  'trimaran/chaos': chaos,
  'trimaran/client': client,
  'trimaran/history': history,
  'trimaran/perf': perf,
}

test.each(Object.entries(released.exports))('%s exports what 0.1.0 exported', (path, names) => {
  expect(Object.keys(modules[path] ?? {})).toEqual(expect.arrayContaining(names.split(' ')))
})

test.each(Object.entries(released.members))(
  '%s has the members of 0.1.0',
  async (name, members) => {
    await using cluster = await main.startCluster({ nodes: 1 })
    // A getter may have become a field, which only an instance has.
    const instances: Record<string, object> = { Cluster: cluster, ClusterNode: cluster.node(1) }
    const holder = instances[name] ?? Object.assign({}, ...Object.values(modules))[name].prototype
    expect(members.split(' ').filter(member => !(member in holder))).toEqual([])
  },
)

test('the scenarios of 0.1.0 keep their names', () => {
  const names = chaos.scenarios.map(({ name }) => name)
  expect(names).toEqual(expect.arrayContaining(released.scenarios.split(' ')))
})
