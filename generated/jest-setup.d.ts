import { t as HostOptions } from "./types-host-process.js";
/**
 * Returns a setup with options, for a file of your own: `export default setupWith({ clusters: 1 })` lets all tests
 * share one cluster and wait for each other.
 */
export declare const setupWith: (options: HostOptions) => (() => Promise<void>);
/** Jest calls this before a run. */
declare const _default: () => Promise<void>;
export { _default as default };