/** What only a node with existing data needs. The built package loads this on first use. */
export { reportBlockedCalls } from '@trimaran/storage/blocked-calls'
