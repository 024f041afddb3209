/**
 * Decides what a replica with a storage fault does. docs/operate/disk-failures.md summarizes it.
 */
import { must } from '@trimaran/common'

/**
 * The states of replica-health.ts, and two losses that the log directory stores because they must
 * survive a restart: `missingTail` and `missingPrefix`. A log is `unusable` if corruption prevents
 * opening or changing it.
 */
export type Fault =
  | 'directoryOffline'
  | 'failed'
  | 'unusable'
  | 'corrupt'
  | 'unreadable'
  | 'deletedPrefix'
  | 'missingPrefix'
  | 'missingTail'

/** Whether the other in-sync replicas together have an intact copy of every record. */
export type OtherCopies = 'unknown' | 'complete' | 'incomplete'

/** An absent condition is false. */
export interface Situation {
  readonly fault: Fault
  readonly role: 'leader' | 'follower' | 'leaderless'
  /** The replica is in the ISR or the ELR, so the cluster relies on its records. */
  readonly isEligible?: boolean
  /** The replica is fetching, so its leader may add it to the ISR at any moment. */
  readonly isFetching?: boolean
  /** Another replica can lead, and may have records that this one cannot serve. */
  readonly hasBetterLeader?: boolean
  /** The controller has elected this replica although it knows of the corruption. */
  readonly isLossAccepted?: boolean
  /** The fault prevents a truncation, so the replica cannot catch up with this leader. */
  readonly isDiverged?: boolean
  readonly wasRebuiltRecently?: boolean
  readonly isOnlyInSync?: boolean
  /** Without this replica, the ISR is below `min.insync.replicas`. */
  readonly isNeededForMinIsr?: boolean
  /** The disk cannot hold a new copy beside the quarantined log. */
  readonly lacksSpace?: boolean
  readonly otherCopies?: OtherCopies
}

export type Action =
  /** Keep the log, and serve and replicate what it can. */
  | 'serve'
  | 'stayOffline'
  /** Ask the controller to elect another replica. The log is kept. */
  | 'yieldLeadership'
  /** Stop fetching, and ask the controller to remove the replica from the ISR and the ELR. */
  | 'leaveIsr'
  /** Quarantine the log, and replicate it from the leader. */
  | 'rebuild'
  /** Continue without the affected records. */
  | 'salvage'
  /** Fetch the missing records like any lagging follower. */
  | 'catchUp'

/** What a rebuild is waiting for. */
export type Deferral = 'onlyCopy' | 'recentRebuild' | 'minIsr' | 'space' | 'copyCheck' | 'lastCopy'

export interface Decision {
  readonly action: Action
  readonly deferral?: Deferral
}

interface Row extends Decision {
  readonly faults: readonly Fault[]
  readonly when: Partial<Omit<Situation, 'fault'>>
}

const rows = (
  faults: readonly Fault[],
  ...entries: readonly (readonly [Row['when'], Action, Deferral?])[]
): Row[] =>
  entries.map(([when, action, deferral]) => ({
    faults,
    when,
    action,
    ...(deferral && { deferral }),
  }))

/** A replica that cannot replicate stalls `acks=all` if the ISR needs it, so it does not wait. */
const urgent = { isNeededForMinIsr: true, lacksSpace: false }

/** The first matching row applies. */
export const decisionTable: readonly Row[] = [
  // The controller moves the leaderships. The replica stays in the ELR, because its records may
  // return with the directory.
  ...rows(['directoryOffline'], [{}, 'stayOffline']),

  // An I/O error is never a reason to salvage, because the records may become readable again.
  ...rows(['unusable', 'corrupt'], [{ role: 'leader', isLossAccepted: true }, 'salvage']),

  ...rows(
    ['failed', 'unusable'],
    // Without a leader, this may be the best replica that is left.
    [{ role: 'leaderless' }, 'stayOffline'],
    [{ isEligible: true }, 'leaveIsr'],
  ),
  ...rows(['failed'], [{}, 'stayOffline']),
  // This log serves nothing, so waiting would protect nothing.
  ...rows(
    ['unusable'],
    [urgent, 'rebuild'],
    [{ wasRebuiltRecently: true }, 'stayOffline', 'recentRebuild'],
    [{}, 'rebuild'],
  ),

  // Failover never waits for the conditions of a rebuild.
  ...rows(
    ['corrupt', 'unreadable', 'deletedPrefix', 'missingPrefix'],
    [{ role: 'leader', hasBetterLeader: true }, 'yieldLeadership'],
  ),

  ...rows(
    ['corrupt', 'unreadable'],
    [{ role: 'leaderless' }, 'serve', 'onlyCopy'],
    [{ isOnlyInSync: true }, 'serve', 'onlyCopy'],
    [{ ...urgent, isDiverged: true, isEligible: true }, 'leaveIsr'],
    [{ ...urgent, isDiverged: true }, 'rebuild'],
    // Repeated faults point to a bad disk, which quarantined logs would fill.
    [{ wasRebuiltRecently: true }, 'serve', 'recentRebuild'],
    // A diverged follower is as useless as an unusable one.
    [{ isDiverged: true, isEligible: true }, 'leaveIsr'],
    [{ isDiverged: true }, 'rebuild'],
    // Replicas with different bad ranges keep their logs and lead in turn.
    [{ otherCopies: 'incomplete' }, 'serve', 'lastCopy'],
    [{ isNeededForMinIsr: true }, 'serve', 'minIsr'],
    [{ lacksSpace: true }, 'serve', 'space'],
    [{ otherCopies: 'complete', isEligible: true }, 'leaveIsr'],
    // The ISR must never contain an empty log, so the replica first joins it and leaves again.
    [{ otherCopies: 'complete', isFetching: true }, 'serve'],
    [{ otherCopies: 'complete' }, 'rebuild'],
    [{}, 'serve', 'copyCheck'],
  ),

  // A rebuild would refill the space that the operator has freed. A leader keeps its start offset
  // until it has failed over, or consumers would skip records that another replica has.
  ...rows(['deletedPrefix'], [{ role: 'leader', isOnlyInSync: false }, 'serve'], [{}, 'salvage']),
  ...rows(['missingPrefix'], [{}, 'serve']),

  // The broker's registration has reported the loss, so it leads only if no replica has more.
  ...rows(
    ['missingTail'],
    [{ role: 'leader' }, 'salvage'],
    [{ role: 'follower' }, 'catchUp'],
    [{}, 'serve'],
  ),
]

export function decide(situation: Situation): Decision {
  const matches = ({ faults, when }: Row): boolean =>
    faults.includes(situation.fault) &&
    Object.entries(when).every(
      ([key, value]) => (situation[key as keyof Situation] ?? false) === value,
    )
  return must(decisionTable.find(matches), 'the replica decision table has no matching row')
}
