import {
  CorruptBatchError,
  type FetchedRecord,
  decodeFetchedRecords,
  countSkippedOffsets,
} from '@trimaran/client/fetched-records'
import type { LogEvent } from '@trimaran/common'
import { checkpointOf, countMissingIds } from '../core/loss.ts'
import { type SchemaCatalog, SchemaParser } from '../core/parser.ts'
import type { StoredRecord } from '../core/records.ts'
import { RegistryState } from '../core/state.ts'
import { TransientError } from './ports.ts'
import type { Location, SchemaTopic } from './schema-topic.ts'

/** The state after replaying a topic up to `nextOffset`. */
interface View extends SchemaCatalog {
  readonly topicId: string | null
  readonly startOffset: number
  lostStates: readonly RegistryState[]
  nextOffset: number
  lastEpoch: number
  warningCount: number
}

function emptyView(topicId: string | null, nextOffset: number, memoryBytes?: number): View {
  const state = new RegistryState()
  return {
    state,
    parser: new SchemaParser(state, memoryBytes),
    lostStates: [],
    startOffset: nextOffset,
    topicId,
    nextOffset,
    lastEpoch: -1,
    warningCount: 0,
  }
}

interface ReaderEvents {
  readonly logEvent: LogEvent
  onRecord(record: FetchedRecord): void
  /** An ID or GUID may no longer resolve to the same schema. */
  onInvalidate(): void
}

/** Keeps a topic that is full of unreadable records from flooding the log. */
const warningsMax = 20
const decoder = new TextDecoder()

export const storedRecordOf = ({ key, value }: FetchedRecord): StoredRecord => ({
  key: key === null ? '' : decoder.decode(key),
  value: value && decoder.decode(value),
})

/** Replays the committed records of the schemas topic. */
export class TopicReader {
  view: View
  /** Null if the topic does not exist, or if the last read failed. */
  location: Location | null = null
  readonly #topic: SchemaTopic
  readonly #events: ReaderEvents
  readonly #memoryBytes: number | undefined
  #currentRead: Promise<unknown> = Promise.resolve()
  #nextRead: Promise<void> | null = null
  /**
   * A full reload that is in progress. If it is interrupted, it resumes only in the same leader
   * epoch, because replicas compact their logs independently.
   */
  #loading: { readonly view: View; readonly leaderEpoch: number } | null = null

  constructor(topic: SchemaTopic, events: ReaderEvents, memoryBytes?: number) {
    this.#memoryBytes = memoryBytes
    this.view = emptyView(null, 0, memoryBytes)
    this.#topic = topic
    this.#events = events
  }

  /**
   * Reads everything that was committed before this call. A read in progress may have started too
   * early, so concurrent callers share the next one.
   */
  readToEnd(): Promise<void> {
    if (this.#nextRead !== null) return this.#nextRead
    this.#nextRead = this.#currentRead.then(async () => {
      this.#nextRead = null
      try {
        await this.#read()
      } catch (error) {
        this.location = null
        // Corruption is retriable: the broker repairs the replica, or another replica takes over.
        throw error instanceof CorruptBatchError ? new TransientError(error.message) : error
      }
    })
    this.#currentRead = Promise.allSettled([this.#nextRead])
    return this.#nextRead
  }

  async #read(): Promise<void> {
    const location = (this.location ??= await this.#topic.locate())
    if (location === null) {
      if (this.view.topicId !== null) this.#replaceView(emptyView(null, 0, this.#memoryBytes))
      return
    }
    await this.#topic.confirmLeader(location)
    const mayContinue = location.topicId === this.view.topicId && this.#loading === null
    if (!mayContinue || !(await this.#advance(this.view, location))) await this.#load(location)
  }

  /** The old view keeps serving lookups by ID until the new one is complete. */
  async #load(location: Location): Promise<void> {
    const { topicId, leaderEpoch } = location
    if (this.#loading?.view.topicId !== topicId || this.#loading.leaderEpoch !== leaderEpoch)
      this.#loading = {
        view: emptyView(topicId, await this.#topic.startOffset(location), this.#memoryBytes),
        leaderEpoch,
      }
    const { view } = this.#loading
    const isComplete = await this.#advance(view, location)
    this.#loading = null
    if (!isComplete) throw new TransientError('the topic was truncated during loading')
    this.#replaceView(view)
  }

  #replaceView(view: View): void {
    const { state, lostStates } = this.view
    const { highestId } = state
    const { logEvent, onInvalidate } = this.#events
    const topic = this.#topic.name
    const hasLostIds = countMissingIds(checkpointOf(this.view), view) > 0
    const hint = 'this node still has them in memory, and writes them again'
    if (hasLostIds) logEvent('warn', 'schemas topic lost records', { topic, highestId, hint })
    view.lostStates = hasLostIds ? [state, ...lostStates] : lostStates
    view.state.highestId = Math.max(view.state.highestId, highestId)
    this.view = view
    logEvent('info', 'schemas loaded', {
      topic,
      endOffset: view.nextOffset,
      warnings: view.warningCount,
    })
    onInvalidate()
  }

  /** Returns false if the view cannot be continued and must be rebuilt. */
  async #advance(view: View, location: Location): Promise<boolean> {
    for (;;) {
      const from = view.nextOffset
      const response = await this.#topic.fetch(location, from, view.lastEpoch)
      // Retention or DeleteRecords may have removed records that the view still contains.
      if (response === null || response.logStartOffset > view.startOffset) return false
      const bytes = response.records ?? new Uint8Array()
      const aborted = response.abortedTransactions
      const { records, nextOffset } = decodeFetchedRecords(
        bytes,
        from,
        aborted,
        `${this.#topic.name}-0`,
      )
      // A gap in the offsets means that compaction removed records, possibly a tombstone for
      // something that the current view still contains. The view must then be rebuilt.
      const hasGap =
        records.length + countSkippedOffsets(bytes, from, aborted).count < nextOffset - from
      if (hasGap && view === this.view) return false
      const { removalCount } = view.state
      for (const record of records) this.#replay(view, record)
      view.nextOffset = nextOffset
      const last = records.at(-1)
      if (nextOffset > from)
        view.lastEpoch = last?.offset === nextOffset - 1 ? last.leaderEpoch : -1
      if (view.state.removalCount !== removalCount) this.#events.onInvalidate()
      if (nextOffset >= response.lastStableOffset) return true
      if (nextOffset === from)
        throw new TransientError(`the leader returned no records at offset ${from}`)
    }
  }

  #replay(view: View, record: FetchedRecord): void {
    const { offset } = record
    const problem = view.state.replay(storedRecordOf(record), offset)
    if (problem !== null && ++view.warningCount <= warningsMax)
      this.#events.logEvent('warn', 'unusable record in the schemas topic', {
        topic: this.#topic.name,
        offset,
        problem,
      })
    this.#events.onRecord(record)
  }
}
