export { serveHttp } from "./server.js";
