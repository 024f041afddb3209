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
  readonly local: DiskCapacity
  readonly #brokerId: BrokerId
  readonly #storageErrors: StorageErrors
  readonly #followers = new Map<BrokerId, DiskState>()

  constructor(brokerId: BrokerId, local: DiskCapacity, storageErrors: StorageErrors) {
    this.#storageErrors = storageErrors
    this.#brokerId = brokerId
    this.local = local
  }

  get isAnyFull(): boolean {
    return this.local.state !== 'hasRoom' || this.#followers.size > 0
  }

  setFollowerState(follower: BrokerId, state: DiskState): void {
    if (state === 'hasRoom') this.#followers.delete(follower)
    else this.#followers.set(follower, state)
  }

  /** `usesReserve` is true for coordinator writes, which may use the reserved space. */
  isFull(brokerId: BrokerId, usesReserve: boolean): boolean {
    const state = brokerId === this.#brokerId ? this.local.state : this.#followers.get(brokerId)
    return state === 'exhausted' || (state === 'full' && !usesReserve)
  }

  /** Returns null if the leader may append the batch. */
  checkAppend(partition: Partition, { batch, header }: AppendPartition): DiskFullError | null {
    const isTooLarge = batch.length > this.local.spareBytes('replication')
    if (!isTooLarge && !this.isAnyFull) return null
    const usesReserve = header.isControl || internalTopics.has(partition.topicName)
    const full = [this.#brokerId, ...partition.isr].find(
      id => this.isFull(id, usesReserve) || (id === this.#brokerId && isTooLarge && !usesReserve),
    )
    if (full === undefined) return null
    return {
      brokerId: full,
      // A coordinator treats KAFKA_STORAGE_ERROR as a loss of leadership.
      errorCode: usesReserve
        ? errorCodes.NOT_ENOUGH_REPLICAS
        : this.#storageErrors.codeForFullDisk(),
      errorMessage:
        full === this.#brokerId
          ? this.local.refusal
          : `The disk of node ${full}, a replica, is full.`,
    }
  }

  /** True if this broker may append what its leader has sent. */
  mayReplicate(partition: Partition, records: Uint8Array): boolean {
    const { state } = this.local
    if (state === 'exhausted') return false
    if (internalTopics.has(partition.topicName)) return true
    const fits = records.length <= this.local.spareBytes('replication')
    if (state === 'hasRoom' && fits) return true
    const { image, effectiveMinIsr } = partition
    const isNeeded = isInIsrOrElr(image, this.#brokerId) || image.isr.length < effectiveMinIsr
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
