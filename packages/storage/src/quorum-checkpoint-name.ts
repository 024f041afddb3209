/**
 * This file in the data directory records the metadata quorum's history ID (which identifies its
 * bootstrap) and committed offset, because the metadata log may be on another disk and be lost or
 * restored separately. The name has its own module so that reading the configuration does not load
 * Raft.
 */
export const quorumCheckpointFileName = '.trimaran_quorum'
