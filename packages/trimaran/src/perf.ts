export { runConsume, runEndToEnd, runProduce } from '@trimaran/perf'
export type {
  ConsumeOptions,
  ConsumeReport,
  EndToEndOptions,
  EndToEndReport,
  LatencySummary,
  ProduceOptions,
  ProduceReport,
  Progress,
  Throughput,
} from '@trimaran/perf'
