export { dumpLog } from "./dump-log.js";
