/** Fault injection. The built package loads this on first use. */
export { evict, moveLeader } from './cluster/actions.ts'
export { NamedFaults } from './checker/injection/named-faults.ts'
export { ArmedFaults } from './cluster/requests/armed-faults.ts'
export { Interceptor } from './cluster/requests/interceptor.ts'
