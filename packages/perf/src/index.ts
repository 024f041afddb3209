/**
 * The load generator works with any Kafka cluster. It uses raw connections, prepared batches and
 * threads.
 */
export type { LatencySummary } from './histogram.ts'
export type { ConsumeOptions, EndToEndOptions, ProduceOptions, Progress } from './options.ts'
export type {
  ConsumeReport,
  EndToEndReport,
  LoadReport,
  ProduceReport,
  Throughput,
} from './report.ts'
export { runConsume, runEndToEnd, runProduce } from './run.ts'
