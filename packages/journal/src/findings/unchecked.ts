/** What a snapshot has no evidence for. While this list is not empty, no verdict is healthy. */
import type { NodeSnapshot } from '../health-snapshot.ts'
import { summed } from '../incidents.ts'
import type { StoryEvent } from '../story.ts'
import type { Situation } from '../view.ts'
import { nodes, partitions } from '../words.ts'
import { isLossEvent, lossReportedForMs } from './data-loss.ts'

const reasonOf = ({ answers, hasController, unchecked }: NodeSnapshot) =>
  answers === false ? 'unreachable' : hasController ? unchecked : 'stale'

const texts: Record<NonNullable<ReturnType<typeof reasonOf>>, (names: string) => string> = {
  unreachable: names => `${names} (no response)`,
  stale: names => `whether the metadata on ${names} is current (no contact with the controller)`,
  unauthorized: () => 'what you may not describe (needs DESCRIBE on the cluster and on all topics)',
  unsupported: names =>
    `corruption and data loss on ${names} (not reported by Apache Kafka or an older Trimaran)`,
  journalUnavailable: names => `recent events on ${names} (the journal could not be read)`,
  journalTruncated: names => `data loss on ${names} (not all events of the last hour were read)`,
}

export function uncheckedOf(situation: Situation): string[] {
  const { view: snapshot } = situation
  if (snapshot === null) return ['the current state (only journal files were read)']
  const { quorumRecoveredAtMs, nowMs } = snapshot
  const isJustRecovered =
    quorumRecoveredAtMs >= 0 && nowMs - quorumRecoveredAtMs < lossReportedForMs
  return [
    ...[...Map.groupBy(snapshot.nodes, reasonOf)].flatMap(([reason, same]) =>
      reason === null ? [] : [texts[reason](nodes(same.map(({ id }) => id)))],
    ),
    ...(snapshot.quorum === null ? ['the controller quorum'] : []),
    ...unverifiedRecoveries(situation),
    ...(isJustRecovered
      ? ['what the quorum recovery lost (records and metadata that the surviving node lacked)']
      : []),
  ]
}

const isRecoveryElection = (event: StoryEvent): boolean =>
  event.kind === 'partition.leader' && event.facts.rule === 'compared'

/** The events that a collector must not miss, because the current state does not show a loss. */
export const lossEvidenceAt = (nowMs: number) => ({
  sinceMs: nowMs - lossReportedForMs,
  streams: ['metadata', 'node'] as const,
  matches: (event: StoryEvent): boolean => isLossEvent(event) || isRecoveryElection(event),
})

/** If all in-sync replicas lose their page cache, no disk shows what had been acknowledged. */
function unverifiedRecoveries({ story, nowMs }: Situation): string[] {
  const elections = story.events.filter(
    each => isRecoveryElection(each) && nowMs - each.time < lossReportedForMs,
  )
  if (elections.length === 0) return []
  return [
    `whether ${partitions(summed(elections).about.topics)} lost unflushed records (no replica was known to be complete, so the longest log was elected)`,
  ]
}
