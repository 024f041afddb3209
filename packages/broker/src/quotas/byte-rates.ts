/**
 * Kafka measures a rate over all windows but the newest, and lets a flow use that whole span at once: twice its quota
 * in the first ten seconds. Here the span is the time over which a flow of bytes stays within 3 % of its quota.
 */
export const spanSeconds = (windowCount: number, windowSeconds: number): number =>
  Math.max(windowCount - 1, 1) * windowSeconds

/** Two of the three hundredths. With the default span they make up for 200 ms in which a client is late. */
export const burstOf = (perSecond: number, span: number): number => (perSecond * span) / 50

/** The third hundredth: the most that one fetch asks for. Its first batch is whole in any case. */
export const fetchBytesOf = (perSecond: number, span: number): number =>
  Math.max(1, Math.floor((perSecond * span) / 100))
