export { reassign } from "./reassign2.js";
