import { t as HostOptions } from "./types-host-process.js";
/**
 * Returns a setup with options, for a file of your own: `export default setupWith({ clusters: 1 })` lets all tests
 * share one cluster and wait for each other.
 */
export declare const setupWith: (options: HostOptions) => (() => Promise<() => Promise<void>>);
/** vitest calls this before a run. The function that it returns ends the process. */
declare const _default: () => Promise<() => Promise<void>>;
export { _default as default };