/** The broker logger resource. The built package loads this on first use. */
export { alterLoggers, describeLoggers } from './admin/broker-loggers.ts'
