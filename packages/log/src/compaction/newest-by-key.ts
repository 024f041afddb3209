import type { Offset } from '@trimaran/common'

/** A slot has the four words of a digest, then the offset's distance from the base, plus one. Zero there means free. */
const slotWords = 5
const slotBytes = 4 * slotWords
const distanceMax = 2 ** 31 - 2
/** At this load a search for a missing key looks at 13 slots. A key thus takes 20 B / 0.8 = 25 B. */
const loadMax = 0.8
/** The table is made of shards that grow one by one, so that no growth holds the event loop or doubles the memory. */
const shardBytesMax = 512 * 1024
/** What a shard has outgrown waits for the garbage collector: a third of its size at most. */
const growthFactor = 4
const firstSlotCountMin = 16
/** With this share of a table for its filter, the keys of a load take 2.5 B each, the false matches included. */
const filterShare = 1 / 4
/** Below this share of its keys a table makes no forecast: the first records of any log have new keys. */
const forecastShareMin = 1 / 8

interface Shard {
  slots: Int32Array
  keyCount: number
  /** A Bloom filter of the keys that were met, if the table holds only those that were met again. */
  filter: Int32Array | null
}

/**
 * The newest offset of each key in the dirty part of a log, in hash tables with linear probing that grow up to a bound.
 *
 * A key is known by a digest of 128 bits under a secret of the pass, so a producer cannot choose keys that collide.
 * By chance, one of 10^9 records meets one of 10^7 other keys in fewer than one of 10^22 passes.
 * Each method takes a digest as the four words at `from`.
 */
export class NewestByKey {
  /** No record that `set` has got is superseded below this offset. */
  firstSuperseded: Offset = Infinity
  readonly #shards: readonly Shard[]
  #slotCountMax: number
  #baseOffset: Offset | null = null

  /** The table takes one key, however low `bytesMax` is. */
  constructor(bytesMax: number) {
    const shardCount = Math.max(1, Math.ceil(bytesMax / shardBytesMax))
    this.#slotCountMax = Math.max(2, Math.floor(bytesMax / shardCount / slotBytes))
    const none = new Int32Array(0)
    this.#shards = Array.from({ length: shardCount }, () => ({
      slots: none,
      keyCount: 0,
      filter: null,
    }))
  }

  get sizeBytes(): number {
    return this.#shards.reduce((sum, { slots }) => sum + slots.buffer.byteLength, 0)
  }

  /** Returns true if a filter is possible, and keys that go on as in the `readShare` of the records will not fit without. */
  needsFilter(readShare: number): boolean {
    if (this.#slotCountMax * filterShare < 1) return false
    const keyCount = this.#shards.reduce((sum, shard) => sum + shard.keyCount, 0)
    const usedShare = keyCount / (this.#shards.length * this.#slotCountMax * loadMax)
    return usedShare >= forecastShareMin && usedShare > readShare
  }

  /**
   * Empties the table and gives a part of its memory to a filter. From then on a key takes a slot only if it was met
   * before, since otherwise it supersedes nothing. So `meet` must get every record below those that `set` gets.
   * Returns false, and changes nothing, if the table is too small for that.
   */
  keepOnlyRepeated(): boolean {
    const wordCount = this.#slotCountMax * slotWords
    const filterSlotCount = Math.floor(this.#slotCountMax * filterShare)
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

  /** Enters the key of a record that is not noted, but that a noted one may supersede. */
  meet(words: Int32Array, from: number): void {
    const { filter } = this.#shardOf(words, from)
    if (filter !== null) enter(filter, words, from)
  }

  /** Notes a key. Returns false if the table has no room for it. */
  set(words: Int32Array, from: number, offset: Offset): boolean {
    const baseOffset = (this.#baseOffset ??= offset)
    if (offset - baseOffset > distanceMax) return false
    // Only a compressed batch that nobody has checked can have its offsets out of order.
    if (offset < baseOffset) return true
    const shard = this.#shardOf(words, from)
    if (shard.filter !== null) {
      if (enter(shard.filter, words, from)) return true
      // The filter does not know where the key was met.
      this.firstSuperseded = baseOffset
    }
    const hasRoom = hasRoomIn(shard) || this.#grow(shard)
    const { slots } = shard
    const at = find(slots, words, from)
    const former = slots[at + 4] as number
    const noted = offset - baseOffset + 1
    if (former === 0) {
      if (!hasRoom) return false
      for (let word = 0; word < 4; word++) slots[at + word] = words[from + word] as number
      shard.keyCount++
    } else {
      const older = baseOffset + Math.min(former, noted) - 1
      this.firstSuperseded = Math.min(this.firstSuperseded, older)
    }
    slots[at + 4] = Math.max(former, noted)
    return true
  }

  isSuperseded(words: Int32Array, from: number, offset: Offset): boolean {
    const { slots, keyCount } = this.#shardOf(words, from)
    if (keyCount === 0) return false
    const noted = slots[find(slots, words, from) + 4] as number
    return noted !== 0 && (this.#baseOffset as Offset) + noted - 1 > offset
  }

  #shardOf(words: Int32Array, from: number): Shard {
    return this.#shards[((words[from + 1] as number) >>> 1) % this.#shards.length] as Shard
  }

  /** Returns false if the shard has its full size. The sizes are counted down from that one, so the last step is whole. */
  #grow(shard: Shard): boolean {
    const old = shard.slots
    if (old.length === this.#slotCountMax * slotWords) return false
    const least = Math.max(firstSlotCountMin, (2 * old.length) / slotWords)
    let slotCount = this.#slotCountMax
    while (slotCount / growthFactor >= least) slotCount = Math.floor(slotCount / growthFactor)
    const slots = new Int32Array(slotCount * slotWords)
    for (let from = 0; from < old.length; from += slotWords) {
      if (old[from + 4] === 0) continue
      const to = find(slots, old, from)
      for (let word = 0; word < slotWords; word++) slots[to + word] = old[from + word] as number
    }
    shard.slots = slots
    return true
  }
}

const hasRoomIn = ({ slots, keyCount }: Shard): boolean =>
  (keyCount + 1) * slotWords <= slots.length * loadMax

/** Returns true if the key was surely not in the filter. Its four bits are in one word, which costs one cache miss. */
function enter(filter: Int32Array, words: Int32Array, from: number): boolean {
  const at = ((words[from + 2] as number) >>> 1) % filter.length
  const pick = words[from + 3] as number
  const bits = (1 << pick) | (1 << (pick >>> 5)) | (1 << (pick >>> 10)) | (1 << (pick >>> 15))
  const former = filter[at] as number
  filter[at] = former | bits
  return (former & bits) !== bits
}

/** Returns the slot that has the digest at `from` in `words`, or else the free one where it belongs. */
function find(slots: Int32Array, words: Int32Array, from: number): number {
  const first = words[from] as number
  let at = ((first >>> 1) % (slots.length / slotWords)) * slotWords
  while (slots[at + 4] !== 0) {
    const isSame =
      slots[at] === first &&
      slots[at + 1] === words[from + 1] &&
      slots[at + 2] === words[from + 2] &&
      slots[at + 3] === words[from + 3]
    if (isSame) break
    at += slotWords
    if (at === slots.length) at = 0
  }
  return at
}
