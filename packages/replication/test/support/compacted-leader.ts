import type { Cluster } from '@trimaran/test-support/replication/replica-cluster'

/**
 * Broker 2 compacts after each of `writes` while broker 3 is partitioned away, and then becomes its
 * leader. The first of two passes sets the delete horizon of a tombstone or marker, and the second
 * removes it.
 */
export async function compactAndLead(
  cluster: Cluster,
  writes: readonly (() => Promise<void>)[],
  beforeElection = () => {},
): Promise<void> {
  const log = cluster.log(2)
  const config = {
    ...log.config,
    cleanupCompact: true,
    minCleanableDirtyRatio: 0,
    deleteRetentionMs: 0,
  }
  for (const write of writes) {
    await write()
    log.roll()
    const pass = log.startCompaction(log.logEndOffset, cluster.clock.wallMs(), true, config)
    while (pass?.step());
  }
  beforeElection()
  cluster.node(3).isCutOff = false
  cluster.elect(2)
  await cluster.clock.run(100)
}
