/** Plans replica placement and leadership. Pure: the same layout always gives the same plan. */
import { nameOf } from '@trimaran/client/partition-name'
import { CliError, count } from '@trimaran/common/tool'
import { byPartition } from '../partitions.ts'
import type { Move } from '../reassign-plan.ts'
import { Loads, type Item } from './loads.ts'

/** A broker that can receive replicas. */
export interface Target {
  readonly id: number
  readonly rack: string | null
  /** Free space available for new replicas. If it is negative, the broker accepts no replicas. */
  readonly roomBytes: number
}

export interface SizedPartition extends Move {
  readonly sizeBytes: number
}

export interface PlanInput {
  readonly partitions: readonly SizedPartition[]
  readonly targets: readonly Target[]
  /**
   * The racks of the other brokers. Their replicas stay where they are, unless the broker is
   * drained.
   */
  readonly otherRacks: ReadonlyMap<number, string | null>
}

export interface PlannedMove extends SizedPartition {
  readonly from: readonly number[]
}

interface Slot extends Item, PlannedMove {
  readonly replicas: number[]
}

/** Spreads each partition across racks, then balances replicas, then balances leaders. */
export function planRebalance(input: PlanInput): PlannedMove[] {
  const plan = new Plan(input, [])
  plan.spreadOverRacks()
  plan.evenReplicas()
  plan.evenLeaders(() => true)
  return plan.moves()
}

/**
 * Moves only the replicas of the leaving brokers. If every target already hosts a partition, its
 * replication factor is reduced when `mayShrink` is true, and the plan fails otherwise. The plan
 * also fails if no target has space for a replica.
 */
export function planDrain(
  input: PlanInput,
  leaving: readonly number[],
  mayShrink: boolean,
): PlannedMove[] {
  const plan = new Plan(input, leaving)
  plan.drain(mayShrink)
  plan.evenLeaders(({ from }) => from.some(id => leaving.includes(id)))
  return plan.moves()
}

/** The brokers that have to copy the partition. */
export const addedBy = ({ from, replicas }: PlannedMove): number[] =>
  replicas.filter(id => !from.includes(id))

export const bytesToCopy = (moves: readonly PlannedMove[]): number =>
  moves.reduce((sum, move) => sum + move.sizeBytes * addedBy(move).length, 0)

class Plan {
  readonly #slots: readonly Slot[]
  readonly #leaving: readonly number[]
  readonly #targets: readonly number[]
  readonly #racks: ReadonlyMap<number, string | null>
  /** Removing a replica does not add free space here, because the removal may happen last. */
  readonly #freeBytes: Map<number, number>
  readonly #loads: Loads<Slot>

  constructor({ partitions, targets, otherRacks }: PlanInput, leaving: readonly number[]) {
    this.#slots = partitions
      .toSorted((a, b) => a.sizeBytes - b.sizeBytes || byPartition(a, b))
      .map(({ topic, partition, sizeBytes, replicas }, rank) => ({
        topic,
        partition,
        sizeBytes,
        rank,
        from: replicas,
        replicas: [...replicas],
      }))
    const staying = targets.filter(({ id }) => !leaving.includes(id))
    this.#leaving = leaving
    this.#targets = staying.map(({ id }) => id).toSorted((a, b) => a - b)
    this.#racks = new Map([...otherRacks, ...targets.map(({ id, rack }) => [id, rack] as const)])
    this.#freeBytes = new Map(staying.map(({ id, roomBytes }) => [id, roomBytes]))
    this.#loads = this.#loadsOf(({ replicas }) => replicas)
  }

  #loadsOf(holdersOf: (slot: Slot) => readonly number[]): Loads<Slot> {
    const total = { bytes: 0, count: 0 }
    for (const slot of this.#slots) {
      for (const id of holdersOf(slot)) {
        if (!this.#freeBytes.has(id) && !this.#leaving.includes(id)) continue
        total.bytes += slot.sizeBytes
        total.count++
      }
    }
    const loads = new Loads<Slot>(this.#targets, total)
    for (const slot of this.#slots) for (const id of holdersOf(slot)) loads.add(id, slot)
    return loads
  }

  /** Places the largest replicas first, so that small ones can fill the gaps. */
  drain(mayShrink: boolean): void {
    for (const slot of this.#slots.toReversed()) {
      for (const from of slot.from.filter(id => this.#leaving.includes(id))) {
        const to = this.#bestTarget(slot, from)
        if (to !== null) this.#relocate(slot, from, to)
        else this.#dropReplica(slot, from, mayShrink)
      }
    }
  }

  #dropReplica(slot: Slot, from: number, mayShrink: boolean): void {
    const name = nameOf(slot)
    const full = this.#targets.filter(id => !slot.replicas.includes(id))
    if (full.length > 0) {
      throw new CliError(
        `There is not enough free space for ${name} (${count(slot.sizeBytes, 'byte')}) on node ${full.join(' or ')}. Delete records, expand the volumes, or add a node.`,
      )
    }
    if (this.#targets.length === 0)
      throw new CliError(`No other node can host ${name}: all of them are down or cordoned.`)
    if (!mayShrink) {
      throw new CliError(
        `${name} has ${slot.from.length} replicas, but only ${count(this.#targets.length, 'node')} can host them. Add a node first, or reduce the replication factor with --fewer-copies.`,
      )
    }
    slot.replicas.splice(slot.replicas.indexOf(from), 1)
  }

  spreadOverRacks(): void {
    const racks = [...new Set(this.#targets.map(id => this.#rackOf(id)))]
    for (const slot of this.#slots) while (this.#leaveCrowdedRack(slot, racks));
  }

  #leaveCrowdedRack(slot: Slot, racks: readonly (string | null)[]): boolean {
    const crowded = slot.replicas.filter(id => {
      const beside = this.#othersIn(this.#rackOf(id), slot, id)
      const isRoomier = (rack: string | null): boolean => this.#othersIn(rack, slot, id) < beside
      return beside > 0 && this.#freeBytes.has(id) && racks.some(isRoomier)
    })
    crowded.sort((a, b) => this.#loads.burden(b, slot) - this.#loads.burden(a, slot))
    for (const from of crowded) {
      const to = this.#bestTarget(slot, from)
      if (to === null || this.#crowding(slot, from, to) >= 0) continue
      this.#relocate(slot, from, to)
      return true
    }
    return false
  }

  evenReplicas(): void {
    this.#loads.even({
      allows: (slot, from, to) => this.#crowding(slot, from, to) <= 0 && this.#fits(slot, to),
      isFree: (slot, from, to) => !slot.from.includes(from) || slot.from.includes(to),
      transfer: (slot, from, to) => this.#replace(slot, from, to),
    })
  }

  /** Only reorders replicas, which copies no data. */
  evenLeaders(mayChange: (slot: Slot) => boolean): void {
    this.#loadsOf(({ replicas }) => replicas.slice(0, 1)).even({
      allows: (slot, _, to) => slot.replicas.includes(to) && mayChange(slot),
      takersOf: slot => (mayChange(slot) ? slot.replicas : []),
      isFree: (slot, from, to) => slot.from[0] !== from || slot.from[0] === to,
      transfer: ({ replicas }, from, to) => {
        replicas[replicas.indexOf(to)] = from
        replicas[0] = to
      },
    })
  }

  moves(): PlannedMove[] {
    return this.#slots
      .filter(({ from, replicas }) => from.join() !== replicas.join())
      .map(({ rank: _, ...move }) => move)
      .toSorted(byPartition)
  }

  /**
   * Picks the rack with the fewest replicas of the partition, then the least loaded target in it.
   */
  #bestTarget(slot: Slot, from: number): number | null {
    let best: { id: number; beside: number; burden: number } | null = null
    for (const id of this.#targets) {
      if (!this.#fits(slot, id)) continue
      const beside = this.#othersIn(this.#rackOf(id), slot, from)
      const burden = this.#loads.burden(id, slot)
      if (best === null || (beside - best.beside || burden - best.burden) < 0)
        best = { id, beside, burden }
    }
    return best?.id ?? null
  }

  #fits({ replicas, from, sizeBytes }: Slot, id: number): boolean {
    return (
      !replicas.includes(id) && (from.includes(id) || sizeBytes <= (this.#freeBytes.get(id) ?? -1))
    )
  }

  #rackOf(id: number): string | null {
    return this.#racks.get(id) ?? null
  }

  /** Counts the partition's replicas that stay in the rack, excluding the one on `except`. */
  #othersIn(rack: string | null, { replicas }: Slot, except: number): number {
    let others = 0
    for (const id of replicas)
      if (id !== except && this.#rackOf(id) === rack && !this.#leaving.includes(id)) others++
    return others
  }

  /**
   * Returns the change in how many other replicas of the partition share the moved replica's rack.
   */
  #crowding(slot: Slot, from: number, to: number): number {
    const [left, entered] = [this.#rackOf(from), this.#rackOf(to)]
    if (left === entered) return 0
    return this.#othersIn(entered, slot, from) - this.#othersIn(left, slot, from)
  }

  #relocate(slot: Slot, from: number, to: number): void {
    this.#loads.remove(from, slot)
    this.#loads.add(to, slot)
    this.#replace(slot, from, to)
  }

  #replace(slot: Slot, from: number, to: number): void {
    const take = (id: number, bytes: number): void => {
      if (!slot.from.includes(id)) this.#freeBytes.set(id, (this.#freeBytes.get(id) ?? 0) - bytes)
    }
    take(from, -slot.sizeBytes)
    take(to, slot.sizeBytes)
    slot.replicas[slot.replicas.indexOf(from)] = to
  }
}
