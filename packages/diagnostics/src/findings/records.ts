/**
 * The health rules for records that do not reach consumers: hanging transactions, stalled groups,
 * and deletions after a retention change.
 */
import { mergeEvents } from '../incidents.ts'
import { activeConditions } from '../cluster-state.ts'
import {
  pluralize,
  formatDuration,
  displayName,
  formatPartitions,
  formatApproximateDuration,
  abbreviatedList,
  formatTopicNames,
} from '../format.ts'
import { type HealthRule, startEventsOf } from './finding.ts'

export const hangingTransactions: HealthRule = ({ history, nowMs }, remedies) => {
  const symptoms = startEventsOf(activeConditions(history, 'hangingTransaction'))
  const [first] = symptoms
  if (first?.kind !== 'transaction.hanging') return null
  const { topics = [] } = mergeEvents(symptoms).about
  const [topic] = first.about.topics ?? []
  const name = topic?.name ?? ''
  const forMs = nowMs - first.time + first.facts.openMs
  const { transactionalId } = first.about
  const partitionArgs = [
    '--topic',
    name,
    '--partition',
    topic?.partitions?.[0]?.[0] ?? 0,
    '--start-offset',
    first.facts.firstOffset,
  ]
  return {
    rule: 'hanging',
    severity: 'warn',
    label: 'Open transaction',
    sentence: `An open transaction has blocked ${formatPartitions(topics)} for ${formatApproximateDuration(forMs)}.`,
    symptoms,
    note: 'Consumers with read_committed cannot read past its first record.',
    remedies: [
      {
        text: 'Find its producer. If it has a transactional id, abort it by that id or wait for its timeout.',
        command: remedies.clientCommand('transactions list', null, '--topic', name),
      },
      transactionalId === undefined
        ? {
            text: 'If it has no transactional id, no coordinator will end it. Abort it on the partition, which discards its records.',
            command: remedies.clientCommand('transactions abort', null, ...partitionArgs),
          }
        : {
            text: 'Abort it, which discards its records.',
            command: remedies.clientCommand('transactions abort', transactionalId),
          },
    ],
  }
}

export const stalledGroups: HealthRule = ({ history, nowMs }, remedies) => {
  const stalls = activeConditions(history, 'groupStalled')
  const first = stalls[0]?.event
  if (first?.kind !== 'group.stalled') return null
  const groups = [...new Set(stalls.map(({ event }) => event.about.group ?? ''))]
  const [group = ''] = groups
  const names = abbreviatedList(
    groups.map(each => displayName(each)),
    2,
  )
  const forMs = nowMs - first.time + first.facts.idleMs
  return {
    rule: 'stuck',
    severity: 'warn',
    label: 'Group stalled',
    sentence:
      groups.length === 1
        ? `Group ${names} has made no progress on ${formatTopicNames(mergeEvents(startEventsOf(stalls)).about.topics)} for ${formatApproximateDuration(forMs)}.`
        : `Groups ${names} are making no progress.`,
    symptoms: startEventsOf(stalls),
    why: `${groups.length === 1 ? 'It' : `Group ${displayName(group)}`} has ${pluralize(first.facts.members, 'member')} and a lag of at least ${pluralize(first.facts.lag, 'record')}, but commits no new offsets.`,
    remedies: [
      {
        text: 'Find the consumer and its offset. It may be hung, or failing repeatedly on one record.',
        command: remedies.clientCommand('groups describe', group),
      },
    ],
  }
}

/** Most retention changes are intentional, so they are reported only briefly. */
const changeReportedForMs = 900_000

export const retentionDeletions: HealthRule = ({ history, nowMs }, remedies) => {
  const symptoms = history.events.filter(
    each => each.kind === 'segments.deleted' && history.find(each.cause)?.kind === 'config.changed',
  )
  const change = history.find(symptoms.at(-1)?.cause ?? null)
  if (change?.kind !== 'config.changed' || nowMs - change.time > changeReportedForMs) return null
  const keys = new Set(change.facts.changes?.map(({ key }) => key))
  const isReverted = history.events.some(
    each =>
      each.kind === 'config.changed' &&
      each.time > change.time &&
      JSON.stringify(each.about) === JSON.stringify(change.about) &&
      each.facts.changes?.some(({ key }) => keys.has(key)),
  )
  if (isReverted) return null
  const deletions = symptoms.filter(({ cause }) => cause === change.id)
  const count = deletions.reduce(
    (sum, each) => sum + (each.kind === 'segments.deleted' ? each.facts.records : 0),
    0,
  )
  return {
    rule: 'retention',
    severity: 'warn',
    label: 'Records removed',
    sentence: `Retention has removed ${pluralize(count, 'record')} of ${formatTopicNames(mergeEvents(deletions).about.topics)} since a config change ${formatDuration(nowMs - change.time)} ago.`,
    symptoms: deletions,
    note: 'They cannot be recovered.',
    remedies: remedies.forCause(change),
  }
}
