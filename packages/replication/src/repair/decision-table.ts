/**
 * Decides what a replica with a storage fault does. docs/operate/disk-failures.md summarizes it.
 */
import { must } from '@trimaran/common'

/** Whether the other in-sync replicas together have an intact copy of every record. */
export type OtherCopies = 'unknown' | 'complete' | 'incomplete'

interface Conditions {
  readonly role: 'leader' | 'follower' | 'leaderless'
  /** The replica is in the ISR or the ELR, so the cluster relies on its records. */
  readonly isEligible: boolean
  /** The replica is fetching, so its leader may add it to the ISR at any moment. */
  readonly isFetching: boolean
  /** Another replica can lead, and may have records that this one cannot serve. */
  readonly hasBetterLeader: boolean
  /** The controller has elected this replica although it knows of the corruption. */
  readonly isLossAccepted: boolean
  /** The fault prevents a truncation, so the replica cannot catch up with this leader. */
  readonly isDiverged: boolean
  readonly isOnlyInSync: boolean
  readonly otherCopies: OtherCopies
}

/** What limits a rebuild, whatever its cause. */
export interface RebuildConditions {
  /** Without this replica, the ISR is below `min.insync.replicas`. */
  readonly isNeededForMinIsr: boolean
  readonly wasRebuiltRecently: boolean
  /** After several recent rebuilds, even one that `min.insync.replicas` needs must wait briefly. */
  readonly isBackingOff: boolean
  /** The disk cannot hold a new copy beside the quarantined log. */
  readonly lacksSpace: boolean
}

/**
 * The conditions that a caller must supply for each fault, and the only ones that its rows may use.
 *
 * The faults are the states of replica-health.ts, and two losses that the log directory stores
 * because they must survive a restart: `missingTail` and `missingPrefix`. A log is `unusable` if
 * corruption prevents opening or changing it.
 */
interface ConditionsByFault {
  directoryOffline: Pick<Conditions, 'role'>
  failed: Pick<Conditions, 'role' | 'isEligible'>
  unusable: Pick<Conditions, 'role' | 'isEligible' | 'isLossAccepted'> & RebuildConditions
  corrupt: Conditions & RebuildConditions
  unreadable: Conditions & RebuildConditions
  deletedPrefix: Pick<Conditions, 'role' | 'hasBetterLeader' | 'isOnlyInSync'>
  missingPrefix: Pick<Conditions, 'role' | 'hasBetterLeader'>
  missingTail: Pick<Conditions, 'role'>
}

export type Fault = keyof ConditionsByFault

export type Situation = { [F in Fault]: { readonly fault: F } & ConditionsByFault[F] }[Fault]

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

type AllConditions = Conditions & RebuildConditions

interface Row extends Decision {
  readonly faults: readonly Fault[]
  readonly when: Partial<AllConditions>
}

/** The conditions that all of these faults have. */
type SharedConditions<F extends Fault> = Partial<
  Pick<AllConditions, keyof ConditionsByFault[F] & keyof AllConditions>
>

const rows = <F extends Fault>(
  faults: readonly F[],
  ...entries: readonly (readonly [NoInfer<SharedConditions<F>>, Action, Deferral?])[]
): Row[] =>
  entries.map(([when, action, deferral]) => ({
    faults,
    when,
    action,
    ...(deferral && { deferral }),
  }))

/** A replica that cannot replicate stalls `acks=all` if the ISR needs it, so it skips the hour. */
const urgent = { isNeededForMinIsr: true, isBackingOff: false, lacksSpace: false }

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
  // This log serves nothing, so it waits only to protect the other logs on its disk. A copy that
  // does not fit would never join the ISR, and would make the node reject all producers.
  ...rows(
    ['unusable'],
    [urgent, 'rebuild'],
    [{ wasRebuiltRecently: true }, 'stayOffline', 'recentRebuild'],
    [{ lacksSpace: true }, 'stayOffline', 'space'],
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
    [{ isDiverged: true, lacksSpace: true }, 'serve', 'space'],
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
  const conditions: Partial<AllConditions> = situation
  const matches = ({ faults, when }: Row): boolean =>
    faults.includes(situation.fault) &&
    Object.entries(when).every(([key, value]) => conditions[key as keyof AllConditions] === value)
  return must(decisionTable.find(matches), 'the replica decision table has no matching row')
}
