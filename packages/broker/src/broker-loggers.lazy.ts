/** The broker logger resource. The built package loads this on first use. */
export { alterLoggers, describeLoggers } from './api/broker-loggers.ts'
