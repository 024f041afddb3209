import type { Steps } from '@trimaran/common'
import type { ImageMap } from './image-types.ts'

/**
 * A persistent map, implemented as a hash array mapped trie with 32-way branches. A new version
 * copies only the path to each change, O(log₃₂ n), and an editor copies each branch at most once.
 *
 * The structure is canonical: equal contents produce equal tries, so iteration order depends only
 * on the contents.
 */
export type MapKey = string | number

interface Leaf<K, V> {
  readonly kind: 'leaf'
  readonly hash: number
  readonly key: K
  readonly value: V
}
/** Invariant: at least two leaves of one hash, sorted by key. */
interface Collision<K, V> {
  readonly kind: 'collision'
  readonly hash: number
  readonly leaves: readonly Leaf<K, V>[]
}
type Terminal<K, V> = Leaf<K, V> | Collision<K, V>
/**
 * Invariant: one slot per set bit, in bit order. Only the root may have a terminal node as its only
 * child, because any other such branch is collapsed.
 */
interface Branch<K, V> {
  readonly kind: 'branch'
  /** The editor that may write to it in place. */
  readonly owner: object | null
  bitmap: number
  readonly slots: Slot<K, V>[]
}
type Slot<K, V> = Terminal<K, V> | Branch<K, V>

const bitsPerLevel = 5
const levelMask = 31

/**
 * The hash (FNV-1a, then MurmurHash3's finalizer) uses only 32-bit integers, so it is equal on
 * every machine.
 */
function hashKey(key: MapKey): number {
  let hash = 0x811c9dc5
  if (typeof key === 'number') {
    hash = Math.imul(hash ^ (key | 0), 0x01000193) ^ Math.trunc(key / 0x100000000)
  } else {
    for (let index = 0; index < key.length; index++)
      hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193)
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}

const bitAt = (hash: number, shift: number): number => 1 << ((hash >>> shift) & levelMask)

/** Returns the index of the slot for `bit`: the population count of the lower bits. */
function rank(bitmap: number, bit: number): number {
  let below = bitmap & (bit - 1)
  below -= (below >>> 1) & 0x55555555
  below = (below & 0x33333333) + ((below >>> 2) & 0x33333333)
  return (((below + (below >>> 4)) & 0x0f0f0f0f) * 0x01010101) >>> 24
}

const compareLeaves = <K extends MapKey, V>(a: Leaf<K, V>, b: Leaf<K, V>): number =>
  a.key < b.key ? -1 : a.key > b.key ? 1 : 0

function* leavesOf<K, V>(slot: Slot<K, V>): IterableIterator<Leaf<K, V>> {
  switch (slot.kind) {
    case 'leaf':
      yield slot
      return
    case 'collision':
      yield* slot.leaves
      return
    case 'branch':
      for (const child of slot.slots) yield* leavesOf(child)
  }
}

const slotAt = <K, V>({ bitmap, slots }: Branch<K, V>, bit: number): Slot<K, V> | undefined =>
  (bitmap & bit) === 0 ? undefined : slots[rank(bitmap, bit)]

/** The value is undefined on the side where the key is missing. */
export type DifferenceListener<K, V> = (before: V | undefined, after: V | undefined, key: K) => void

function compareSlots<K, V>(
  before: Slot<K, V> | undefined,
  after: Slot<K, V> | undefined,
  listener: DifferenceListener<K, V>,
): void {
  if (before === after) return
  if (before?.kind === 'branch' && after?.kind === 'branch') {
    for (let bits = before.bitmap | after.bitmap; bits !== 0; bits &= bits - 1) {
      const bit = bits & -bits
      compareSlots(slotAt(before, bit), slotAt(after, bit), listener)
    }
    return
  }
  const unmatched = new Map<K, V>()
  for (const { key, value } of before ? leavesOf(before) : []) unmatched.set(key, value)
  for (const { key, value } of after ? leavesOf(after) : []) {
    if (unmatched.get(key) !== value) listener(unmatched.get(key), value, key)
    unmatched.delete(key)
  }
  for (const [key, value] of unmatched) listener(value, undefined, key)
}

const emptyBranch: Branch<never, never> = { kind: 'branch', owner: null, bitmap: 0, slots: [] }

function* compareSlotsInSteps<K, V>(
  listener: DifferenceListener<K, V>,
  before: Slot<K, V> = emptyBranch,
  after: Slot<K, V> = emptyBranch,
): Steps {
  if (before === after) return
  if (before.kind !== 'branch' || after.kind !== 'branch')
    return yield compareSlots(before, after, listener)
  for (let bits = before.bitmap | after.bitmap; bits !== 0; bits &= bits - 1) {
    const bit = bits & -bits
    yield* compareSlotsInSteps(listener, slotAt(before, bit), slotAt(after, bit))
  }
}

abstract class TrieMap<K extends MapKey, V> implements ImageMap<K, V> {
  protected root: Branch<K, V>
  protected count: number

  constructor(root: Branch<K, V>, count: number) {
    this.root = root
    this.count = count
  }

  get size(): number {
    return this.count
  }

  #leaf(key: K): Leaf<K, V> | undefined {
    const hash = hashKey(key)
    let slot: Slot<K, V> | undefined = this.root
    for (let shift = 0; slot !== undefined && slot.kind === 'branch'; shift += bitsPerLevel) {
      const bit = bitAt(hash, shift)
      slot = (slot.bitmap & bit) === 0 ? undefined : slot.slots[rank(slot.bitmap, bit)]
    }
    if (slot === undefined) return undefined
    if (slot.kind === 'leaf') return slot.key === key ? slot : undefined
    return slot.kind === 'collision' ? slot.leaves.find(leaf => leaf.key === key) : undefined
  }

  get(key: K): V | undefined {
    return this.#leaf(key)?.value
  }

  has(key: K): boolean {
    return this.#leaf(key) !== undefined
  }

  *keys(): IterableIterator<K> {
    for (const leaf of leavesOf(this.root)) yield leaf.key
  }

  *values(): IterableIterator<V> {
    for (const leaf of leavesOf(this.root)) yield leaf.value
  }

  *entries(): IterableIterator<[K, V]> {
    for (const leaf of leavesOf(this.root)) yield [leaf.key, leaf.value]
  }

  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.entries()
  }
}

/** An immutable map. `edit` starts a new version. */
export class PersistentMap<K extends MapKey, V> extends TrieMap<K, V> {
  static empty<K extends MapKey, V>(): PersistentMap<K, V> {
    return new PersistentMap<K, V>(emptyBranch as Branch<K, V>, 0)
  }

  static from<K extends MapKey, V>(entries: Iterable<readonly [K, V]>): PersistentMap<K, V> {
    const editor = PersistentMap.empty<K, V>().edit()
    for (const [key, value] of entries) editor.set(key, value)
    return editor.freeze()
  }

  /** Reports each key whose value is a different object in `other`. Shared branches are skipped. */
  compare(other: PersistentMap<K, V>, listener: DifferenceListener<K, V>): void {
    compareSlots(this.root, other.root, listener)
  }

  /** Works like `compare`, with about one step per difference. */
  compareInSteps(other: PersistentMap<K, V>, listener: DifferenceListener<K, V>): Steps {
    return compareSlotsInSteps(listener, this.root, other.root)
  }

  edit(): MapEditor<K, V> {
    return new MapEditor<K, V>(this, this.root, this.count)
  }
}

/**
 * Edits a new version. It can be read at any time, and writes in place to the branches that it
 * owns.
 */
export class MapEditor<K extends MapKey, V> extends TrieMap<K, V> {
  #owner: object = {}
  #frozen: PersistentMap<K, V>
  #frozenRoot: Branch<K, V>

  constructor(base: PersistentMap<K, V>, root: Branch<K, V>, count: number) {
    super(root, count)
    this.#frozen = base
    this.#frozenRoot = root
  }

  set(key: K, value: V): void {
    const leaf: Leaf<K, V> = { kind: 'leaf', hash: hashKey(key), key, value }
    this.root = this.#setIn(this.root, 0, leaf)
  }

  delete(key: K): boolean {
    const before = this.count
    const remaining = this.#deleteIn(this.root, 0, hashKey(key), key)
    // The root is always a branch, so that equal contents have equal roots, too.
    if (remaining === undefined) this.root = emptyBranch as Branch<K, V>
    else if (remaining.kind === 'branch') this.root = remaining
    else this.root = this.#branch(bitAt(remaining.hash, 0), [remaining])
    return this.count < before
  }

  /**
   * Returns the current version, which is the same object if nothing has changed. The editor stays
   * usable.
   */
  freeze(): PersistentMap<K, V> {
    if (this.root !== this.#frozenRoot) {
      this.#frozenRoot = this.root
      this.#frozen = new PersistentMap<K, V>(this.root, this.count)
      this.#owner = {}
    }
    return this.#frozen
  }

  #branch(bitmap: number, slots: Slot<K, V>[]): Branch<K, V> {
    return { kind: 'branch', owner: this.#owner, bitmap, slots }
  }

  #ensureOwned(branch: Branch<K, V>): Branch<K, V> {
    return branch.owner === this.#owner ? branch : this.#branch(branch.bitmap, branch.slots.slice())
  }

  #setIn(branch: Branch<K, V>, shift: number, leaf: Leaf<K, V>): Branch<K, V> {
    const bit = bitAt(leaf.hash, shift)
    const index = rank(branch.bitmap, bit)
    if ((branch.bitmap & bit) === 0) {
      const owned = this.#ensureOwned(branch)
      owned.bitmap |= bit
      owned.slots.splice(index, 0, leaf)
      this.count++
      return owned
    }
    const old = branch.slots[index] as Slot<K, V>
    const next =
      old.kind === 'branch'
        ? this.#setIn(old, shift + bitsPerLevel, leaf)
        : this.#join(old, leaf, shift)
    if (next === old) return branch
    const owned = this.#ensureOwned(branch)
    owned.slots[index] = next
    return owned
  }

  #join(terminal: Terminal<K, V>, leaf: Leaf<K, V>, shift: number): Slot<K, V> {
    if (terminal.hash !== leaf.hash) {
      this.count++
      return this.#split(terminal, leaf, shift + bitsPerLevel)
    }
    if (terminal.kind === 'leaf' && terminal.key === leaf.key)
      return terminal.value === leaf.value ? terminal : leaf
    const others = (terminal.kind === 'leaf' ? [terminal] : terminal.leaves).filter(
      other => other.key !== leaf.key,
    )
    if (terminal.kind === 'leaf' || others.length === terminal.leaves.length) this.count++
    return { kind: 'collision', hash: leaf.hash, leaves: [...others, leaf].toSorted(compareLeaves) }
  }

  #split(a: Terminal<K, V>, b: Terminal<K, V>, shift: number): Branch<K, V> {
    const bitA = bitAt(a.hash, shift)
    const bitB = bitAt(b.hash, shift)
    if (bitA === bitB) return this.#branch(bitA, [this.#split(a, b, shift + bitsPerLevel)])
    return this.#branch(bitA | bitB, bitA >>> 0 < bitB >>> 0 ? [a, b] : [b, a])
  }

  #deleteIn(branch: Branch<K, V>, shift: number, hash: number, key: K): Slot<K, V> | undefined {
    const bit = bitAt(hash, shift)
    if ((branch.bitmap & bit) === 0) return branch
    const index = rank(branch.bitmap, bit)
    const old = branch.slots[index] as Slot<K, V>
    const remaining =
      old.kind === 'branch'
        ? this.#deleteIn(old, shift + bitsPerLevel, hash, key)
        : this.#deleteFromTerminal(old, key)
    if (remaining === old) return branch
    const owned = this.#ensureOwned(branch)
    if (remaining !== undefined) {
      owned.slots[index] = remaining
    } else {
      owned.bitmap &= ~bit
      owned.slots.splice(index, 1)
    }
    if (owned.slots.length === 0) return undefined
    const only = owned.slots[0] as Slot<K, V>
    return owned.slots.length === 1 && only.kind !== 'branch' ? only : owned
  }

  #deleteFromTerminal(terminal: Terminal<K, V>, key: K): Terminal<K, V> | undefined {
    if (terminal.kind === 'leaf') {
      if (terminal.key !== key) return terminal
      this.count--
      return undefined
    }
    const leaves = terminal.leaves.filter(leaf => leaf.key !== key)
    if (leaves.length === terminal.leaves.length) return terminal
    this.count--
    return leaves.length === 1 ? leaves[0] : { ...terminal, leaves }
  }
}
