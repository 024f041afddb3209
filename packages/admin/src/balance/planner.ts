/** Plans replica placement and leadership. Pure: the same layout always gives the same plan. */
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, formatCount } from '@trimaran/common/tool'
import { comparePartitions } from '../partitions.ts'
import type { PartitionAssignment } from '../reassignments/reassign-plan.ts'
import { FollowerPairs } from './follower-pairs.ts'
import { FollowerSwaps } from './follower-swaps.ts'
import { BrokerLoads, type Item } from './loads.ts'

/** A broker that can receive replicas. */
export interface TargetBroker {
  readonly id: number
  readonly rack: string | null
  /** Free space available for new replicas. If it is negative, the broker accepts no replicas. */
  readonly availableBytes: number
}

export interface SizedPartition extends PartitionAssignment {
  readonly sizeBytes: number
}

export interface PlanInput {
  readonly partitions: readonly SizedPartition[]
  readonly targets: readonly TargetBroker[]
  /**
   * The racks of the other brokers. Their replicas stay where they are, unless the broker is
   * drained.
   */
  readonly otherRacks: ReadonlyMap<number, string | null>
}

export interface PlannedMove extends SizedPartition {
  /** The replicas before the move. `replicas` is the target assignment. */
  readonly from: readonly number[]
}

interface PlanEntry extends Item, PlannedMove {
  readonly replicas: number[]
}

/** The fraction by which a target's load may be higher if it gives a leader a rarer follower. */
const pairWeight = 0.1
/** New followers allow further transfers, and those allow further swaps. Few rounds find any. */
const roundsMax = 8

/**
 * Spreads each partition across racks, then balances replicas, then balances leaders. Varying the
 * followers is optional, because it can copy most replicas of a cluster that is already balanced.
 */
export function planRebalance(input: PlanInput, { variesFollowers = false } = {}): PlannedMove[] {
  const plan = new Plan(input, [])
  plan.spreadOverRacks()
  for (let round = 1; ; round++) {
    plan.balanceReplicas()
    plan.balanceLeaders(() => true)
    if (!variesFollowers || round === roundsMax || !plan.varyFollowers()) return plan.moves()
  }
}

/**
 * Moves only the replicas of the leaving brokers. If every target already hosts a partition, its
 * replication factor is reduced when `mayReduceReplicationFactor` is true, and the plan fails
 * otherwise. The plan also fails if no target has space for a replica.
 */
export function planDrain(
  input: PlanInput,
  leaving: readonly number[],
  mayReduceReplicationFactor: boolean,
): PlannedMove[] {
  const plan = new Plan(input, leaving)
  plan.drain(mayReduceReplicationFactor)
  plan.balanceLeaders(({ from }) => from.some(id => leaving.includes(id)))
  return plan.moves()
}

/** The brokers that have to copy the partition. */
export const addedReplicas = ({ from, replicas }: PlannedMove): number[] =>
  replicas.filter(id => !from.includes(id))

export const bytesToCopy = (moves: readonly PlannedMove[]): number =>
  moves.reduce((sum, move) => sum + move.sizeBytes * addedReplicas(move).length, 0)

const replaced = (replicas: readonly number[], from: number, to: number): number[] =>
  replicas.map(id => (id === from ? to : id))

const swapped = (replicas: readonly number[], a: number, b: number): number[] =>
  replicas.map(id => (id === a ? b : id === b ? a : id))

class Plan {
  readonly #entries: readonly PlanEntry[]
  readonly #leaving: readonly number[]
  readonly #targets: readonly number[]
  readonly #racks: ReadonlyMap<number, string | null>
  /**
   * The free space of each target broker. Moving a replica off a broker does not increase it,
   * because that replica may be deleted only after the new ones have been copied.
   */
  readonly #freeBytes: Map<number, number>
  readonly #loads: BrokerLoads<PlanEntry>
  readonly #pairs = new FollowerPairs()

  constructor({ partitions, targets, otherRacks }: PlanInput, leaving: readonly number[]) {
    this.#entries = partitions
      .toSorted((a, b) => a.sizeBytes - b.sizeBytes || comparePartitions(a, b))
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
    this.#freeBytes = new Map(staying.map(({ id, availableBytes }) => [id, availableBytes]))
    this.#loads = this.#buildLoads(({ replicas }) => replicas)
    for (const { replicas } of this.#entries) this.#pairs.add(replicas, 1)
  }

  #buildLoads(brokersOf: (entry: PlanEntry) => readonly number[]): BrokerLoads<PlanEntry> {
    const total = { bytes: 0, count: 0 }
    for (const entry of this.#entries) {
      for (const id of brokersOf(entry)) {
        if (!this.#freeBytes.has(id) && !this.#leaving.includes(id)) continue
        total.bytes += entry.sizeBytes
        total.count++
      }
    }
    const loads = new BrokerLoads<PlanEntry>(this.#targets, total)
    for (const entry of this.#entries) for (const id of brokersOf(entry)) loads.add(id, entry)
    return loads
  }

  /** Places the largest replicas first, so that small ones can fill the gaps. */
  drain(mayReduceReplicationFactor: boolean): void {
    for (const entry of this.#entries.toReversed()) {
      for (const from of entry.from.filter(id => this.#leaving.includes(id))) {
        const to = this.#bestTarget(entry, from)
        if (to !== null) this.#moveReplica(entry, from, to)
        else this.#dropReplica(entry, from, mayReduceReplicationFactor)
      }
    }
  }

  #dropReplica(entry: PlanEntry, from: number, mayReduceReplicationFactor: boolean): void {
    const name = toPartitionName(entry)
    const full = this.#targets.filter(id => !entry.replicas.includes(id))
    if (full.length > 0) {
      throw new CliError(
        `There is not enough free space for ${name} (${formatCount(entry.sizeBytes, 'byte')}) on node ${full.join(' or ')}. Delete records, expand the volumes, or add a node.`,
      )
    }
    if (this.#targets.length === 0)
      throw new CliError(`No other node can host ${name}: all of them are down or cordoned.`)
    if (!mayReduceReplicationFactor) {
      throw new CliError(
        `${name} has ${entry.from.length} replicas, but only ${formatCount(this.#targets.length, 'node')} can host them. Add a node first, or reduce the replication factor with --reduce-replication-factor.`,
      )
    }
    this.#assign(
      entry,
      entry.replicas.filter(id => id !== from),
    )
  }

  spreadOverRacks(): void {
    const racks = [...new Set(this.#targets.map(id => this.#rackOf(id)))]
    for (const entry of this.#entries) while (this.#moveToOtherRack(entry, racks));
  }

  #moveToOtherRack(entry: PlanEntry, racks: readonly (string | null)[]): boolean {
    const movable = entry.replicas.filter(id => {
      const sameRackCount = this.#countReplicasInRack(this.#rackOf(id), entry, id)
      const hasFewerReplicas = (rack: string | null): boolean =>
        this.#countReplicasInRack(rack, entry, id) < sameRackCount
      return sameRackCount > 0 && this.#freeBytes.has(id) && racks.some(hasFewerReplicas)
    })
    movable.sort(
      (a, b) => this.#loads.placementCost(b, entry) - this.#loads.placementCost(a, entry),
    )
    for (const from of movable) {
      const to = this.#bestTarget(entry, from)
      if (to === null || this.#rackOverlapChange(entry, from, to) >= 0) continue
      this.#moveReplica(entry, from, to)
      return true
    }
    return false
  }

  balanceReplicas(): void {
    this.#loads.balance({
      allows: (entry, from, to) => this.#mayMove(entry, from, to),
      isFree: (entry, from, to) => !entry.from.includes(from) || entry.from.includes(to),
      transfer: (entry, from, to) => this.#replace(entry, from, to),
      preference: ({ replicas }, from, to) =>
        this.#pairs.gain(replicas, replaced(replicas, from, to)),
    })
  }

  varyFollowers(): boolean {
    return new FollowerSwaps(this.#targets, this.#entries, {
      allows: (entry, from, to) => this.#mayMove(entry, from, to),
      keepsBalance: (from, to, sizeBytes) => this.#loads.keepsBalance(from, to, sizeBytes),
      move: (entry, from, to) => this.#moveReplica(entry, from, to),
    }).run()
  }

  #mayMove(entry: PlanEntry, from: number, to: number): boolean {
    return this.#rackOverlapChange(entry, from, to) <= 0 && this.#fits(entry, to)
  }

  /** Only reorders replicas, which copies no data. */
  balanceLeaders(mayChange: (entry: PlanEntry) => boolean): void {
    this.#buildLoads(({ replicas }) => replicas.slice(0, 1)).balance({
      allows: (entry, _, to) => entry.replicas.includes(to) && mayChange(entry),
      candidateBrokers: entry => (mayChange(entry) ? entry.replicas : []),
      isFree: (entry, from, to) => entry.from[0] !== from || entry.from[0] === to,
      transfer: (entry, from, to) => this.#assign(entry, swapped(entry.replicas, from, to)),
      preference: ({ replicas }, from, to) =>
        this.#pairs.gain(replicas, swapped(replicas, from, to)),
    })
  }

  moves(): PlannedMove[] {
    return this.#entries
      .filter(({ from, replicas }) => from.join() !== replicas.join())
      .map(({ rank: _, ...move }) => move)
      .toSorted(comparePartitions)
  }

  /**
   * Picks the rack with the fewest replicas of the partition, then the least loaded target in it.
   */
  #bestTarget(entry: PlanEntry, from: number): number | null {
    let best: { id: number; sameRackCount: number; cost: number } | null = null
    for (const id of this.#targets) {
      if (!this.#fits(entry, id)) continue
      const sameRackCount = this.#countReplicasInRack(this.#rackOf(id), entry, from)
      const gain = this.#pairs.gain(entry.replicas, replaced(entry.replicas, from, id))
      const cost = this.#loads.placementCost(id, entry) * (1 - pairWeight * gain)
      if (best === null || (sameRackCount - best.sameRackCount || cost - best.cost) < 0)
        best = { id, sameRackCount, cost }
    }
    return best?.id ?? null
  }

  #fits({ replicas, from, sizeBytes }: PlanEntry, id: number): boolean {
    return (
      !replicas.includes(id) && (from.includes(id) || sizeBytes <= (this.#freeBytes.get(id) ?? -1))
    )
  }

  #rackOf(id: number): string | null {
    return this.#racks.get(id) ?? null
  }

  /** Counts the partition's replicas that stay in the rack, excluding the one on `except`. */
  #countReplicasInRack(rack: string | null, { replicas }: PlanEntry, except: number): number {
    let others = 0
    for (const id of replicas)
      if (id !== except && this.#rackOf(id) === rack && !this.#leaving.includes(id)) others++
    return others
  }

  /**
   * Returns the change in how many other replicas of the partition share the moved replica's rack.
   */
  #rackOverlapChange(entry: PlanEntry, from: number, to: number): number {
    const [sourceRack, targetRack] = [this.#rackOf(from), this.#rackOf(to)]
    if (sourceRack === targetRack) return 0
    return (
      this.#countReplicasInRack(targetRack, entry, from) -
      this.#countReplicasInRack(sourceRack, entry, from)
    )
  }

  #moveReplica(entry: PlanEntry, from: number, to: number): void {
    this.#loads.remove(from, entry)
    this.#loads.add(to, entry)
    this.#replace(entry, from, to)
  }

  #replace(entry: PlanEntry, from: number, to: number): void {
    const reserve = (id: number, bytes: number): void => {
      if (!entry.from.includes(id)) this.#freeBytes.set(id, (this.#freeBytes.get(id) ?? 0) - bytes)
    }
    reserve(from, -entry.sizeBytes)
    reserve(to, entry.sizeBytes)
    this.#assign(entry, replaced(entry.replicas, from, to))
  }

  #assign({ replicas }: PlanEntry, target: readonly number[]): void {
    this.#pairs.add(replicas, -1)
    replicas.splice(0, replicas.length, ...target)
    this.#pairs.add(replicas, 1)
  }
}
