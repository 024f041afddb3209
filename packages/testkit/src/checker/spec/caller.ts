/** Sends input as a real caller would, and tracks which output the application then owes. */
import { Buffer } from 'node:buffer'
import type { ScenarioFixtures } from '../sweep/under-faults.ts'
import { encodeRecord, type NewRecord } from '../../cluster/records/record.ts'
import { keyAsText } from '../../cluster/records/fingerprint.ts'
import { outputForm } from '../assertions/guarantees.ts'
import { fieldAt, pathsOf } from './derive-items.ts'
import { callApplication } from './input-call.ts'
import { backOff, HelperError, type ScenarioContext } from './scenario-context.ts'
import type { CallInput, Expectation, Input } from './spec-types.ts'

interface Delivery {
  readonly isAcknowledged: boolean
  /** The copies that the output may have, in addition to an acknowledged one. */
  readonly uncertainCopies: number
}

interface CallerOptions {
  readonly mayGiveUp: boolean
  readonly beforeRetry?: (hasResponded: boolean) => Promise<void>
}

/** About four seconds of retries, if every call fails at once. */
const attemptsMax = 10
const produced: Delivery = { isAcknowledged: true, uncertainCopies: 0 }

/**
 * Returns the keys that a copy of the `retried` records cannot affect. Only a field that names an
 * expected key in every record shows that. A key that no record names may be a grand total.
 */
function keysOfOthers(
  { records }: Input,
  retried: readonly NewRecord[],
  keys: ReadonlySet<string>,
): Set<string> {
  const paths = pathsOf(records[0]).filter(path =>
    records.every(record => keys.has(keyAsText(fieldAt(record, path)))),
  )
  const named = records.flatMap(record => paths.map(path => keyAsText(fieldAt(record, path))))
  const affected = new Set(
    retried.flatMap(record => pathsOf(record).map(path => keyAsText(fieldAt(record, path)))),
  )
  return new Set(named.filter(key => !affected.has(key)))
}

export class Caller {
  readonly #context: ScenarioContext
  readonly #mayGiveUp: boolean
  readonly #beforeRetry: CallerOptions['beforeRetry']
  readonly #deliveries = new Map<NewRecord, Delivery>()
  /** Never giving up twice in a row exposes a service that does not recover. */
  #hasJustGivenUp = false
  #isPreviousAcknowledged = false

  constructor(context: ScenarioContext, { mayGiveUp, beforeRetry }: CallerOptions) {
    this.#beforeRetry = beforeRetry
    this.#context = context
    this.#mayGiveUp = mayGiveUp
  }

  /** `stage` decides when each record is sent. */
  async send(
    input: CallInput,
    stage: ScenarioFixtures['send'],
    afterCall?: (record: NewRecord) => Promise<void>,
  ): Promise<void> {
    const { records } = input
    this.#isPreviousAcknowledged = false
    const failures: unknown[] = []
    await stage([...records.entries()], async ([at, record]) => {
      if (failures.length > 0) return
      const name = `record ${at + 1} of ${records.length}`
      // One of the last two records must be acknowledged, to show that the service has recovered.
      const mayGiveUp = this.#mayGiveUp && (this.#isPreviousAcknowledged || at < records.length - 1)
      try {
        const delivery = await this.#deliver(input, record, name, mayGiveUp)
        this.#isPreviousAcknowledged = delivery.isAcknowledged
        this.#deliveries.set(record, delivery)
        await afterCall?.(record)
      } catch (error) {
        // This failure is final, but `stage` would retry it.
        failures.push(error)
      }
    })
    if (failures.length > 0) throw failures[0]
  }

  /** After a disruption, the previous acknowledgement no longer shows that the service works. */
  requireRecovery(): void {
    this.#isPreviousAcknowledged = false
  }

  isAcknowledged(record: NewRecord): boolean {
    return this.#deliveries.get(record)?.isAcknowledged === true
  }

  /** Makes the output of a record that has been sent optional. */
  allowLoss(record: NewRecord): void {
    const { isAcknowledged, uncertainCopies } = this.#deliveries.get(record) ?? produced
    this.#deliveries.set(record, {
      isAcknowledged: false,
      uncertainCopies: uncertainCopies + Number(isAcknowledged),
    })
  }

  /** Permits one more copy of the output of a record that has been sent. */
  allowCopy(record: NewRecord): void {
    const { isAcknowledged, uncertainCopies } = this.#deliveries.get(record) ?? produced
    this.#deliveries.set(record, { isAcknowledged, uncertainCopies: uncertainCopies + 1 })
  }

  /** Returns the arguments of an assertion. */
  owed(
    expectation: Expectation,
    inputs: readonly Input[] = [],
  ): { expected: unknown[]; uncertain: unknown[] } {
    const isCertain = this.#certainValues(expectation, inputs)
    // Any other item that the spec lists could come from any call.
    const uncertainCopies = [...this.#deliveries.values()].reduce(
      (most, each) => Math.max(most, each.uncertainCopies),
      0,
    )
    const expected: unknown[] = []
    const uncertain: unknown[] = []
    for (const { item, source } of expectation.items) {
      const delivery =
        source === null
          ? { ...produced, uncertainCopies: isCertain(item) ? 0 : uncertainCopies }
          : (this.#deliveries.get(source) ?? produced)
      if (delivery.isAcknowledged) expected.push(item)
      for (let copy = 0; copy < delivery.uncertainCopies; copy++) uncertain.push(item)
    }
    return { expected, uncertain }
  }

  /** Selects the final values that no call with an unknown result can have changed. */
  #certainValues(
    { items, guarantees: [check] }: Expectation,
    inputs: readonly Input[],
  ): (item: unknown) => boolean {
    if (check?.kind !== 'finalValues' || check.options[outputForm] === 'changelog')
      return () => false
    const keyOf = (item: unknown): string => keyAsText(fieldAt(item, check.options.key ?? 'key'))
    const keys = new Set(items.map(({ item }) => keyOf(item)))
    const unaffected = inputs.flatMap(input => {
      const retried = input.records.filter(each => this.#deliveries.get(each)?.uncertainCopies)
      return retried.length > 0 ? [keysOfOthers(input, retried, keys)] : []
    })
    return item => unaffected.length > 0 && unaffected.every(each => each.has(keyOf(item)))
  }

  async #deliver(
    input: CallInput,
    record: NewRecord,
    name: string,
    mayGiveUp: boolean,
  ): Promise<Delivery> {
    const context = this.#context
    const body = encodeRecord(record).value ?? Buffer.alloc(0)
    context.onStep(`sending ${name}`)
    let delivered = 0
    for (let retry = 0; ; retry++) {
      const { result, description, hasTimedOut } = await callApplication(
        input.target,
        body,
        context,
      )
      context.signal.throwIfAborted()
      if (result !== 'undelivered') delivered++
      const isAcknowledged = result === 'acknowledged'
      const isRejected = result === 'rejected'
      const isExhausted = delivered >= attemptsMax && !this.#hasJustGivenUp
      if (isAcknowledged || (mayGiveUp && (isRejected || isExhausted))) {
        this.#hasJustGivenUp = !isAcknowledged
        const copies = input.isIdempotent ? 1 : delivered
        return { isAcknowledged, uncertainCopies: copies - Number(isAcknowledged) }
      }
      context.onStep(`retrying ${name}: ${description}`)
      if ((isRejected && !this.#mayGiveUp) || !(await backOff(context, retry)))
        throw new HelperError(
          `The application did not acknowledge input ${name}. Attempt ${retry + 1}: ${description}`,
        )
      await this.#beforeRetry?.(result !== 'undelivered' && !hasTimedOut)
    }
  }
}
