import "./supported.js";
export { History, HistoryFormatError, HistoryReader, SeenLog, evidenceOf, faultCosts, findAnomalies, judge, losses, median, readsByValue, reorderings, seenLogs, statusIn, transactionsById } from "./verdict.js";
