/** Repair of damaged and unverified replicas. The built package loads this on first use. */
export { LogComparison } from './follower/log-comparison.ts'
export { HealthMachine } from './repair/health-machine.ts'
