import type { NodeId } from '@trimaran/common'
import type { DurableState, Message, QuorumWrite, RaftDriver } from '@trimaran/raft'
import { QuorumChecker } from '@trimaran/raft/testing'

/**
 * How long a request to add a voter can be in flight: two seconds at the forwarding node, plus
 * network delays and leader pauses. As in Kafka, an attempt is retried if its response is lost, so
 * one request can add a voter twice if an operator removes it in between.
 */
const addVoterInFlightMs = 10_000

/** Returns the writes that give an empty store this state. */
export function toQuorumWrites({
  vote,
  snapshot,
  logStartOffset,
  entries,
}: DurableState): QuorumWrite[] {
  const rest = { vote, append: { baseOffset: logStartOffset, entries } }
  return snapshot === null ? [rest] : [{ snapshot }, rest]
}

/** Checks R1-R9, R11, R12, R14, R16 and R17 on full nodes, using the Raft simulator's checker. */
export class QuorumProperties {
  readonly #checker: QuorumChecker
  readonly #nowMs: () => number
  /** Requests to add a voter, each with the latest time at which it can take effect. */
  readonly #adds: { readonly nodeId: NodeId; readonly untilMs: number }[] = []
  /**
   * Nodes that started empty in an existing cluster, with their number of writes in flight. They
   * may bootstrap a second quorum, so they and their votes are ignored until they join the
   * original.
   */
  readonly #outside = new Map<NodeId, number>()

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

  addVoterRequested(nodeId: NodeId): void {
    this.#checker.addVoterRequested(nodeId)
    this.#adds.push({ nodeId, untilMs: this.#nowMs() + addVoterInFlightMs })
  }

  started(nodeId: NodeId, driver: RaftDriver): void {
    if (this.#outside.has(nodeId)) this.#outside.set(nodeId, 0)
    else this.#checker.started(nodeId, driver)
  }

  stopped(nodeId: NodeId): void {
    this.#checker.stopped(nodeId)
  }

  /** The node is down and has a new, empty store. */
  wiped(nodeId: NodeId): void {
    if (!this.#outside.has(nodeId)) this.#checker.wiped(nodeId)
    this.#outside.set(nodeId, 0)
  }

  isOutside(nodeId: NodeId): boolean {
    return this.#outside.has(nodeId)
  }

  /** Resumes checking an ignored node, whose store now holds `state` from the original history. */
  join(nodeId: NodeId, state: DurableState, driver: RaftDriver | null): void {
    if ((this.#outside.get(nodeId) ?? 0) > 0) return
    this.#outside.delete(nodeId)
    for (const write of toQuorumWrites(state)) this.#checker.durable(nodeId, write)
    if (driver !== null) this.#checker.started(nodeId, driver)
  }

  /** Stops checking these nodes. */
  end(nodeIds: readonly NodeId[]): void {
    for (const nodeId of nodeIds) this.#outside.set(nodeId, 0)
  }

  writing(nodeId: NodeId, write: QuorumWrite): void {
    this.#endAdds()
    const count = this.#outside.get(nodeId)
    if (count === undefined) this.#checker.writing(nodeId, write)
    else this.#outside.set(nodeId, count + 1)
  }

  durable(nodeId: NodeId, write: QuorumWrite): void {
    const count = this.#outside.get(nodeId)
    if (count === undefined) this.#checker.durable(nodeId, write)
    else this.#outside.set(nodeId, count - 1)
  }

  sending(from: NodeId, to: NodeId, message: Message): void {
    if (!this.#outside.has(from)) this.#checker.sending(from, to, message)
  }

  delivered(from: NodeId, to: NodeId, message: Message): void {
    if (!this.#outside.has(to)) this.#checker.delivered(from, to, message, this.#nowMs())
  }

  partDelivered(from: NodeId, to: NodeId): void {
    if (!this.#outside.has(from)) this.#checker.partDelivered(from, to, this.#nowMs())
  }

  /** Checks `nodeId` only, because an event changes no other node. */
  afterEvent(nodeId: NodeId, isPaused: (nodeId: NodeId) => boolean): void {
    this.#checker.afterEvent(this.#nowMs(), isPaused, nodeId)
  }

  #endAdds(): void {
    const nowMs = this.#nowMs()
    for (const { nodeId, untilMs } of this.#adds) {
      if (untilMs >= nowMs) break
      this.#checker.addVoterFinished(nodeId)
    }
    while ((this.#adds[0]?.untilMs ?? Infinity) < nowMs) this.#adds.shift()
  }
}
