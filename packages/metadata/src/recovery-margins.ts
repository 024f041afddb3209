/**
 * After `quorum recover` or a restore, nodes and clients may remember epochs that the surviving
 * metadata never saw. All epochs therefore jump by this margin, which corresponds to hours of
 * continuous elections.
 */
export const recoveryEpochMargin = 10_000
/** The equivalent margin for producer IDs, which brokers get in blocks of 1,000. */
export const recoveryProducerIdMargin = 10_000_000
/** The equivalent margin for schema IDs: ten times as many as a registry can hold. */
export const recoverySchemaIdMargin = 1_000_000
