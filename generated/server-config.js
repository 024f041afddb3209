export { loadConfig } from "./server.js";
