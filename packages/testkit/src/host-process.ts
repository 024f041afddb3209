import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { ClusterError, beside } from '@trimaran/common'
import type { StartClusterOptions } from './index.ts'
import { type PackedError, unpackError } from './messages.ts'

/** Tells the workers of a test runner where the clusters are, and the secret that lets them in. */
export const hostVariable = 'TRIMARAN_TEST_HOST'
export const optionsVariable = 'TRIMARAN_TEST_HOST_OPTIONS'

/** The clusters of a test run: those that are ready when it begins, and how many there may be. */
export interface HostOptions extends StartClusterOptions {
  /** The most clusters at a time; by default as many as needed. With 1, all tests share one and wait for each other. */
  readonly clusters?: number
}

/**
 * Starts the one process that has the clusters of a whole test run. Later child processes find it by an environment
 * variable. Resolves with a function that ends it; it also ends with this process.
 */
export async function startHost(options: HostOptions = {}): Promise<() => Promise<void>> {
  const host = fork(fileURLToPath(beside(import.meta, 'host-main')), {
    execArgv: [],
    // The options may hold passwords, and every user of the machine can read a command line.
    env: { ...process.env, [optionsVariable]: JSON.stringify(options) },
  })
  const exited = once(host, 'exit')
  const calledAt = new Error()
  const address = await Promise.race([
    once(host, 'message').then(([message]) => message as string | PackedError),
    exited.then(() => null),
  ])
  if (address === null)
    throw new ClusterError('RPC_UNAVAILABLE', 'the process with the clusters did not start')
  if (typeof address !== 'string') throw unpackError(address, calledAt)
  host.unref()
  host.channel?.unref()
  process.env[hostVariable] = address
  return async () => {
    if (process.env[hostVariable] === address) delete process.env[hostVariable]
    host.ref()
    host.disconnect()
    await exited
  }
}
