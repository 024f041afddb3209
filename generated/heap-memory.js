export { collectGarbage, letHeapGrow, noteDeadBuffers, optimizeEarly, releaseMemoryWhenQuiet } from "./server.js";
