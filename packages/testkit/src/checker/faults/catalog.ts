/** All named faults. A test's process loads them without the broker: see `scripts.lazy.ts`. */
import { ClusterError } from '@trimaran/common'
import type { NamedFault } from '../../cluster/fault-api.ts'
import { type Fault, needsRestart } from '../plan/fault.ts'
import { backlog } from './backlog.ts'
import { dependencyFaults } from './dependencies.ts'
import { groupFaults } from './groups.ts'
import { inputFaults } from './input.ts'
import { nodeFaults } from './nodes.ts'
import { produceOutage } from './produce-outage.ts'
import { produceFaults } from './produce.ts'
import { restartFaults } from './restarts.ts'
import { rollingRestart } from './rolling-restart.ts'
import { scaleOut } from './scale-out.ts'
import { unknownTopic } from './unknown-topic.ts'

export const faults: readonly Fault[] = [
  ...produceFaults,
  ...groupFaults,
  ...restartFaults,
  ...nodeFaults,
  scaleOut,
  produceOutage,
  rollingRestart,
  unknownTopic,
  ...dependencyFaults,
  ...inputFaults,
  backlog,
]

export function describeFault(fault: Fault): NamedFault {
  const { name, description, nodesMin = 1 } = fault
  return { name, description, nodesMin, needsRestart: needsRestart(fault) }
}

/** Returns the faults of `faults.inject`. */
export const listFaults = (): NamedFault[] =>
  faults.filter(({ triggers }) => triggers !== undefined).map(describeFault)

export function requireFault(method: string, name: unknown): Fault {
  const fault = faults.find(each => each.name === name)
  if (fault !== undefined) return fault
  const names = faults.map(each => each.name).join(', ')
  const message = `${method}: unknown fault ${JSON.stringify(name)}; the faults are ${names}`
  throw new ClusterError('BAD_CONFIG', message)
}
