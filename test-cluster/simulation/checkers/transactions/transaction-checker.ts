import type { NodeId, TopicId } from '@trimaran/common'
import { emptyImage, type Image } from '@trimaran/metadata'
import type { CommittedLog, LogWatch } from '../committed-log.ts'
import type { ReplicatedLogs } from '../replicated-logs.ts'
import type { Marker, StoredBatch } from '../stored-batch.ts'
import { violated } from '../violation.ts'
import { CoordinatorLogs, recordText, type Transaction } from './coordinator-logs.ts'
import { checkCopies, type Original } from './copies.ts'
import { GroupOffsets } from './group-offsets.ts'
import {
  identityText,
  isSameIdentity,
  offsetsTopic,
  readState,
  readTransactionalId,
  stateTopic,
} from './records.ts'
import type { Identity, StateRecord } from './records.ts'
import { StableOffsets } from './stable-offsets.ts'
import { ProducerResponseChecker } from './producer-responses.ts'

export interface TransactionWatch {
  mark(name: string): void
  newProducerId(producerId: number): void
  /** Called when the current node appends a Prepare record or a marker. */
  deciding(): void
  /** This is null unless the run is traced. */
  readonly trace: ((what: string) => void) | null
}

const markerText = (identity: Identity, isCommit: boolean, partition: string): string =>
  `${isCommit ? 'COMMIT' : 'ABORT'} of ${identityText(identity)} in ${partition}`

/** Checks each transactional batch against the coordinator's log when the batch is committed. */
export class TransactionChecker implements LogWatch {
  readonly coordinators: CoordinatorLogs
  readonly offsets: GroupOffsets
  readonly producers: ProducerResponseChecker
  readonly stableOffsets: StableOffsets
  /** Producer IDs that deliberately bypass their coordinator while verification is disabled. */
  readonly strays = new Set<number>()
  /** The source of each copy that was sent, by the copy's number. */
  readonly originals = new Map<number, Original>()
  readonly counts = { transactionsCommitted: 0, transactionsAborted: 0 }
  readonly #logs: ReplicatedLogs
  readonly #watch: TransactionWatch
  /** The markers that committed decisions require. */
  readonly #ordered = new Set<string>()
  /**
   * The last batch and the last marker that are committed, and the last marker that was stored, by
   * `producerKey`.
   */
  readonly #lastBatches = new Map<string, StoredBatch>()
  readonly #lastMarkers = new Map<string, StoredBatch>()
  readonly #storedMarkers = new Map<string, StoredBatch>()
  readonly #deletedTopics = new Set<TopicId>()
  readonly #deletedPartitions = new Set<string>()
  #image: Image = emptyImage

  constructor(logs: ReplicatedLogs, watch: TransactionWatch) {
    this.#logs = logs
    this.#watch = watch
    this.coordinators = new CoordinatorLogs({
      ...watch,
      decided: transaction => this.#decided(transaction),
      completed: transaction => this.#completed(transaction),
    })
    this.offsets = new GroupOffsets(watch.mark)
    this.producers = new ProducerResponseChecker(this.coordinators)
    this.stableOffsets = new StableOffsets(logs, watch.mark)
  }

  onImage(image: Image): void {
    for (const { id, name, partitions } of this.#image.topicsById.values()) {
      if (image.topicsById.has(id)) continue
      this.#deletedTopics.add(id)
      for (const { partition } of partitions) this.#deletedPartitions.add(`${name}-${partition}`)
    }
    this.#image = image
  }

  stored(log: CommittedLog, batch: StoredBatch): void {
    const states = log.topicName === stateTopic ? batch.records.map(readState) : []
    if (batch.marker !== null || states.some(record => record?.state.startsWith('Prepare')))
      this.#watch.deciding()
    if (batch.marker === null) return
    const former = this.#storedMarkers.get(producerKey(log, batch))
    this.#storedMarkers.set(producerKey(log, batch), batch)
    if (
      former !== undefined &&
      former.leaderEpoch < batch.leaderEpoch &&
      former.baseOffset >= batch.baseOffset
    ) {
      this.#watch.mark('marker: cut off and sent again')
    }
  }

  committed(log: CommittedLog, batch: StoredBatch): void {
    if (batch.isTransactional || log.topicName === stateTopic)
      this.#watch.trace?.(batchText(log, batch))
    if (log.topicName === stateTopic)
      for (const record of batch.records) this.coordinators.commit(log, record)
    if (log.topicName === offsetsTopic) this.offsets.commit(log, batch)
    // Replicas of a deleted topic keep running until they apply the deletion. No guarantees apply.
    if (!batch.isTransactional || this.#deletedTopics.has(log.topicId)) return
    this.#checkEpochs(log, batch)
    if (this.strays.has(batch.producerId)) return
    if (batch.marker === null) this.#checkData(log, batch)
    else this.#checkMarker(log, batch, batch.marker)
  }

  /**
   * V2, T9: epochs never decrease in a partition while it retains the batch with the higher epoch.
   */
  #checkEpochs(log: CommittedLog, batch: StoredBatch): void {
    const key = producerKey(log, batch)
    const where = `${log.name}@${batch.baseOffset}`
    const last = this.#lastBatches.get(key) ?? batch
    this.#lastBatches.set(key, batch)
    const isOlder = batch.producerEpoch < last.producerEpoch && last.baseOffset >= log.begin
    const isMerged = batch.producerEpoch !== last.producerEpoch && !batch.marker && !last.marker
    if (isOlder || isMerged) {
      violated(
        'V2',
        `${where}: ${identityText(batch)} follows ${identityText(last)} at ${last.baseOffset}`,
      )
    }
    if (batch.marker === null) return
    const { marker, baseOffset } = this.#lastMarkers.get(key) ?? batch
    this.#lastMarkers.set(key, batch)
    const { coordinatorEpoch } = batch.marker
    if (marker !== null && coordinatorEpoch < marker.coordinatorEpoch && !log.mayLack(baseOffset)) {
      violated(
        'T9',
        `${where}: coordinator epoch ${coordinatorEpoch} follows ${marker.coordinatorEpoch}`,
      )
    }
  }

  /** V3: data belongs to a transaction that the coordinator will end in this partition. */
  #checkData(log: CommittedLog, batch: StoredBatch): void {
    const id = this.coordinators.ofProducer(batch.producerId)
    const transaction = id?.running
    if (
      transaction &&
      isSameIdentity(transaction.identity, batch) &&
      transaction.partitions.includes(log.name)
    ) {
      this.producers.stored(log, batch, transaction)
      return
    }
    violated(
      'V3',
      `${log.name}@${batch.baseOffset} of ${identityText(batch)} hangs: the coordinator has ${recordText(id?.records.last ?? null)}`,
    )
  }

  /** V1: a marker matches a committed decision and ends only that transaction's data. */
  #checkMarker(log: CommittedLog, batch: StoredBatch, { isCommit }: Marker): void {
    const text = markerText(batch, isCommit, log.name)
    if (!this.#ordered.has(text))
      violated('V1', `${text}@${batch.baseOffset} follows no committed decision`)
    const running = this.coordinators.ofProducer(batch.producerId)?.running
    const isDue =
      running?.decision?.isCommit === isCommit &&
      running.decision.producerEpoch === batch.producerEpoch
    if (!isDue && log.spans.of(batch)?.data.length !== 0) {
      violated(
        'V1',
        `${text}@${batch.baseOffset} ends ${running?.name}, which has no matching decision`,
      )
    }
    if (isDue && !running.marked.has(log.name)) running.marked.add(log.name)
    else this.#watch.mark('marker: repeated')
  }

  #decided(transaction: Transaction): void {
    const { identity, decision, partitions } = transaction
    const isCommit = decision?.isCommit === true
    this.counts[isCommit ? 'transactionsCommitted' : 'transactionsAborted']++
    for (const partition of partitions)
      this.#ordered.add(markerText({ ...identity, ...decision }, isCommit, partition))
    this.producers.decided(transaction)
  }

  /**
   * V4, V3: a transaction completes only after every existing partition has committed a marker
   * after its data.
   */
  #completed({ name, identity, partitions, marked }: Transaction): void {
    for (const partition of partitions) {
      if (marked.has(partition)) continue
      if (this.#deletedPartitions.has(partition)) this.#watch.mark('marker: topic deleted')
      else violated('V4', `${name} is complete, but ${partition} has not committed its marker`)
    }
    const hanging = this.#livingLogs().find(({ spans }) => spans.open.has(identity.producerId))
    if (hanging !== undefined)
      violated('V3', `${name} is complete but still open in ${hanging.name}`)
  }

  #livingLogs(): CommittedLog[] {
    return [...this.#logs.logs.values()].filter(({ topicId }) => !this.#deletedTopics.has(topicId))
  }

  /**
   * V7: after loading a partition, the coordinator's state for each ID matches the committed log.
   */
  loaded(nodeId: NodeId, partition: number, describe: (id: string) => StateRecord | null): void {
    for (const [name, { records }] of this.coordinators.ids) {
      if (records.log.partition !== partition) continue
      const [stored = null] = records.since(records.knownTo(nodeId))
      const held = describe(name)
      this.#watch.mark(`transaction coordinator loaded: ${stored?.state ?? 'Dead'}`)
      const [reported, due] = [held, stored].map(
        record => `${recordText(record)} of ${record?.timeoutMs ?? 0} ms`,
      )
      if (reported !== due)
        violated('V7', `node ${nodeId} loaded ${name} as ${reported}, but the log has ${due}`)
    }
  }

  /**
   * V8: describes an unfinished transaction, or returns null. V6 extends this to last stable
   * offsets and pending offset commits.
   */
  unfinished(): string | null {
    for (const [name, { running, records }] of this.coordinators.ids) {
      if (running !== null) return `${name} is ${recordText(records.last)}`
    }
    const log = this.#livingLogs().find(({ spans }) => spans.open.size > 0)
    return log === undefined
      ? null
      : `a transaction is open at ${log.name}@${log.spans.firstOpen(0)}`
  }

  atEnd(): void {
    checkCopies(this.#logs, this.offsets, this.originals)
  }
}

function batchText(log: CommittedLog, batch: StoredBatch): string {
  const where = `${log.name}@${batch.baseOffset}`
  if (batch.marker !== null) return `committed: ${markerText(batch, batch.marker.isCommit, where)}`
  if (batch.isTransactional) return `committed: data of ${identityText(batch)} in ${where}`
  const records = batch.records.map(
    one => `${readTransactionalId(one)} ${recordText(readState(one))}`,
  )
  return `committed: ${records.join(', ')} in ${where}`
}

const producerKey = (log: CommittedLog, { producerId }: Identity): string =>
  `${log.topicId}/${log.partition}/${producerId}`
