/**
 * Operational failures, thrown at the edges and translated once. Outcomes that the Kafka protocol has a code for are
 * values, never these.
 */
export const clusterErrorCodes = {
  /** The disk has no room; what was being written is not written. */
  DISK_FULL: { retriable: true },
  /** A read, write or fsync failed; the log directory is not to be trusted any more. */
  DISK_FAILED: { retriable: false },
  /** Stored bytes are not what they must be: checksum, order or shape is wrong. */
  CORRUPT: { retriable: false },
  /** The data directory belongs to another cluster or node, or is held by another process. */
  WRONG_DIRECTORY: { retriable: false },
  /** A configuration value cannot be used; the message names the key and what it accepts. */
  BAD_CONFIG: { retriable: false },
  /** The port is taken or the address is not of this machine. */
  CANNOT_LISTEN: { retriable: false },
  /** This node is not the active controller (any more). */
  NOT_CONTROLLER: { retriable: true },
  /** There is no link to the peer, or it broke before the answer. The outcome is unknown. */
  RPC_UNAVAILABLE: { retriable: true },
  /** No answer came in time. The outcome is unknown. */
  RPC_TIMEOUT: { retriable: true },
  /** The peer sent what no peer of this cluster sends. */
  RPC_INVALID: { retriable: false },
  /** The node is stopping. */
  STOPPING: { retriable: true },
} as const

/** The kind of an operational failure. */
export type ClusterErrorCode = keyof typeof clusterErrorCodes

/** An operational failure with a code. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError'
  readonly code: ClusterErrorCode
  /** Kafka's name of the error, where a broker or controller has answered with one: `TOPIC_ALREADY_EXISTS`. */
  readonly kafkaError: string | null

  constructor(
    code: ClusterErrorCode,
    message: string,
    { kafkaError = null, ...options }: { cause?: unknown; kafkaError?: string | null } = {},
  ) {
    super(message, options)
    this.code = code
    this.kafkaError = kafkaError
  }

  get retriable(): boolean {
    return clusterErrorCodes[this.code].retriable
  }
}
