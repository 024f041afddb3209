import { ClusterClient, GroupMember, partitionName } from '@trimaran/client'
import type { FetchPosition } from './fetch-format.ts'
import type { LoadConsumer } from './load-consumer.ts'
import type { ClientSettings } from './raw-socket.ts'

export interface GroupReaderOptions extends ClientSettings {
  readonly bootstrapServers: string
  readonly group: string
  readonly topics: readonly string[]
  readonly onJoined: (generationId: number, partitions: number) => void
  readonly onFatal: (error: Error) => void
  readonly resolvePosition: (
    topic: string,
    partition: number,
    committed: number | undefined,
  ) => FetchPosition
  readonly createConsumer: (positions: readonly FetchPosition[]) => LoadConsumer
}

/** How often a member checks whether it must rejoin. */
const rejoinCheckMs = 20

/**
 * A group member that starts fetching once the group has formed, and commits when its partitions
 * are revoked.
 */
export class GroupReader {
  readonly #options: GroupReaderOptions
  /** Each member needs its own client, since JoinGroup blocks the connection. */
  readonly #client: ClusterClient
  readonly #member: GroupMember
  #consumer: LoadConsumer | null = null
  #owned: readonly FetchPosition[] = []
  #isFormed = false
  #isClosed = false
  #rejoinTimer: NodeJS.Timeout | null = null
  #pendingStep: Promise<void> | null = null

  constructor(options: GroupReaderOptions) {
    const { bootstrapServers, clientId, security, group, topics } = options
    this.#options = options
    this.#client = new ClusterClient({ bootstrapServers, clientId, security })
    this.#member = new GroupMember(this.#client, group, topics)
  }

  /** Null until the member starts fetching. */
  get positions(): readonly FetchPosition[] | null {
    return this.#consumer?.positions ?? null
  }

  start(): void {
    this.#advance()
  }

  onGroupFormed(): void {
    this.#isFormed = true
    this.#advance()
  }

  checkTimeouts(nowMs: number): void {
    this.#consumer?.checkTimeouts(nowMs)
  }

  /** Rejoins if necessary and starts fetching once the group has formed. Calls never overlap. */
  #advance(): void {
    if (this.#isClosed || this.#pendingStep !== null) return
    if (this.#rejoinTimer !== null) clearTimeout(this.#rejoinTimer)
    this.#pendingStep = this.#step()
      .catch((error: unknown) => {
        if (!this.#isClosed) this.#options.onFatal(error as Error)
      })
      .finally(() => {
        this.#pendingStep = null
        if (!this.#isClosed) this.#rejoinTimer = setTimeout(() => this.#advance(), rejoinCheckMs)
      })
  }

  async #step(): Promise<void> {
    if (this.#member.needsRejoin) {
      await this.#release()
      const assigned = await this.#member.join()
      const committed = await this.#member.committed(assigned)
      this.#owned = assigned.map(({ topic, partition }) =>
        this.#options.resolvePosition(
          topic,
          partition,
          committed.get(partitionName(topic, partition)),
        ),
      )
      this.#options.onJoined(this.#member.generationId, assigned.length)
    }
    if (!this.#isFormed || this.#consumer !== null || this.#isClosed) return
    const consumer = this.#options.createConsumer(this.#owned)
    this.#consumer = consumer
    await consumer.open()
    consumer.start()
  }

  async #release(): Promise<void> {
    const consumer = this.#consumer
    if (consumer === null) return
    consumer.close()
    this.#consumer = null
    await this.#member.commit(
      consumer.positions.map(({ topic, partition, nextOffset }) => ({
        topic: topic.topic,
        partition,
        offset: nextOffset,
      })),
    )
  }

  async close(): Promise<void> {
    this.#isClosed = true
    if (this.#rejoinTimer !== null) clearTimeout(this.#rejoinTimer)
    await this.#pendingStep
    await this.#release()
    await this.#member.leave()
    await this.#client.close()
  }
}
