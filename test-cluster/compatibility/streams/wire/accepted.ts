/**
 * Intentional differences from Kafka's responses. Each pattern is matched against
 * `SCENARIO@vVERSION » STEP PATH = VALUE (Kafka: VALUE)`.
 */
export const acceptedDifferences: readonly RegExp[] = [
  // A member that waits for a change gets a shorter heartbeat interval.
  /\.heartbeatIntervalMs = ([1-9]\d{1,2}|[1-4]\d{3}) \(Kafka: 5000\)$/,
  // The epoch is a hash of the endpoints, so it remains valid on another coordinator.
  /\.endpointInformationEpoch = \d{4,} \(Kafka: \d\)$/,
  // A moving task is listed under its next owner, so the list does not change when it arrives.
  /» (two processes|no standbys): [ab], round 1 \S+\.\d\.activePartitions = 2 \(Kafka: 0\)$/,
  /» (two processes|no standbys): (b, round 2|a, round 3) \.partitionsByUserEndpoint = null /,
  // As in consumer groups, a group that a request names twice is described once.
  /^one member@v\d » named twice \.groups\.1 = undefined/,

  // As in consumer groups, a member that has missed a response receives it again.
  /^member epochs@v\d » previous epoch without tasks /,
  // The assignment is repeated whenever the member's epoch or tasks differ from it.
  /» (previous epoch with its tasks|a has not revoked) \.\w+Tasks = .* \(Kafka: null\)$/,
  /» heartbeat with (a task that is .*|warm-up tasks) \.\w+Tasks = .* \(Kafka: null\)$/,
  // It is also repeated when the member acknowledges a revocation.
  /» (revoked|(revoked|without standbys): a, round 1) \.\w+Tasks = .* \(Kafka: null\)$/,
  /» (two processes|no standbys|start): a, round 2 \.\w+Tasks = .* \(Kafka: null\)$/,
  /» (without standbys|promotion): b, round 2 \.\w+Tasks = .* \(Kafka: null\)$/,
  // The Java client keeps its process ID. A change could give one process both roles of a task.
  /^changed member metadata@v\d » process /,
  // Neither a rebalance timeout nor an endpoint affects the assignment, so the epoch stays.
  /^changed member metadata@v\d » rebalance timeout \.memberEpoch /,
  /^endpoints@v\d » (new endpoint|no change after that|describe) \S*Epoch = 2 \(Kafka: 3\)$/,
  // A promoted standby counts as being revoked until the member acknowledges it.
  /^promotion of standby tasks@v\d » promotion: b, round 1 \.memberEpoch = 3 \(Kafka: 4\)$/,
  // Assignment always runs in time slices, so this key is described only if a group sets it.
  /^group configs@v\d » defaults \.streams\.assignor\.offload\.enable = undefined/,

  // Kafka fails with UNKNOWN_SERVER_ERROR.
  /» duplicate subtopology \.error(Code = "STREAMS_INVALID_TOPOLOGY"|Message)/,
  /» copartition index out of range \.error(Code = "STREAMS_INVALID_TOPOLOGY"|Message)/,
  /^source topics that change@v\d » missing, with an endpoint (?!\.errorCode = "(?!NONE))/,
]
