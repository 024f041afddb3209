/**
 * A `globalSetup` for vitest that starts one child process to host all clusters of the test run.
 */
import { type HostOptions, startHost } from './host/host-process.ts'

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
