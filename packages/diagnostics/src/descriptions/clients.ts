/** What producers, groups and transactions meet. */
import type { GroupMemberFacts, RebalanceFacts } from '@trimaran/common'
import type { StoryEvent } from '../absences.ts'
import {
  counted,
  duration,
  figure,
  named,
  partitions,
  partitionsThat,
  topicNames,
} from '../words.ts'
import type { EventOfKind, KindsOf, Tellers, Told } from './teller.ts'

const group = ({ about }: StoryEvent): string => `Group ${named(about.group ?? '')}`

const transaction = ({ about }: StoryEvent, producerId: string | number): string =>
  about.transactionalId === undefined
    ? `A transaction of producer ${named(String(producerId))}`
    : `Transaction ${named(about.transactionalId)}`

const memberText = (member: GroupMemberFacts | null): string =>
  member === null ? 'a member' : named(member.groupInstanceId ?? (member.clientId || 'a member'))

function because({ reason, member }: RebalanceFacts): string {
  const who = memberText(member)
  return {
    joined: `${who} joined`,
    left: `${who} left`,
    sessionExpired: `${who} sent no heartbeat`,
    rejoined: `${who} joined again`,
    subscriptionChanged: `${who} changed its subscription`,
    topicsChanged: 'its topics changed',
    assignorChanged: `${who} asked for another assignor`,
    revocationTimeout: `${who} did not give up its partitions in time`,
    converted: 'it changed its protocol',
    replaced: `${who} was started again`,
    joinTimeout: `${who} did not poll in time`,
    syncTimeout: `${who} did not fetch its assignment`,
    groupFull: 'it is larger than group.max.size',
    notStored: 'its state could not be stored',
    coordinatorMoved: 'its coordinator moved',
  }[reason]
}

const reasonLengthMax = 200
const failures = new Set([
  'sessionExpired',
  'joinTimeout',
  'syncTimeout',
  'revocationTimeout',
  'notStored',
])

function rebalance(facts: RebalanceFacts): Pick<Told, 'rule' | 'severity'> {
  const { member, clientReason, reason } = facts
  const where = member === null ? '' : ` The member is at ${named(member.clientHost)}.`
  const said = clientReason ? ` It said: "${named(clientReason, reasonLengthMax)}".` : ''
  return {
    rule: `A group shares its partitions out anew when its members change.${where}${said}`,
    severity: failures.has(reason) ? 'warn' : 'plain',
  }
}

function refused({ about, facts, cost }: EventOfKind<'writes.refused'>): Told {
  const count = cost.refusedRequests ?? 0
  return {
    sentence: `${partitionsThat(about.topics, 'refuses', 'refuse')} writes`,
    detail: count === 0 ? null : `${figure(count)} refused`,
    severity: 'bad',
    rule:
      facts.reason === 'diskFull'
        ? `A leader takes no records while a replica in sync has a full disk${facts.fullNode === null ? '' : `, as node ${facts.fullNode} does`}.`
        : `Writes with acks=all need ${facts.required ?? 'more'} replicas in sync (min.insync.replicas), and there ${facts.inSync === 1 ? 'is' : 'are'} ${facts.inSync}.`,
    loss: 'Nothing that was acknowledged. Producers get an error, and try again until their delivery.timeout.ms.',
    cost: count === 0 ? null : counted(count, 'refused request'),
  }
}

export const clientTellers: Tellers<KindsOf<'writes' | 'group' | 'share' | 'transaction'>> = {
  'writes.refused': refused,
  'writes.resumed': ({ node, about, facts }) =>
    facts.reason === 'leaderMoved'
      ? { sentence: `Node ${node} no longer leads ${partitions(about.topics)}` }
      : {
          sentence: `${partitionsThat(about.topics, 'takes', 'take')} writes again`,
          severity: 'good',
        },

  'group.rebalancing': event => ({
    ...rebalance(event.facts),
    sentence: `${group(event)} rebalances, because ${because(event.facts)}`,
  }),
  'group.rebalanced': event => {
    const { members, membersBefore } = event.facts
    const { pauseMs } = event.cost
    return {
      ...rebalance(event.facts),
      sentence: `${group(event)} ${members === 0 ? 'is empty' : 'rebalanced'}, because ${because(event.facts)}`,
      detail: `${membersBefore} → ${counted(members, 'member')}`,
      cost: pauseMs === undefined || members === 0 ? null : `${duration(pauseMs)} of rebalancing`,
    }
  },
  'group.moved': event => ({
    sentence: `${group(event)} has a new coordinator, node ${event.node}`,
    rule: `The leader of __consumer_offsets-${event.facts.partition} coordinates it.`,
  }),
  'group.converted': event => ({
    sentence: `${group(event)} is now a ${named(event.facts.to)} group`,
    detail: counted(event.facts.members, 'member'),
    rule: 'A group is a consumer group while one of its members has group.protocol=consumer, and a classic one otherwise.',
  }),
  'group.stalled': event => ({
    sentence: `${group(event)} does not move on ${topicNames(event.about.topics)}`,
    detail: `${counted(event.facts.lag, 'record')} behind`,
    severity: 'warn',
    rule: `It has ${counted(event.facts.members, 'member')}, and had committed nothing new for ${duration(event.facts.idleMs)} while records waited.`,
    loss: 'Nothing, until retention reaches the records that wait.',
  }),
  'group.resumed': event => ({
    sentence: `${group(event)} ${{ committed: 'moves again', empty: 'has no members any more', moved: 'has left its coordinator' }[event.facts.reason]}`,
    severity: event.facts.reason === 'committed' ? 'good' : 'plain',
  }),
  'share.archived': event => ({
    sentence: `${group(event)} gave up on ${counted(event.facts.records, 'record')} of ${partitions(event.about.topics)}`,
    detail: `${event.facts.records === 1 ? 'at' : 'among them'} offset ${figure(event.facts.offset)} of partition ${event.facts.partition}`,
    severity: 'warn',
    rule: `A record that has been delivered ${event.facts.deliveryCount} times (share.delivery.count.limit) is archived when it is released once more, or when its lock runs out.`,
    loss: 'No member has accepted these records. They stay in the topic, where any consumer can read them.',
  }),
  'share.reset': event => {
    const { reason, toOffset } = event.facts
    const target = toOffset === null ? 'the log start offset' : `offset ${figure(toOffset)}`
    return {
      sentence: `${group(event)} was reset to ${target} of ${partitions(event.about.topics)}`,
      detail: reason === 'stateLost' ? 'its stored state was lost' : 'the log was truncated',
      severity: 'warn',
      rule: 'Share groups deliver at least once, so accepted records may be delivered again.',
    }
  },

  'transaction.aborted': event => ({
    sentence: `${transaction(event, event.facts.producerId)} was aborted`,
    detail: event.facts.reason === 'timeout' ? 'it timed out' : 'its producer was fenced',
    severity: 'warn',
    rule: 'The coordinator aborts a transaction after its transaction.timeout.ms, or when another producer takes its id.',
    loss: 'Its records, which were never committed.',
  }),
  'transaction.slow': event => ({
    sentence: `${transaction(event, event.facts.producerId)} cannot end in ${partitions(event.about.topics)}`,
    detail: `for ${duration(event.facts.waitMs)}`,
    severity: 'warn',
    rule: 'A transaction is over when each of its partitions has taken its marker.',
  }),
  'transaction.hanging': event => ({
    sentence: `${transaction(event, event.facts.producerId)} stays open in ${partitions(event.about.topics)}`,
    detail: `from offset ${figure(event.facts.firstOffset)}`,
    severity: 'warn',
    rule: 'Consumers with read_committed read only up to the first open transaction.',
    cost: `It had held them back for ${duration(event.facts.openMs)}.`,
  }),
  'transaction.released': event => ({
    sentence:
      event.facts.reason === 'ended'
        ? `${transaction(event, event.facts.producerId)} has ended in ${partitions(event.about.topics)}`
        : `Node ${event.node} no longer leads ${partitions(event.about.topics)}`,
    severity: event.facts.reason === 'ended' ? 'good' : 'plain',
  }),
}
