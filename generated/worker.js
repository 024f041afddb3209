import { enableCompileCache } from "node:module";
import { parentPort, workerData } from "node:worker_threads";
// packages/perf/src/worker.ts
enableCompileCache();
const { serve } = await import("./serve.js");
if (parentPort !== null) await serve(parentPort, workerData);
export {};

//# sourceMappingURL=worker.js.map