import type { Random } from '@trimaran/common'

/**
 * What survives a crash:
 *
 * - `process`: only the process dies, and the page cache survives.
 * - `lose-all`: no unsynced data survives.
 * - `prefix`: a prefix of each file's unsynced writes survives.
 * - `subset`: any subset survives, as when pages are written back out of order.
 * - `torn`: like `prefix`, plus part of the next write, possibly followed by zeros.
 *
 * Directory operations survive as an ordered prefix, as on a journaling file system.
 */
export type CrashMode = 'process' | 'lose-all' | 'prefix' | 'subset' | 'torn'
export const crashModes: readonly CrashMode[] = ['process', 'lose-all', 'prefix', 'subset', 'torn']

/** Sector writes are atomic. */
const sectorBytes = 512
/** First size of a file's buffers, which double from there. */
const firstBytes = 1024
const slabBytes = 64 * 1024
const pieceBytesMax = 4096

type UnsyncedOperation =
  | { readonly kind: 'write'; readonly at: number; readonly data: Uint8Array }
  | { readonly kind: 'truncate'; readonly sizeBytes: number }

/**
 * A file: its content in the page cache, its content on the device, and the unsynced operations.
 */
export class SimInode {
  #buffer = new Uint8Array(0)
  #sizeBytes = 0
  /** The content on the device. Bytes after `#durableBytes` are zeroed spare capacity. */
  #durable = new Uint8Array(0)
  #durableBytes = 0
  #pending: UnsyncedOperation[] = []
  /**
   * Pending operations dropped from the front by syncs, so that an older sync does not count them
   * twice.
   */
  #syncedCount = 0

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  /** Returns a copy. */
  read(position: number, lengthBytes: number): Uint8Array {
    const end = Math.min(position + lengthBytes, this.#sizeBytes)
    const bytes = allocateFromSlab(Math.max(0, end - position))
    bytes.set(this.#buffer.subarray(position, position + bytes.length))
    return bytes
  }

  /** Returns a view, not a copy. */
  get cache(): Uint8Array {
    return this.#buffer.subarray(0, this.#sizeBytes)
  }

  /** The content that is guaranteed to survive a power loss. Returns a view, not a copy. */
  get durable(): Uint8Array {
    return this.#durable.subarray(0, this.#durableBytes)
  }

  write(data: Uint8Array): void {
    const at = this.#sizeBytes
    const end = at + data.length
    if (end > this.#buffer.length) {
      const grown = new Uint8Array(Math.max(end, this.#buffer.length * 2, firstBytes))
      grown.set(this.cache)
      this.#buffer = grown
    }
    this.#buffer.set(data, at)
    this.#sizeBytes = end
    // A view is enough: written bytes are never overwritten, because truncation allocates a new
    // buffer.
    this.#pending.push({ kind: 'write', at, data: this.#buffer.subarray(at, end) })
  }

  truncate(sizeBytes: number): void {
    this.#buffer = resized(this.cache, sizeBytes)
    this.#sizeBytes = sizeBytes
    this.#pending.push({ kind: 'truncate', sizeBytes })
  }

  /** Replaces the content, durably. */
  replace(content: Uint8Array): void {
    this.#buffer = content.slice()
    this.#sizeBytes = content.length
    this.#durable = resized(content, content.length)
    this.#durableBytes = content.length
    this.forgetPending()
  }

  startSync(): number {
    return this.#syncedCount + this.#pending.length
  }

  finishSync(count: number): void {
    const synced = this.#pending.splice(0, Math.max(0, count - this.#syncedCount))
    this.#syncedCount += synced.length
    for (const operation of synced) this.#persist(operation)
  }

  forgetPending(): void {
    this.#syncedCount += this.#pending.length
    this.#pending = []
  }

  crash(mode: CrashMode, random: Random): void {
    const pending = this.#pending
    let surviving: UnsyncedOperation[] = []
    if (mode === 'prefix' || mode === 'torn')
      surviving = pending.slice(0, random.between(0, pending.length))
    if (mode === 'subset') surviving = pending.filter(() => random.between(0, 1) === 1)
    for (const operation of surviving) this.#persist(operation)
    if (mode === 'torn') this.#tear(pending[surviving.length], random)
    this.replace(this.#durable.subarray(0, this.#durableBytes))
  }

  #persist(operation: UnsyncedOperation): void {
    if (operation.kind === 'truncate') {
      this.#durable = resized(this.#durable.subarray(0, this.#durableBytes), operation.sizeBytes)
      this.#durableBytes = operation.sizeBytes
      return
    }
    const { at, data } = operation
    this.#extendTo(at + data.length)
    this.#durable.set(data, at)
  }

  #extendTo(end: number): void {
    if (end > this.#durable.length) {
      this.#durable = resized(this.#durable, Math.max(end, this.#durable.length * 2, firstBytes))
    }
    this.#durableBytes = Math.max(this.#durableBytes, end)
  }

  #tear(operation: UnsyncedOperation | undefined, random: Random): void {
    if (operation === undefined || operation.kind !== 'write') return
    const { at, data } = operation
    const sectors = random.between(0, Math.floor(data.length / sectorBytes))
    const keptBytes = sectors * sectorBytes || random.between(0, data.length)
    this.#persist({ kind: 'write', at, data: data.subarray(0, keptBytes) })
    // The size was extended before the data arrived.
    if (random.between(0, 2) === 0) this.#extendTo(at + data.length)
  }

  clone(): SimInode {
    const copy = new SimInode()
    copy.replace(this.cache)
    return copy
  }
}

export class SimDirectory {
  entries = new Map<string, SimDirectory | SimInode>()
  durable = new Map<string, SimDirectory | SimInode>()

  get sizeBytes(): number {
    let sizeBytes = 0
    for (const node of this.entries.values()) sizeBytes += node.sizeBytes
    return sizeBytes
  }

  crash(mode: CrashMode, random: Random, done: Set<SimInode>): void {
    this.entries = new Map(this.durable)
    for (const node of this.entries.values()) {
      if (node instanceof SimDirectory) node.crash(mode, random, done)
      else if (!done.has(node)) {
        done.add(node)
        node.crash(mode, random)
      }
    }
  }

  clone(): SimDirectory {
    const copy = new SimDirectory()
    for (const [name, node] of this.entries) copy.entries.set(name, node.clone())
    copy.durable = new Map(copy.entries)
    return copy
  }
}

let slab = new ArrayBuffer(slabBytes)
let slabUsedBytes = 0

/**
 * Allocates small reads from slabs, because a separate ArrayBuffer costs more than the read itself.
 */
function allocateFromSlab(sizeBytes: number): Uint8Array {
  if (sizeBytes > pieceBytesMax) return new Uint8Array(sizeBytes)
  if (slabUsedBytes + sizeBytes > slabBytes) {
    slab = new ArrayBuffer(slabBytes)
    slabUsedBytes = 0
  }
  const bytes = new Uint8Array(slab, slabUsedBytes, sizeBytes)
  slabUsedBytes += sizeBytes
  return bytes
}

function resized(bytes: Uint8Array, sizeBytes: number): Uint8Array<ArrayBuffer> {
  const result = new Uint8Array(sizeBytes)
  result.set(bytes.subarray(0, Math.min(bytes.length, sizeBytes)))
  return result
}
