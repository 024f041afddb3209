/**
 * A `globalSetup` for Jest that starts one child process to host all clusters of the test run. It
 * exits with Jest.
 */
import { type HostOptions, hostAddressVariable, startHost } from './host/host-process.ts'

/**
 * Returns a setup function with options, for your own setup file. For example,
 * `export default setupWith({ clusters: 1 })` makes all tests take turns on one cluster.
 */
export const setupWith =
  (options: HostOptions): (() => Promise<void>) =>
  async () => {
    // In watch mode, Jest repeats the setup for each run in the same process.
    if (process.env[hostAddressVariable] === undefined) await startHost(options)
  }

/** Jest calls this before a run. */
export default setupWith({})
