/** Diagnostic text. The built package loads this on first use. */
export { explain } from './cluster/explain.ts'
export { isEmittedKind } from '@trimaran/diagnostics/describe-event'
