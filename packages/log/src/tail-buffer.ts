import { isOwned, markShared, releaseBuffer, retainBuffer } from '@trimaran/common'

const MiB = 1024 * 1024
/** Without lagging readers, the buffer has this much for each active log, up to a maximum. */
const bytesPerLog = MiB
const baseBytesMax = 8 * MiB
/** A miss enlarges the buffer if the reader lags by at most this much beyond its capacity. */
const nearMissBytesMax = 15 * MiB
/** The buffer shrinks to what its readers needed during this time. */
const shrinkIntervalMs = 10_000
const sharedBlockBytesMax = 256 * 1024
/** Counted for each batch in addition to its bytes, which bounds the indexes of tiny batches. */
const batchOverheadBytes = 128
/** A batch is cached by reference only if it fills this fraction of the buffer that it retains. */
const referencedFractionMin = 7 / 8

/** Written bytes never change, so readers can be given views. */
interface Block {
  readonly id: number
  readonly bytes: Uint8Array
  usedBytes: number
  /** The size of `bytes`, plus the overhead of its batches. */
  costBytes: number
  /** The address after its last batch. */
  endAddress: number
}

/** One log's list of its batches in the buffer. */
export interface TailIndex {
  /** Drops the entries that are out of reach, and returns whether any remain. */
  trim(): boolean
}

/**
 * Holds the most recent batches of all logs in a data directory, and evicts the oldest first. Small
 * batches are copied into shared blocks, so that their requests can be freed. A large batch has its
 * own block, which is its request buffer if it fills that.
 *
 * A batch's address is the total size of the batches before it. Eviction only raises
 * `startAddress`, so it does not visit the logs.
 */
export class TailBuffer {
  /** The batches below this address are evicted. */
  startAddress = 0
  endAddress = 0
  readonly #bytesMax: number
  readonly #sharedBlockBytes: number
  readonly #schedule: (delayMs: number, work: () => void) => void
  readonly #blocksById = new Map<number, Block>()
  /** The blocks that take no more batches, oldest first. */
  readonly #sealed: Block[] = []
  #open: Block | null = null
  #nextBlockId = 0
  #sizeBytes = 0
  /** The capacity for lagging readers; 0 if there are none. */
  #expandedBytes = 0
  /** The capacity that readers have needed since the buffer last tried to shrink. */
  #neededBytes = 0
  #indexes: TailIndex[] = []
  #trimmedAtAddress = 0

  constructor(bytesMax: number, schedule: (delayMs: number, work: () => void) => void) {
    this.#bytesMax = bytesMax
    this.#sharedBlockBytes = Math.min(sharedBlockBytesMax, Math.floor(bytesMax / 8))
    this.#schedule = schedule
  }

  /** Includes unused space in the blocks. */
  get sizeBytes(): number {
    return this.#sizeBytes
  }

  get #capacityBytes(): number {
    const baseBytes = Math.min(Math.max(1, this.#indexes.length) * bytesPerLog, baseBytesMax)
    return Math.min(Math.max(baseBytes, this.#expandedBytes), this.#bytesMax)
  }

  /** A reader below this address lags too far to be served from the buffer. */
  get reachAddress(): number {
    const reachBytes = Math.min(this.#capacityBytes + nearMissBytesMax, this.#bytesMax)
    return Math.min(this.startAddress, this.endAddress - reachBytes)
  }

  /** Stores a batch at `endAddress`. It ends at `usedBytes` of the returned block. */
  append(batch: Uint8Array): Readonly<Block> {
    const isLarge = batch.length > this.#sharedBlockBytes / 2
    const block = isLarge ? this.#storeLarge(batch) : this.#storeSmall(batch)
    block.endAddress = this.endAddress += batch.length + batchOverheadBytes
    block.costBytes += batchOverheadBytes
    this.#sizeBytes += batchOverheadBytes
    // A batch above the capacity is still cached, because its followers are about to fetch it.
    if (isLarge) this.#require(block.costBytes, block.costBytes > this.#capacityBytes / 2)
    if (this.#sizeBytes > this.#capacityBytes) this.#evict()
    return block
  }

  bytesOf(blockId: number): Uint8Array {
    return (this.#blocksById.get(blockId) as Block).bytes
  }

  /** A near miss enlarges the buffer for readers with this lag, and a hit keeps it that large. */
  onLookup(address: number): void {
    if (address >= this.reachAddress)
      this.#require(this.endAddress - address, address < this.startAddress)
  }

  /** Trims the index periodically, until it is empty. */
  register(index: TailIndex): void {
    this.#indexes.push(index)
  }

  #require(lagBytes: number, mayGrow: boolean): void {
    const neededBytes = Math.min(2 * lagBytes, this.#bytesMax)
    this.#neededBytes = Math.max(this.#neededBytes, neededBytes)
    if (!mayGrow || neededBytes <= this.#capacityBytes) return
    if (this.#expandedBytes === 0) this.#scheduleShrink()
    this.#expandedBytes = neededBytes
  }

  #scheduleShrink(): void {
    this.#schedule(shrinkIntervalMs, () => {
      this.#expandedBytes = Math.min(this.#expandedBytes, this.#neededBytes)
      this.#neededBytes = 0
      this.#evict()
      this.#trimIndexes()
      if (this.#expandedBytes > 0) this.#scheduleShrink()
    })
  }

  #storeSmall(batch: Uint8Array): Block {
    let block = this.#open
    if (block === null || !hasCapacity(block, batch)) {
      if (block !== null) this.#sealed.push(block)
      block = this.#open = this.#addBlock(
        markShared(Buffer.allocUnsafeSlow(this.#sharedBlockBytes)),
      )
    }
    block.bytes.set(batch, block.usedBytes)
    block.usedBytes += batch.length
    return block
  }

  #storeLarge(batch: Uint8Array): Block {
    let block: Block
    const fillsBuffer = batch.length >= batch.buffer.byteLength * referencedFractionMin
    if (batch.length >= this.#sharedBlockBytes && fillsBuffer && isOwned(batch)) {
      retainBuffer(batch)
      block = this.#addBlock(Buffer.from(batch.buffer))
      block.usedBytes = batch.byteOffset + batch.length
    } else {
      block = this.#addBlock(markShared(Buffer.allocUnsafeSlow(batch.length)))
      block.bytes.set(batch)
      block.usedBytes = batch.length
    }
    this.#sealed.push(block)
    return block
  }

  #addBlock(bytes: Uint8Array): Block {
    const id = this.#nextBlockId++
    const block = { id, bytes, usedBytes: 0, costBytes: bytes.length, endAddress: 0 }
    this.#blocksById.set(id, block)
    this.#sizeBytes += block.costBytes
    return block
  }

  #evict(): void {
    while (this.#sizeBytes > this.#capacityBytes) {
      const block = this.#sealed.shift()
      if (block === undefined) break
      this.startAddress = Math.max(this.startAddress, block.endAddress)
      this.#sizeBytes -= block.costBytes
      this.#blocksById.delete(block.id)
      releaseBuffer(block.bytes)
    }
    if (this.reachAddress > this.#trimmedAtAddress) this.#trimIndexes()
  }

  #trimIndexes(): void {
    this.#trimmedAtAddress = this.endAddress
    this.#indexes = this.#indexes.filter(index => index.trim())
  }
}

/** Also limits the overhead, so that evicting a block of tiny batches does not empty the buffer. */
const hasCapacity = ({ bytes, usedBytes, costBytes }: Block, batch: Uint8Array): boolean =>
  usedBytes + batch.length <= bytes.length && costBytes < 1.5 * bytes.length
