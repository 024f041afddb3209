/**
 * After a rollback to a disk backup, `quorum recover` adopts later records from tiered storage.
 * This adds their schemas to the topic, from its backups in the same bucket.
 */
import { CorruptBatchError, decodeFetchedRecords } from '@trimaran/client/fetched-records'
import { RegistryError } from '../core/errors.ts'
import { RegistryState } from '../core/state.ts'
import { type StorePorts, TransientError } from './ports.ts'
import type { SchemaTopic } from './schema-topic.ts'
import { storedRecordOf, type TopicReader } from './topic-reader.ts'

/** Each attempt may download the backups again. */
const retryIntervalMs = 30_000

interface StoreOperations {
  /** Repeats the request after transient errors, until the store's request timeout. */
  retry<T>(request: () => Promise<T>): Promise<T>
  /** Writes the records of `state` that the topic lacks. */
  merge(state: RegistryState): Promise<void>
}

export class BackupLoader {
  readonly #topic: SchemaTopic
  readonly #reader: TopicReader
  readonly #ports: StorePorts
  readonly #store: StoreOperations
  /** The topic ID and leader epoch at the last complete check. A recovery raises the epoch. */
  #checkedLocation: string | null = null
  #running: Promise<void> | null = null
  #failure: { readonly atMs: number; readonly reason: string } | null = null

  constructor(topic: SchemaTopic, reader: TopicReader, ports: StorePorts, store: StoreOperations) {
    this.#topic = topic
    this.#reader = reader
    this.#ports = ports
    this.#store = store
  }

  /**
   * Call it after reading the topic. Returns the attempt that a request should wait for, if any.
   * After a failure, attempts continue in the background, so that the registry stays available.
   * `trimaran why` reports the unloaded schemas meanwhile.
   */
  load(): Promise<void> | null {
    const { location } = this.#reader
    const current = location && `${location.topicId}/${location.leaderEpoch}`
    if (current !== null && current === this.#checkedLocation) return null
    const failure = this.#failure
    if (this.#ports.clock.monotonicMs() >= (failure?.atMs ?? -Infinity) + retryIntervalMs)
      this.#running ??= this.#attempt(current).finally(() => (this.#running = null))
    return failure === null ? this.#running : null
  }

  /** Gives up on backups that could not be loaded. */
  async acceptLoss(): Promise<void> {
    if (this.#failure === null) return
    await this.#markLoaded()
    this.#failure = null
  }

  async #attempt(location: string | null): Promise<void> {
    const { clock, logEvent } = this.#ports
    let hasListed = false
    try {
      const { isComplete, keys } = await this.#list()
      hasListed = true
      for (const key of keys)
        await this.#loadBackup(key).catch(async (error: unknown) => {
          // Once another node has loaded a backup, brokers no longer serve it.
          const isLoaded =
            error instanceof RegistryError && !(await this.#list()).keys.includes(key)
          if (!isLoaded) throw error
        })
      if (keys.length > 0) await this.#store.retry(() => this.#markLoaded())
      if (isComplete) this.#checkedLocation = location
      this.#failure = null
    } catch (error) {
      const types = [TransientError, RegistryError, CorruptBatchError]
      if (!types.some(type => error instanceof type)) throw error
      const { message: reason } = error as Error
      // If no broker responds, there may be nothing to load, and the store reports that outage.
      const isOutage = !hasListed && error instanceof TransientError
      if (!isOutage && reason !== this.#failure?.reason)
        logEvent('warn', 'cannot load schemas from tiered storage', { reason })
      this.#failure = { atMs: clock.monotonicMs(), reason }
    }
  }

  #list(): Promise<{ isComplete: boolean; keys: readonly string[] }> {
    return this.#store.retry(async () => {
      const { isAdopting, keys } = await this.#topic.fetchBackup(null)
      return { isComplete: !isAdopting, keys }
    })
  }

  async #loadBackup(key: string): Promise<void> {
    const state = new RegistryState()
    let offset = 0
    for (;;) {
      const response = await this.#store.retry(() => this.#topic.fetchBackup(key, offset))
      const { records, nextOffset } = decodeFetchedRecords(response.records, offset, null, key)
      if (nextOffset === offset) break
      for (const record of records) state.replay(storedRecordOf(record), record.offset)
      offset = nextOffset
    }
    const { view } = this.#reader
    const newIds = [...state.byId.keys()].filter(id => !view.state.knowsId(id))
    // If only voters were lost, the backup is older, and would bring back deleted settings.
    if (newIds.length === 0 && offset <= view.nextOffset) return
    await this.#store.merge(state)
    const fields = { topic: this.#topic.name, key, newIds: newIds.length }
    this.#ports.logEvent('info', 'schemas loaded from tiered storage', fields)
  }

  async #markLoaded(): Promise<void> {
    await this.#topic.updateIds(this.#reader.view.state.highestId, { hasLoadedBackups: true })
  }
}
