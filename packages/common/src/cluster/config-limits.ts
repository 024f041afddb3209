const MiB = 1024 * 1024

/**
 * Constants that restrict the effect of a supported config. Each has a row in
 * `config/src/keys/config-caps.ts`, from which nodes log their warnings and the reference is
 * generated.
 */
export const configLimits = {
  /**
   * Record bytes that a fetch response holds in memory. Reading 55 MiB (`fetch.max.bytes`) in one
   * step would block the event loop for 200 ms.
   */
  copiedFetchBytesMax: 4 * MiB,
  /**
   * Record bytes per response to a follower, unless a single batch is larger. The transport splits
   * and reassembles messages above 1 MiB, and a large response blocks the follower's event loop.
   * Twice this size saves no CPU time. On a long link, several responses are in flight instead.
   */
  replicaResponseBytesMax: 960 * 1024,
  /**
   * The fraction of the response budget that fetched records may use. The rest is reserved for
   * other responses, so that slow consumers never block them.
   */
  responseRecordShare: 7 / 8,
  /**
   * A fetch gets at most this fraction of the free budget, so responses shrink as more consumers
   * hold memory.
   */
  responseGrantShare: 1 / 8,
  /**
   * The total decompressed size of a produce request. This much takes half a second to process. By
   * default, a request of the Java producer has at most 1 MiB of compressed data.
   */
  decompressedRequestBytesMax: 256 * MiB,
  /** Waiting long polls could exhaust a smaller request budget. */
  queuedRequestBytesMin: MiB,
  /** Bounds how long a client can keep a request to the controller pending. */
  forwardTimeoutMaxMs: 5 * 60_000,
  /** The segment size is capped so that a volume holds at least this many segments. */
  segmentsPerVolumeMin: 32,
  /** Kafka's minimum of `segment.bytes`, below which the controller rejects a topic. */
  segmentBytesMin: MiB,
  /** Kafka's log cleaner has the same limit. */
  dedupeBufferBytesMax: 2 ** 31 - 1,
  /** Covers the default number of small uploads, downloads and deletions, one connection each. */
  s3CallsMax: 64,
  /**
   * Concurrent calls to a directory that serves as the object store. If its volume hangs, they must
   * leave threads for the partition logs, even in Node's default pool of four.
   */
  directoryStoreCallsMax: 2,
  /** Starting a download scans the tiered storage cache, so the number of chunks is limited. */
  cachedChunksMax: 1024,
  /** The part of `remote.log.cache.bytes` for manifests, pages and indexes. */
  catalogCacheFraction: 1 / 8,
  /** Keeps a node from flooding the identity provider with requests. */
  jwksIntervalMinMs: 100,
  /** The interval of periodic timeout checks, which share one wake-up of an idle process. */
  timeoutCheckIntervalMs: 1000,
  /** A quota is measured over all sample windows but one. */
  quotaWindowsMin: 2,
} as const
