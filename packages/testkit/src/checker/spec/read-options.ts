/** Reads the keys of a spec that are options of `test.underFaults`. */
import type { FaultName } from '../../cluster/fault-api.ts'
import { faults as allFaults } from '../faults/catalog.ts'
import { checkOptions } from '../sweep/options.ts'
import { readDuration } from './read-values.ts'
import type { SpecNode } from './spec-node.ts'
import type { Spec } from './spec-types.ts'

export const optionNames = [
  'faults',
  'except',
  'include',
  'exceptScenarios',
  'commits',
  'group',
  'clientId',
  'timeoutMs',
  'evidenceTimeoutMs',
  'outageMs',
] as const

type Fields = Partial<Record<(typeof optionNames)[number], SpecNode>>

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

export function readOptions(root: SpecNode, fields: Fields): Spec['options'] {
  const { faults, except, include, group, clientId, timeoutMs, outageMs } = fields
  const { exceptScenarios, commits, evidenceTimeoutMs } = fields
  const options = {
    ...(exceptScenarios && { exceptScenarios: exceptScenarios.oneOrMore().map(readScenarioName) }),
    ...(commits && { commits: commits.boolean() }),
    ...(evidenceTimeoutMs && { evidenceTimeoutMs: readDuration(evidenceTimeoutMs) }),
    ...(faults && { faults: readFaults(faults) }),
    ...(except && { except: readFaults(except) }),
    ...(include && { include: readFaults(include) }),
    ...(group && { group: group.nonEmptyText() }),
    ...(clientId && { clientId: clientId.nonEmptyText() }),
    ...(timeoutMs && { timeoutMs: readDuration(timeoutMs) }),
    ...(outageMs && { outageMs: readDuration(outageMs) }),
  }
  const selection = except ?? faults ?? root
  selection.validate(() => checkOptions(options))
  return options
}
