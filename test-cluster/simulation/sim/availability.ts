import type { NodeId } from '@trimaran/common'
import { type Image, isBrokerActive, type PartitionImage, Settings } from '@trimaran/metadata'
import { completeReplicas } from '../checkers/metadata.ts'
import { violated } from '../checkers/violation.ts'
import type { SimNode } from './node-host.ts'
import type { Oracle } from './oracle.ts'
import type { Stage } from './operators/stage.ts'

const checkIntervalMs = 100
/** An election may need a replica's report. This allows for two requests that time out. */
const reportMaxMs = 7_000

/** Call this before stopped nodes start, because their return could hide a violation of P33. */
export function awaitElections(stage: Stage): void {
  const due = (): string | null => stage.oracle.availability.dueElections()[0] ?? null
  stage.runUntil('P33: election', 60_000, () => due() === null, due)
}

/**
 * P33: no partition stays offline beside a running replica that is recorded as complete. The limit
 * applies while one controller can act. It exceeds the session timeout, so a broker that is still
 * unfenced at its end has reached that controller, whatever faults the network has.
 */
export class AvailabilityChecker {
  readonly #nodes: readonly SimNode[]
  readonly #oracle: Pick<Oracle, 'metadata' | 'views'>
  readonly #offlineMaxMs: number
  /** Since when each situation, identified by its description, has lasted. */
  #sinceMs = new Map<string, number>()
  #nextCheckMs = 0

  constructor(
    nodes: readonly SimNode[],
    oracle: Pick<Oracle, 'metadata' | 'views'>,
    properties: ReadonlyMap<string, string>,
  ) {
    this.#nodes = nodes
    this.#oracle = oracle
    this.#offlineMaxMs = new Settings(properties).number('broker.session.timeout.ms') + reportMaxMs
  }

  check(nowMs: number): void {
    if (nowMs < this.#nextCheckMs) return
    this.#nextCheckMs = nowMs + checkIntervalMs
    const earlier = this.#sinceMs
    this.#sinceMs = new Map(this.dueElections().map(each => [each, earlier.get(each) ?? nowMs]))
    for (const [election, sinceMs] of this.#sinceMs) {
      if (nowMs - sinceMs > this.#offlineMaxMs)
        violated('P33', `for ${Math.round(nowMs - sinceMs)} ms, ${election}`)
    }
  }

  /** Describes each offline partition that the controller can give a complete leader. */
  dueElections(): string[] {
    const controller = this.#nodes.find(
      ({ node, isPaused, isForeign }) => node?.controller?.isActive && !isPaused && !isForeign,
    )
    // A hung disk can delay both the quorum and a replica's report.
    const isHung = ({ disks }: SimNode): boolean => disks.all.some(device => device.isHung)
    if (controller === undefined || this.#nodes.some(isHung)) return []
    const image = this.#oracle.metadata.latest
    const elections: string[] = []
    for (const { id: topicId, name, partitions } of image.topicsById.values()) {
      for (const known of partitions) {
        if (known.leader >= 0) continue
        const id = completeReplicas(known).find(each => this.#runs(each, image, topicId, known))
        if (id === undefined) continue
        elections.push(
          `${name}-${known.partition} is offline in leader epoch ${known.leaderEpoch} under ` +
            `controller ${controller.id}, although node ${id} runs and is recorded as complete`,
        )
      }
    }
    return elections
  }

  #runs(id: NodeId, image: Image, topicId: string, { partition }: PartitionImage): boolean {
    const view = this.#oracle.views.get(id)
    const broker = image.brokers.get(id)
    if (view === undefined || !isBrokerActive(broker) || broker?.epoch !== view.brokerEpoch)
      return false
    const node = this.#nodes[id - 1]
    if (node === undefined || node.isPaused || node.isStopping) return false
    return view.replica(topicId, partition)?.failure === null
  }
}
