import type { NodeId } from '@trimaran/common'
import type { Message, QuorumWrite, RaftDriver } from '@trimaran/raft'
import { QuorumChecker } from '@trimaran/raft/testing'

/**
 * How long a request to add a voter can be under way: two seconds at the node that forwards it, and whatever the
 * network and a paused leader add to its last attempt. As in Kafka, an attempt whose response is lost is repeated. So
 * one request may make a node a voter twice, if an operator removes it in between.
 */
const addOnItsWayMs = 10_000

/** Checks R1-R9, R11, R12, R14, R16 and R17 on whole nodes, with the checker of the quorum's own simulation. */
export class QuorumProperties {
  readonly #checker: QuorumChecker
  readonly #nowMs: () => number
  /** Requests to add a voter, and when each is over at the latest. */
  readonly #adds: { readonly nodeId: NodeId; readonly untilMs: number }[] = []

  constructor(options: { readonly fetchTimeoutMs: number; readonly nowMs: () => number }) {
    this.#checker = new QuorumChecker(options)
    this.#nowMs = options.nowMs
  }

  get elections(): number {
    return this.#checker.elections
  }

  get committed(): number {
    return this.#checker.committed.length - 1
  }

  get voterChanges(): number {
    return this.#checker.voterChanges
  }

  askedToAdd(nodeId: NodeId): void {
    this.#checker.askedToAdd(nodeId)
    this.#adds.push({ nodeId, untilMs: this.#nowMs() + addOnItsWayMs })
  }

  started(nodeId: NodeId, driver: RaftDriver): void {
    this.#checker.started(nodeId, driver)
  }

  stopped(nodeId: NodeId): void {
    this.#checker.stopped(nodeId)
  }

  /** The node has a new, empty disk. */
  wiped(nodeId: NodeId): void {
    this.#checker.wiped(nodeId)
  }

  writing(nodeId: NodeId, write: QuorumWrite): void {
    this.#endAdds()
    this.#checker.writing(nodeId, write)
  }

  durable(nodeId: NodeId, write: QuorumWrite): void {
    this.#checker.durable(nodeId, write)
  }

  sending(from: NodeId, to: NodeId, message: Message): void {
    this.#checker.sending(from, to, message)
  }

  delivered(from: NodeId, to: NodeId, message: Message): void {
    this.#checker.delivered(from, to, message, this.#nowMs())
  }

  /** Checks `nodeId` only, because an event changes no other node. */
  afterEvent(nodeId: NodeId, isStandingStill: (nodeId: NodeId) => boolean): void {
    this.#checker.afterEvent(this.#nowMs(), isStandingStill, nodeId)
  }

  #endAdds(): void {
    const nowMs = this.#nowMs()
    for (const { nodeId, untilMs } of this.#adds) {
      if (untilMs >= nowMs) break
      this.#checker.addEnds(nodeId)
    }
    while ((this.#adds[0]?.untilMs ?? Infinity) < nowMs) this.#adds.shift()
  }
}
