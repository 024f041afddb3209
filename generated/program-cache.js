export { ProgramCache } from "./server.js";
