/** This `globalSetup` for vitest starts one process with the clusters of the whole run. */
import { type HostOptions, startHost } from './host-process.ts'

/**
 * Returns a setup with options, for a file of your own: `export default setupWith({ clusters: 1 })` lets all tests
 * share one cluster and wait for each other.
 */
export const setupWith =
  (options: HostOptions): (() => Promise<() => Promise<void>>) =>
  () =>
    startHost(options)

/** vitest calls this before a run. The function that it returns ends the process. */
export default setupWith({})
