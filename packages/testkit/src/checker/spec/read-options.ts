/** Reads the keys of a spec that are options of `test.underFaults`. */
import type { FaultName } from '../../cluster/fault-api.ts'
import { faults as allFaults } from '../faults/catalog.ts'
import { checkOptions } from '../sweep/options.ts'
import { readDuration, readMapping } from './read-values.ts'
import type { SpecNode } from './spec-node.ts'
import type { Spec } from './spec-types.ts'

const readFaults = (node: SpecNode): FaultName[] =>
  (node.kind === 'list' ? node.items() : [node]).map(each =>
    each.choice(allFaults.map(({ name }) => name)),
  )

function readScenarioName(node: SpecNode): string {
  const name = node.nonEmptyText()
  if (allFaults.some(fault => name.startsWith(`${fault.name}/`))) return name
  return node.fail(
    `"${name}" is not the name of a scenario. Copy it from the failure, in quotes: "redelivery/group billing, early".`,
  )
}

const readers = {
  faults: readFaults,
  except: readFaults,
  include: readFaults,
  exceptScenarios: (node: SpecNode) => node.oneOrMore().map(readScenarioName),
  commits: (node: SpecNode) => node.boolean(),
  group: (node: SpecNode) => node.nonEmptyText(),
  clientId: (node: SpecNode) => node.nonEmptyText(),
  timeoutMs: readDuration,
  evidenceTimeoutMs: readDuration,
  outageMs: readDuration,
}
type Name = keyof typeof readers
export const optionNames = Object.keys(readers) as Name[]

export function readOptions(root: SpecNode, fields: { [N in Name]?: SpecNode }): Spec['options'] {
  const given = optionNames.flatMap(name => fields[name] ?? [])
  const options = readMapping(given, node => readers[node.name as Name](node))
  const selection = fields.except ?? fields.faults ?? root
  selection.validate(() => checkOptions(options))
  return options
}
