/** Describes events about nodes, their disks and the quorum. */
import { isShortStall } from '@trimaran/journal/stalls'
import { affectedNodeOf, type HistoryEvent } from '../history/node-outages.ts'
import { diskName, diskOf } from '../disk-names.ts'
import {
  capitalizeFirst,
  pluralize,
  formatDuration,
  formatNumber,
  joinWithAnd,
  displayName,
  formatNodeList,
  formatPeer,
  formatApproximateDuration,
  formatSize,
  abbreviatedList,
} from '../format.ts'
import {
  requesterText,
  type EventOfKind,
  type KindsOf,
  type Describers,
  type DescriptionDraft,
} from './description.ts'
import { describeStall } from './stalls.ts'

const nodeSubject = (event: HistoryEvent): string => `Node ${affectedNodeOf(event)}`
const diskSubject = (event: HistoryEvent): string => capitalizeFirst(diskName(diskOf(event)))
const freeSpaceText = (bytes: number | null): string | null =>
  bytes === null ? null : `${formatSize(bytes)} free`

const errorLengthMax = 200

function describeOutage(event: EventOfKind<'node.away'>): DescriptionDraft {
  const { how, seenBy, error, backTime, isSameProcess, lostPeer } = event.facts
  const { pauseMs } = event.cost
  const common = {
    detail: seenBy.length === 0 ? null : `seen by ${joinWithAnd(seenBy)}`,
    cost: pauseMs === undefined ? null : `${formatDuration(pauseMs)} of downtime`,
    severity: 'bad',
  } as const
  const is = backTime === null ? 'is' : 'was'
  switch (how) {
    case 'shutDown':
      return { ...common, sentence: `${nodeSubject(event)} was shut down`, severity: 'warn' }
    case 'died':
      return {
        ...common,
        sentence: `${nodeSubject(event)} exited with an error${error === null ? '' : `: ${displayName(error, errorLengthMax)}`}`,
        rule: 'A node exits when it cannot guarantee the integrity of its data.',
      }
    case 'killed':
      return {
        ...common,
        sentence: `${nodeSubject(event)} crashed or was killed`,
        rule: 'A new process replaced one that had not shut down, as happens when it is killed or runs out of memory.',
      }
    case 'disconnected':
      return {
        ...common,
        sentence: `${nodeSubject(event)} stopped accepting connections`,
        rule: 'Its links broke and reconnecting failed. Either its process ended, or a firewall rejected the connections.',
      }
    case 'paused':
      return { ...common, ...describePause(event, common.detail) }
    case 'cutOff':
      if (lostPeer !== undefined)
        return { ...common, sentence: `${nodeSubject(event)} lost its link to node ${lostPeer}` }
      return {
        ...common,
        sentence: `${nodeSubject(event)} ${is} isolated from the other nodes${isSameProcess ? ' by a network fault' : ''}`,
        rule: 'It kept running, but it and the other nodes lost contact with each other at the same time.',
      }
    default:
      if (isSameProcess) {
        return {
          ...common,
          sentence: `${nodeSubject(event)} stopped responding, but did not restart`,
          rule: 'The same process returned, so either its network failed or it was briefly stalled.',
        }
      }
      return {
        ...common,
        sentence: `${nodeSubject(event)} stopped responding`,
        rule: 'Connections to it time out: either the process hangs, or its machine, container or network is down.',
      }
  }
}

function describePause(
  event: EventOfKind<'node.away'>,
  seenByText: string | null,
): DescriptionDraft {
  const { seenBy, backTime, stall } = event.facts
  const { pauseMs } = event.cost
  const severity = seenBy.length === 0 && backTime !== null ? 'warn' : 'bad'
  const sentence = `${nodeSubject(event)} ${pauseMs === undefined ? 'is paused' : `was paused for ${formatDuration(pauseMs)}`}`
  if (stall === undefined) {
    const rule =
      'Its event loop was not running. Typical causes are SIGSTOP, a suspended machine and swapping.'
    return { sentence, severity, rule }
  }
  const opening = stall.reason === 'notRunning' ? sentence : undefined
  const measured = describeStall(nodeSubject(event), stall, opening)
  return {
    ...measured,
    detail: [measured.detail, seenByText].filter(Boolean).join(', '),
    severity,
  }
}

function describeStart(event: EventOfKind<'node.started'>): DescriptionDraft {
  const { version, previous, previousVersion, changedSettings } = event.facts
  const keys = (changedSettings ?? []).map(({ key }) => displayName(key))
  const changes = [
    ...(previousVersion === null || previousVersion === version
      ? []
      : [`version ${displayName(version)}`]),
    ...(keys.length === 0 ? [] : [`a changed ${abbreviatedList(keys, 2)}`]),
  ]
  return {
    sentence: `${nodeSubject(event)} started${changes.length === 0 ? '' : ` with ${joinWithAnd(changes)}`}`,
    detail: {
      stopped: null,
      unknown: null,
      died: 'after an error',
      killed: 'after an unclean shutdown',
    }[previous],
    severity: 'good',
  }
}

/** `awayMs` counts from the fencing, which without a quorum happens only when the node returns. */
function absenceText({ facts, downtimeMs }: EventOfKind<'broker.unfenced'>): string | null {
  if (facts.awayMs === null) return null
  return downtimeMs === undefined
    ? `fenced for ${formatDuration(facts.awayMs)}`
    : `after ${formatDuration(downtimeMs)}`
}

const fenceReasonTexts = {
  linkBroken: 'its link broke',
  sessionTimeout: 'its session timed out',
  silent: 'it is unresponsive',
  controlledShutdown: 'it is shutting down',
  restarted: 'a new process registered with its id',
  asked: 'it requested fencing',
}

function describeQuorumLeader({ facts, cost }: EventOfKind<'quorum.leader'>): DescriptionDraft {
  const previousLeader = facts.former === null ? 'The previous leader' : `Node ${facts.former}`
  const reasonText = {
    founded: 'The quorum was just bootstrapped.',
    started: 'It had found no leader since it started.',
    linkBroken: `${previousLeader} was the leader until its link broke.`,
    silent: `${previousLeader} was the leader until it stopped responding for much longer than usual, or for controller.quorum.fetch.timeout.ms.`,
    handedOver: `${previousLeader} transferred leadership before shutting down.`,
    removed: `${previousLeader} is no longer a voter.`,
    resigned: `${previousLeader} resigned or restarted.`,
    noMajority: 'It had resigned because a majority of voters stopped fetching from it.',
    challenged: 'Another voter started an election.',
    unknown: 'The reason for the election is unknown.',
  }[facts.reason]
  const votes =
    facts.votes.length === 0 ? '' : ` It received votes from ${formatNodeList(facts.votes)}.`
  const pause =
    cost.pauseMs === undefined ? null : `${formatDuration(cost.pauseMs)} without a leader`
  return {
    sentence: `Node ${facts.leader} became the quorum leader in epoch ${formatNumber(facts.epoch)}`,
    detail: pause,
    rule: `${reasonText}${votes}`,
    loss: 'Nothing. A majority elects only a voter that has every committed change.',
    cost: pause,
  }
}

const diskLow = (event: HistoryEvent, usableBytes: number | null): DescriptionDraft => ({
  sentence: `${(diskOf(event).path === null ? nodeSubject : diskSubject)(event)} has ${usableBytes === null ? 'little' : `${formatSize(usableBytes)} of`} disk space left`,
  severity: 'warn',
})

const diskFull = (event: HistoryEvent, usableBytes: number | null): DescriptionDraft => ({
  sentence: `${diskSubject(event)} is full`,
  detail: freeSpaceText(usableBytes),
  severity: 'bad',
  rule: `A ${diskOf(event).path === null ? 'node' : 'log directory'} rejects produce requests when only its reserve (disk.reserve.bytes) is left.`,
  next: 'It accepts writes again as soon as space is freed, without a restart.',
})

const diskSlow = (event: HistoryEvent, waitMs: number | null): DescriptionDraft => ({
  sentence: `${diskSubject(event)} is slow`,
  detail: waitMs === null ? null : `a write waited ${formatDuration(waitMs)}`,
  severity: 'warn',
  rule: 'A healthy disk finishes a write within a second.',
})

const diskHung = (event: HistoryEvent, waitMs: number | null): DescriptionDraft => ({
  sentence: `${diskSubject(event)} is hung`,
  detail: waitMs === null ? null : `I/O has been pending for ${formatDuration(waitMs)}`,
  severity: 'bad',
  next:
    event.kind === 'disk.hung' && event.facts.isSecondary
      ? 'Its replicas are offline until I/O resumes. The node keeps serving its other directories.'
      : 'In-sync replicas on other nodes take over. Stop the node and check its volume.',
})

const storageErrors = {
  read: 'failed to read a file',
  corrupt: 'read corrupt records',
  offline: 'rejects requests for an offline replica',
  missingFile: 'found that a file was already deleted',
} as const

export const nodeDescribers: Describers<
  KindsOf<
    'node' | 'peer' | 'broker' | 'disk' | 'storage' | 'quorum' | 'controller' | 'journal' | 'format'
  >
> = {
  'node.away': describeOutage,
  'node.started': describeStart,
  'node.stopping': event => ({ sentence: `${nodeSubject(event)} is shutting down` }),
  'node.stopped': event => ({ sentence: `${nodeSubject(event)} has shut down` }),
  'node.died': event => ({
    sentence: `${nodeSubject(event)} exited with an error: ${displayName(event.facts.error ?? event.facts.code, errorLengthMax)}`,
    severity: 'bad',
  }),
  'node.internalError': ({ node, facts }) => ({
    sentence: `Node ${node} had an internal error in ${displayName(facts.place)}`,
    detail: displayName(facts.error ?? facts.code, errorLengthMax),
    severity: 'bad',
  }),
  'node.paused': event => ({
    sentence: `${nodeSubject(event)} was paused for ${formatDuration(event.cost.pauseMs ?? 0)}`,
    severity: 'warn',
  }),
  'node.stalled': event => ({
    ...describeStall(nodeSubject(event), event.facts),
    severity: isShortStall(event) ? 'plain' : 'warn',
  }),
  'node.lost': event => ({
    sentence: `${nodeSubject(event)} ${event.facts.reason === 'silent' ? 'stopped responding' : 'lost its link'}`,
    detail: `seen by ${event.node}`,
    severity: 'bad',
  }),
  'peer.gone': event => ({
    sentence: `Node ${event.node} lost its link to node ${affectedNodeOf(event)}`,
    severity: 'warn',
  }),
  'peer.unreachable': event => ({
    sentence: `Node ${event.node} cannot reach ${formatPeer(affectedNodeOf(event), event.facts.address)}`,
    detail: displayName(event.facts.reason),
    severity: 'warn',
  }),
  'peer.back': event => ({
    sentence: `Node ${event.node} reconnected to node ${affectedNodeOf(event)}${event.facts.isSameProcess ? ', which had kept running' : ''}`,
    detail: `after ${formatDuration(event.facts.awayMs)}`,
    severity: 'good',
  }),

  'broker.registered': event => ({
    sentence: `${nodeSubject(event)} ${event.facts.previous === 'none' ? 'joined the cluster' : 'registered again'}${event.facts.previous === 'newDisk' ? ', with an empty disk' : ''}`,
    severity: event.facts.previous === 'newDisk' ? 'warn' : 'plain',
    rule:
      event.facts.previous === 'unclean'
        ? 'It shut down uncleanly or lost files, so its replicas are not considered complete until they have caught up.'
        : null,
  }),
  'broker.unfenced': event => ({
    sentence: `${nodeSubject(event)} ${event.facts.awayMs === null ? 'is serving clients' : 'is back'}`,
    detail: absenceText(event),
    severity: 'good',
    rule: 'A broker is unfenced when it has read the metadata up to its own registration.',
    next: 'Its replicas join their ISRs as they catch up.',
  }),
  'broker.stopping': event => ({ sentence: `${nodeSubject(event)} began a controlled shutdown` }),
  'broker.fenced': event => {
    const { reason, silentMs, patienceMs } = event.facts
    const isUnresponsive = reason === 'sessionTimeout' || reason === 'silent'
    const timeoutText =
      patienceMs === undefined
        ? 'A broker is fenced after broker.session.timeout.ms without a heartbeat and, by default, as soon as its link breaks, unless it has unreplicated acks=1 records.'
        : `Its failure detection timeout was ${formatDuration(patienceMs)}, adapted to the history of its link. Set broker.session.timeout.ms to use a fixed timeout.`
    return {
      sentence: `${nodeSubject(event)} is fenced, because ${fenceReasonTexts[reason]}`,
      detail:
        isUnresponsive && silentMs !== null
          ? `${reason === 'silent' ? 'no response' : 'no heartbeat'} for ${formatDuration(silentMs)}`
          : null,
      rule: `${timeoutText} A fenced broker cannot be a leader or an in-sync replica.`,
    }
  },
  'broker.unregistered': event => ({
    sentence: `${nodeSubject(event)} was removed from the cluster`,
    detail: requesterText(event),
  }),

  'disk.low': event => ({
    ...diskLow(event, event.facts.usableBytes),
    detail:
      event.facts.fullInMs === null
        ? null
        : `full in about ${formatApproximateDuration(event.facts.fullInMs)}`,
  }),
  'disk.full': event => ({
    ...diskFull(event, event.facts.usableBytes),
    cost: event.facts.state === 'exhausted' ? 'It also rejects offset commits.' : null,
  }),
  'disk.slow': event => diskSlow(event, event.facts.waitMs),
  'disk.reported': event => {
    const { state, usableBytes, waitMs } = event.facts
    if (event.facts.isHung) return diskHung(event, waitMs)
    if (state === 'slow') return diskSlow(event, waitMs)
    return (state === 'full' ? diskFull : diskLow)(event, usableBytes)
  },
  'disk.freed': event => ({
    sentence: `${diskSubject(event)} has free space again`,
    detail: freeSpaceText(event.facts.usableBytes),
    severity: 'good',
  }),
  'disk.hung': event => diskHung(event, event.facts.waitMs),
  'disk.resumed': event => ({
    sentence: `${diskSubject(event)} is no longer hung`,
    detail: `after ${formatDuration(event.facts.hungMs)}`,
    severity: 'good',
  }),
  'disk.failed': event => ({
    sentence: `${diskSubject(event)} ${event.facts.code === 'WRONG_DIRECTORY' ? 'is an outdated copy' : 'failed or is missing'}`,
    detail: displayName(event.facts.code),
    severity: 'bad',
    next:
      event.facts.code === 'WRONG_DIRECTORY'
        ? 'It stays offline until the node restarts with the current disk mounted.'
        : `It stays offline until the node restarts with the directory repaired, or with replaced.log.dir.ids=${displayName(event.facts.directoryId)}.`,
  }),
  'disk.offline': event => ({
    sentence: `${diskSubject(event)} is offline`,
    severity: 'bad',
    rule: 'A replica in an offline directory cannot be a leader or an in-sync replica.',
  }),
  'disk.online': event => ({
    sentence: `${diskSubject(event)} is online again`,
    severity: 'good',
    next: 'Its replicas join their ISRs as they catch up.',
  }),
  'storage.error': ({ node, facts }) => ({
    sentence: `Node ${node} ${storageErrors[facts.reason]}`,
    detail: facts.code,
    severity: 'warn',
  }),
  'disk.recovered': event => ({
    sentence: `${diskSubject(event)} is no longer slow`,
    detail: `after ${formatDuration(event.facts.slowMs)}`,
    severity: 'good',
  }),

  'quorum.leader': describeQuorumLeader,
  'quorum.lost': ({ facts }) => ({
    sentence: 'The quorum has no leader',
    severity: 'bad',
    rule: `An election needs ${(facts.voters.length >> 1) + 1} of the ${pluralize(facts.voters.length, 'voter')}.`,
    cost: 'Leaders, ISRs, topics and configs cannot change.',
  }),
  'quorum.found': ({ node: reporter, facts, cost }) => ({
    sentence: `Node ${reporter} found the quorum leader, node ${facts.leader}`,
    detail: cost.pauseMs === undefined ? null : `after ${formatDuration(cost.pauseMs)}`,
    severity: 'good',
  }),
  'quorum.voters': event => ({
    sentence: `The voters are now ${formatNodeList(event.facts.voters)}`,
    detail: {
      asked: requesterText(event),
      diskLost: 'a voter lost its disk',
      diskReplaced: 'a voter has a new disk',
    }[event.facts.reason],
  }),
  'quorum.truncated': ({ node: reporter, facts }) => ({
    sentence: `Node ${reporter} truncated uncommitted metadata`,
    rule: `A follower's log must match that of its leader, node ${facts.leader}.`,
    loss: 'Nothing that was acknowledged to a client.',
  }),
  'controller.active': event => ({
    sentence: `Node ${event.node} became the active controller`,
    rule: 'The quorum leader becomes the controller once it has replayed its log.',
  }),
  'controller.resigned': ({ node: reporter, facts }) => ({
    sentence: `Node ${reporter} resigned as controller`,
    detail: {
      stopping: 'shutting down',
      removed: 'no longer a voter',
      noMajority:
        facts.silent.length === 0 ? 'no majority' : `no contact with ${joinWithAnd(facts.silent)}`,
      deposed: 'a newer epoch started',
    }[facts.reason],
    severity: facts.reason === 'noMajority' ? 'warn' : 'plain',
  }),

  'journal.gap': ({ node: reporter, facts }) => ({
    sentence: `Node ${reporter} has no events from offset ${formatNumber(facts.fromOffset)} to ${formatNumber(facts.toOffset)}`,
    rule: 'It received this metadata as a snapshot, so only other nodes have the events.',
  }),
  'format.raised': ({ facts }) => ({
    sentence: `The metadata format was upgraded to version ${facts.version}`,
    rule: 'All nodes support this format. Older releases can no longer join the cluster.',
  }),
}
