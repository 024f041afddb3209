/**
 * Matches a tier's ownership lease, its conditional write probe and its metadata backups. Their
 * calls are few and sequential, and the backup of a revocation depends on them, so they must not
 * each wait for a backlog of uploads, such as that of a broker that has just taken over partitions.
 */
export const isUrgentKey = (key: string): boolean =>
  /^[^/]+\/(?:owner$|probe$|backups\/metadata\/)/.test(key)
