/** Structs shared by ShareFetch and ShareAcknowledge. */
import { array, int32, int64, int8, nullable, string, struct } from '../schema.ts'

/** A partition's batches ascend and do not overlap. */
export const acknowledgementBatches = array(
  struct({
    firstOffset: int64,
    lastOffset: int64,
    /**
     * One type for all offsets, or one for each: 0 = gap, 1 = accept, 2 = release, 3 = reject, 4 =
     * renew (v2).
     */
    acknowledgeTypes: array(int8),
  }),
)

/** Set with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH. */
export const currentLeader = struct({ leaderId: int32, leaderEpoch: int32 })

/** The addresses of the brokers that `currentLeader` names. */
export const nodeEndpoints = array(
  struct({ nodeId: int32, host: string, port: int32, rack: nullable(string) }),
)
