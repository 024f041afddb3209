/** Multiple log directories. The built package loads this on first use. */
export { LogDirReporter } from './lifecycle/log-dir-reporter.ts'
