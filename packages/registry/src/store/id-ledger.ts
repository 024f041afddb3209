/** The registry's side of the schema ID state in the cluster metadata. */
import { usedId } from '../core/errors.ts'
import { checkpointOf, countMissingIds } from '../core/loss.ts'
import type { NewId } from '../core/records.ts'
import { TransientError } from './ports.ts'
import type { SchemaTopic } from './schema-topic.ts'
import type { TopicReader } from './topic-reader.ts'

export class IdLedger {
  readonly #topic: SchemaTopic
  readonly #reader: TopicReader
  /** The offset up to which a view agrees with the stored checkpoint. */
  readonly #auditedOffsets = new WeakMap<object, number>()
  #sharedAudit: Promise<unknown> | null = null
  /** False while the cluster has metadata format 1. */
  #hasCheckpoints = true

  constructor(topic: SchemaTopic, reader: TopicReader) {
    this.#topic = topic
    this.#reader = reader
  }

  get isViewAudited(): boolean {
    return this.#auditedOffsets.has(this.#reader.view)
  }

  get isCheckpointCurrent(): boolean {
    return this.#auditedOffsets.get(this.#reader.view) === this.#reader.view.nextOffset
  }

  /** Returns the ID to use, once the controller will never allocate it again. */
  async reserve({ id, kind }: NewId): Promise<number> {
    const { highestId } = this.#reader.view.state
    if (kind === 'allocated')
      return (await this.#topic.updateIds(highestId, { allocates: true })).floor
    const { lostIdMax } = await this.#topic.updateIds(highestId, { importedId: id })
    if (kind === 'imported' && id <= lostIdMax)
      throw usedId(id, 'may have belonged to a schema that was lost')
    return id
  }

  /** Resolves once a loss of the IDs below `endOffset` would be detected. Callers share audits. */
  async ensureCheckpoint(endOffset: number, readToEnd: () => Promise<void>): Promise<void> {
    const isNeeded = (): boolean =>
      this.#hasCheckpoints && (this.#auditedOffsets.get(this.#reader.view) ?? -1) < endOffset
    // An audit in progress may have read the topic too early, but the one after it cannot.
    if (isNeeded()) await this.#sharedAudit
    if (isNeeded())
      await (this.#sharedAudit ??= this.audit(readToEnd).finally(() => (this.#sharedAudit = null)))
  }

  /**
   * Compares the topic with the stored checkpoint, and returns how many IDs it has lost. The
   * checkpoint advances only if there are none, or if the operator accepts the loss.
   */
  async audit(readToEnd: () => Promise<void>, { acceptsLoss = false } = {}): Promise<number> {
    const [stored] = (await this.#topic.updateIds(this.#reader.view.state.highestId)).checkpoints
    this.#hasCheckpoints = stored !== undefined
    if (stored === undefined) return 0
    await readToEnd()
    const { view } = this.#reader
    const { nextOffset } = view
    const missingCount = countMissingIds(stored, view)
    const changes = missingCount > 0 && !acceptsLoss ? { missingCount } : checkpointOf(view)
    if (Object.entries(changes).some(([name, value]) => Reflect.get(stored, name) !== value)) {
      const checkpoints = [{ ...stored, ...changes }]
      const response = await this.#topic.updateIds(view.state.highestId, { checkpoints })
      const [current] = response.checkpoints
      if (current?.revision !== stored.revision) {
        // The other node's checkpoint covers earlier writes too, so a slow node need not win.
        if (missingCount === 0 && current?.missingCount === 0)
          this.#auditedOffsets.set(view, Math.min(current.endOffset, nextOffset))
        throw new TransientError('another node has updated the checkpoint')
      }
    }
    this.#auditedOffsets.set(view, nextOffset)
    return missingCount
  }
}
