/** Leaders, replicas and their logs. */
import { subjectOf } from '../absences.ts'
import {
  capital,
  counted,
  duration,
  figure,
  nodes,
  partitionCount,
  partitions,
  partitionsThat,
  sizeText,
  topicNames,
} from '../words.ts'
import { byWhom, type EventOfKind, type KindsOf, type Tellers, type Told } from './teller.ts'

const elections = {
  isr: {
    rule: 'The first replica that is in sync leads.',
    loss: 'Nothing committed. Each new leader was in the ISR, so it has every committed record.',
  },
  elr: {
    rule: 'No replica was in sync, so an eligible one leads.',
    loss: 'Nothing committed. No record was committed after the new leader had left the ISR.',
  },
  compared: {
    rule: 'No copy was sure to be whole, so the longest one leads.',
    loss: 'Records that no replica had on its disk, if there were any.',
  },
  outOfSync: {
    rule: 'An unclean election makes a replica lead that is not in sync.',
    loss: 'The records that the new leader had not copied.',
  },
}

function leader({ about, facts, cost }: EventOfKind<'partition.leader'>): Told {
  const { from, to, reason, rule } = facts
  const isHomecoming = reason === 'rebalance' || reason === 'preferredElection'
  const pause = cost.pauseMs === undefined ? null : duration(cost.pauseMs)
  const led =
    from.length === 0
      ? `${partitionsThat(about.topics, 'has', 'have')} a leader again: ${nodes(to)}`
      : `${partitions(about.topics)} moved from ${nodes(from)} to ${nodes(to)}`
  return {
    ...elections[rule],
    sentence: led,
    detail: pause === null || isHomecoming ? null : `${pause} without a leader`,
    severity:
      rule === 'outOfSync' || rule === 'compared' ? 'warn' : from.length === 0 ? 'good' : 'plain',
    ...(isHomecoming && { rule: 'The first replica of a partition leads, if it is in sync.' }),
    cost: pause === null ? null : `${pause} without a leader`,
    next:
      from.length === 0 || isHomecoming || reason === 'reassignment'
        ? null
        : 'With auto.leader.rebalance.enable, each returns to its first replica when that is in sync again.',
  }
}

function shrunk({ about, facts }: EventOfKind<'isr.shrunk'>): Told {
  const isPlanned = facts.reason === 'reassignment'
  const their = partitionCount(about.topics) === 1 ? 'its' : 'their'
  return {
    sentence: `${partitions(about.topics)} lost ${nodes(facts.removed)} from ${their} ISR`,
    detail: `${facts.inSync} in sync`,
    severity: isPlanned ? 'plain' : 'warn',
    rule: isPlanned
      ? 'A replica that was moved away leaves the ISR.'
      : 'A replica leaves the ISR when its node is fenced, or when it cannot keep up, so that writes need not wait for it.',
    next: isPlanned ? null : 'It joins again by itself when it has caught up.',
  }
}

function failing(event: EventOfKind<'replica.failing'>): Told {
  const { reason, lagMs, lagRecords } = event.facts
  const what = {
    lagging: 'falls behind',
    lostLog: 'has lost records that it had copied',
    diskFull: 'has no room for more records',
    damaged: 'has a damaged log',
    unknown: 'cannot stay in sync',
  }[reason]
  const lags = [
    ...(lagMs === null ? [] : [duration(lagMs)]),
    ...(lagRecords === null ? [] : [counted(lagRecords, 'record')]),
  ]
  return {
    sentence: `Node ${subjectOf(event)} ${what}`,
    detail: reason === 'lagging' && lags.length > 0 ? `by ${lags.join(', ')}` : null,
    severity: 'warn',
    rule:
      reason === 'lagging'
        ? 'A follower must reach the end of its leader within replica.lag.time.max.ms.'
        : null,
  }
}

function truncated({ node, about, facts, cost }: EventOfKind<'log.truncated'>): Told {
  const lost = cost.lostRecords ?? 0
  const acknowledged = facts.acknowledgedRecords ?? 0
  const where = `of ${partitions(about.topics)}`
  if (facts.reason !== 'diverged') {
    return {
      sentence: `Node ${node} copies its log ${where} anew`,
      rule:
        facts.reason === 'behind'
          ? "It ended before the leader's log begins."
          : 'It was away so long that compaction may have removed deletions that it has not seen.',
    }
  }
  return {
    sentence: `Node ${node} cuts ${counted(facts.records, 'record')} from its copy ${where}`,
    detail: lost > 0 ? `${figure(lost)} committed` : null,
    severity: lost + acknowledged > 0 ? 'bad' : 'plain',
    rule: `A follower cuts what its leader, node ${facts.leader}, does not have: from offset ${figure(facts.to)} on.`,
    loss:
      lost > 0
        ? `${counted(lost, 'committed record')}.`
        : acknowledged > 0
          ? `Up to ${counted(acknowledged, 'record')} acknowledged with acks=1.`
          : 'None that this replica knew as committed. A producer with acks=1 may have been told that they were written.',
  }
}

export const partitionTellers: Tellers<
  KindsOf<'partition' | 'isr' | 'replica' | 'log' | 'records' | 'segments' | 'leaders' | 'election'>
> = {
  'partition.leader': leader,
  'partition.offline': ({ about, facts }) => ({
    sentence: `${partitionsThat(about.topics, 'has', 'have')} no leader`,
    detail: facts.waitsFor.length === 0 ? null : `waiting for ${nodes(facts.waitsFor)}`,
    severity: 'bad',
    rule: {
      eligibleReplicasDown:
        'Only a replica with every committed record may lead, and none of those is up.',
      allReplicasDown: 'Every replica is down.',
      copiesInDoubt:
        'Each copy may have lost its last records, so all are compared before one leads.',
    }[facts.rule],
    cost: 'Neither reads nor writes.',
  }),
  'isr.shrunk': shrunk,
  'isr.expanded': ({ about, facts }) => ({
    sentence: `${capital(nodes(facts.added))} ${facts.added.length === 1 ? 'is' : 'are'} in sync on ${partitions(about.topics)}`,
    severity: 'good',
    rule: 'A replica joins the ISR when it has every committed record.',
  }),
  'replica.failing': failing,
  'replica.caughtUp': event => ({
    sentence: `Node ${subjectOf(event)} has caught up`,
    severity: 'good',
  }),
  'replica.deletion': event => {
    const state = event.facts.replicaStates.at(-1)
    const what =
      state === 'deletionIneligible'
        ? 'is away, and has yet to delete'
        : state === 'deletionStarted'
          ? 'deletes'
          : 'has deleted'
    return {
      sentence: `Node ${subjectOf(event)} ${what} its copies of ${topicNames(event.about.topics)}`,
    }
  },
  'replica.damaged': ({ node, about, facts }) => ({
    sentence: `The copy of ${partitions(about.topics)} on node ${node} ${
      {
        corrupt: 'is damaged',
        unreadable: 'cannot be read',
        offline: 'cannot be used',
        missingDirectory: 'is missing',
        missingStart: 'lacks its oldest segments',
        missingEnd: 'has lost its end',
      }[facts.reason]
    }`,
    detail: facts.code,
    severity: 'bad',
    next:
      facts.reason === 'missingStart'
        ? 'The in-sync replica with the oldest records leads.'
        : 'If another replica is in sync, this one is copied from it.',
  }),
  'replica.readable': ({ node, about }) => ({
    sentence: `The replica of ${partitions(about.topics)} on node ${node} is readable again`,
    severity: 'good',
  }),
  'replica.reset': ({ node, about }) => ({
    sentence: `Node ${node} sets its copy of ${partitions(about.topics)} aside, and fetches it anew`,
  }),
  'replica.salvaged': ({ node, about, facts, cost }) => ({
    sentence: `${partitionsThat(about.topics, 'goes', 'go')} on without ${facts.reason === 'corrupt' ? 'damaged' : 'missing'} records`,
    detail: `on node ${node}`,
    severity: 'bad',
    rule: 'No replica had a whole copy.',
    loss:
      cost.lostRecords === undefined
        ? 'Records whose number is not known.'
        : `The records of ${counted(cost.lostRecords, 'offset')}.`,
  }),
  'log.truncated': truncated,
  'records.lost': ({ about, facts }) => ({
    sentence: `${partitions(about.topics)} may have lost committed records`,
    detail: facts.reason === 'diskLost' ? 'with a disk' : 'unclean election',
    severity: 'bad',
    rule:
      facts.reason === 'diskLost'
        ? 'The last replica that had every committed record came back with an empty disk.'
        : 'An unclean election makes a replica lead that is not in sync.',
    loss: 'The records that only other replicas had.',
    next:
      facts.reason === 'diskLost' ? null : 'A replica that had them counts them when it is back.',
  }),
  'segments.deleted': ({ node, about, facts }) => ({
    sentence: `${facts.reason === 'deleteRecords' ? 'A client' : 'Retention'} removed ${counted(facts.records, 'record')} of ${topicNames(about.topics)}`,
    detail: `${facts.bytes === null ? '' : `${sizeText(facts.bytes)} `}on node ${node}`,
    rule: {
      time: 'A segment goes when its newest record is older than retention.ms.',
      size: 'The oldest segments go while a partition is larger than retention.bytes.',
      deleteRecords: 'A segment goes when DeleteRecords has moved the start of the log past it.',
    }[facts.reason],
    loss: 'These records, whether they were read or not.',
  }),
  'leaders.rebalanced': () => ({
    sentence: 'The controller gives partitions back to their first replicas',
    rule: 'It does so every leader.imbalance.check.interval.seconds.',
  }),
  'election.requested': event => ({
    sentence: `${event.facts.type === 'unclean' ? 'An unclean' : 'A preferred'} election was asked for`,
    detail: byWhom(event),
    severity: event.facts.type === 'unclean' ? 'warn' : 'plain',
  }),
}
