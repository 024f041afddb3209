import type { BrokerId, DiskCapacity, DiskState } from '@trimaran/common'
import { errorCodes, readBatchHeader } from '@trimaran/protocol'
import { internalTopics } from '../topics.ts'
import { isInIsrOrElr } from './isr.ts'
import type { Partition } from './partition.ts'
import type { StorageErrors } from './storage-errors.ts'
import type { AppendPartition } from './types.ts'

interface DiskFullError {
  /** The broker whose disk is full. */
  readonly brokerId: BrokerId
  readonly errorCode: number
  readonly errorMessage: string
}

/**
 * Tracks which brokers have a full disk. Followers report their disk state in every fetch.
 *
 * A leader rejects records that an ISR member has no space for. Everything it accepts can therefore
 * be committed and read, even if all disks fill at the same time. A full replica leaves the ISR
 * only if enough others remain to continue without it.
 */
export class FullDisks {
  readonly own: DiskCapacity
  readonly #me: BrokerId
  readonly #storageErrors: StorageErrors
  readonly #followers = new Map<BrokerId, DiskState>()

  constructor(me: BrokerId, own: DiskCapacity, storageErrors: StorageErrors) {
    this.#storageErrors = storageErrors
    this.#me = me
    this.own = own
  }

  get isAnyFull(): boolean {
    return this.own.state !== 'hasRoom' || this.#followers.size > 0
  }

  setFollowerState(follower: BrokerId, state: DiskState): void {
    if (state === 'hasRoom') this.#followers.delete(follower)
    else this.#followers.set(follower, state)
  }

  /** `usesReserve` is true for coordinator writes, which may use the reserved space. */
  lacksSpace(brokerId: BrokerId, usesReserve: boolean): boolean {
    const state = brokerId === this.#me ? this.own.state : this.#followers.get(brokerId)
    return state === 'exhausted' || (state === 'full' && !usesReserve)
  }

  /** Returns null if the leader may append the batch. */
  rejectionOf(partition: Partition, { batch, header }: AppendPartition): DiskFullError | null {
    const isTooLarge = batch.length > this.own.spareBytes('replication')
    if (!isTooLarge && !this.isAnyFull) return null
    const usesReserve = header.isControl || internalTopics.has(partition.topicName)
    const full = [this.#me, ...partition.isr].find(
      id => this.lacksSpace(id, usesReserve) || (id === this.#me && isTooLarge && !usesReserve),
    )
    if (full === undefined) return null
    return {
      brokerId: full,
      // A coordinator treats KAFKA_STORAGE_ERROR as a loss of leadership.
      errorCode: usesReserve ? errorCodes.NOT_ENOUGH_REPLICAS : this.#storageErrors.ofFullDisk(),
      errorMessage:
        full === this.#me ? this.own.refusal : `The disk of node ${full}, a replica, is full.`,
    }
  }

  /** True if this broker may append what its leader has sent. */
  mayReplicate(partition: Partition, records: Uint8Array): boolean {
    const { state } = this.own
    if (state === 'exhausted') return false
    if (internalTopics.has(partition.topicName)) return true
    const fits = records.length <= this.own.spareBytes('replication')
    if (state === 'hasRoom' && fits) return true
    const { image, effectiveMinIsr } = partition
    const isNeeded = isInIsrOrElr(image, this.#me) || image.isr.length < effectiveMinIsr
    return isNeeded && (fits || isMarker(records))
  }
}

/** A marker is about 80 bytes, and a follower may receive many in one response. */
const markersBytesMax = 64 * 1024
const batchHeaderBytes = 61

const isMarker = (records: Uint8Array): boolean =>
  records.length >= batchHeaderBytes &&
  records.length <= markersBytesMax &&
  readBatchHeader(records, 0).isControl
