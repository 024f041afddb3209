/**
 * Returns the burst size of a replication throttle: 2% of the bytes allowed in `span` seconds. It
 * is small because the throttle protects client traffic. With the default span of 10 s, it lets a
 * fetch that is 200 ms late catch up.
 */
export const computeReplicationBurst = (perSecond: number, span: number): number =>
  (perSecond * span) / 50

/**
 * Returns the size limit of one fetch under a quota: 1% of the bytes allowed in `span` seconds.
 * Only the first batch may exceed it. This bounds how far concurrent fetches can overshoot the
 * quota, and so how long they are throttled afterwards.
 */
export const computeMaxFetchBytes = (perSecond: number, span: number): number =>
  Math.max(1, Math.floor((perSecond * span) / 100))
