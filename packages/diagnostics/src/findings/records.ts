/** The rules for records that do not reach consumers. */
import { summed } from '../incidents.ts'
import { openOf } from '../view.ts'
import { counted, duration, named, partitions, roughly, someOf, topicNames } from '../words.ts'
import { type HealthRule, eventsOf } from './finding.ts'

export const hanging: HealthRule = ({ story, nowMs }, remedies) => {
  const symptoms = eventsOf(openOf(story, 'hanging'))
  const [first] = symptoms
  if (first?.kind !== 'transaction.hanging') return null
  const { topics = [] } = summed(symptoms).about
  const [topic] = first.about.topics ?? []
  const name = topic?.name ?? ''
  const forMs = nowMs - first.time + first.facts.openMs
  const { transactionalId } = first.about
  const place = [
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
    sentence: `An open transaction has blocked ${partitions(topics)} for ${roughly(forMs)}.`,
    symptoms,
    note: 'Consumers with read_committed cannot read past its first record.',
    remedies: [
      {
        text: 'Find its producer. If it has a transactional id, abort it by that id or wait for its timeout.',
        command: remedies.client('transactions list', null, '--topic', name),
      },
      transactionalId === undefined
        ? {
            text: 'If it has no transactional id, no coordinator will end it. Abort it on the partition, which discards its records.',
            command: remedies.client('transactions abort', null, ...place),
          }
        : {
            text: 'Abort it, which discards its records.',
            command: remedies.client('transactions abort', transactionalId),
          },
    ],
  }
}

export const stuck: HealthRule = ({ story, nowMs }, remedies) => {
  const stalls = openOf(story, 'stalled')
  const first = stalls[0]?.event
  if (first?.kind !== 'group.stalled') return null
  const groups = [...new Set(stalls.map(({ event }) => event.about.group ?? ''))]
  const [group = ''] = groups
  const names = someOf(
    groups.map(each => named(each)),
    2,
  )
  const forMs = nowMs - first.time + first.facts.idleMs
  return {
    rule: 'stuck',
    severity: 'warn',
    label: 'Group stalled',
    sentence:
      groups.length === 1
        ? `Group ${names} has made no progress on ${topicNames(summed(eventsOf(stalls)).about.topics)} for ${roughly(forMs)}.`
        : `Groups ${names} are making no progress.`,
    symptoms: eventsOf(stalls),
    why: `${groups.length === 1 ? 'It' : `Group ${named(group)}`} has ${counted(first.facts.members, 'member')} and a lag of at least ${counted(first.facts.lag, 'record')}, but commits no new offsets.`,
    remedies: [
      {
        text: 'Find the consumer and its offset. It may be hung, or failing repeatedly on one record.',
        command: remedies.client('groups describe', group),
      },
    ],
  }
}

/** Most retention changes are intentional, so they are reported only briefly. */
const changeReportedForMs = 900_000

export const retention: HealthRule = ({ story, nowMs }, remedies) => {
  const symptoms = story.events.filter(
    each => each.kind === 'segments.deleted' && story.find(each.cause)?.kind === 'config.changed',
  )
  const change = story.find(symptoms.at(-1)?.cause ?? null)
  if (change?.kind !== 'config.changed' || nowMs - change.time > changeReportedForMs) return null
  const keys = new Set(change.facts.changes?.map(({ key }) => key))
  const isReverted = story.events.some(
    each =>
      each.kind === 'config.changed' &&
      each.time > change.time &&
      JSON.stringify(each.about) === JSON.stringify(change.about) &&
      each.facts.changes?.some(({ key }) => keys.has(key)),
  )
  if (isReverted) return null
  const own = symptoms.filter(({ cause }) => cause === change.id)
  const count = own.reduce(
    (sum, each) => sum + (each.kind === 'segments.deleted' ? each.facts.records : 0),
    0,
  )
  return {
    rule: 'retention',
    severity: 'warn',
    label: 'Records removed',
    sentence: `Retention has removed ${counted(count, 'record')} of ${topicNames(summed(own).about.topics)} since a config change ${duration(nowMs - change.time)} ago.`,
    symptoms: own,
    note: 'They cannot be recovered.',
    remedies: remedies.forCause(change),
  }
}
