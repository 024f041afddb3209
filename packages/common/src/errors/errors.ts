/**
 * Operational failures, thrown at I/O boundaries and translated once. Errors that have a Kafka
 * protocol code are passed as values instead.
 */
export const clusterErrorCodes = {
  /** The disk is full, and the write failed. */
  DISK_FULL: { retriable: true },
  /** A read, write or fsync failed. The log directory is no longer reliable. */
  DISK_FAILED: { retriable: false },
  /** Stored data is corrupt: its checksum, order or structure is invalid. */
  CORRUPT: { retriable: false },
  /** The data directory belongs to another cluster or node, or is held by another process. */
  WRONG_DIRECTORY: { retriable: false },
  /** A configuration value cannot be used; the message names the key and what it accepts. */
  BAD_CONFIG: { retriable: false },
  /** The port is in use, or the address does not belong to this machine. */
  CANNOT_LISTEN: { retriable: false },
  /** This node is not the active controller (any more). */
  NOT_CONTROLLER: { retriable: true },
  /** The link to the peer is down, or broke before the response. The outcome is unknown. */
  RPC_UNAVAILABLE: { retriable: true },
  /** The request timed out. The outcome is unknown. */
  RPC_TIMEOUT: { retriable: true },
  /** The peer sent an invalid message. */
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
  /**
   * The Kafka error name, such as `TOPIC_ALREADY_EXISTS`, if a broker or controller returned one.
   */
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
