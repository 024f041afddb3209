/** Starts the host process: a child process that runs the clusters of all test workers. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { ClusterError, siblingModuleUrl } from '@trimaran/common'
import type { StartClusterOptions } from '../../index.ts'
import { type SerializedError, deserializeError } from './host-protocol.ts'

/**
 * The environment variable that gives test workers the host's address and authentication secret.
 */
export const hostAddressVariable = 'TRIMARAN_TEST_HOST'
export const hostOptionsVariable = 'TRIMARAN_TEST_HOST_OPTIONS'
/** Set in test workers if the host limits the number of clusters. */
export const hostLimitVariable = 'TRIMARAN_TEST_HOST_LIMIT'

/**
 * Options for the host process: the cluster to start in advance, and the maximum number of
 * clusters.
 */
export interface HostOptions extends StartClusterOptions {
  /**
   * The maximum number of concurrent clusters. Unlimited by default. With 1, tests take turns on
   * one cluster.
   */
  readonly clusters?: number
}

/**
 * Starts the host process for a test run. Child processes started later find it through an
 * environment variable. Resolves with a function that stops it. The host also exits with this
 * process.
 */
export async function startHost(options: HostOptions = {}): Promise<() => Promise<void>> {
  const host = fork(fileURLToPath(siblingModuleUrl(import.meta, 'host-main')), {
    execArgv: [],
    // The options may hold passwords, and every user of the machine can read a command line.
    env: { ...process.env, [hostOptionsVariable]: JSON.stringify(options) },
  })
  const exited = once(host, 'exit')
  const callSite = new Error()
  const address = await Promise.race([
    once(host, 'message').then(([message]) => message as string | SerializedError),
    exited.then(() => null),
  ])
  if (address === null)
    throw new ClusterError(
      'RPC_UNAVAILABLE',
      'the process that hosts the test clusters failed to start',
    )
  if (typeof address !== 'string') throw deserializeError(address, callSite)
  host.unref()
  host.channel?.unref()
  process.env[hostAddressVariable] = address
  if (options.clusters !== undefined) process.env[hostLimitVariable] = String(options.clusters)
  return async () => {
    if (process.env[hostAddressVariable] === address)
      for (const name of [hostAddressVariable, hostLimitVariable]) delete process.env[name]
    host.ref()
    host.disconnect()
    await exited
  }
}
