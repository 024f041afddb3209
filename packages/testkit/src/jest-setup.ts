/** This `globalSetup` for Jest starts one process with the clusters of the whole run. It ends with Jest. */
import { type HostOptions, hostVariable, startHost } from './host-process.ts'

/**
 * Returns a setup with options, for a file of your own: `export default setupWith({ clusters: 1 })` lets all tests
 * share one cluster and wait for each other.
 */
export const setupWith =
  (options: HostOptions): (() => Promise<void>) =>
  async () => {
    // In watch mode Jest sets up each run anew, in the same process.
    if (process.env[hostVariable] === undefined) await startHost(options)
  }

/** Jest calls this before a run. */
export default setupWith({})
