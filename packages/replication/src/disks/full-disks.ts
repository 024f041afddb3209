import type { BrokerId, DiskCapacity, DiskState } from '@trimaran/common'
import { internalTopics } from '@trimaran/metadata'
import { errorCodes, readBatchHeader } from '@trimaran/protocol'
import type { ReplicaFetchRequest } from '../channels.ts'
import { isInIsrOrElr } from '../isr.ts'
import type { Partition } from '../partition.ts'
import type { StorageErrors } from './storage-errors.ts'
import type { MirrorAppend } from '../types.ts'

interface DiskFullError {
  /** The broker whose disk is full. */
  readonly brokerId: BrokerId
  readonly errorCode: number
  readonly errorMessage: string
}

type FollowerDisks = Pick<ReplicaFetchRequest, 'diskState' | 'fullLogDirs'>

/** This broker's log directories. `logs` is null while a directory is offline. */
type LocalDirectories = readonly { readonly logs: { readonly diskCapacity: DiskCapacity } | null }[]

const noLogDirs: FollowerDisks['fullLogDirs'] = []

/**
 * Tracks which replicas are on a full disk. Followers report their disks in every fetch.
 *
 * A leader rejects records that an ISR member has no space for. Everything it accepts can therefore
 * be committed and read, even if all disks fill at the same time. A full replica leaves the ISR
 * only if enough others remain to continue without it.
 */
export class FullDisks {
  readonly #local: LocalDirectories
  readonly #brokerId: BrokerId
  readonly #storageErrors: StorageErrors
  readonly #followers = new Map<BrokerId, FollowerDisks>()

  constructor(brokerId: BrokerId, local: LocalDirectories, storageErrors: StorageErrors) {
    this.#storageErrors = storageErrors
    this.#brokerId = brokerId
    this.#local = local
  }

  get isAnyFull(): boolean {
    return this.isAnyLocalFull || this.#followers.size > 0
  }

  get isAnyLocalFull(): boolean {
    for (const { logs } of this.#local)
      if (logs && logs.diskCapacity.state !== 'hasRoom') return true
    return false
  }

  get isAnyLocalLow(): boolean {
    return this.#local.some(({ logs }) => logs?.diskCapacity.isLow)
  }

  /** The state of the directory with the most free space. */
  get localState(): DiskState {
    let state: DiskState = 'exhausted'
    for (const { logs } of this.#local) {
      if (logs?.diskCapacity.state === 'hasRoom') return 'hasRoom'
      if (logs?.diskCapacity.state === 'full') state = 'full'
    }
    return state
  }

  get fullLogDirs(): FollowerDisks['fullLogDirs'] {
    if (!this.isAnyLocalFull) return noLogDirs
    const { localState } = this
    return this.#local.flatMap(({ logs }, index) =>
      logs === null || logs.diskCapacity.state === localState
        ? []
        : { index, state: logs.diskCapacity.state },
    )
  }

  onLocalChange(listener: () => void): void {
    for (const { logs } of this.#local) logs?.diskCapacity.onStateChange?.(listener)
  }

  onFetch({ replicaId, diskState, fullLogDirs = noLogDirs }: ReplicaFetchRequest): void {
    if (diskState === 'hasRoom' && fullLogDirs.length === 0) this.#followers.delete(replicaId)
    else this.#followers.set(replicaId, { diskState, fullLogDirs })
  }

  #stateOf(brokerId: BrokerId, { log, followerPositions }: Partition): DiskState {
    if (brokerId === this.#brokerId) return log.diskCapacity.state
    const disks = this.#followers.get(brokerId)
    if (disks === undefined) return 'hasRoom'
    const position = followerPositions.findLast(({ session }) => session.replicaId === brokerId)
    const logDir = disks.fullLogDirs.find(({ index }) => index === position?.logDirIndex)
    return logDir?.state ?? disks.diskState
  }

  /**
   * True if the replica's disk has no space for new records. `usesReserve` is true for coordinator
   * writes, which may use the reserved space of a 'full' disk until it is 'exhausted'.
   */
  isFull(
    brokerId: BrokerId,
    partition: Partition,
    usesReserve = internalTopics.has(partition.topicName),
  ): boolean {
    const state = this.#stateOf(brokerId, partition)
    return state === 'exhausted' || (state === 'full' && !usesReserve)
  }

  /** Returns null if the leader may append the batch. */
  checkAppend(
    partition: Partition,
    { batch, header }: Pick<MirrorAppend, 'batch' | 'header'>,
  ): DiskFullError | null {
    const isTooLarge = batch.length > partition.log.diskCapacity.availableBytesFor('replication')
    if (!isTooLarge && !this.isAnyFull) return null
    const usesReserve = header.isControl || internalTopics.has(partition.topicName)
    return this.#findFullDisk(partition, usesReserve, isTooLarge)
  }

  #findFullDisk(
    partition: Partition,
    usesReserve: boolean,
    isTooLarge: boolean,
  ): DiskFullError | null {
    const fullBrokerId = [this.#brokerId, ...partition.isr].find(
      id =>
        this.isFull(id, partition, usesReserve) ||
        (id === this.#brokerId && isTooLarge && !usesReserve),
    )
    if (fullBrokerId === undefined) return null
    return {
      brokerId: fullBrokerId,
      // Coordinators get another error, because they treat KAFKA_STORAGE_ERROR as a loss of
      // leadership.
      errorCode: usesReserve
        ? errorCodes.NOT_ENOUGH_REPLICAS
        : this.#storageErrors.codeForFullDisk(),
      errorMessage:
        fullBrokerId === this.#brokerId
          ? partition.log.diskCapacity.rejectionMessage
          : `The disk of node ${fullBrokerId}, a replica, is full.`,
    }
  }

  /** True if this broker may append what its leader has sent. */
  mayReplicate(partition: Partition, records: Uint8Array): boolean {
    const { state } = partition.log.diskCapacity
    if (state === 'exhausted') return false
    if (internalTopics.has(partition.topicName)) return true
    const fits = records.length <= partition.log.diskCapacity.availableBytesFor('replication')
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
