export { serve } from "./perf2.js";
