/** Nodes, their disks and the quorum. */
import { subjectOf, type StoryEvent } from '../absences.ts'
import {
  counted,
  duration,
  figure,
  listed,
  named,
  nodes,
  roughly,
  sizeText,
  someOf,
} from '../words.ts'
import { byWhom, type EventOfKind, type KindsOf, type Tellers, type Told } from './teller.ts'

const node = (event: StoryEvent): string => `Node ${subjectOf(event)}`
const disk = (event: StoryEvent): string => `The disk of node ${subjectOf(event)}`
const free = (bytes: number | null): string | null =>
  bytes === null ? null : `${sizeText(bytes)} free`

const errorLengthMax = 200

function away(event: EventOfKind<'node.away'>): Told {
  const { how, seenBy, error, backTime } = event.facts
  const { pauseMs } = event.cost
  const common = {
    detail: seenBy.length === 0 ? null : `seen by ${listed(seenBy)}`,
    cost: pauseMs === undefined ? null : `${duration(pauseMs)} away`,
    severity: 'bad',
  } as const
  const is = backTime === null ? 'is' : 'was'
  switch (how) {
    case 'shutDown':
      return { ...common, sentence: `${node(event)} was shut down`, severity: 'warn' }
    case 'died':
      return {
        ...common,
        sentence: `${node(event)} ended with an error${error === null ? '' : `: ${named(error, errorLengthMax)}`}`,
        rule: 'A node ends itself when it cannot be sure of its data.',
      }
    case 'killed':
      return {
        ...common,
        sentence: `${node(event)} stopped without a shutdown`,
        rule: 'Its links broke at once and no dial got through, as when a process is killed or runs out of memory.',
      }
    case 'paused':
      return {
        ...common,
        sentence:
          pauseMs === undefined
            ? `${node(event)} is paused`
            : `${node(event)} stood still for ${duration(pauseMs)}`,
        severity: seenBy.length === 0 && backTime !== null ? 'warn' : 'bad',
        rule: 'Its process did not run, as after SIGSTOP, in a suspended machine or while it swaps.',
      }
    case 'cutOff':
      return {
        ...common,
        sentence: `${node(event)} ${is} cut off from the other nodes`,
        rule: 'It ran all the time, and it missed the others when they missed it.',
      }
    default:
      return {
        ...common,
        sentence: `${node(event)} went silent`,
        rule: 'It neither answers nor refuses: it hangs, or its machine, its container or its network is gone.',
      }
  }
}

function started(event: EventOfKind<'node.started'>): Told {
  const { version, previous, previousVersion, changedSettings } = event.facts
  const keys = (changedSettings ?? []).map(({ key }) => named(key))
  const changes = [
    ...(previousVersion === null || previousVersion === version
      ? []
      : [`version ${named(version)}`]),
    ...(keys.length === 0 ? [] : [`another ${someOf(keys, 2)}`]),
  ]
  return {
    sentence: `${node(event)} started${changes.length === 0 ? '' : ` with ${listed(changes)}`}`,
    detail: { stopped: null, unknown: null, died: 'after an error', killed: 'after no shutdown' }[
      previous
    ],
    severity: 'good',
  }
}

const fencedBecause = {
  linkBroken: 'its link is gone',
  sessionTimeout: 'its heartbeats stay out',
  silent: 'it does not answer',
  controlledShutdown: 'it shuts down',
  restarted: 'a new process has taken its place',
  asked: 'it has asked for that',
}

function quorumLeader({ facts, cost }: EventOfKind<'quorum.leader'>): Told {
  const former = facts.former === null ? 'The former leader' : `Node ${facts.former}`
  const because = {
    founded: 'The quorum is new.',
    started: 'It had heard of no leader since its start.',
    linkBroken: `${former} led before, and its link broke.`,
    silent: `${former} led before, and did not answer for much longer than usual, or for controller.quorum.fetch.timeout.ms.`,
    handedOver: `${former} handed over before it stopped.`,
    removed: `${former} is no voter any more.`,
    resigned: `${former} gave up, or was started again.`,
    noMajority: 'It had given up because no majority fetched from it.',
    challenged: 'Another voter began an election.',
    unknown: 'Why there was an election is not known.',
  }[facts.reason]
  const votes = facts.votes.length === 0 ? '' : ` It has the votes of ${nodes(facts.votes)}.`
  const pause = cost.pauseMs === undefined ? null : `${duration(cost.pauseMs)} without a leader`
  return {
    sentence: `Node ${facts.leader} leads the quorum in epoch ${figure(facts.epoch)}`,
    detail: pause,
    rule: `${because}${votes}`,
    loss: 'Nothing. A majority elects only a voter that has every committed change.',
    cost: pause,
  }
}

const diskLow = (event: StoryEvent, usableBytes: number | null): Told => ({
  sentence: `${node(event)} has ${usableBytes === null ? 'little' : sizeText(usableBytes)} of disk left`,
  severity: 'warn',
})

const diskFull = (event: StoryEvent, usableBytes: number | null): Told => ({
  sentence: `${disk(event)} is full`,
  detail: free(usableBytes),
  severity: 'bad',
  rule: 'A node refuses producers when only its reserve (disk.reserve.bytes) is left.',
  next: 'It takes records again as soon as it has room, without a restart.',
})

const diskSlow = (event: StoryEvent, waitMs: number | null): Told => ({
  sentence: `${disk(event)} is slow`,
  detail: waitMs === null ? null : `a write waited ${duration(waitMs)}`,
  severity: 'warn',
  rule: 'A healthy disk finishes a write within a second.',
})

const diskHung = (event: StoryEvent, waitMs: number | null): Told => ({
  sentence: `${disk(event)} is hung`,
  detail: waitMs === null ? null : `I/O has been pending for ${duration(waitMs)}`,
  severity: 'bad',
  next: 'In-sync replicas on other nodes take over. Stop the node and check its volume.',
})

const storageErrors = {
  read: 'failed to read a file',
  corrupt: 'read corrupt records',
  offline: 'rejects requests for an offline replica',
  missingFile: 'found that a file was already deleted',
} as const

export const nodeTellers: Tellers<
  KindsOf<
    'node' | 'peer' | 'broker' | 'disk' | 'storage' | 'quorum' | 'controller' | 'journal' | 'format'
  >
> = {
  'node.away': away,
  'node.started': started,
  'node.stopping': event => ({ sentence: `${node(event)} begins to shut down` }),
  'node.stopped': event => ({ sentence: `${node(event)} has shut down` }),
  'node.died': event => ({
    sentence: `${node(event)} ended with an error: ${named(event.facts.error ?? event.facts.code, errorLengthMax)}`,
    severity: 'bad',
  }),
  'node.paused': event => ({
    sentence: `${node(event)} stood still for ${duration(event.cost.pauseMs ?? 0)}`,
    severity: 'warn',
  }),
  'node.lost': event => ({
    sentence: `${node(event)} ${event.facts.reason === 'silent' ? 'went silent' : 'lost its link'}`,
    detail: `seen by ${event.node}`,
    severity: 'bad',
  }),
  'peer.gone': event => ({
    sentence: `Node ${event.node} lost its link to node ${subjectOf(event)}`,
    severity: 'warn',
  }),
  'peer.unreachable': event => ({
    sentence: `Node ${event.node} cannot reach node ${subjectOf(event)}`,
    detail: named(event.facts.reason),
    severity: 'warn',
  }),
  'peer.back': event => ({
    sentence: `Node ${event.node} reaches node ${subjectOf(event)} again`,
    detail: `after ${duration(event.facts.awayMs)}`,
    severity: 'good',
  }),

  'broker.registered': event => ({
    sentence: `${node(event)} ${event.facts.previous === 'none' ? 'joins the cluster' : 'registers again'}${event.facts.previous === 'newDisk' ? ', with an empty disk' : ''}`,
    severity: event.facts.previous === 'newDisk' ? 'warn' : 'plain',
    rule:
      event.facts.previous === 'unclean'
        ? 'It had not shut down, so its copies count as whole only when they have caught up.'
        : null,
  }),
  'broker.unfenced': event => ({
    sentence: `${node(event)} ${event.facts.awayMs === null ? 'serves clients' : 'is back'}`,
    detail: event.facts.awayMs === null ? null : `after ${duration(event.facts.awayMs)}`,
    severity: 'good',
    rule: 'A broker is unfenced when it has read the metadata up to its own registration.',
    next: 'Its replicas join their ISRs as they catch up.',
  }),
  'broker.stopping': event => ({ sentence: `${node(event)} hands its partitions over` }),
  'broker.fenced': event => {
    const { reason, silentMs, patienceMs } = event.facts
    const isSilent = reason === 'sessionTimeout' || reason === 'silent'
    const when =
      patienceMs === undefined
        ? 'A broker is fenced when its link breaks, or after broker.session.timeout.ms without a heartbeat.'
        : `By what its link had shown, it was allowed ${duration(patienceMs)} of silence; broker.session.timeout.ms sets a fixed time.`
    return {
      sentence: `${node(event)} is fenced, because ${fencedBecause[reason]}`,
      detail:
        isSilent && silentMs !== null
          ? `${reason === 'silent' ? 'silent' : 'none'} for ${duration(silentMs)}`
          : null,
      rule: `${when} It then may not lead or be in sync.`,
    }
  },
  'broker.unregistered': event => ({
    sentence: `${node(event)} was taken out of the cluster`,
    detail: byWhom(event),
  }),

  'disk.low': event => ({
    ...diskLow(event, event.facts.usableBytes),
    detail: event.facts.fullInMs === null ? null : `full in about ${roughly(event.facts.fullInMs)}`,
  }),
  'disk.full': event => ({
    ...diskFull(event, event.facts.usableBytes),
    cost: event.facts.state === 'exhausted' ? 'It refuses offset commits too.' : null,
  }),
  'disk.slow': event => diskSlow(event, event.facts.waitMs),
  'disk.reported': event => {
    const { state, usableBytes, waitMs } = event.facts
    if (event.facts.isHung) return diskHung(event, waitMs)
    if (state === 'slow') return diskSlow(event, waitMs)
    return (state === 'full' ? diskFull : diskLow)(event, usableBytes)
  },
  'disk.freed': event => ({
    sentence: `${disk(event)} has room again`,
    detail: free(event.facts.usableBytes),
    severity: 'good',
  }),
  'disk.hung': event => diskHung(event, event.facts.waitMs),
  'disk.resumed': event => ({
    sentence: `${disk(event)} completes I/O again`,
    detail: `after ${duration(event.facts.hungMs)}`,
    severity: 'good',
  }),
  'storage.error': ({ node, facts }) => ({
    sentence: `Node ${node} ${storageErrors[facts.reason]}`,
    detail: facts.code,
    severity: 'warn',
  }),
  'disk.recovered': event => ({
    sentence: `${disk(event)} keeps up again`,
    detail: `after ${duration(event.facts.slowMs)}`,
    severity: 'good',
  }),

  'quorum.leader': quorumLeader,
  'quorum.lost': ({ facts }) => ({
    sentence: 'The quorum has no leader',
    severity: 'bad',
    rule: `An election needs ${(facts.voters.length >> 1) + 1} of the ${counted(facts.voters.length, 'voter')}.`,
    cost: 'No leader, ISR, topic or setting can change.',
  }),
  'quorum.found': ({ node: teller, facts, cost }) => ({
    sentence: `Node ${teller} finds the quorum's leader, node ${facts.leader}`,
    detail: cost.pauseMs === undefined ? null : `after ${duration(cost.pauseMs)}`,
    severity: 'good',
  }),
  'quorum.voters': event => ({
    sentence: `The voters are ${nodes(event.facts.voters)} now`,
    detail: {
      asked: byWhom(event),
      diskLost: 'one has lost its disk',
      diskReplaced: 'one has a new disk',
    }[event.facts.reason],
  }),
  'quorum.truncated': ({ node: teller, facts }) => ({
    sentence: `Node ${teller} drops changes of the metadata that were never committed`,
    rule: `A follower's log must agree with that of its leader, node ${facts.leader}.`,
    loss: 'Nothing that was confirmed to a client.',
  }),
  'controller.active': event => ({
    sentence: `Node ${event.node} becomes the active controller`,
    rule: "The quorum's leader is the controller, once it has read its whole log.",
  }),
  'controller.resigned': ({ node: teller, facts }) => ({
    sentence: `Node ${teller} gives up being the controller`,
    detail: {
      stopping: 'it shuts down',
      removed: 'it is no voter',
      noMajority:
        facts.silent.length === 0 ? 'no majority' : `no word from ${listed(facts.silent)}`,
      deposed: 'a later epoch has begun',
    }[facts.reason],
    severity: facts.reason === 'noMajority' ? 'warn' : 'plain',
  }),

  'journal.gap': ({ node: teller, facts }) => ({
    sentence: `Node ${teller} has no events from offset ${figure(facts.fromOffset)} to ${figure(facts.toOffset)}`,
    rule: 'It got those metadata as a snapshot. Only other nodes can tell what happened.',
  }),
  'format.raised': ({ facts }) => ({
    sentence: `The metadata have format ${facts.version} now`,
    rule: 'Every node has said that it reads this format. An older release cannot join any more.',
  }),
}
