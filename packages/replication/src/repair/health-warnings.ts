import type { BrokerId } from '@trimaran/common'
import { warningWithPartitions } from '@trimaran/protocol/health-warnings/partition-warning'
import { uncleanElectionAlternatives } from '@trimaran/metadata'
import type { Deferral } from './decision-table.ts'
import type { ClosedHealth, OpenHealth } from './replica-health.ts'

const deferralAdvice: Readonly<Record<Exclude<Deferral, 'onlyCopy'> | 'noIntactCopy', string>> = {
  recentRebuild:
    'it was already rebuilt within the last hour. The repair starts when the hour has passed, ' +
    'or within 15 minutes if the replica cannot replicate and min.insync.replicas needs it. ' +
    'Repeated faults suggest a failing disk, so consider replacing it.',
  minIsr:
    'acks=all would fail while the log is replicated again. To start the repair, bring all ' +
    'replicas in sync, add a replica or temporarily lower min.insync.replicas.',
  space:
    'its disk has no space for a second copy. Free up space or enlarge the volume, or stop the ' +
    "node and move the replica's folder to another disk.",
  copyCheck: 'the other replicas have not yet verified their copies. That reads the whole log.',
  lastCopy:
    'the other in-sync replicas are damaged too, so it may have the last good copy of some ' +
    'records. The replicas lead in turn. Run trimaran verify to list the bad ranges, and add a ' +
    'replica, which collects the intact records from all of them.',
  noIntactCopy:
    'some records are corrupt on every in-sync replica. Run trimaran verify to list them. Restore ' +
    'the files from a backup, or run trimaran elect --type unclean for the partition to continue ' +
    "without the leader's corrupt records. Then run trimaran strays restore on the logs that the " +
    'other replicas quarantine, which may have some of them.',
}

const migrationAdvice = {
  ...deferralAdvice,
  noIntactCopy:
    'some records are corrupt on every in-sync replica. Run trimaran verify to list them, and ' +
    `restore the files from a backup. ${uncleanElectionAlternatives}`,
}

export function healthWarnings(
  brokerId: BrokerId,
  replicas: readonly {
    readonly name: string
    readonly health: OpenHealth | ClosedHealth
    readonly deferral: Deferral | undefined
    readonly isMigrating?: boolean
  }[],
): string[] {
  const warnings = new Set<string>()
  const { length } = replicas.filter(
    ({ health }) => health.kind === 'unreadable' || health.kind === 'deletedPrefix',
  )
  if (length > 0)
    warnings.add(
      `Node ${brokerId} cannot read records of ${length} of its replicas. Its log ` +
        'output lists the unreadable files. Check its disk. If no other replica has the records, ' +
        'restore the files from a backup, or run kafka-delete-records to permanently delete all ' +
        'records before the first segment after the unreadable one.',
    )
  const deferred = new Map<string, string[]>()
  for (const { name, health, deferral, isMigrating } of replicas) {
    if (deferral === undefined || deferral === 'onlyCopy') continue
    const reason = health.kind === 'corrupt' && health.hasNoIntactCopy ? 'noIntactCopy' : deferral
    const isUnreadable =
      health.kind === 'unreadable' ||
      (health.kind === 'unopenable' && health.log.readableState.gaps === null)
    const replica = isUnreadable ? 'an unreadable replica' : 'a corrupt replica'
    const advice = (isMigrating ? migrationAdvice : deferralAdvice)[reason]
    const text = `Node ${brokerId} defers the repair of ${replica}, because ${advice}`
    const names = deferred.get(text) ?? []
    names.push(name)
    deferred.set(text, names)
  }
  for (const [text, names] of deferred) warnings.add(warningWithPartitions(text, names))
  return [...warnings]
}
