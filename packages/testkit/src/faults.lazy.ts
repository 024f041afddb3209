/** Fault injection and its assertions. The built package loads this on first use. */
export { evict, moveLeader } from './faults/actions.ts'
export { createAssertions } from './faults/assertions.ts'
export { parseDetectionDelay } from './faults/kill-options.ts'
export { NamedFaults } from './faults/named-faults.ts'
export { faultTests } from './faults/under-faults.ts'
export { parseFailNextRule } from './requests/fail-next-rule.ts'
export { Interceptor } from './requests/interceptor.ts'
