import type { NodeId } from '@trimaran/common'
import type { Image, PartitionImage } from '@trimaran/metadata'
import type { NodeView, ReplicaView } from './cluster-view.ts'
import type { CommittedLog, Mirror } from './committed-log.ts'
import type { LeaderAcks } from './leader-acks.ts'
import type { ReplicatedLogs } from './replicated-logs.ts'
import { violated } from './violation.ts'

/**
 * P3: every electable replica has every committed record, so that no election loses data. Electable
 * replicas are the ISR and ELR members whose running incarnation is registered with the controller.
 * `leaderAcks` checks the same replicas for uncommitted records (P29).
 */
export function checkIsrCompleteness(options: {
  readonly image: Image
  readonly logs: ReplicatedLogs
  readonly nodes: ReadonlyMap<NodeId, NodeView>
  readonly leaderAcks: LeaderAcks
}): void {
  const { image, logs, nodes, leaderAcks } = options
  for (const log of logs.changed) {
    const known = image.topicsById.get(log.topicId)?.partitions[log.partition]
    if (known === undefined) continue
    leaderAcks.check(log, known, checkPartition({ image, log, nodes, known }))
  }
  logs.changed.clear()
}

/** Returns the electable replicas. */
function checkPartition({
  image,
  log,
  nodes,
  known,
}: {
  readonly image: Image
  readonly log: CommittedLog
  readonly nodes: ReadonlyMap<NodeId, NodeView>
  readonly known: PartitionImage
}): Mirror[] {
  const electable: Mirror[] = []
  for (const id of [...known.isr, ...(known.elr ?? [])]) {
    // A last known ELR member may be missing records. It is elected only if no replica has more.
    if (known.lastKnownElr?.includes(id) === true) continue
    const node = nodes.get(id)
    if (node === undefined || image.brokers.get(id)?.epoch !== node.brokerEpoch) continue
    const mirror = log.mirrors.get(id)
    if (mirror === undefined || mirror.incarnation !== node.incarnation) continue
    const replica = node.replica(log.topicId, log.partition)
    // A replica whose disk has failed serves no request, and its log cannot be read.
    if (replica === undefined || replica.failure !== null) continue
    electable.push(mirror)
    if (log.end === 0) continue
    const role = known.isr.includes(id) ? 'ISR' : 'ELR'
    if (mirror.start > log.mayBeginLocallyAt)
      violated(
        'P3',
        `node ${id} is in the ${role} of ${log.name}, but its log starts at ${mirror.start}`,
      )
    // A crash can undo a sole replica's skip of lost offsets, which hold no committed record. It
    // skips them again when it is elected, and P7 fails if it reuses them instead.
    const lacksOnlySkip =
      log.skipped.get(log.end) === mirror.end &&
      log.batches.at(-1)?.baseOffset === mirror.end &&
      !log.batches.at(-1)?.values?.length
    if (lacksOnlySkip && known.replicas.length === 1 && replica.leading === null) continue
    if (mirror.end < log.end) {
      violated(
        'P3',
        `node ${id} is in the ${role} of ${log.name}, but its log ends at ${mirror.end}, below the committed offset ${log.end}`,
      )
    }
    const last = mirror.at(log.end - 1)
    const isCompacted = last === undefined && log.mayLack(log.end - 1)
    if (log.end > mirror.start && last !== log.batches.at(-1) && !isCompacted) {
      violated(
        'P3',
        `node ${id} is in the ${role} of ${log.name}, but has a divergent record at ${log.end - 1}`,
      )
    }
  }
  return electable
}

/**
 * P4: the leader waits for every electable replica before it advances the high watermark. Otherwise
 * it could commit records that the next leader does not have.
 */
export class ReplicationQuorum {
  /**
   * The ISR state of each replica at its last check. It is checked again when it or the metadata
   * changes.
   */
  readonly #seen = new WeakMap<ReplicaView, unknown>()
  readonly marks = new Set<string>()
  /** The distinct states that leaders have been in, as text. */
  readonly states = new Set<string>()

  #note(replica: ReplicaView, leading: NonNullable<ReplicaView['leading']>): void {
    const { isrState, hasEnoughReplicas, epochStartOffset } = leading
    const { highWatermark, logEndOffset } = replica
    const isBehind = highWatermark < epochStartOffset
    if (isrState.kind !== 'committed') this.marks.add(`ISR: ${isrState.kind}`)
    if (!hasEnoughReplicas) this.marks.add('ISR: too small')
    if (isBehind) this.marks.add('high watermark: behind the epoch’s start')
    const reach = isBehind ? 'behind' : highWatermark < logEndOffset ? 'within' : 'at the end'
    this.states.add(
      `${isrState.kind} ISR ${isrState.isr.size} of ${hasEnoughReplicas ? 'enough' : 'too few'} HW ${reach}`,
    )
  }

  look(node: NodeView, image: Image, isNews: boolean): void {
    for (const replica of node.replicas()) {
      const { leading } = replica
      if (leading === null) continue
      if (!isNews && this.#seen.get(replica) === leading.isrState) continue
      this.#seen.set(replica, leading.isrState)
      this.#note(replica, leading)
      if (leading.hasEnoughReplicas) checkQuorum(node, image, replica, leading)
    }
  }
}

function checkQuorum(
  node: NodeView,
  image: Image,
  { topicId, topicName, partition }: ReplicaView,
  { leaderEpoch, partitionEpoch, isrState }: NonNullable<ReplicaView['leading']>,
): void {
  const known = image.topicsById.get(topicId)?.partitions[partition]
  if (known?.leader !== node.id || known.leaderEpoch !== leaderEpoch) return
  // The leader received this change from a controller that crashed before any node applied it.
  if (partitionEpoch > known.partitionEpoch) return
  for (const id of [...known.isr, ...(known.elr ?? [])]) {
    if (isrState.isr.has(id)) continue
    if (isrState.kind === 'pendingExpand' && isrState.adding === id) continue
    violated(
      'P4',
      `${topicName}-${partition}: the controller may elect ${id}, but leader ${node.id} waits only for ` +
        `${[...isrState.isr].join(' ')} (${isrState.kind})`,
    )
  }
}
