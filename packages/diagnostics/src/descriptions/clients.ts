/** Describes events that affect producers, groups and transactions. */
import type { GroupMemberFacts, RebalanceFacts } from '@trimaran/common'
import type { HistoryEvent } from '../history/node-outages.ts'
import {
  pluralize,
  formatDuration,
  formatNumber,
  displayName,
  formatPartitions,
  partitionsWithVerb,
  formatTopicNames,
} from '../format.ts'
import type { EventOfKind, KindsOf, Describers, DescriptionDraft } from './description.ts'
import { notReadyAdvice, notReadyCause, notReadyStatus } from '../streams-groups.ts'

const groupSubject = ({ about }: HistoryEvent): string => `Group ${displayName(about.group ?? '')}`

const transactionSubject = ({ about }: HistoryEvent, producerId: string | number): string =>
  about.transactionalId === undefined
    ? `A transaction of producer ${displayName(String(producerId))}`
    : `Transaction ${displayName(about.transactionalId)}`

const requestsText = (operation: string): string =>
  operation === 'fetch' ? 'Fetches of' : 'Writes to'

const memberText = (member: GroupMemberFacts | null): string =>
  member === null
    ? 'a member'
    : displayName(member.groupInstanceId ?? (member.clientId || 'a member'))

function rebalanceCauseText({ type, reason, member }: RebalanceFacts): string {
  const memberName = memberText(member)
  return {
    joined: `${memberName} joined`,
    left: `${memberName} left`,
    sessionExpired: `${memberName} missed its session timeout`,
    rejoined: `${memberName} rejoined`,
    subscriptionChanged: `${memberName} changed its subscription`,
    topicsChanged: 'its topics changed',
    assignorChanged:
      type === 'streams'
        ? 'its configuration changed'
        : `${memberName} requested a different assignor`,
    revocationTimeout: `${memberName} did not revoke its partitions in time`,
    converted: 'it changed its protocol',
    replaced: `${memberName} restarted`,
    joinTimeout: `${memberName} did not poll in time`,
    syncTimeout: `${memberName} did not fetch its assignment`,
    groupFull: 'it exceeds group.max.size',
    notStored: 'its state could not be stored',
    coordinatorMoved: 'its coordinator moved',
  }[reason]
}

const reasonLengthMax = 200
const failureReasons = new Set([
  'sessionExpired',
  'joinTimeout',
  'syncTimeout',
  'revocationTimeout',
  'notStored',
])

const isRemoval = (reason: string): boolean => reason === 'left' || failureReasons.has(reason)

function rebalanceDetails(facts: RebalanceFacts): Pick<DescriptionDraft, 'rule' | 'severity'> {
  const { member, clientReason, reason } = facts
  const hostText = member === null ? '' : ` The member's host is ${displayName(member.clientHost)}.`
  const clientReasonText = clientReason
    ? ` Reason given by the client: "${displayName(clientReason, reasonLengthMax)}".`
    : ''
  return {
    rule: `A group reassigns its partitions when its membership changes.${hostText}${clientReasonText}`,
    severity: failureReasons.has(reason) ? 'warn' : 'plain',
  }
}

function describeRejectedWrites({
  about,
  facts,
  cost,
}: EventOfKind<'writes.refused'>): DescriptionDraft {
  const count = cost.refusedRequests ?? 0
  return {
    sentence: `${partitionsWithVerb(about.topics, 'rejects', 'reject')} writes`,
    detail: count === 0 ? null : `${formatNumber(count)} rejected`,
    severity: 'bad',
    rule:
      facts.reason === 'diskFull'
        ? `A leader rejects writes while an in-sync replica has a full disk${facts.fullNode === null ? '' : `, as node ${facts.fullNode} does`}.`
        : `Writes with acks=all need ${facts.required ?? 'more'} in-sync replicas (min.insync.replicas), but there ${facts.inSync === 1 ? 'is' : 'are'} only ${facts.inSync}.`,
    loss: 'No acknowledged records. Producers get an error and retry until delivery.timeout.ms expires.',
    cost: count === 0 ? null : pluralize(count, 'rejected request'),
  }
}

export const clientDescribers: Describers<
  KindsOf<'writes' | 'requests' | 'group' | 'share' | 'transaction'>
> = {
  'writes.refused': describeRejectedWrites,
  'writes.resumed': ({ node, about, facts }) =>
    facts.reason === 'leaderMoved'
      ? { sentence: `Node ${node} no longer leads ${formatPartitions(about.topics)}` }
      : {
          sentence: `${partitionsWithVerb(about.topics, 'accepts', 'accept')} writes again`,
          severity: 'good',
        },
  'requests.stalled': ({ node, about, facts }) => ({
    sentence: `${requestsText(facts.operation)} ${formatPartitions(about.topics)} are stalled on node ${node}`,
    detail: facts.error === 'NONE' ? 'no records are returned' : displayName(facts.error),
    severity: 'warn',
    rule: 'Requests are stalled once they have failed or waited for request.stalled.after.ms.',
    cost: `Clients had been waiting for ${formatDuration(facts.stalledMs)}.`,
  }),
  'requests.resumed': ({ node, about, facts }) => ({
    sentence: `${requestsText(facts.operation)} ${formatPartitions(about.topics)} are no longer stalled on node ${node}`,
    severity: 'good',
  }),

  'group.rebalancing': event => ({
    ...rebalanceDetails(event.facts),
    sentence: `${groupSubject(event)} is rebalancing, because ${rebalanceCauseText(event.facts)}`,
  }),
  'group.rebalanced': event => {
    const { members, membersBefore } = event.facts
    const { pauseMs } = event.cost
    // A rebalance that began with a join can end with an empty group.
    const removal =
      members === 0 && !isRemoval(event.facts.reason) ? event.facts.removed.at(-1) : undefined
    const cause = removal
      ? { ...event.facts, reason: removal.reason, member: removal, clientReason: null }
      : event.facts
    return {
      ...rebalanceDetails(cause),
      sentence: `${groupSubject(event)} ${members === 0 ? 'is empty' : 'rebalanced'}, because ${rebalanceCauseText(cause)}`,
      detail: `${membersBefore} → ${pluralize(members, 'member')}`,
      cost:
        pauseMs === undefined || members === 0 ? null : `${formatDuration(pauseMs)} of rebalancing`,
    }
  },
  'group.moved': event => ({
    sentence: `${groupSubject(event)} has a new coordinator, node ${event.node}`,
    rule: `Its coordinator is the leader of __consumer_offsets-${event.facts.partition}.`,
  }),
  'group.converted': event => ({
    sentence: `${groupSubject(event)} is now a ${displayName(event.facts.to)} group`,
    detail: pluralize(event.facts.members, 'member'),
    rule: 'A group is a consumer group while one of its members has group.protocol=consumer, and a classic one otherwise.',
  }),
  'group.notReady': event => ({
    sentence: `${groupSubject(event)} cannot run its tasks, because ${notReadyCause(event.facts.reason)}`,
    severity: 'warn',
    rule: [...notReadyStatus(event.facts), notReadyAdvice(event.facts.reason)].join(' '),
  }),
  'group.stalled': event => ({
    sentence: `${groupSubject(event)} is stalled on ${formatTopicNames(event.about.topics)}`,
    detail: `${pluralize(event.facts.lag, 'record')} behind`,
    severity: 'warn',
    rule: `It has ${pluralize(event.facts.members, 'member')}, but committed no progress for ${formatDuration(event.facts.idleMs)} despite its lag.`,
    loss: 'Nothing, unless retention deletes the unread records.',
  }),
  'group.resumed': event => ({
    sentence: `${groupSubject(event)} ${{ committed: 'is no longer stalled', empty: 'is now empty', moved: 'moved to another coordinator' }[event.facts.reason]}`,
    severity: event.facts.reason === 'committed' ? 'good' : 'plain',
  }),
  'share.archived': event => ({
    sentence: `${groupSubject(event)} stopped delivering ${pluralize(event.facts.records, 'record')} of ${formatPartitions(event.about.topics)}`,
    detail: `${event.facts.records === 1 ? 'at' : 'including'} offset ${formatNumber(event.facts.offset)} of partition ${event.facts.partition}`,
    severity: 'warn',
    rule: `A record that has been delivered ${event.facts.deliveryCount} times (share.delivery.count.limit) is archived when it is released again or its lock expires.`,
    loss: 'No member has accepted these records. They stay in the topic, where any consumer can read them.',
  }),
  'share.reset': event => {
    const { reason, toOffset } = event.facts
    const target = toOffset === null ? 'the log start offset' : `offset ${formatNumber(toOffset)}`
    return {
      sentence: `${groupSubject(event)} was reset to ${target} of ${formatPartitions(event.about.topics)}`,
      detail: reason === 'stateLost' ? 'its stored state was lost' : 'the log was truncated',
      severity: 'warn',
      rule: 'Share groups deliver at least once, so accepted records may be delivered again.',
    }
  },

  'transaction.aborted': event => ({
    sentence: `${transactionSubject(event, event.facts.producerId)} was aborted`,
    detail: event.facts.reason === 'timeout' ? 'it timed out' : 'its producer was fenced',
    severity: 'warn',
    rule: 'The coordinator aborts a transaction when transaction.timeout.ms expires, or when another producer starts with the same transactional id.',
    loss: 'Its records, which were never committed.',
  }),
  'transaction.slow': event => ({
    sentence: `${transactionSubject(event, event.facts.producerId)} cannot complete in ${formatPartitions(event.about.topics)}`,
    detail: `for ${formatDuration(event.facts.waitMs)}`,
    severity: 'warn',
    rule: 'A transaction completes when its marker has been written to each of its partitions.',
  }),
  'transaction.hanging': event => ({
    sentence: `${transactionSubject(event, event.facts.producerId)} is still open in ${formatPartitions(event.about.topics)}`,
    detail: `from offset ${formatNumber(event.facts.firstOffset)}`,
    severity: 'warn',
    rule: 'Consumers with read_committed read only up to the first open transaction.',
    cost: `These consumers had been blocked for ${formatDuration(event.facts.openMs)}.`,
  }),
  'transaction.released': event => ({
    sentence:
      event.facts.reason === 'ended'
        ? `${transactionSubject(event, event.facts.producerId)} has ended in ${formatPartitions(event.about.topics)}`
        : `Node ${event.node} no longer leads ${formatPartitions(event.about.topics)}`,
    severity: event.facts.reason === 'ended' ? 'good' : 'plain',
  }),
}
