/** The JVM options of a Kafka deployment. The built package loads this on first use. */
export { applyJvmOptions } from './jvm/apply-options.ts'
