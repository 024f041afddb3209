/** Fault injection. The built package loads this on first use. */
export { evict, moveLeader } from './cluster/actions.ts'
export { parseDetectionDelay } from './cluster/kill-options.ts'
export { NamedFaults } from './checker/injection/named-faults.ts'
export { parseFailNextRule } from './cluster/requests/fail-next-rule.ts'
export { Interceptor } from './cluster/requests/interceptor.ts'
