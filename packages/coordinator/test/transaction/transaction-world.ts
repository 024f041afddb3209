import { must } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import {
  decodeBatch,
  errorCodes,
  type MarkerResult,
  type TransactionMarker,
} from '@trimaran/protocol'
import {
  type AddPartitionsRequest,
  type EndTransactionRequest,
  type InitProducerIdRequest,
  type ListTransactionsRequest,
  type MarkerSender,
  type NextProducerId,
  type ProducerIdAndEpoch,
  type TransactionConfig,
  TransactionCoordinator,
} from '../../src/index.ts'
import { transactionCodec, type TransactionRecord } from '../../src/transaction/records.ts'
import { SimLog } from '../world.ts'

export const testConfig: TransactionConfig = {
  statePartitionCount: () => 1,
  transactionVersion: 2,
  firstEpoch: 0,
  maxTimeoutMs: 900_000,
  timeoutCheckIntervalMs: 10_000,
  idExpirationMs: 7 * 24 * 3_600_000,
  expirationCheckIntervalMs: 3_600_000,
  loadBufferBytes: 1 << 20,
}

export const identity = (producerId: number, producerEpoch: number) => ({
  producerId,
  producerEpoch,
})

export const granted = (producerId: number, producerEpoch: number) => ({
  errorCode: errorCodes.NONE,
  producerId,
  producerEpoch,
})

export const initializing = (
  change: Partial<InitProducerIdRequest> = {},
): InitProducerIdRequest => ({
  transactionalId: 't',
  transactionTimeoutMs: 60_000,
  ...identity(-1, -1),
  ...change,
})

export const adding = (
  producer: ProducerIdAndEpoch,
  partitions: readonly number[] = [0],
  change: Partial<AddPartitionsRequest> = {},
): AddPartitionsRequest => ({
  transactionalId: 't',
  ...producer,
  partitions: partitions.map(partition => ({ topic: 'orders', partition })),
  verifyOnly: false,
  transactionVersion: 2,
  ...change,
})

export const ending = (
  producer: ProducerIdAndEpoch,
  change: Partial<EndTransactionRequest> = {},
): EndTransactionRequest => ({
  transactionalId: 't',
  ...producer,
  isCommit: true,
  transactionVersion: 2,
  ...change,
})

class SettableClock extends SimClock {
  wallShiftMs = 0

  override wallMs(): number {
    return super.wallMs() + this.wallShiftMs
  }
}

export interface SentMarker extends TransactionMarker {
  readonly partition: number
  isCancelled: boolean
  respond(result?: MarkerResult): void
}

/** Two coordinators share one partition. Producer ids begin at 100. */
export class TransactionWorld {
  readonly clock = new SettableClock()
  readonly log = new SimLog(this.clock)
  readonly emitted = []
  readonly phrases: string[] = []
  readonly markers: SentMarker[] = []
  onMarker = (marker: SentMarker): void => void this.clock.after(0, () => marker.respond())
  hasProducerIds = true
  /** Requests go to this coordinator. */
  coordinator: TransactionCoordinator
  readonly #coordinators: TransactionCoordinator[]
  #nextProducerId = 100

  constructor(config: Partial<TransactionConfig> = {}) {
    this.#coordinators = [0, 1].map(
      node =>
        new TransactionCoordinator({
          clock: this.clock,
          config: { ...testConfig, ...config },
          log: this.log.of(node),
          logEvent: (_level, phrase) => void this.phrases.push(phrase),
          emit: event => `0.0.${this.emitted.push(event)}`,
          producerIds: { next: async () => this.#takeProducerId() },
          markers: { send: this.#send },
        }),
    )
    this.coordinator = must(this.#coordinators[0], 'a coordinator')
  }

  #takeProducerId(): NextProducerId {
    return this.hasProducerIds
      ? { kind: 'assigned', producerId: this.#nextProducerId++ }
      : { kind: 'unavailable', errorCode: errorCodes.COORDINATOR_LOAD_IN_PROGRESS }
  }

  readonly #send: MarkerSender['send'] = (marker, partitions, settled) => {
    const sent = partitions.map((each): SentMarker => ({
      ...marker,
      partition: each.partition,
      isCancelled: false,
      respond(result = { errorCode: errorCodes.NONE }) {
        if (!this.isCancelled) settled(each, result)
      },
    }))
    this.markers.push(...sent)
    for (const each of sent) this.onMarker(each)
    return () => {
      for (const each of sent) each.isCancelled = true
    }
  }

  /** From now on the test acknowledges each marker itself. */
  holdMarkers(): void {
    this.onMarker = () => {}
  }

  marker(at: number): SentMarker {
    return must(this.markers.at(at), `marker ${at}`)
  }

  async elect(node: number, options: { readonly keepTo?: number } = {}): Promise<this> {
    const epoch = this.log.lead(node, options)
    this.#coordinators[1 - node]?.resigned(0)
    this.coordinator = must(this.#coordinators[node], 'a coordinator')
    this.coordinator.elected(0, epoch)
    await this.clock.run(0)
    return this
  }

  get state(): string {
    return this.coordinator.describe('t').transactionState
  }

  batches(): TransactionRecord[][] {
    return this.log.batches.map(({ bytes }) =>
      decodeBatch(bytes, 0).records.flatMap(
        ({ key, value }) => transactionCodec.decode(must(key, 'a key'), value) ?? [],
      ),
    )
  }

  /** The states in the log. Those of one batch are joined with `+`. */
  written(): string[] {
    return this.batches().map(records =>
      records.map(({ value }) => value?.state ?? 'deleted').join('+'),
    )
  }

  /** Advances the clock by exactly `afterMs`, and fails if the promise has not resolved by then. */
  async wait<T>(promise: Promise<T>, afterMs = 0): Promise<T> {
    await this.clock.run(afterMs)
    return must(await Promise.race([promise, Promise.resolve(undefined)]), 'a response in time')
  }

  init(...request: Parameters<typeof initializing>) {
    return this.wait(this.coordinator.initProducerId(initializing(...request)))
  }

  add(...request: Parameters<typeof adding>) {
    return this.wait(this.coordinator.addPartitions(adding(...request)))
  }

  end(...request: Parameters<typeof ending>) {
    return this.wait(this.coordinator.endTransaction(ending(...request)))
  }

  sendList(change: Partial<ListTransactionsRequest> = {}) {
    return this.coordinator.list({
      stateFilters: [],
      producerIdFilters: [],
      durationFilter: -1,
      transactionalIdPattern: null,
      ...change,
    })
  }
}

/** The id `t` has an ongoing transaction over the partitions 0 and 1. */
export async function ongoing(config: Partial<TransactionConfig> = {}) {
  const world = await new TransactionWorld(config).elect(0)
  const producer = await world.init()
  await world.add(producer, [0, 1])
  return { world, producer }
}
