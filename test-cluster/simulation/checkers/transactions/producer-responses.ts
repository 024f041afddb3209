import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { CommittedLog } from '../committed-log.ts'
import type { StoredBatch } from '../stored-batch.ts'
import { violated } from '../violation.ts'
import type { CoordinatorLogs, Transaction } from './coordinator-logs.ts'
import { clientEpochMax, type Identity, identityText, isSameIdentity } from './records.ts'

/** One transaction from the client's point of view. */
export interface Intent {
  readonly identity: Identity
  /** The version of the transaction protocol that the client speaks (KIP-890). */
  readonly version: 1 | 2
  /** True once the client has requested a commit. */
  isCommit: boolean
}

export const isFence = (errorCode: number): boolean =>
  errorCode === errorCodes.PRODUCER_FENCED ||
  errorCode === errorCodes.INVALID_PRODUCER_EPOCH ||
  errorCode === errorCodes.INVALID_PRODUCER_ID_MAPPING

/** Checks the requests and responses of transactional producers against the committed logs. */
export class ProducerResponseChecker {
  readonly #coordinators: CoordinatorLogs
  readonly #intentOfValue = new Map<number, Intent>()
  readonly #intents = new Map<Transaction, Intent>()
  readonly #transactions = new Map<Intent, Transaction>()
  /** The client instance that was given each identity. */
  readonly #holders = new Map<string, string>()
  /** Per transactional ID: InitProducerId requests from new instances whose outcome is unknown. */
  readonly #newcomers = new Map<string, number>()
  /** Producer and partition name pairs. In version 1, sequences continue in a recreated topic. */
  readonly #writers = new Set<string>()

  constructor(coordinators: CoordinatorLogs) {
    this.#coordinators = coordinators
  }

  sending(intent: Intent, values: readonly number[]): void {
    for (const value of values) this.#intentOfValue.set(value, intent)
  }

  /** T5: client transactions correspond one-to-one to transactions in the logs. */
  stored(log: CommittedLog, batch: StoredBatch, transaction: Transaction): void {
    const intent = this.#intentOfValue.get(batch.values?.[0] ?? 0)
    if (intent === undefined) return
    const where = `${log.name}@${batch.baseOffset}`
    const matchesIntent =
      (this.#intents.get(transaction) ?? intent) === intent &&
      (this.#transactions.get(intent) ?? transaction) === transaction
    if (!matchesIntent)
      violated('T5', `${where} is in ${transaction.name} but was sent in a different transaction`)
    this.#intents.set(transaction, intent)
    this.#transactions.set(intent, transaction)
    const writer = `${identityText(batch)} in ${log.name}`
    const isFirstOfAll = batch.baseOffset === 0 && !this.#writers.has(writer)
    this.#writers.add(writer)
    const mustBegin = intent.version === 2 ? log.spans.of(batch)?.data[0] === batch : isFirstOfAll
    if (mustBegin && batch.baseSequence !== 0) {
      violated(
        'I1',
        `${where}: producer ${identityText(batch)} begins with sequence ${batch.baseSequence}`,
      )
    }
    this.decided(transaction)
  }

  /** T1: a transaction commits only at its client's request. */
  decided(transaction: Transaction): void {
    if (
      transaction.decision?.isCommit === true &&
      this.#intents.get(transaction)?.isCommit === false
    ) {
      violated('T1', `${transaction.name} was committed without a request from its client`)
    }
  }

  /** T1: a successful EndTxn is in the log. T12: an EndTxn that matches the log is not rejected. */
  ended(transactionalId: string, intent: Intent, errorCode: number): void {
    const { identity, isCommit } = intent
    const what = `the ${isCommit ? 'commit' : 'abort'} of ${transactionalId} ${identityText(identity)}`
    if (errorCode === errorCodes.NONE) {
      const transaction = this.#transactions.get(intent)
      if (transaction === undefined || transaction.decision?.isCommit === isCommit) return
      violated('T1', `${what} succeeded, but ${transaction.name} has no matching record`)
    }
    const newest = this.#coordinators.ids.get(transactionalId)?.newest
    // An abort in the log may come from a successor that fenced the client. A commit cannot.
    const isRepeat =
      isCommit && newest?.decision?.isCommit === true && isSameIdentity(newest.identity, identity)
    // These clients never switch between commit and abort, so fencing is the only valid error.
    if (isRepeat || !isFence(errorCode))
      violated('T12', `${what} failed with ${errorInfo(errorCode).name}`)
  }

  /** I5: a producer is fenced only after a committed record has replaced its identity. */
  fenced(identity: Identity, api: string, errorCode: number): void {
    if (this.#coordinators.isRetired(identity)) return
    violated(
      'I5',
      `${api} of ${identityText(identity)}, the newest identity, gets ${errorInfo(errorCode).name}`,
    )
  }

  /**
   * Tracks InitProducerId requests from new instances: 1 when sent, -1 when the outcome is known.
   */
  trackNewInstance(transactionalId: string, change: 1 | -1): void {
    this.#newcomers.set(transactionalId, (this.#newcomers.get(transactionalId) ?? 0) + change)
  }

  /** I5: a producer that repeats InitProducerId is not fenced by its own first attempt. */
  initRejected(transactionalId: string, former: Identity, instance: string): void {
    const id = this.#coordinators.ids.get(transactionalId)
    if (!id?.replaced || !id.records.last || !isSameIdentity(id.replaced, former)) return
    const holder = this.#holders.get(identityText(id.records.last)) ?? instance
    if (holder !== instance || this.#newcomers.get(transactionalId) !== 0) return
    violated('I5', `${instance} repeats InitProducerId as ${identityText(former)} and is fenced`)
  }

  /** V5: an identity is given to one client instance. */
  given(identity: Identity, instance: string): void {
    const text = identityText(identity)
    const holder = this.#holders.get(text) ?? instance
    if (holder !== instance) violated('V5', `${text} is given to ${holder} and to ${instance}`)
    this.#holders.set(text, instance)
    const { producerEpoch } = identity
    if (producerEpoch < 0 || producerEpoch > clientEpochMax)
      violated('T8', `${instance} is given ${text}`)
  }
}
