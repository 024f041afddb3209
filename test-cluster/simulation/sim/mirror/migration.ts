import type { Prng } from '@trimaran/common'
import { checkGroupOffset, type Commit } from '../../checkers/mirror/commits.ts'
import { PartitionHistory, type Side } from '../../checkers/mirror/history.ts'
import { violated } from '../../checkers/violation.ts'
import type { ScenarioEnvironment } from '../scenarios/environment.ts'
import { MirrorCluster } from './cluster.ts'
import { checkStoredPosition } from './stored-positions.ts'

const topicConfigs = {
  plain: { 'max.message.bytes': 500_000 },
  idempotent: {},
  transactional: {},
  compacted: { 'cleanup.policy': 'compact', 'segment.ms': 200, 'min.cleanable.dirty.ratio': 0.01 },
  trimmed: { 'segment.ms': 300 },
}

export const topics = Object.keys(topicConfigs)
/** Only the first group commits on the target too. */
export const groups = ['active', 'idle'] as const

/** Delayed requests have arrived by then, and abandoned transactions have timed out. */
export const settleMs = 2_500

/** The two clusters of a run, and what applications have done to them. */
export class Migration {
  readonly env: ScenarioEnvironment
  readonly random: Prng
  readonly source: MirrorCluster
  readonly target: MirrorCluster
  /** Old timestamps expose the target's retention, and its checks for missed tombstones. */
  readonly recordAgeMs: number
  /** One in this many requests of a command is lost or delayed. 0 disables this. */
  requestFaultOneIn = 0
  /** The index of the broker that commands contact first. It is random by default. */
  bootstrapIndex: number | undefined
  /** A promotion without the source cannot fence it. */
  isFailingOver = false
  /** The only partitions that the mirror may stop. */
  readonly broken = new Set<string>()
  /** The source's leader epochs when the first promotion began, by partition. */
  sourceEpochs: ReadonlyMap<string, number> | undefined
  readonly #histories = new Map<string, PartitionHistory>()
  readonly #commits = new Map<string, Commit[]>()

  constructor(env: ScenarioEnvironment, nodeCounts: readonly number[]) {
    const random = env.streams.clients
    this.env = env
    this.random = random
    this.source = new MirrorCluster(env, 'source', random.pick(nodeCounts))
    this.target = new MirrorCluster(env, 'target', random.pick(nodeCounts))
    this.recordAgeMs = random.pick([0, 48 * 3_600_000])
  }

  async start(): Promise<void> {
    await Promise.all([this.source.start(), this.target.start()])
    for (const [name, configs] of Object.entries(topicConfigs))
      await this.source.createTopic(name, name === 'transactional' ? 2 : 1, configs)
    await this.source.waitUntilHealthy()
  }

  get partitions(): string[] {
    return topics.flatMap(topic => this.source.partitionsOf(topic))
  }

  pause(minMs: number, maxMs = minMs): Promise<void> {
    return this.source.pause(this.random.between(minMs, maxMs))
  }

  history(name: string): PartitionHistory {
    const history =
      this.#histories.get(name) ?? new PartitionHistory(name, name.startsWith('compacted'))
    this.#histories.set(name, history)
    return history
  }

  commits(groupId: string, name: string): Commit[] {
    const commits = this.#commits.get(`${groupId} ${name}`) ?? []
    this.#commits.set(`${groupId} ${name}`, commits)
    return commits
  }

  /** Checks X1, X2 and X4 after a switch to `side`. No application may be running. */
  async verify(side: Side): Promise<void> {
    const active = this[side]
    const previous = side === 'source' ? this.target : this.source
    const verifyPartition = async (name: string): Promise<void> => {
      if (!active.partitionsOf(active.locate(name).topic).includes(name))
        violated('X2', `the ${side} has no partition ${name}`)
      const [before, after] = [await previous.dump(name), await active.dump(name)]
      const history = this.history(name)
      history.checkServed(previous.side, before)
      history.checkServed(side, after)
      // A source with one replica loses a deletion if it crashes before its next checkpoint.
      const { startOffset } = side === 'source' ? after : before
      if (this.source.hasCrashed && this.source.nodes.length === 1)
        history.deleted.acknowledged = Math.min(history.deleted.acknowledged, startOffset)
      history.checkComplete(side, after)
      if (after.endOffset < before.endOffset)
        violated(
          'X1',
          `${name} ends at ${after.endOffset} on the ${side}, not at ${before.endOffset}`,
        )
      const sourceEpoch = side === 'target' ? this.sourceEpochs?.get(name) : undefined
      if (sourceEpoch !== undefined) await checkStoredPosition(active, name, before, sourceEpoch)
      this.env.count('recordsCompared', after.records.length)
      for (const groupId of groups) {
        const stored = await active.groupOffset(groupId, name)
        checkGroupOffset(`${groupId} of ${name}`, side, this.commits(groupId, name), stored)
      }
    }
    await Promise.all(this.partitions.map(verifyPartition))
  }

  /** Checks that the side has the configs with which the topics were created, and no fence (X5). */
  async verifyConfigs(side: Side): Promise<void> {
    await this[side].waitUntilHealthy()
    for (const [topic, expected] of Object.entries(topicConfigs)) {
      const actual = this[side].image.configs.get(`topic:${topic}`) ?? new Map<string, string>()
      const entries = Object.entries(expected)
      const isEqual = entries.every(([key, value]) => actual.get(key) === String(value))
      if (!isEqual || (side === 'source' && actual.size !== entries.length))
        violated('X5', `${topic} is left with ${JSON.stringify([...actual])} on the ${side}`)
    }
  }
}
