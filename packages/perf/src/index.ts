/**
 * The load generator works with any Kafka cluster. It uses raw connections, prepared batches and
 * threads.
 */
export { LatencyHistogram } from './histogram.ts'
export type { HistogramData, LatencySummary } from './histogram.ts'
export type {
  ConsumeOptions,
  EndToEndOptions,
  LoadOptions,
  ProduceOptions,
  Progress,
} from './options.ts'
export { MEGABYTE } from './report.ts'
export type {
  ConsumeReport,
  EndToEndReport,
  LoadReport,
  ProduceReport,
  Throughput,
} from './report.ts'
export { runConsume, runEndToEnd, runProduce } from './run.ts'
