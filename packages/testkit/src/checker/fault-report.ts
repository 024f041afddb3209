import type { FaultStatus, NamedFault } from '../cluster/fault-api.ts'

/**
 * The name lets runners and the control API distinguish a broken guarantee from a usage error.
 * Without the operator, Jest prints a comparison of two undefined values.
 */
export const assertionError = (message: string): Error =>
  Object.assign(new Error(message), { name: 'AssertionError', operator: 'fail' })

export const neverFiredMessage = ({ name }: Pick<NamedFault, 'name'>): string =>
  `The fault ${name} never fired, because the application sent no request that triggers it.`

export const firedLateMessage = (name: string): string =>
  `The fault ${name} fired only after the last assertion. End the test with an assertion, or call faults.settle before your own checks.`

export const faultHeading = ({ name }: NamedFault): string => `Fault ${name}`

export function formatFault(status: FaultStatus): string {
  const heading = `${faultHeading(status)}${status.state === 'armed' ? ', which has not fired' : ''}`
  return [`${heading}: ${status.description}`, ...status.timeline].join('\n')
}

/** State from an earlier scenario invalidates the results of the later ones. */
export class StaleEffectsError extends Error {
  override readonly name = 'StaleEffectsError'
}
