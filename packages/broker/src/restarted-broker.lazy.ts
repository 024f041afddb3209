/** What only a broker with existing data needs. The built package loads this on first use. */
export { LeadershipReclaimer } from './lifecycle/leadership-reclaimer.ts'
