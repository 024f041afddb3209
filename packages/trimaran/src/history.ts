export { checkHistory, History, HistoryFormatError, HistoryReader } from '@trimaran/chaos/history'
export type {
  Anomaly,
  AnomalyName,
  Evidence,
  Verdict,
  VerdictOptions,
} from '@trimaran/chaos/history'
