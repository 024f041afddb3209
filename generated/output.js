export { messageOf, printStack, red } from "./output2.js";
