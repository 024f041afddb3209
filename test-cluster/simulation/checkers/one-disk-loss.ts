import { type Image, configKey } from '@trimaran/metadata'
import type { ReplicaView } from './cluster-view.ts'
import { violated } from './violation.ts'

/**
 * These are stated here, and not imported, so that a change of the product's defaults is noticed.
 */
const replicasMin = 3
const copiesMin = 2

/**
 * P32: with default settings, no single disk has the only copy of a committed record. That includes
 * committed offsets, transaction state and share state.
 *
 * The fault budget never takes a last copy, so P1, G4 and the other checks of survival would pass
 * with unsafe defaults. This checker shows that the budget's condition holds at every commit.
 */
export class OneDiskLoss {
  readonly #chosenTopics: ReadonlySet<string>
  #isEnforced = false

  /** `chosenTopics` have an explicit replication factor, which opts out. */
  constructor(chosenTopics: readonly string[]) {
    this.#chosenTopics = new Set(chosenTopics)
  }

  /**
   * Describes a topic that has not yet been adapted to the brokers that joined, if there is one.
   */
  problem(image: Image): string | null {
    for (const { name, partitions } of image.topicsById.values()) {
      if (this.#chosenTopics.has(name)) continue
      if (image.configs.get(configKey('topic', name))?.get('min.insync.replicas') === '1')
        return `${name} has min.insync.replicas=1`
      const exposed = partitions.find(
        ({ replicas, addingReplicas }) => replicas.length - addingReplicas.length < replicasMin,
      )
      if (exposed !== undefined)
        return `${name}-${exposed.partition} has only the replicas ${exposed.replicas.join(' ')}`
    }
    return null
  }

  /** Called once all brokers have joined, and `problem` has found nothing. */
  enforce(): void {
    this.#isEnforced = true
  }

  /** The phases after the final checks create topics with explicit settings. */
  end(): void {
    this.#isEnforced = false
  }

  onImage(image: Image): void {
    const problem = this.#isEnforced ? this.problem(image) : null
    if (problem !== null) violated('P32', `with default settings, ${problem}`)
  }

  /** P3 and P4 ensure that all `inSyncCount` replicas have the records. */
  onCommit({ topicName, partition, highWatermark }: ReplicaView, inSyncCount: number): void {
    if (!this.#isEnforced || inSyncCount >= copiesMin || this.#chosenTopics.has(topicName)) return
    violated(
      'P32',
      `with default settings, ${topicName}-${partition} is committed to ${highWatermark} on one disk`,
    )
  }
}
