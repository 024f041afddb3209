/** A `globalSetup` for vitest that starts one host process for all clusters of the run. */
import { type HostOptions, startHost } from './host-process.ts'

/**
 * Returns a setup function with options, for your own setup file. For example,
 * `export default setupWith({ clusters: 1 })` makes all tests take turns on one cluster.
 */
export const setupWith =
  (options: HostOptions): (() => Promise<() => Promise<void>>) =>
  () =>
    startHost(options)

/** vitest calls this before a run. The returned function stops the host process. */
export default setupWith({})
