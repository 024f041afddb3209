export { serverStart } from "./start2.js";
