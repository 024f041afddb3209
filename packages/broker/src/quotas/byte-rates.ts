/**
 * Returns the minimum time span over which Kafka measures a quota: all sample windows but one. An
 * idle client can therefore burst this many seconds' worth of its quota.
 */
export const spanSeconds = (windowCount: number, windowSeconds: number): number =>
  Math.max(windowCount - 1, 1) * windowSeconds

/**
 * A replication throttle protects client traffic, so its burst is small. With the default span it
 * compensates for a fetch that is 200 ms late.
 */
export const computeReplicationBurst = (perSecond: number, span: number): number =>
  (perSecond * span) / 50

/**
 * The size limit of one fetch, except for its first batch. It bounds the debt that concurrent
 * fetches can cause, and with it their throttle time.
 */
export const computeMaxFetchBytes = (perSecond: number, span: number): number =>
  Math.max(1, Math.floor((perSecond * span) / 100))
