export { collectGarbage, letHeapGrow, noteDeadBuffers, releaseMemoryWhenQuiet } from "./server.js";
