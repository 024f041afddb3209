/** Fault injection. The built package loads this on first use. */
export { evict, moveLeader } from './faults/actions.ts'
export { parseDetectionDelay } from './faults/kill-options.ts'
export { NamedFaults } from './faults/named-faults.ts'
export { parseFailNextRule } from './requests/fail-next-rule.ts'
export { Interceptor } from './requests/interceptor.ts'
