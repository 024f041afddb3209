import type { Socket } from 'node:net'
import type { LogEvent, OpenRegion, ResponsePart } from '@trimaran/common'
import type { ConnectionLimits } from '@trimaran/config/listener-limits'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import type { SharedLimits } from './flow-control/backpressure.ts'
import type { ProduceRound } from './produce-round.ts'
import type { RateLimitedLogger } from './rate-limited-logger.ts'

/**
 * Sends a response that has file regions, and resolves with the bytes that remain to be written.
 * `onSent` reports progress, with the number of bytes that bypassed Node's socket. `memoryBytes`
 * are reserved for the response's records.
 */
export type SendRegions = (
  socket: Socket,
  parts: readonly (Uint8Array | OpenRegion)[],
  onSent: (sizeBytes: number) => void,
  memoryBytes: number,
) => Promise<Uint8Array[]>

/** What a connection needs from the socket server that accepted it. */
export interface ListenerContext {
  readonly sendRegions?: SendRegions
  readonly limits: ConnectionLimits
  readonly shared: SharedLimits
  readonly produceRound: ProduceRound
  readonly logEvent: LogEvent
  readonly rateLimitedLogger: RateLimitedLogger
  /**
   * Resolves with null if there is no response. A rejection closes the connection after the earlier
   * responses are written.
   */
  handle(context: ConnectionContext, frame: Uint8Array): Promise<readonly ResponsePart[] | null>
  nowMs(): number
  /** Reports a rejection other than `CloseConnection`, which may indicate a violated invariant. */
  failed(error: unknown): void
}
