import { decodeBatch } from '@trimaran/protocol'
import { ShareCoordinator, type ShareStateOperation } from '../../src/index.ts'
import { shareStateCodec } from '../../src/share-state/records.ts'
import { SimLog, type World } from '../world.ts'

/** Batches as `[firstOffset, lastOffset, deliveryState, deliveryCount]`. */
export const batches = (...rows: readonly number[][]) =>
  rows.map(([firstOffset, lastOffset, deliveryState, deliveryCount]) => ({
    firstOffset,
    lastOffset,
    deliveryState,
    deliveryCount,
  }))

/** A share coordinator with its own log, alongside a world's groups and topics. */
export class StateWorld {
  readonly log: SimLog
  readonly coordinator: ShareCoordinator
  readonly phrases: string[] = []
  logStartOffset = 0
  partitionCount = () => 1

  constructor(world: World, config = {}) {
    this.log = new SimLog(world.clock)
    const log = this.log.of(0)
    this.coordinator = new ShareCoordinator({
      clock: world.clock,
      logEvent: (_level, phrase) => void this.phrases.push(phrase),
      config: {
        updatesPerSnapshot: 500,
        pruneIntervalMs: 300_000,
        writeTimeoutMs: 5000,
        loadBufferBytes: 1 << 20,
        ...config,
      },
      log: {
        ...log,
        bounds: (partition, epoch) => {
          const bounds = log.bounds(partition, epoch)
          return bounds && { ...bounds, logStartOffset: this.logStartOffset }
        },
        deleteBefore: async (_partition, _epoch, offset) => void (this.logStartOffset = offset),
      },
      metadata: {
        statePartitionCount: () => this.partitionCount(),
        partitionCountOf: topicId => world.topics.view.byId(topicId)?.partitionCount ?? 0,
        coordinatorEpochOf: () => world.log.epoch,
      },
    })
    this.reload()
  }

  reload(): void {
    this.coordinator.elected(0, this.log.lead(0))
  }

  serve(operation: Partial<ShareStateOperation>) {
    const defaults = {
      groupId: 'g',
      partition: 0,
      leaderEpoch: 1,
      stateEpoch: 2,
      startOffset: -1,
      batches: [],
    }
    return this.coordinator.serve({ ...defaults, ...operation })
  }

  records() {
    return this.log.batches.flatMap(({ bytes }) =>
      decodeBatch(bytes, 0).records.map(({ key, value }) => shareStateCodec.decode(key, value)),
    )
  }
}
