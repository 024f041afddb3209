/** This file has the fixed bounds and paces of the quorum. Those that follow from settings are where they are used. */

/** Bounds that a simulation lowers, so that its runs reach them. */
export const defaultLimits = {
  /**
   * A fetch response carries this much payload, or one entry if that one is larger: at 100 MB/s between nodes a
   * response occupies a link for 10 ms, far below any timeout.
   */
  fetchResponseBytesMax: 1024 * 1024,
  /** A chunk is half a fetch response, so it never delays a vote on the same link for longer than entries do. */
  snapshotChunkBytesMax: 512 * 1024,
  /**
   * A leader keeps track of this many replicas, at about 200 bytes each, which is less than 1 MB. The observer that has
   * been silent for the longest time makes room for a new one.
   */
  replicasMax: 4096,
  /**
   * The listener gets this much payload of committed entries in one turn of the event loop, or one entry if that one is
   * larger: some 600 records of the metadata, which take it about 10 ms.
   */
  committedBytesPerTurn: 64 * 1024,
  /** How long empty voters wait for the other configured ones before a majority of them founds the quorum. */
  foundingPatienceMs: 5_000,
}

export type Limits = Readonly<typeof defaultLimits>

/** An entry counts this much beside its payload, which bounds empty entries too (32,768 in a response). */
export const entryOverheadBytes = 32

/** How long a replica that fetches a snapshot can keep the leader from making the next: 1 GiB at 10 MB/s, rounded up. */
export const snapshotHoldMaxMs = 120_000

/** A snapshot is held in memory whole: 1,000,000 partitions at about 500 bytes of state each, doubled. */
export const snapshotBytesMax = 1024 * 1024 * 1024

/** An observer silent for this long is forgotten, as in Kafka. */
export const observerSessionMs = 300_000

/** How long a fetch may wait for news, as in Kafka; never more than a quarter of the fetch timeout. */
export const parkedFetchMaxMs = 500

/** A leader that a majority has not fetched from for this many fetch timeouts resigns (KIP-595). */
export const checkQuorumFactor = 1.5

/** A voter that starts and knows no leader stands after a random time in this range. */
export const coldStartMs = { min: 30, max: 120 } as const

/** Followers that lose their leader's link together must not stand together. */
export const staggerMs = { min: 0, max: 30 } as const

/** The pause after a lost election round. The range doubles with each further loss, up to `electionBackoffMaxMs`. */
export const lostRoundBackoffMs = { min: 20, max: 80 } as const

/** One refusal does not lose a round, but it makes waiting a whole election timeout for silent voters pointless. */
export const refusedRoundMs = 100

/** A node that has just granted a pre-vote waits this long before it stands, so that the other can finish its round. */
export const deferenceMs = { min: 50, max: 100 } as const

/** Time between the attempts of a resigned leader's preferred successors, long enough for a whole election. */
export const successorStepMs = 50

/** How long an observer first waits after it has asked who leads. The time doubles up to `electionBackoffMaxMs`. */
export const askLeaderMs = { min: 50, max: 100 } as const
