/** Diagnostic text. The built package loads this on first use. */
export { explainCorruptLeader, leaderlessLines } from '@trimaran/diagnostics/leaderless'
