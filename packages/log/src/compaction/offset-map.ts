import type { Offset } from '@trimaran/common'

/**
 * A slot holds a digest (four words), then the offset relative to the base plus one. Zero in the
 * last word marks a free slot.
 */
const slotWords = 5
const slotBytes = 4 * slotWords
/** The largest relative offset that a slot can hold. */
const relativeOffsetMax = 2 ** 31 - 2
/**
 * At this load factor, a lookup of a missing key probes 13 slots. A key takes 20 B / 0.8 = 25 B.
 */
const loadMax = 0.8
/**
 * The table is sharded and each shard grows separately, so growth neither blocks the event loop nor
 * doubles memory use.
 */
const shardBytesMax = 512 * 1024
/**
 * With this factor, the discarded arrays awaiting garbage collection add at most a third of a
 * shard's size.
 */
const growthFactor = 4
/**
 * Keys are spread evenly, so all shards would grow in the same step of a pass. Each therefore grows
 * at its own load factor, between this one and `loadMax`.
 */
const growthLoadMin = 0.6
const firstSlotCountMin = 16
/**
 * The fraction of the memory given to the Bloom filter. A key then takes 2.5 B, including false
 * positives.
 */
const filterFraction = 1 / 4
/**
 * `needsFilter` predicts no overflow until this fraction of the table is used, because the first
 * records of any log have mostly new keys.
 */
const forecastFractionMin = 1 / 8

interface Shard {
  slots: Int32Array
  keyCount: number
  readonly growthLoad: number
  /** A Bloom filter of the keys seen so far. Set only when the table stores just repeated keys. */
  filter: Int32Array | null
}

/**
 * Maps each key in the dirty section of a log to its newest offset (Kafka's offset map), using
 * bounded hash tables with linear probing.
 *
 * Keys are identified by a 128-bit digest with a per-pass secret, so a producer cannot choose
 * colliding keys. With 10^9 records and 10^7 keys, an accidental collision occurs in fewer than one
 * in 10^22 passes. Each method takes a digest as the four words starting at `from`.
 */
export class OffsetMap {
  /** No record passed to `set` is superseded below this offset. */
  firstSupersededOffset: Offset = Infinity
  readonly #shards: readonly Shard[]
  #slotCountMax: number
  #baseOffset: Offset | null = null

  /** The table holds at least one key, however low `bytesMax` is. */
  constructor(bytesMax: number) {
    const shardCount = Math.max(1, Math.ceil(bytesMax / shardBytesMax))
    this.#slotCountMax = Math.max(2, Math.floor(bytesMax / shardCount / slotBytes))
    const none = new Int32Array(0)
    this.#shards = Array.from({ length: shardCount }, (_, index) => ({
      slots: none,
      keyCount: 0,
      growthLoad: loadMax - ((loadMax - growthLoadMin) * index) / shardCount,
      filter: null,
    }))
  }

  get sizeBytes(): number {
    return this.#shards.reduce((sum, { slots }) => sum + slots.buffer.byteLength, 0)
  }

  /**
   * Returns true if a Bloom filter fits and, extrapolating from the `readFraction` of records read
   * so far, the keys will overflow the table without one.
   */
  needsFilter(readFraction: number): boolean {
    if (this.#slotCountMax * filterFraction < 1) return false
    const keyCount = this.#shards.reduce((sum, shard) => sum + shard.keyCount, 0)
    const usedFraction = keyCount / (this.#shards.length * this.#slotCountMax * loadMax)
    return usedFraction >= forecastFractionMin && usedFraction > readFraction
  }

  /**
   * Clears the table and gives part of its memory to a Bloom filter. From then on a key takes a
   * slot only if it was seen before, since otherwise it supersedes nothing. Every record below
   * those passed to `set` must therefore be passed to `markSeen`. Returns false without changing
   * anything if the table is too small.
   */
  enableBloomFilter(): boolean {
    const wordCount = this.#slotCountMax * slotWords
    const filterSlotCount = Math.floor(this.#slotCountMax * filterFraction)
    if (filterSlotCount === 0) return false
    this.#slotCountMax -= filterSlotCount
    for (const shard of this.#shards) {
      const words =
        shard.slots.length === wordCount ? shard.slots.fill(0) : new Int32Array(wordCount)
      shard.filter = words.subarray(0, filterSlotCount * slotWords)
      shard.slots = words.subarray(shard.filter.length)
      shard.keyCount = 0
    }
    return true
  }

  /**
   * Adds a key to the Bloom filter only, for an earlier record that a record passed to `set` may
   * supersede.
   */
  markSeen(words: Int32Array, from: number): void {
    const { filter } = this.#shardOf(words, from)
    if (filter !== null) addToFilter(filter, words, from)
  }

  /** Records the offset of a key. Returns false if the table is full. */
  set(words: Int32Array, from: number, offset: Offset): boolean {
    const baseOffset = (this.#baseOffset ??= offset)
    if (offset - baseOffset > relativeOffsetMax) return false
    // Offsets can be out of order only in a compressed batch that was never validated.
    if (offset < baseOffset) return true
    const shard = this.#shardOf(words, from)
    if (shard.filter !== null) {
      if (addToFilter(shard.filter, words, from)) return true
      // The filter does not store the offset of the earlier occurrence.
      this.firstSupersededOffset = baseOffset
    }
    const hasCapacity =
      hasCapacityIn(shard, shard.growthLoad) || this.#grow(shard) || hasCapacityIn(shard, loadMax)
    const { slots } = shard
    const wordIndex = findSlot(slots, words, from)
    const previous = slots[wordIndex + 4] as number
    const stored = offset - baseOffset + 1
    if (previous === 0) {
      if (!hasCapacity) return false
      for (let word = 0; word < 4; word++) slots[wordIndex + word] = words[from + word] as number
      shard.keyCount++
    } else {
      const older = baseOffset + Math.min(previous, stored) - 1
      this.firstSupersededOffset = Math.min(this.firstSupersededOffset, older)
    }
    slots[wordIndex + 4] = Math.max(previous, stored)
    return true
  }

  isSuperseded(words: Int32Array, from: number, offset: Offset): boolean {
    const { slots, keyCount } = this.#shardOf(words, from)
    if (keyCount === 0) return false
    const stored = slots[findSlot(slots, words, from) + 4] as number
    return stored !== 0 && (this.#baseOffset as Offset) + stored - 1 > offset
  }

  #shardOf(words: Int32Array, from: number): Shard {
    return this.#shards[((words[from + 1] as number) >>> 1) % this.#shards.length] as Shard
  }

  /**
   * Returns false if the shard is at its maximum size. Sizes are derived by dividing that maximum,
   * so the last growth step is a full one.
   */
  #grow(shard: Shard): boolean {
    const old = shard.slots
    if (old.length === this.#slotCountMax * slotWords) return false
    const slotCountMin = Math.max(firstSlotCountMin, (2 * old.length) / slotWords)
    let slotCount = this.#slotCountMax
    while (slotCount / growthFactor >= slotCountMin)
      slotCount = Math.floor(slotCount / growthFactor)
    const slots = new Int32Array(slotCount * slotWords)
    for (let from = 0; from < old.length; from += slotWords) {
      if (old[from + 4] === 0) continue
      const to = findSlot(slots, old, from)
      for (let word = 0; word < slotWords; word++) slots[to + word] = old[from + word] as number
    }
    shard.slots = slots
    return true
  }
}

const hasCapacityIn = ({ slots, keyCount }: Shard, load: number): boolean =>
  (keyCount + 1) * slotWords <= slots.length * load

/**
 * Adds a key, and returns true if it was definitely absent. Its four bits are in one word, so this
 * costs one cache miss.
 */
function addToFilter(filter: Int32Array, words: Int32Array, from: number): boolean {
  const wordIndex = ((words[from + 2] as number) >>> 1) % filter.length
  const bitSelector = words[from + 3] as number
  const bits =
    (1 << bitSelector) |
    (1 << (bitSelector >>> 5)) |
    (1 << (bitSelector >>> 10)) |
    (1 << (bitSelector >>> 15))
  const previous = filter[wordIndex] as number
  filter[wordIndex] = previous | bits
  return (previous & bits) !== bits
}

/**
 * Returns the slot that holds the digest at `from` in `words`, or else the free slot where it
 * belongs.
 */
function findSlot(slots: Int32Array, words: Int32Array, from: number): number {
  const first = words[from] as number
  let wordIndex = ((first >>> 1) % (slots.length / slotWords)) * slotWords
  while (slots[wordIndex + 4] !== 0) {
    const isSame =
      slots[wordIndex] === first &&
      slots[wordIndex + 1] === words[from + 1] &&
      slots[wordIndex + 2] === words[from + 2] &&
      slots[wordIndex + 3] === words[from + 3]
    if (isSame) break
    wordIndex += slotWords
    if (wordIndex === slots.length) wordIndex = 0
  }
  return wordIndex
}
