import type { Clock, LogEvent, NodeId } from '@trimaran/common'
import type { RaftStatus, Withdrawal } from '@trimaran/raft'
import type { NodeConfig } from '../node-options.ts'

/** States that every startup passes through cause a warning only if they last this long. */
const startupGraceMs = 6_000

/** A quorum problem that needs an operator. */
interface QuorumProblem {
  readonly level: 'warn' | 'error'
  readonly message: string
  /** The problem and how to fix it. */
  readonly text: string
}

const recoverText = 'If a majority of the voters is permanently lost, run: trimaran quorum recover'

/**
 * Reports quorum problems that need an operator, in the log and in the node's status. The quorum
 * history is the ID of a quorum's bootstrap and of each later `quorum recover`. A node withdraws
 * from the quorum, and stops serving, if its history or its log conflicts with a peer's.
 */
export class QuorumProblemReporter {
  readonly #config: NodeConfig
  readonly #clock: Clock
  readonly #logEvent: LogEvent
  readonly #status: () => RaftStatus
  #logged = new Set<string>()
  #isInGracePeriod = true
  #mismatchedPeer: NodeId | null = null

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
    return this.#problems(this.#status()).map(({ text }) => text)
  }

  start(): void {
    this.#clock.wakeAt(this.#clock.monotonicMs() + startupGraceMs, () => {
      this.#isInGracePeriod = false
      this.log()
      this.#logMissingVoters()
    })
  }

  recordClusterIdMismatch(nodeId: NodeId): void {
    this.#mismatchedPeer = nodeId
  }

  /** Logs each problem once, and again if it recurs. */
  log(): void {
    const problems = this.#problems(this.#status())
    for (const { level, message, text } of problems) {
      if (!this.#logged.has(text)) this.#logEvent(level, message, { reason: text })
    }
    this.#logged = new Set(problems.map(({ text }) => text))
  }

  #problems(status: RaftStatus): readonly QuorumProblem[] {
    const { nodeId } = this.#config
    const { withdrawalReason, history, foreignPeers } = status
    if (withdrawalReason !== null) {
      const text = `Node ${nodeId} has withdrawn from the quorum and keeps its data. ${withdrawalText(withdrawalReason, history)}`
      return [{ level: 'error', message: 'node withdrew from the quorum', text }]
    }
    const conflicts = [...foreignPeers].map(([peer, peerHistory]): QuorumProblem => ({
      level: 'error',
      message: 'conflicting quorum detected',
      text:
        `Node ${peer} is in a quorum that was bootstrapped separately from node ${nodeId}'s (history ${peerHistory}, not ${history}). ` +
        "The two quorums do not communicate. Choose the one to keep, and restart the other's nodes with empty data directories.",
    }))
    const waiting = this.#isInGracePeriod ? null : this.#waitingText(status)
    if (waiting === null) return conflicts
    return [...conflicts, { level: 'warn', message: 'no quorum', text: waiting }]
  }

  /**
   * Explains why the node has no quorum leader, or returns null. Only a node that has not seen a
   * leader since startup reports this, because an ordinary election is not a problem.
   */
  #waitingText({
    history,
    isBootstrapping,
    isVoter,
    hasContactedLeader,
    voters,
  }: RaftStatus): string | null {
    if (hasContactedLeader) return null
    const { nodeId, roles } = this.#config
    const ids = voters.map(voter => voter.nodeId).join(', ')
    if (isBootstrapping) {
      return this.#mismatchedPeer === null
        ? `Node ${nodeId} is new and is waiting for a majority of the voters ${ids}.`
        : `Node ${nodeId} is new and will not bootstrap a quorum while voter ${this.#mismatchedPeer} has a different cluster ID. ` +
            "To join that cluster, set cluster.id or CLUSTER_ID to its ID and empty this node's data directory."
    }
    if (isVoter)
      return `Node ${nodeId} cannot reach a majority of the voters ${ids}. ${recoverText}`
    const wasVoter = roles.controller && this.#config.voters.some(each => each.nodeId === nodeId)
    if (!wasVoter) return history === null ? null : `Node ${nodeId} cannot find the quorum leader.`
    return (
      `Node ${nodeId} has lost metadata that it had acknowledged, so it will not vote or bootstrap a new quorum. ` +
      `It is waiting for a leader. ${recoverText}`
    )
  }

  /**
   * Warns about nodes in `controller.quorum.voters` that are not voters. That setting lists only
   * the initial voters, so adding a node to it later has no effect.
   */
  #logMissingVoters(): void {
    const { voters, lostVoters, leaderId } = this.#status()
    const quorumMembers = [...voters, ...lostVoters].map(({ nodeId }) => nodeId)
    const missing = this.#config.voters
      .map(({ nodeId }) => nodeId)
      .filter(id => !quorumMembers.includes(id))
    if (leaderId === null || voters.length === 0 || missing.length === 0) return
    this.#logEvent('warn', 'configured voters are not in the quorum', {
      missing,
      voters: voters.map(({ nodeId }) => nodeId),
      reason: `controller.quorum.voters applies only when a quorum is bootstrapped. To make node ${missing[0]} a voter, run: trimaran quorum add --id ${missing[0]}`,
    })
  }
}

function withdrawalText({ cause, peer, history }: Withdrawal, localHistory: string | null): string {
  const choice =
    "To keep this node's metadata, stop it and run trimaran quorum recover on it. " +
    'To discard that metadata, stop the node, move its metadata directory away and restart it.'
  switch (cause) {
    case 'otherHistory':
      return (
        `Its quorum (history ${localHistory}) was bootstrapped separately from that of node ${peer} (history ${history}), which keeps serving. ` +
        `To join that quorum, stop all nodes of this one, move their data directories away, and start them with controller.quorum.bootstrap.servers.`
      )
    case 'outdatedVoters':
      return (
        `Node ${peer} is a voter that this node's metadata does not list, and has committed different metadata. ` +
        'This happens after a restore from a backup that predates a change of the voters. ' +
        'Stop the restored node, move its metadata directory away and restart it. It quarantines the records that their leaders lack. ' +
        'Restart any other node that has withdrawn.'
      )
    case 'aheadOfRecovery':
      return `Node ${peer} is in a quorum that was recovered from a node with less metadata than this one has. ${choice}`
    case 'committedEntriesLost':
      return `Node ${peer} leads the quorum but is missing committed metadata, which can happen after voters are restored from backups. ${choice}`
  }
}
