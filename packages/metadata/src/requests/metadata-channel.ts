import type { BrokerId, Offset } from '@trimaran/common'

export interface MetadataChannel {
  /**
   * Resolves when the broker has applied the metadata, or after `awaitMetadataMaxMs`. May reject
   * with a ClusterError.
   */
  awaitMetadata(broker: BrokerId, request: AwaitMetadataRequest): Promise<unknown>
}
export interface AwaitMetadataRequest {
  /** The metadata end offset to wait for. */
  readonly metadataOffset: Offset
}
/**
 * The timeout of `awaitMetadata`. It exceeds the default `broker.session.timeout.ms`, so that an
 * unresponsive broker is fenced before the call is repeated.
 */
export const awaitMetadataMaxMs = 10_000
