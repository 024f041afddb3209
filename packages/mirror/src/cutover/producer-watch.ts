/**
 * Keeps a cutover from blocking a running producer, which would not retry its rejected records.
 * It compares end offsets, because timestamps and producer IDs are chosen by the producers.
 */
import { sleepFor } from '@trimaran/common'
import type { BoundsByName, ClusterLogs } from '../cluster-logs.ts'
import { rejectIfAny } from '../rejection.ts'
import { byPartition, type LogBounds, requestBounds } from '../requests.ts'
import type { Cutover, CutoverOptions } from './cutover.ts'
import { endsByTopic, findLaterWrites } from './later-writes.ts'

/**
 * Applications are down in the meantime, so it is short compared with their restart. The other
 * checks, the prompt and the copy of the remaining records all count towards it.
 */
const defaultQuietPeriodMs = 5000
const pollIntervalMs = 1000

/** Unlike `bounds`, this does not wait for replication, which a busy producer never lets finish. */
const readBounds = async (logs: ClusterLogs): Promise<BoundsByName> =>
  byPartition(await logs.requestLeaders(await logs.partitions(), requestBounds))

export class ProducerWatch {
  readonly #cutover: Cutover
  readonly #from: ClusterLogs
  readonly #options: CutoverOptions
  readonly #ends: ReadonlyMap<string, readonly number[]>
  readonly #startedMs: number

  /** `from` is the cluster that the applications leave. */
  static async start(cutover: Cutover, from: ClusterLogs, options: CutoverOptions) {
    return new ProducerWatch(cutover, from, options, await readBounds(from))
  }

  private constructor(
    cutover: Cutover,
    from: ClusterLogs,
    options: CutoverOptions,
    initial: BoundsByName,
  ) {
    this.#cutover = cutover
    this.#from = from
    this.#options = options
    this.#ends = endsByTopic(initial.values())
    this.#startedMs = cutover.context.clock.monotonicMs()
  }

  /** Returns the topics that have gained more than transaction markers since the start. */
  async #findWritten(bounds: BoundsByName): Promise<string[]> {
    const hasGrown = ({ topic, partition, end }: LogBounds) =>
      end > (this.#ends.get(topic)?.[partition] ?? 0)
    const grown = Map.groupBy([...bounds.values()].filter(hasGrown), each => each.topic)
    return this.#cutover.flatMap('Checking for producers', grown, async ([topic, partitions]) => {
      const details = { ends: this.#ends.get(topic) }
      for (const each of partitions) {
        const found = await findLaterWrites(this.#from, details, each)
        // Offsets that were already deleted, as Kafka Streams does, may have held records.
        if (found.laterWrites > 0 || found.deletedOffsets) return [topic]
      }
      return []
    })
  }

  /** @throws Rejection if a producer has written since the start */
  async requireIdle(): Promise<void> {
    if (this.#options.allowRunningProducers) return
    const written = await this.#findWritten(await readBounds(this.#from))
    const { side } = this.#from
    const override =
      side === 'source' && this.#options.sourceFenced
        ? 'Block them, or omit --source-fenced.'
        : `To let the ${side} reject their records instead, add --allow-running-producers.`
    rejectIfAny(
      written.map(topic => `The topic "${topic}" is still receiving records on the ${side}.`),
      `Stop the producers, and run the command again. ${override}`,
    )
  }

  /** Call it directly before writes are blocked. It always ends with a check. */
  async awaitQuietPeriod(): Promise<void> {
    const { allowRunningProducers, quietPeriodMs = defaultQuietPeriodMs } = this.#options
    if (allowRunningProducers) return
    const { clock } = this.#cutover.context
    const remainingMs = () => Math.max(0, this.#startedMs + quietPeriodMs - clock.monotonicMs())
    for (let isOver = false; !isOver;) {
      const waitMs = remainingMs()
      if (waitMs > 0) {
        const seconds = Math.ceil(waitMs / 1000)
        this.#cutover.progress(`Watching the ${this.#from.side} for producers: ${seconds} s`)
        await sleepFor(clock, Math.min(waitMs, pollIntervalMs))
      }
      isOver = waitMs <= pollIntervalMs
      await this.requireIdle()
    }
  }

  /** No later command can see the writes that are rejected, so this is the last evidence. */
  async warnAboutFenced(bounds: BoundsByName): Promise<void> {
    const written = await this.#findWritten(bounds)
    if (written.length === 0) return
    const { side } = this.#from
    const [noun, other] = side === 'source' ? ['promotion', 'target'] : ['return', 'source']
    this.#cutover.warn(
      `Producers wrote to ${written.join(', ')} during the ${noun}. Those records are copied, but the ${side} rejects later ones, so move these producers to the ${other}.`,
    )
  }
}
