import type { BrokerId } from '@trimaran/common'

/** Why the controller elects no leader for a partition. See docs/internals/recovery-election.md. */
export interface ElectionBlocker {
  /** Sent as a string, so readers must tolerate reasons that a newer release adds. */
  readonly reason:
    /** The nodes are up but have not reported their replicas yet. */
    | 'unreported'
    /** The nodes have every committed record and are down. Any one of them is enough. */
    | 'eligibleDown'
    /** The nodes are in the last known ELR and are down. */
    | 'inDoubtDown'
    /** The nodes are out of sync and down, and may have records that the others lost. */
    | 'recordsMayBeMissing'
    /** The nodes had every committed record and came back with empty disks. */
    | 'diskLost'
    /** The nodes' logs conflict, and either may hold committed records. */
    | 'diverged'
    /** The nodes' logs are corrupt, and no intact log replaces them. */
    | 'corrupt'
  readonly nodes: readonly BrokerId[]
}
