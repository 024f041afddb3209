/** Multiple log directories. The built package loads this on first use. */
export { LogDirReporter } from './log-dir-reporter.ts'
