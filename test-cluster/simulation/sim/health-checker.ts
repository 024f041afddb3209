import { type Offset, runToCompletion } from '@trimaran/common'
import { evaluateRunningCluster } from '@trimaran/diagnostics/verdict'
import type { Image, PartitionImage } from '@trimaran/metadata'
import { selectHealthEvents } from '@trimaran/server/health/health-events'
import { snapshotOfStatuses } from '@trimaran/server/health/status-snapshot'
import type { NodeView, ReplicaView } from '../checkers/cluster-view.ts'
import type { CommittedLog } from '../checkers/committed-log.ts'
import type { StoredBatch } from '../checkers/stored-batch.ts'
import { violated } from '../checkers/violation.ts'
import type { SimNode } from './node-host.ts'
import type { Oracle } from './oracle.ts'

/** Longer than any timeout after which the cluster acts on a stalled leader or follower. */
const stallMsMax = 15_000
/** An ISR that has just recovered needs a round trip before it commits its backlog. */
const recoveryMsMax = 1000
const checkIntervalMs = 50
/** A verdict parses every journal, which is too expensive to do after each event. */
const verdictIntervalMs = 2000

interface Acknowledged {
  readonly log: CommittedLog
  readonly batch: StoredBatch
  readonly node: NodeView
  readonly replica: ReplicaView
}

interface Stall {
  readonly end: Offset
  readonly sinceMs: number
  lackedReplicasAtMs?: number
}

/** H1 and H2: compares the product's health verdict with what the simulator knows. */
export class HealthChecker {
  readonly counts = { verdictsInOutages: 0, verdictsAfterLosses: 0 }
  readonly #nodes: readonly SimNode[]
  readonly #oracle: Pick<Oracle, 'logs' | 'views'>
  readonly #stalls = new Map<CommittedLog, Stall>()
  readonly #acknowledged: Acknowledged[] = []
  #nextCheckMs = 0

  constructor(nodes: readonly SimNode[], oracle: Pick<Oracle, 'logs' | 'views'>) {
    this.#nodes = nodes
    this.#oracle = oracle
  }

  /** H1: the verdict is not healthy while a partition cannot commit records. */
  checkProgress(image: Image, nowMs: number): void {
    if (nowMs < this.#nextCheckMs) return
    this.#nextCheckMs = nowMs + checkIntervalMs
    const [outage] = [...this.#oracle.logs.logs.values()].flatMap(log => {
      const partition = image.topicsById.get(log.topicId)?.partitions[log.partition]
      return (partition && this.#describeOutage(log, partition, nowMs)) ?? []
    })
    if (outage === undefined) return
    this.#nextCheckMs = nowMs + verdictIntervalMs
    this.counts.verdictsInOutages++
    this.#requireNotHealthy('H1', outage)
  }

  #describeOutage(log: CommittedLog, { leader }: PartitionImage, nowMs: number): string | null {
    const node = this.#nodes[leader - 1]
    const earlier = this.#stalls.get(log)
    this.#stalls.delete(log)
    if (node === undefined || !node.isUp || node.isPaused)
      return `${log.name} has no running leader`
    const replica = this.#oracle.views.get(leader)?.replica(log.topicId, log.partition)
    const hasEnoughReplicas = replica?.leading?.hasEnoughReplicas === true
    if (hasEnoughReplicas && replica.logEndOffset <= log.end) return null
    const stall: Stall = earlier?.end === log.end ? earlier : { end: log.end, sinceMs: nowMs }
    if (!hasEnoughReplicas) stall.lackedReplicasAtMs = nowMs
    this.#stalls.set(log, stall)
    const isRecovering =
      hasEnoughReplicas && nowMs - (stall.lackedReplicasAtMs ?? -Infinity) < recoveryMsMax
    const isStalled = nowMs - stall.sinceMs > stallMsMax && !isRecovering
    return isStalled ? `${log.name} is stalled at offset ${log.end}` : null
  }

  /** Records a batch acknowledged with acks=1, and the leader process for its epoch. */
  acknowledged(log: CommittedLog, batch: StoredBatch): void {
    if (log.committedAt(batch.baseOffset) === batch) return
    for (const node of this.#oracle.views.values()) {
      const replica = node.replica(log.topicId, log.partition)
      if (replica?.leading?.leaderEpoch === batch.leaderEpoch)
        this.#acknowledged.push({ log, batch, node, replica })
    }
  }

  /** H2 for acks=1. Only the leader's memory has its acknowledgements, so it must have survived. */
  atEnd(): void {
    const lost = this.#acknowledged.find(
      ({ log, batch, node, replica }) =>
        batch.baseOffset >= log.begin &&
        batch.baseOffset < replica.highWatermark &&
        log.committedAt(batch.baseOffset) !== batch &&
        this.#oracle.views.get(node.id) === node &&
        node.replica(log.topicId, log.partition) === replica,
    )
    if (lost !== undefined) this.checkLoss(lost.log, lost.batch.baseOffset)
  }

  /** H2: the verdict is not healthy after the loss of an acknowledged record. */
  checkLoss(log: CommittedLog, offset: Offset): void {
    this.counts.verdictsAfterLosses++
    this.#requireNotHealthy('H2', `${log.name}@${offset} was acknowledged and is lost`)
  }

  #requireNotHealthy(invariant: string, problem: string): void {
    const responding = this.#nodes.filter(node => node.isUp && !node.isPaused)
    const observed = this.#nodes.map(each => ({
      id: each.id,
      status: responding.includes(each) ? (each.node?.status() ?? null) : null,
      hasJournal: true,
    }))
    const snapshot = snapshotOfStatuses(
      observed,
      Math.max(0, ...responding.map(node => node.wallMs)),
    )
    const { status } = evaluateRunningCluster(
      snapshot,
      responding.flatMap(({ journal }) =>
        runToCompletion(selectHealthEvents(runToCompletion(journal.eventsInSteps()))),
      ),
    )
    if (status === 'healthy') violated(invariant, `the verdict is healthy, but ${problem}`)
  }
}
