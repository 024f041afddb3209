/**
 * Optimistic concurrency control over the schemas topic. A writer reads to the end of the log,
 * computes its records from that state, and appends them on the condition that the log still ends
 * there. Every change is therefore validated against all earlier changes, without electing a leader
 * among the registries.
 */
import { backoffMs, sleepFor, waitAtMost } from '@trimaran/common'
import { RegistryError } from '../core/errors.ts'
import { lostRecords } from '../core/loss.ts'
import type { SchemaCatalog } from '../core/parser.ts'
import { firstBatch, type WritePlan } from '../core/records.ts'
import type { RegistryState } from '../core/state.ts'
import { BackupLoader } from './backup-loader.ts'
import { IdLedger } from './id-ledger.ts'
import { type StorePorts, TransientError } from './ports.ts'
import { MisplacedBatchError, SchemaTopic } from './schema-topic.ts'
import { TopicReader } from './topic-reader.ts'

/** Long enough for a failover after Kafka's default session timeout of 9 s. */
const requestTimeoutMs = 15_000
/** How long a request that can be served from memory waits for the topic. */
const optionalReadMs = 1000
const backoffMsMax = 200
/**
 * Every writer pauses briefly after this many writes. The registry on the partition leader's node
 * wins most write conflicts, and could otherwise starve the others.
 */
const writesBetweenYields = 8
const yieldMsMax = 100
/** A random value by which a writer recognizes its own batch in the log. */
const writeIdHeader = 'trimaran.write.id'

/** Validates a request against the current state, and returns the records to append for it. */
type Decide<T> = (catalog: SchemaCatalog) => WritePlan<T>

/** For optional work. The background audit logs an outage. */
function rethrowUnlessTransient(error: unknown): void {
  if (!(error instanceof TransientError)) throw error
}

export class SchemaStore {
  readonly #ports: StorePorts
  readonly #topic: SchemaTopic
  readonly #reader: TopicReader
  readonly #ledger: IdLedger
  readonly #backups: BackupLoader
  /** Writes from one node run in order, so that they do not conflict with each other. */
  #writeQueue: Promise<unknown> = Promise.resolve()
  #pending: { readonly id: Buffer; isCommitted: boolean } | null = null
  #writeCount = 0
  /** Set once a broker has ignored an append's expected offset. All later writes fail with it. */
  #misplacedBatchError: MisplacedBatchError | null = null

  constructor(topic: string, ports: StorePorts, onInvalidate: () => void) {
    this.#ports = ports
    this.#topic = new SchemaTopic(topic, ports)
    this.#reader = new TopicReader(
      this.#topic,
      {
        logEvent: ports.logEvent,
        onInvalidate,
        onRecord: ({ headers: [header] }) => {
          if (header?.value && this.#pending?.id.equals(header.value))
            this.#pending.isCommitted = true
        },
      },
      ports.memoryBytes,
    )
    this.#ledger = new IdLedger(this.#topic, this.#reader)
    this.#backups = new BackupLoader(this.#topic, this.#reader, ports, {
      retry: request => this.#retry(ports.clock.monotonicMs() + requestTimeoutMs, request),
      merge: state => this.#writeMissingRecords(state),
    })
  }

  /** Contains only committed changes, but lacks recent ones unless `catchUp` was called. */
  get catalog(): SchemaCatalog {
    return this.#reader.view
  }

  async catchUp(): Promise<void> {
    await this.#afterReading(async () => {})
    // Another node may have written the schemas of a backup meanwhile.
    if (await this.#loadBackups()) await this.#afterReading(async () => {})
  }

  /** Returns false if there was nothing to wait for. */
  async #loadBackups(): Promise<boolean> {
    const loading = this.#backups.load()?.then(() => true)
    if (loading === undefined) return false
    if (await waitAtMost(this.#ports.clock, requestTimeoutMs, loading)) return true
    throw this.#unavailable(new TransientError('schemas are still loading from tiered storage'))
  }

  /** Like `catchUp`, but gives up quickly and without an error during an outage. */
  async tryCatchUp(): Promise<void> {
    const deadlineMs = this.#ports.clock.monotonicMs() + optionalReadMs
    await this.#retry(deadlineMs, () => this.#readToEnd(deadlineMs)).catch(rethrowUnlessTransient)
  }

  /** Catches up, reports any loss to the controller, and writes lost records again if it can. */
  async audit(): Promise<void> {
    await this.#afterReading(async read => {
      if (!this.#ledger.isCheckpointCurrent) await this.#ledger.audit(read)
    })
    await this.#rewriteLostRecords()
    await this.#loadBackups()
  }

  /** Ends the health warning about lost schemas, and returns their number. */
  async acceptLoss(): Promise<number> {
    await this.audit()
    await this.#afterReading(() => this.#backups.acceptLoss())
    return this.#afterReading(read => this.#ledger.audit(read, { acceptsLoss: true }))
  }

  async #afterReading<T>(work: (readAgain: () => Promise<void>) => Promise<T>): Promise<T> {
    const deadlineMs = this.#ports.clock.monotonicMs() + requestTimeoutMs
    const read = (): Promise<void> => this.#readToEnd(deadlineMs)
    return this.#retry(deadlineMs, () => read().then(() => work(read))).catch((error: unknown) => {
      throw error instanceof TransientError ? this.#unavailable(error) : error
    })
  }

  async #rewriteLostRecords(): Promise<void> {
    for (const lost of this.#reader.view.lostStates) {
      await this.#writeMissingRecords(lost)
      const { view } = this.#reader
      view.lostStates = view.lostStates.filter(each => each !== lost)
    }
  }

  async #writeMissingRecords(source: RegistryState): Promise<void> {
    await this.#writeBatches(({ state }) => firstBatch(lostRecords(source, state)))
  }

  /** Calls `decide` again after each conflict. Resolves when its records are committed. */
  async write<T>(decide: Decide<T>): Promise<T> {
    // Check outside the write queue whether there is anything to write. Most registrations change
    // nothing, and must not wait behind writes that cannot replicate.
    await this.catchUp()
    await this.#rewriteLostRecords()
    const { catalog } = this
    const { records, newId, result } = await this.#writeBatches(decide)
    if (newId !== undefined) await this.#checkpointNewId(newId.id, catalog)
    else if (records.length === 0) await this.#tryCheckpoint()
    return result
  }

  /** A client may use the ID once it has the response, so its loss must be detectable by then. */
  async #checkpointNewId(id: number, beforeWrite: SchemaCatalog): Promise<void> {
    const deadlineMs = this.#ports.clock.monotonicMs() + requestTimeoutMs
    const read = (): Promise<void> => this.#readToEnd(deadlineMs)
    const { nextOffset } = this.#reader.view
    await this.#retry(deadlineMs, () => this.#ledger.ensureCheckpoint(nextOffset, read)).catch(
      (error: unknown) => {
        throw error instanceof TransientError ? this.#unknownOutcome(error.message) : error
      },
    )
    if (this.catalog !== beforeWrite && !this.catalog.state.knowsId(id))
      throw this.#unknownOutcome('the topic has lost records')
  }

  /**
   * A registration that changes nothing may be the retry of one that stored no checkpoint. It must
   * succeed without a controller, because producers register their schemas at every start.
   */
  async #tryCheckpoint(): Promise<void> {
    if (this.#ledger.isCheckpointCurrent) return
    const { clock } = this.#ports
    const deadlineMs = clock.monotonicMs() + requestTimeoutMs
    const { nextOffset } = this.#reader.view
    const stored = this.#ledger.ensureCheckpoint(nextOffset, () => this.#readToEnd(deadlineMs))
    await waitAtMost(clock, optionalReadMs, stored).catch(rethrowUnlessTransient)
  }

  /** Returns the plan of the first batch. */
  async #writeBatches<T>(decide: Decide<T>): Promise<WritePlan<T>> {
    const preview = decide(this.catalog)
    if (preview.records.length === 0) return preview
    const first = await this.#enqueue(decide)
    for (let last = first; last.hasMore === true;) last = await this.#enqueue(decide)
    return first
  }

  #enqueue<T>(decide: Decide<T>): Promise<WritePlan<T>> {
    const { clock } = this.#ports
    const deadlineMs = clock.monotonicMs() + requestTimeoutMs
    let startMs = 0
    const done = this.#writeQueue.then(() => {
      startMs = clock.monotonicMs()
      return this.#commit(decide, deadlineMs)
    })
    this.#writeQueue = Promise.allSettled([done]).then(async () => {
      if (++this.#writeCount % writesBetweenYields === 0)
        await sleepFor(clock, Math.min(clock.monotonicMs() - startMs, yieldMsMax))
    })
    return done
  }

  async #commit<T>(decide: Decide<T>, deadlineMs: number): Promise<WritePlan<T>> {
    if (this.#misplacedBatchError !== null) throw this.#misplacedBatchError
    const pending = { id: Buffer.from(this.#ports.random.bytes(16)), isCommitted: false }
    this.#pending = pending
    // Track only the last batch sent. Earlier ones can no longer commit, because other records have
    // taken their offsets.
    let sent: { readonly decision: WritePlan<T>; readonly view: SchemaCatalog } | undefined
    // A write keeps its ID across conflicts, so a retry is faster than another node's new write.
    let reservedId: number | undefined
    const attempt = async (): Promise<WritePlan<T>> => {
      let triedOffset = -1
      for (;;) {
        await this.#readToEnd(deadlineMs)
        if (sent !== undefined && pending.isCommitted) return sent.decision
        // After a reload, not finding the batch proves nothing: it may have been committed, and
        // then superseded and removed by compaction.
        if (sent !== undefined && sent.view !== this.catalog)
          throw this.#unknownOutcome('the topic was reloaded')
        if (this.#reader.view.topicId === null) await this.#createTopic(deadlineMs)
        if (sent === undefined && reservedId === undefined) await this.#topic.requireSafeToWrite()
        // Detect a loss first, because new records could mask it.
        if (sent === undefined && !this.#ledger.isViewAudited)
          await this.#ledger.audit(() => this.#readToEnd(deadlineMs))
        const { view, location } = this.#reader
        if (location?.topicId !== view.topicId) throw new TransientError('the leader is not known')
        if (view.nextOffset === triedOffset)
          throw new TransientError('an earlier write or transaction is not committed yet')
        const decision = decide({ ...view, allocatedId: reservedId })
        if (decision.records.length === 0) return decision
        const { newId } = decision
        // An import or a mirroring tool can take an ID after it was allocated.
        const isTaken = newId?.kind === 'allocated' && view.state.knowsId(newId.id)
        if (newId !== undefined && (newId.id !== reservedId || isTaken)) {
          reservedId = await this.#ledger.reserve(newId)
          continue
        }
        sent = { decision, view }
        const records = [...view.state.missingHighestIdRecord(), ...decision.records]
        triedOffset = view.nextOffset
        await this.#topic.appendAt(location, triedOffset, records, {
          key: writeIdHeader,
          value: pending.id,
        })
      }
    }
    try {
      return await this.#retry(deadlineMs, attempt)
    } catch (error) {
      if (error instanceof MisplacedBatchError) {
        this.#misplacedBatchError = error
        this.#ports.logEvent('error', 'schema registry stopped writing', { reason: error.message })
      }
      if (!(error instanceof TransientError)) throw error
      throw sent === undefined ? this.#unavailable(error) : this.#unknownOutcome(error.message)
    }
  }

  async #createTopic(deadlineMs: number): Promise<void> {
    await this.#topic.create()
    await this.#readToEnd(deadlineMs)
  }

  /** A read that outlasts the deadline continues, so that a large topic eventually loads. */
  async #readToEnd(deadlineMs: number): Promise<void> {
    const { clock } = this.#ports
    const remainingMs = deadlineMs - clock.monotonicMs()
    if (remainingMs <= 0) throw new TransientError('timed out waiting for other writes')
    const isDone = await waitAtMost(
      clock,
      remainingMs,
      this.#reader.readToEnd().then(() => true),
    )
    if (isDone !== true) throw new TransientError('the read timed out')
  }

  async #retry<T>(deadlineMs: number, attempt: () => Promise<T>): Promise<T> {
    const { clock, random } = this.#ports
    for (let failures = 0; ; failures++) {
      try {
        return await attempt()
      } catch (error) {
        const hasTime = clock.monotonicMs() + 2 * backoffMsMax < deadlineMs
        if (!(error instanceof TransientError) || !hasTime) throw error
      }
      await sleepFor(clock, backoffMs(random.between(1, 5), failures, backoffMsMax))
    }
  }

  #unknownOutcome(reason: string): RegistryError {
    return new RegistryError(
      'timedOut',
      `The write to topic ${this.#topic.name} is not confirmed (${reason}), but may still take effect. Check the result, or retry.`,
    )
  }

  #unavailable({ message }: TransientError): RegistryError {
    return new RegistryError(
      'storeFailed',
      `Topic ${this.#topic.name} is unavailable (${message}). Retry, and run "trimaran why" if this persists.`,
    )
  }
}
