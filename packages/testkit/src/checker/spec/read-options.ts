/** Reads the keys of a spec that are options of `test.underFaults`. */
import { allFaults, type FaultName } from '../faults/catalog.ts'
import { faultTests } from '../sweep/under-faults.ts'
import { readDuration } from './read-values.ts'
import type { SpecNode } from './spec-node.ts'
import type { Spec } from './spec-types.ts'

export const optionNames = [
  'faults',
  'except',
  'include',
  'group',
  'clientId',
  'timeoutMs',
  'outageMs',
] as const

type Fields = Partial<Record<(typeof optionNames)[number], SpecNode>>

const readFaults = (node: SpecNode): FaultName[] =>
  (node.kind === 'list' ? node.items() : [node]).map(each =>
    each.choice(allFaults().map(({ name }) => name)),
  )

export function readOptions(root: SpecNode, fields: Fields): Spec['options'] {
  const { faults, except, include, group, clientId, timeoutMs, outageMs } = fields
  const options = {
    ...(faults && { faults: readFaults(faults) }),
    ...(except && { except: readFaults(except) }),
    ...(include && { include: readFaults(include) }),
    ...(group && { group: group.nonEmptyText() }),
    ...(clientId && { clientId: clientId.nonEmptyText() }),
    ...(timeoutMs && { timeoutMs: readDuration(timeoutMs) }),
    ...(outageMs && { outageMs: readDuration(outageMs) }),
  }
  const selection = except ?? faults ?? root
  selection.validate(() => faultTests(['', options, () => {}], {}, String))
  return options
}
