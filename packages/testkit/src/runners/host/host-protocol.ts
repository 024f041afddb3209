/**
 * The protocol between a test worker and the host process, which runs the clusters of a test run.
 */
import { deserialize, serialize } from 'node:v8'
import { ClusterError, type ClusterErrorCode } from '@trimaran/common'
import { CliError, type ExitCode } from '@trimaran/common/tool'

/** A request from a test to the host process. */
export interface HostRequest {
  readonly id: number
  /** The ID of a cluster leased by the caller, or 0 when acquiring one. */
  readonly cluster: number
  /**
   * A method of `TestCluster`, such as `kill` or `clock.advance`, or an operation on the lease:
   * `acquire` leases a cluster, `pendingCalls` and `unfiredFaults` describe what the test has left
   * unfinished, and `release` returns the cluster.
   */
  readonly method: string
  readonly args: readonly unknown[]
}

export type HostResponse =
  | { readonly id: number; readonly value: unknown }
  | { readonly id: number; readonly error: SerializedError }

/** A serialized error, which preserves the class, code and message. */
export interface SerializedError {
  readonly name: string
  readonly message: string
  readonly code: unknown
  readonly exitCode: unknown
  readonly kafkaError: unknown
}

export const serializeMessage = (message: HostRequest | HostResponse): Buffer => serialize(message)
export const deserializeMessage = <Message extends HostRequest | HostResponse>(
  bytes: Uint8Array,
): Message => deserialize(bytes) as Message

export function serializeError(error: unknown): SerializedError {
  const { name, message, code, exitCode, kafkaError } = (
    error instanceof Error ? error : new Error(String(error))
  ) as Error & Partial<SerializedError>
  return { name, message, code, exitCode, kafkaError }
}

const builtIn = { TypeError, RangeError, SyntaxError }

/**
 * Rebuilds an error with the stack of `callSite`, which points to the call in the test rather than
 * into the host.
 */
export function deserializeError(serialized: SerializedError, callSite: Error): Error {
  const error = rebuildError(serialized)
  const [, ...calls] = (callSite.stack ?? '').split('\n    at ')
  error.stack = [`${error.name}: ${error.message}`, ...calls].join('\n    at ')
  return error
}

function rebuildError({ name, message, code, exitCode, kafkaError }: SerializedError): Error {
  if (name === 'ClusterError') {
    const options = { kafkaError: kafkaError as string | null }
    return new ClusterError(code as ClusterErrorCode, message, options)
  }
  if (name === 'CliError') return new CliError(message, exitCode as ExitCode)
  const Class = Object.entries(builtIn).find(([className]) => className === name)?.[1] ?? Error
  const error = new Class(message)
  if (error.name !== name) error.name = name
  return code === undefined ? error : Object.assign(error, { code })
}

export const testEndedError = (method: string): TypeError =>
  new TypeError(`${method}: the test has ended, and its cluster was released`)
