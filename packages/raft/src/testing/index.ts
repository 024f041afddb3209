export { QuorumChecker, Violation } from './quorum-checker.ts'
export { quorumStoreSuite } from './quorum-store-suite.ts'

export { DurableLog, SimulatedStore } from './simulated-store.ts'
