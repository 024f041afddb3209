/** Describes events about leaders, replicas and their logs. */
import { displayPath } from '../disk-names.ts'
import { affectedNodeOf } from '../history/node-outages.ts'
import {
  capitalizeFirst,
  pluralize,
  displayName,
  formatDuration,
  formatNumber,
  formatNodeList,
  formatPartitions,
  partitionsWithVerb,
  formatSize,
  formatTopicNames,
} from '../format.ts'
import {
  requesterText,
  type EventOfKind,
  type KindsOf,
  type Describers,
  type DescriptionDraft,
} from './description.ts'

const electionTexts = {
  isr: {
    rule: 'An in-sync replica takes over: the preferred leader, or by default the least loaded one.',
    loss: 'Nothing committed. Each new leader was in the ISR, so it has every committed record.',
  },
  elr: {
    rule: 'No replica was in sync, so an eligible leader replica (ELR) was elected.',
    loss: 'Nothing committed. No record was committed after the new leader had left the ISR.',
  },
  compared: {
    rule: 'No replica was known to be complete, so the one with the longest log was elected.',
    loss: 'Any records that no replica had flushed to disk.',
  },
  outOfSync: {
    rule: 'An unclean election makes an out-of-sync replica the leader.',
    loss: 'The records that the new leader had not replicated.',
  },
}

function describeLeaderChange({
  about,
  facts,
  cost,
  isNarrowed,
}: EventOfKind<'partition.leader'>): DescriptionDraft {
  const { from, to, reason, rule } = facts
  // The event does not record which of its nodes belong to which partition.
  const conjunction = isNarrowed ? 'or' : 'and'
  const isPreferredElection = reason === 'rebalance' || reason === 'preferredElection'
  const pause = cost.pauseMs === undefined ? null : formatDuration(cost.pauseMs)
  const isIncomplete = facts.acksOne === 'incomplete'
  const summary =
    from.length === 0
      ? `${partitionsWithVerb(about.topics, 'has', 'have')} a leader again: ${formatNodeList(to, conjunction)}`
      : `The leadership of ${formatPartitions(about.topics)} moved from ${formatNodeList(from, conjunction)} to ${formatNodeList(to, conjunction)}`
  return {
    ...electionTexts[rule],
    ...(isIncomplete &&
      rule !== 'outOfSync' && {
        loss: 'Any records acknowledged with acks=1 that the new leader had not replicated. It was recorded as incomplete.',
      }),
    sentence: summary,
    detail: pause === null || isPreferredElection ? null : `${pause} without a leader`,
    severity:
      isIncomplete || rule === 'outOfSync' || rule === 'compared'
        ? 'warn'
        : from.length === 0
          ? 'good'
          : 'plain',
    ...(isPreferredElection && {
      rule: 'The preferred leader of a partition is elected if it is in sync.',
    }),
    cost: pause === null ? null : `${pause} without a leader`,
    next:
      from.length === 0 || isPreferredElection || reason === 'reassignment'
        ? null
        : 'With auto.leader.rebalance.enable, leadership returns to the preferred leader once it is back in sync.',
  }
}

function describeIsrShrink({
  about,
  facts,
  isNarrowed,
}: EventOfKind<'isr.shrunk'>): DescriptionDraft {
  const isPlanned = facts.reason === 'reassignment'
  return {
    sentence: `${capitalizeFirst(formatNodeList(facts.removed))} left the ISR of ${formatPartitions(about.topics)}`,
    detail: `${isNarrowed ? 'at least ' : ''}${facts.inSync} in sync`,
    severity: isPlanned ? 'plain' : 'warn',
    rule: isPlanned
      ? 'A replica that is removed by a reassignment leaves the ISR.'
      : 'A replica leaves the ISR when its node is fenced or it falls behind, so that writes do not wait for it.',
    next: isPlanned ? null : 'It rejoins automatically once it has caught up.',
    ...(facts.reason === 'logDirOffline' && {
      rule: 'A replica leaves the ISR when its log directory goes offline.',
      next: 'It rejoins once the directory is online or replaced, and it has caught up.',
    }),
  }
}

function describeFailingReplica(event: EventOfKind<'replica.failing'>): DescriptionDraft {
  const { reason, lagMs, lagRecords, unreachableFrom } = event.facts
  if (unreachableFrom !== undefined) {
    return {
      sentence: `Node ${unreachableFrom} lost contact with its follower, node ${affectedNodeOf(event)}`,
      severity: 'warn',
      rule: 'A leader removes an unreachable follower from the ISR without waiting for replica.lag.time.max.ms, if min.insync.replicas allows it.',
    }
  }
  const predicate = {
    lagging: 'is lagging',
    lostLog: 'has lost records that it had replicated',
    diskFull: 'has no disk space for more records',
    damaged: 'has a corrupt log',
    unknown: 'cannot stay in sync',
  }[reason]
  const lags = [
    ...(lagMs === null ? [] : [formatDuration(lagMs)]),
    ...(lagRecords === null ? [] : [pluralize(lagRecords, 'record')]),
  ]
  return {
    sentence: `Node ${affectedNodeOf(event)} ${predicate}`,
    detail: reason === 'lagging' && lags.length > 0 ? `by ${lags.join(', ')}` : null,
    severity: 'warn',
    rule:
      reason === 'lagging'
        ? "A follower must catch up to the leader's log end offset within replica.lag.time.max.ms. The lag alone does not show whether the follower, the network or the leader is slow."
        : null,
  }
}

function describeTruncation({
  node,
  about,
  facts,
  cost,
  isUnacknowledged,
}: EventOfKind<'log.truncated'>): DescriptionDraft {
  const lost = cost.lostRecords ?? 0
  const acknowledged = facts.acknowledgedRecords ?? 0
  const where = `of ${formatPartitions(about.topics)}`
  // Only tiered storage can be ahead of a leader.
  if (facts.reason === 'behind' && facts.leader === node) {
    return {
      sentence: `Node ${node} is loading its replica ${where} from tiered storage`,
      rule: 'A leader whose log lacks uploaded records continues after the last of them.',
    }
  }
  if (facts.reason !== 'diverged') {
    return {
      sentence: `Node ${node} is rebuilding its replica ${where} from the leader`,
      rule:
        facts.reason === 'behind'
          ? "Its log ended before the leader's log start offset."
          : 'It was offline for so long that compaction may have removed tombstones it never replicated.',
    }
  }
  const sentence = `Node ${node} truncated ${pluralize(facts.records, 'record')} from its replica ${where}`
  const rule = `A follower truncates records that its leader, node ${facts.leader}, does not have. The logs diverged at offset ${formatNumber(facts.to)}.`
  if (isUnacknowledged === true && lost + acknowledged === 0) {
    return {
      sentence,
      detail: 'unacknowledged',
      rule,
      loss: 'Nothing acknowledged. The new leader had every acknowledged record when it was elected.',
    }
  }
  return {
    sentence,
    detail: lost > 0 ? `${formatNumber(lost)} committed` : null,
    severity: lost + acknowledged > 0 ? 'bad' : 'plain',
    rule,
    loss:
      lost > 0
        ? `${pluralize(lost, 'committed record')}.`
        : acknowledged > 0
          ? `Up to ${pluralize(acknowledged, 'record')} acknowledged with acks=1.`
          : 'No records that this replica knew to be committed. They may have been acknowledged to a producer with acks=1.',
  }
}

function describeDeletion({ about, facts }: EventOfKind<'replica.deletion'>): DescriptionDraft {
  const { nodes = [], topics } = about
  const [is, has, its] = nodes.length > 1 ? ['are', 'have', 'their'] : ['is', 'has', 'its']
  const state = facts.replicaStates.at(-1)
  const predicate =
    state === 'deletionIneligible'
      ? `${is} down and ${has} yet to delete`
      : state === 'deletionStarted'
        ? `${is} deleting`
        : `${has} deleted`
  return {
    sentence: `${capitalizeFirst(formatNodeList(nodes))} ${predicate} ${its} replicas of ${formatTopicNames(topics)}`,
  }
}

const moveText = ({ about, facts }: EventOfKind<'replica.moved' | 'replica.moveFailed'>): string =>
  `${formatPartitions(about.topics)} from ${displayPath(facts.sourceDirectory)} to ${displayPath(facts.logDirectory)}`

export const partitionDescribers: Describers<
  KindsOf<'partition' | 'isr' | 'replica' | 'log' | 'records' | 'segments' | 'leaders' | 'election'>
> = {
  'partition.leader': describeLeaderChange,
  'partition.offline': ({ about, facts, isNarrowed }) => ({
    sentence: `${partitionsWithVerb(about.topics, 'has', 'have')} no leader`,
    detail:
      facts.waitsFor.length === 0
        ? null
        : `waiting for ${isNarrowed && facts.waitsFor.length > 1 ? 'one or more of ' : ''}${formatNodeList(facts.waitsFor)}`,
    severity: 'bad',
    rule: {
      eligibleReplicasDown:
        'Only a replica with every acknowledged record can be elected, and all such replicas are down.',
      allReplicasDown: 'Every replica is down.',
      copiesInDoubt:
        'Every replica may have lost its latest records, so their logs are compared before a leader is elected.',
    }[facts.rule],
    cost: 'Reads and writes fail.',
  }),
  'isr.shrunk': describeIsrShrink,
  'isr.expanded': ({ about, facts }) => ({
    sentence: `${capitalizeFirst(formatNodeList(facts.added))} ${facts.added.length === 1 ? 'is' : 'are'} in sync on ${formatPartitions(about.topics)}`,
    severity: 'good',
    rule: 'A replica joins the ISR when it has every committed record.',
  }),
  'replica.failing': describeFailingReplica,
  'replica.caughtUp': event => ({
    sentence: `Node ${affectedNodeOf(event)} has caught up`,
    severity: 'good',
  }),
  'replica.slow': event => ({
    sentence: `Node ${affectedNodeOf(event)} is in sync, but replicates slowly from node ${event.node}`,
    detail: `${formatDuration(event.facts.waitMs)} per record`,
    severity: 'warn',
    rule: 'Writes with acks=1 do not wait for a slow follower, so it cannot be elected until it has caught up. Writes with acks=all do wait.',
  }),
  'replica.recovered': event => ({
    sentence: `Node ${affectedNodeOf(event)} keeps up with node ${event.node} again`,
    detail: `after ${formatDuration(event.facts.slowMs)}`,
    severity: 'good',
  }),
  'replica.deletion': describeDeletion,
  'replica.damaged': ({ node, about, facts }) => ({
    sentence: `The replica of ${formatPartitions(about.topics)} on node ${node} ${
      {
        corrupt: 'is corrupt',
        unreadable: 'cannot be read',
        offline: 'is offline',
        missingDirectory: 'is missing',
        missingStart: 'is missing its oldest segments',
        missingEnd: 'is missing the end of its log',
      }[facts.reason]
    }`,
    detail: facts.code,
    severity: 'bad',
    next:
      facts.reason === 'missingStart'
        ? 'The in-sync replica with the oldest records becomes the leader.'
        : 'If another replica is in sync, this one is rebuilt from it.',
  }),
  'replica.moved': event => ({
    sentence: `Node ${event.node} moved ${moveText(event)}`,
    detail: formatSize(event.facts.bytes),
  }),
  'replica.moveFailed': event => ({
    sentence: `Node ${event.node} failed to move ${moveText(event)}`,
    detail: displayName(event.facts.code),
    severity: 'warn',
    next: "The move is not retried. The node's log has the error.",
  }),
  'replica.readable': ({ node, about }) => ({
    sentence: `The replica of ${formatPartitions(about.topics)} on node ${node} is readable again`,
    severity: 'good',
  }),
  'replica.reset': ({ node, about }) => ({
    sentence: `Node ${node} quarantined its replica of ${formatPartitions(about.topics)} and is rebuilding it from the leader`,
  }),
  'replica.salvaged': ({ node, about, facts, cost }) => ({
    detail: `on node ${node}`,
    severity: 'bad',
    ...(facts.isTiered === true
      ? {
          sentence: `${partitionsWithVerb(about.topics, 'continues', 'continue')} after the last record in tiered storage`,
          rule: 'The local log lacked records that had been uploaded.',
          loss: 'Only records that were never uploaded, if there were any.',
        }
      : {
          sentence: `${partitionsWithVerb(about.topics, 'continues', 'continue')} without the ${facts.reason === 'corrupt' ? 'corrupt' : 'missing'} records`,
          rule: 'No replica had an intact log.',
          loss:
            cost.lostRecords === undefined
              ? 'An unknown number of records.'
              : `The records at ${pluralize(cost.lostRecords, 'offset')}.`,
        }),
  }),
  'log.truncated': describeTruncation,
  'records.lost': ({ about, facts }) => ({
    sentence: `${formatPartitions(about.topics)} may have lost committed records`,
    detail: facts.reason === 'diskLost' ? 'disk lost' : 'unclean election',
    severity: 'bad',
    rule:
      facts.reason === 'diskLost'
        ? 'The last replica that had every committed record came back with an empty disk.'
        : 'An unclean election makes an out-of-sync replica the leader.',
    loss: 'The records that only other replicas had.',
    next:
      facts.reason === 'diskLost'
        ? null
        : 'The number of lost records is reported when a replica that had them returns.',
  }),
  'segments.deleted': ({ node, about, facts }) => ({
    sentence: `${facts.reason === 'deleteRecords' ? 'A client' : 'Retention'} removed ${pluralize(facts.records, 'record')} of ${formatTopicNames(about.topics)}`,
    detail: `${facts.bytes === null ? '' : `${formatSize(facts.bytes)} `}on node ${node}`,
    rule: {
      time: 'A segment is deleted when its newest record is older than retention.ms.',
      size: 'The oldest segments are deleted while a partition is larger than retention.bytes.',
      deleteRecords: 'A segment is deleted when DeleteRecords moves the log start offset past it.',
    }[facts.reason],
    loss: 'These records, whether or not they were consumed.',
  }),
  'leaders.rebalanced': () => ({
    sentence: 'The controller ran a preferred leader election',
    rule: 'It checks the leader balance every leader.imbalance.check.interval.seconds.',
  }),
  'election.requested': event =>
    event.facts.isAutomatic === true
      ? {
          sentence: 'The controller ran a preferred leader election',
          rule: 'A broker that has started reclaims the partitions whose preferred leader it is.',
        }
      : {
          sentence: `${event.facts.type === 'unclean' ? 'An unclean' : 'A preferred'} leader election was requested`,
          detail: requesterText(event),
          severity: event.facts.type === 'unclean' ? 'warn' : 'plain',
        },
}
