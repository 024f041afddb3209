import type { Clock, LogEvent, NodeId } from '@trimaran/common'
import type { RaftStatus, StandingAside } from '@trimaran/raft'
import type { NodeConfig } from './node-options.ts'

/** States that every start passes through are worth a warning only if they last this long. */
const patienceMs = 6_000

/** Something about the quorum that needs an operator. */
interface Trouble {
  readonly level: 'warn' | 'error'
  readonly phrase: string
  /** Says what is wrong and what to do. */
  readonly text: string
}

const recoverText = 'If a majority of the voters is gone for good, run: trimaran quorum recover'

/** Tells operators, in the log and in the node's status, what the quorum cannot put right by itself. */
export class QuorumWatch {
  readonly #config: NodeConfig
  readonly #clock: Clock
  readonly #logEvent: LogEvent
  readonly #status: () => RaftStatus
  #logged = new Set<string>()
  #isPatient = true
  #otherCluster: NodeId | null = null

  constructor(
    config: NodeConfig,
    ports: { readonly clock: Clock; readonly logEvent: LogEvent },
    status: () => RaftStatus,
  ) {
    this.#config = config
    this.#clock = ports.clock
    this.#logEvent = ports.logEvent
    this.#status = status
  }

  get warnings(): readonly string[] {
    return this.#troubles(this.#status()).map(({ text }) => text)
  }

  start(): void {
    this.#clock.wakeAt(this.#clock.monotonicMs() + patienceMs, () => {
      this.#isPatient = false
      this.log()
      this.#logMissingVoters()
    })
  }

  metOtherCluster(nodeId: NodeId): void {
    this.#otherCluster = nodeId
  }

  /** Logs each trouble once, and again if it has been over in between. */
  log(): void {
    const troubles = this.#troubles(this.#status())
    for (const { level, phrase, text } of troubles) {
      if (!this.#logged.has(text)) this.#logEvent(level, phrase, { reason: text })
    }
    this.#logged = new Set(troubles.map(({ text }) => text))
  }

  #troubles(status: RaftStatus): readonly Trouble[] {
    const { nodeId } = this.#config
    const { asideBecause, history, strangers } = status
    if (asideBecause !== null) {
      const text = `Node ${nodeId} stands aside and keeps its data. ${asideText(asideBecause, history)}`
      return [{ level: 'error', phrase: 'node stands aside', text }]
    }
    const met = [...strangers].map(([peer, theirs]): Trouble => ({
      level: 'error',
      phrase: 'another quorum met',
      text:
        `Node ${peer} is in a quorum that was founded apart from node ${nodeId}'s (history ${theirs}, not ${history}). ` +
        'The two exchange nothing. Choose the one to keep, and start the nodes of the other with empty data directories.',
    }))
    const waiting = this.#isPatient ? null : this.#waitingText(status)
    if (waiting === null) return met
    return [...met, { level: 'warn', phrase: 'no quorum', text: waiting }]
  }

  /** Only a node that has not followed a leader since its start is asked: an election is no trouble. */
  #waitingText({
    history,
    isFounding,
    isVoter,
    hasHeardLeader,
    voters,
  }: RaftStatus): string | null {
    if (hasHeardLeader) return null
    const { nodeId, roles } = this.#config
    const ids = voters.map(voter => voter.nodeId).join(', ')
    if (isFounding) {
      return this.#otherCluster === null
        ? `Node ${nodeId} is new, and waits for a majority of the voters ${ids}.`
        : `Node ${nodeId} is new, and founds no quorum while voter ${this.#otherCluster} has another cluster id. ` +
            'To join that cluster, give this node its id as cluster.id or CLUSTER_ID, and an empty data directory.'
    }
    if (isVoter) return `Node ${nodeId} has found no majority of the voters ${ids}. ${recoverText}`
    const wasVoter = roles.controller && this.#config.voters.some(each => each.nodeId === nodeId)
    if (!wasVoter)
      return history === null ? null : `Node ${nodeId} has found no leader of its quorum.`
    return (
      `Node ${nodeId} does not have the metadata log that its quorum has counted on, so it neither votes nor founds another. ` +
      `It waits for a leader. ${recoverText}`
    )
  }

  /** The settings name only the voters that a quorum begins with. A longer list later changes nothing. */
  #logMissingVoters(): void {
    const { voters, lostVoters, leaderId } = this.#status()
    const known = [...voters, ...lostVoters].map(({ nodeId }) => nodeId)
    const missing = this.#config.voters
      .map(({ nodeId }) => nodeId)
      .filter(id => !known.includes(id))
    if (leaderId === null || voters.length === 0 || missing.length === 0) return
    this.#logEvent('warn', 'configured voters are not in the quorum', {
      missing,
      voters: voters.map(({ nodeId }) => nodeId),
      reason: `controller.quorum.voters counts only when a quorum is founded. To make node ${missing[0]} a voter, run: trimaran quorum add --id ${missing[0]}`,
    })
  }
}

function asideText({ cause, peer, history }: StandingAside, own: string | null): string {
  const choice =
    'To go on with what this node has, stop it and run trimaran quorum recover on it. ' +
    'To give that up, stop it, move its metadata directory away and start it again.'
  switch (cause) {
    case 'otherHistory':
      return (
        `Its quorum (history ${own}) was founded apart from that of node ${peer} (history ${history}), which goes on. ` +
        `To join that one, stop all nodes of this quorum, move their data directories away, and start them with controller.quorum.bootstrap.servers.`
      )
    case 'aheadOfRecovery':
      return `Node ${peer} is in a quorum that was recovered from a node with less metadata than this one has. ${choice}`
    case 'committedEntriesLost':
      return `Node ${peer} leads the quorum without metadata that were committed, as after voters were restored from backups. ${choice}`
  }
}
