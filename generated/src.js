export { brokerConfigDef } from "./metadata.js";
