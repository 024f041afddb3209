import "./supported.js";
export { LatencyHistogram, MEGABYTE, runConsume, runEndToEnd, runProduce } from "./perf2.js";
