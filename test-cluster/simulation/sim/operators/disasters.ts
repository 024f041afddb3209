/**
 * Faults that exceed the fault budget. The cluster may become unavailable, but must not destroy the
 * last copy of a record (P17), and must resume service after manual recovery (P18).
 *
 * Most invariants do not hold after such a fault, so it is injected after all other checks. Only
 * P17, P18, R18, R19, M6, H2 and the process-level checks remain active.
 */
import { must, type Prng } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { CommittedLog } from '../../checkers/committed-log.ts'
import { Copies, intactBatches } from '../../checkers/last-copies.ts'
import type { StoredBatch } from '../../checkers/stored-batch.ts'
import { violated } from '../../checkers/violation.ts'
import { flipInBatch } from '../bit-flips.ts'
import { type Witness, witnessTopic } from '../clients/witness.ts'
import { agreedVoters } from '../fault-budget.ts'
import { clusterProblem } from '../liveness.ts'
import type { SimNode } from '../node-host.ts'
import { hasScrubbing } from '../scrubbing.ts'
import { shuffled } from '../shuffled.ts'
import { tieredWitnessConfigs } from '../tiering/profile.ts'
import {
  listBaseOffsets,
  harmed,
  harmKinds,
  isHidden,
  readBackup,
  readFolder,
  recordedEnd,
  writeFolder,
} from './harm.ts'
import type { DisasterKind } from './profile.ts'
import type { Stage } from './stage.ts'

const stepMaxMs = 60_000
/** How long empty voters wait for the other configured voters before bootstrapping. */
const bootstrapWaitMs = 5_000
/**
 * An observer tries the three voters in turn, and may wait for a fetch timeout at each. With
 * adaptive failure detection, that is up to 4.75 s.
 */
const rejoinMaxMs = 15_000
const pollIntervalMs = 400
const folderName = `${witnessTopic}-0`

const recordsEnds = (file: string): boolean =>
  file.endsWith('-checkpoint') || file === '.trimaran_logs'

/** Returns a predicate for whether a batch is tiered, or in the live logs of all these nodes. */
function isHeldBy(nodes: readonly SimNode[], log: CommittedLog): (batch: StoredBatch) => boolean {
  const held = nodes.map(({ disks }) => new Copies(disks.all, name => name === folderName))
  return batch => batch.lastOffset < log.tieredEnd || held.every(copy => copy.has(log, batch))
}

/** A replica that has not received a record yet has no directory. */
const pathOn = ({ disks }: SimNode): string =>
  disks.folders.find(path => path.endsWith(`/${folderName}`)) ?? `${disks.path}/${folderName}`

function lose(voter: SimNode, loss: 'disks' | 'stores' | 'backups'): void {
  voter.crash(loss === 'stores' ? 'process' : 'lose-all')
  if (loss === 'disks') voter.loseDisk()
  else if (loss === 'stores') voter.loseStore()
  else {
    voter.restore('all')
    voter.restoreStore()
  }
}

export class Disaster {
  readonly #stage: Stage
  readonly #witness: Witness
  readonly #random: Prng
  /** The replicas of the witness's partition, the preferred leader first. */
  #replicas: readonly SimNode[]
  /** Batches that were intact on every surviving replica, and must be served after recovery. */
  #intact: readonly StoredBatch[] = []
  #committed: CommittedLog | null = null
  /** The last copy has lost only what its inventory had not recorded yet, so no disk shows it. */
  #isLossUndetectable = false

  constructor(stage: Stage, witness: Witness, random: Prng) {
    this.#stage = stage
    this.#witness = witness
    this.#random = random
    const brokers = stage.nodes.filter(({ spec }) => spec.roles.broker)
    this.#replicas = shuffled(brokers, random).slice(0, 3)
  }

  run(wanted: DisasterKind): void {
    const voters = agreedVoters(this.#stage.nodes) ?? []
    const kind = wanted === 'lose-majority' && voters.length !== 3 ? 'harm-last-copy' : wanted
    this.#stage.trace(`disaster: ${kind}`)
    this.#stage.mark(`disaster: ${kind}`)
    if (kind === 'lose-majority') this.#loseMajority(voters)
    else if (kind === 'harm-last-copy') this.#harmLastCopy()
    else if (kind === 'delete-prefixes') this.#deletePrefixes()
    else if (kind === 'corrupt-leaders') return this.#corruptLeaders()
    else if (kind === 'corrupt-all-replicas') return this.#corruptAllReplicas()
    else this.#hideLoss()
    this.#serveAgain()
  }

  /**
   * Two of three voters lose their disks or quorum stores, or are restored from backups. The third
   * may lag, and keeps running, restarts, or stays down until the others stop waiting for it.
   */
  #loseMajority(voters: readonly SimNode[]): void {
    const [stage, random] = [this.#stage, this.#random]
    const [survivor, ...victims] = shuffled(voters, random) as [SimNode, ...SimNode[]]
    const loss = random.pick(['disks', 'disks', 'stores', 'backups'] as const)
    const downMs = random.pick([0, 0, 100, 6_500])
    stage.survivor = survivor
    this.#begin(2)
    this.#settle()
    for (const victim of victims) victim.backUp()
    // A restart appends to the metadata log. Restarting the leader would also start a new epoch.
    const follower = victims.find(({ node }) => node?.raft.status.role !== 'leader')
    if (loss === 'backups') this.#restart(must(follower, 'one of the two victims is a follower'))
    else if (random.chance(1, 2)) this.#takeDown(survivor)
    this.#write()
    stage.trace(`${victims.map(({ id }) => id).join(' and ')}: ${loss}`)
    const fault = (): void => {
      for (const victim of victims) lose(victim, loss)
      if (downMs > 0) survivor.crash('process')
    }
    this.#strike(
      fault,
      loss === 'disks' ? this.#replicas.filter(node => !victims.includes(node)) : this.#replicas,
    )
    for (const victim of victims) victim.start()
    this.#observe(downMs)
    survivor.start()
    this.#observe(random.pick([2_000, 6_500]))
    const bootstrapVoter = victims.find(one => one.isForeign && one.voters.includes(survivor.id))
    if (bootstrapVoter !== undefined && downMs < bootstrapWaitMs) {
      violated(
        'R19',
        `node ${bootstrapVoter.id} is in a new quorum, although its peer ${survivor.id} has the old one`,
      )
    }
    stage.mark(`disaster: a majority loses its ${loss === 'backups' ? 'latest entries' : loss}`)
    if (loss === 'backups' && survivor.withdrawalReason === null) return
    stage.stop(survivor)
    stage.trace(`recover the quorum from ${survivor.id}`)
    survivor.recoverQuorum()
    survivor.start()
    // The manual has operators wait for every replica before they force an unclean election.
    const observers = this.#replicas.filter(node => !voters.includes(node))
    const hasRejoined = ({ node }: SimNode): boolean => node?.raft.status.leaderId === survivor.id
    for (
      let leftMs = rejoinMaxMs;
      leftMs > 0 && !observers.every(hasRejoined);
      leftMs -= pollIntervalMs
    )
      this.#observe(pollIntervalMs)
    this.#observe(2_000)
  }

  /** The only replica, or only in-sync replica, is corrupted or loses power. */
  #harmLastCopy(): void {
    const random = this.#random
    if (random.chance(1, 2)) this.#replicas = this.#replicas.slice(0, 1)
    this.#begin(1)
    const [victim, ...others] = this.#leaderFirst()
    victim.backUp()
    // Stop the other replicas to shrink the ISR, but only as long as the quorum keeps its majority.
    const stopped = others.filter(node => this.#stopIfQuorumStays(node))
    this.#write()
    for (const node of others) if (!stopped.includes(node)) this.#takeDown(node)
    if (random.chance(1, 4)) {
      this.#stage.trace(`cut-power ${victim.id}`)
      this.#strike(() => victim.crash(random.pick(['subset', 'torn'] as const)), this.#replicas)
    } else this.#harm(victim)
    for (const node of this.#replicas) node.start()
    this.#observe(2_000)
  }

  #harm(victim: SimNode): void {
    const random = this.#random
    this.#takeDown(victim)
    const path = pathOn(victim)
    const disk = victim.disks.diskAt(path)
    const kind = random.pick([
      ...harmKinds,
      'segment zeroed in part',
      'segment zeroed in part',
    ] as const)
    const backup = readBackup(victim.disks, path)
    const folder = readFolder(disk, path)
    const after = harmed(kind, { folder, backup, random })
    const recorded = recordedEnd(victim.disks.deviceAt(path), this.#log.topicId, 0)
    this.#isLossUndetectable = isHidden(kind, { folder, after, recorded })
    this.#stage.trace(`harm-files ${victim.id}: ${path}: ${kind}`)
    this.#strike(() => victim.harm(path, () => writeFolder(disk, path, after)), this.#replicas)
    // A sole replica must keep serving every intact batch, including those after the corruption.
    if (this.#replicas.length === 1)
      this.#intact = this.#log.batches.filter(isHeldBy(this.#replicas, this.#log))
  }

  /**
   * The leader is killed last, and its directory, inventory and checkpoints are rolled back. It
   * cannot detect this, so it becomes leader again and makes the followers truncate committed
   * records.
   */
  #hideLoss(): void {
    this.#begin(2)
    const [victim, ...others] = this.#leaderFirst()
    victim.backUp()
    this.#write()
    this.#stage.runFor(this.#random.pick([0, 600]))
    for (const node of others) this.#takeDown(node)
    victim.crash('process')
    const path = pathOn(victim)
    const device = victim.disks.deviceAt(path)
    const [disk, backup] = [device.logs, must(device.backup, 'there is a backup').logs]
    const putBack = (): void => {
      for (const name of disk.list(device.path).filter(recordsEnds)) {
        const file = `${device.path}/${name}`
        if (backup.exists(file)) disk.writeFileAtomic(file, backup.content(file))
        else disk.removeFile(file)
      }
      writeFolder(disk, path, readFolder(backup, path))
    }
    this.#strike(() => victim.harm(path, putBack), this.#replicas)
    for (const node of [victim, ...others]) node.start()
    this.#observe(4_000)
  }

  /**
   * All replicas stop, and most lose some of their oldest segments. Every remaining record must be
   * served without an unclean election, and no log start offset may change.
   */
  #deletePrefixes(): void {
    const random = this.#random
    this.#begin(2, true)
    this.#write()
    this.#settle()
    for (const node of shuffled(this.#replicas, random)) this.#takeDown(node)
    const folderOf = (node: SimNode) => readFolder(node.disks.diskAt(pathOn(node)), pathOn(node))
    const erase = (): void => {
      for (const node of this.#replicas.filter(() => random.chance(3, 4))) {
        const folder = folderOf(node)
        const after = harmed('oldest segments removed', { folder, backup: folder, random })
        const path = pathOn(node)
        node.harm(path, () => writeFolder(node.disks.diskAt(path), path, after))
      }
    }
    this.#strike(erase, this.#replicas)
    const startOffsets = (): number[] =>
      this.#replicas.map(node => listBaseOffsets(folderOf(node))[0] ?? 0)
    const starts = startOffsets()
    this.#stage.trace(`the replicas start at ${starts.join(', ')}`)
    this.#intact = this.#log.batches.filter(
      ({ baseOffset }) => baseOffset < this.#log.tieredEnd || baseOffset >= Math.min(...starts),
    )
    for (const node of shuffled(this.#replicas, random)) {
      node.start()
      this.#observe(random.pick([0, 400]))
    }
    this.#settle()
    this.#observe(2_000)
    if (startOffsets().join() !== starts.join())
      violated(
        'P18',
        `the replicas started at ${starts.join()}, and now at ${startOffsets().join()}`,
      )
  }

  /**
   * The leader is corrupted in a new range after each repair. There are more rounds than replicas,
   * so some replica is corrupted again after its rebuild.
   */
  #corruptLeaders(): void {
    for (const [round, batch] of this.#writeColdBatches(this.#replicas.length + 1).entries()) {
      const [leader] = this.#leaderFirst()
      this.#corrupt(leader, batch)
      if (round === 0 && hasScrubbing(this.#stage.swarm)) this.#awaitScrubber(leader, batch)
      this.#serveAll()
    }
  }

  /** The batch must be repaired although no client reads it. */
  #awaitScrubber(node: SimNode, batch: StoredBatch): void {
    const stage = this.#stage
    const isRepaired = (): boolean => isHeldBy([node], this.#log)(batch)
    stage.runUntil('P16: repair by the scrubber', stepMaxMs, isRepaired, undefined, 256)
    stage.mark('scrubber: unread corruption repaired')
  }

  /** Each replica is corrupted in a different range, so none can be rebuilt from one other. */
  #corruptAllReplicas(): void {
    const batches = this.#writeColdBatches(this.#replicas.length)
    for (const node of this.#replicas) this.#corrupt(node, must(batches.pop(), 'a batch is left'))
    this.#serveAll()
    // The repairs that the first read has started must not have discarded a last copy.
    this.#serveAll()
  }

  /** Returns batches in different segments that no node has in memory. */
  #writeColdBatches(count: number): StoredBatch[] {
    this.#begin(2, true)
    const batches = Array.from({ length: count }, () => {
      this.#stage.runFor(400)
      const from = this.#log.batches.length
      this.#write()
      return this.#random.pick(this.#log.batches.slice(from))
    })
    this.#settle()
    this.#strike(() => {}, this.#replicas)
    for (const node of this.#replicas) this.#restart(node)
    return shuffled(batches, this.#random)
  }

  #corrupt(node: SimNode, { baseOffset }: StoredBatch): void {
    const path = pathOn(node)
    const disk = node.disks.diskAt(path)
    for (const [name, content] of readFolder(disk, path)) {
      for (const [header, position] of name.endsWith('.log') ? intactBatches(content) : []) {
        if (header.baseOffset !== baseOffset) continue
        const { bit, part } = flipInBatch(position, header.sizeBytes, this.#random)
        this.#stage.trace(`rot on ${node.id}: bit ${bit} of ${path}/${name} (${part})`)
        disk.flipBit(`${path}/${name}`, bit)
      }
    }
  }

  /** P16: every record is served and writes succeed, without any help from the operator. */
  #serveAll(): void {
    const [stage, log] = [this.#stage, this.#log]
    let offset = 0
    const readAll = async (): Promise<void> => {
      while (offset < log.end) {
        for (const [at, value] of await this.#witness.read(offset, log.end)) {
          if (offset === log.end) return
          if (at !== offset || value !== log.values[offset])
            violated('P7', `a read of ${log.name}@${offset} returned ${value} at offset ${at}`)
          offset++
        }
      }
    }
    stage.finish('P16: reading past corruption', stepMaxMs, readAll())
    this.#observe(800)
    stage.finish('P16: a write after corruption', stepMaxMs, this.#witness.write(1))
    this.#settle()
  }

  #begin(minInsyncReplicas: number, keepsSegments = false): void {
    const { oracle } = this.#stage
    const ids = this.#replicas.map(({ id }) => id)
    const configs =
      oracle.tier === null ? [] : tieredWitnessConfigs(keepsSegments || this.#random.chance(1, 2))
    this.#stage.finish(
      'a new topic',
      stepMaxMs,
      this.#witness.create(ids, minInsyncReplicas, configs),
    )
    this.#write()
    const topicId = oracle.metadata.latest.topicsByName.get(witnessTopic)?.id ?? ''
    this.#committed = oracle.logs.log(topicId, 0) ?? null
  }

  get #log(): CommittedLog {
    return must(this.#committed, 'the witness has written')
  }

  #write(): void {
    this.#stage.finish('writing', stepMaxMs, this.#witness.write(this.#random.between(4, 12)))
  }

  get #newestImage(): Image | undefined {
    const images = this.#stage.nodes.flatMap(({ node }) => node?.image ?? [])
    return images.toSorted((a, b) => b.endOffset - a.endOffset)[0]
  }

  #leaderFirst(): [SimNode, ...SimNode[]] {
    const { isBeyondBudget, metadata } = this.#stage.oracle
    const latest = (isBeyondBudget && this.#newestImage) || metadata.latest
    const leader = latest.topicsByName.get(witnessTopic)?.partitions[0]?.leader
    const rank = ({ id }: SimNode): number => (id === leader ? 0 : 1)
    return this.#replicas.toSorted((a, b) => rank(a) - rank(b)) as [SimNode, ...SimNode[]]
  }

  #stopIfQuorumStays(node: SimNode): boolean {
    const voters = node.node?.raft.status.voters ?? []
    const left = voters.filter(
      ({ nodeId }) => nodeId !== node.id && this.#stage.nodes[nodeId - 1]?.isUp,
    )
    if (2 * left.length <= voters.length) return false
    this.#stage.stop(node)
    return true
  }

  #restart(node: SimNode): void {
    this.#stage.stop(node)
    node.start()
    this.#settle()
  }

  #takeDown(node: SimNode): void {
    if (this.#random.chance(1, 2)) return this.#stage.stop(node)
    this.#stage.trace(`kill ${node.id}`)
    node.crash('process')
    this.#stage.runFor(this.#random.pick([0, 300]))
  }

  /** `copies` are the nodes that still have the partition after the fault. */
  #strike(fault: () => void, copies: readonly SimNode[]): void {
    const { oracle } = this.#stage
    const log = this.#log
    oracle.checkLastCopies()
    oracle.leaveBudget()
    fault()
    oracle.lastCopies.excuse([log])
    const isHeld = isHeldBy(copies, log)
    const lacking = log.batches.findIndex(batch => !isHeld(batch))
    this.#intact = log.batches.slice(0, lacking < 0 ? undefined : lacking)
  }

  #observe(forMs: number): void {
    for (let leftMs = forMs; leftMs > 0; leftMs -= pollIntervalMs) {
      void this.#witness.poll()
      this.#stage.runFor(Math.min(leftMs, pollIntervalMs))
    }
    this.#stage.oracle.lastCopies.check([this.#log])
  }

  /**
   * P18: after unclean elections the cluster is healthy, accepts writes and serves the intact
   * records.
   */
  #serveAgain(): void {
    const [stage, witness, log] = [this.#stage, this.#witness, this.#log]
    const elect = (): Promise<void> => witness.electUncleanly()
    const [offset, value] = stage.finish('P18: a write', stepMaxMs, witness.write(1, elect))
    const offsets = this.#intact.map(({ baseOffset }) => baseOffset)
    // A read may be the first to detect the corruption, and only then require an election.
    const reading = witness.read(offsets[0] ?? 0, (offsets.at(-1) ?? -1) + 1, elect)
    const old = stage.finish('P18: reading', stepMaxMs, reading)
    for (const at of offsets) {
      if (old.get(at) === log.values[at]) continue
      violated('P18', `${log.name}@${at} was intact on every replica but is no longer served`)
    }
    const fresh = stage.finish('P18: reading', stepMaxMs, witness.read(offset, offset + 1, elect))
    if (fresh.get(offset) !== value) {
      violated('P18', `${log.name}@${offset} was acknowledged after recovery but is not served`)
    }
    this.#settle(elect)
    const [leader] = stage.nodes.filter(
      ({ node }) => node?.broker?.replicas.partition(log.topicId, 0)?.role === 'leader',
    )
    const isHeld = isHeldBy(leader === undefined ? [] : [leader], log)
    const tiered = new Copies([])
    for (const chunk of stage.oracle.tier?.chunks() ?? []) tiered.add(chunk)
    // The cluster cannot know about corruption that no read has reached, so only these offsets
    // count.
    const wasReadOrReused = (at: number): boolean =>
      at >= offset || (at >= (offsets[0] ?? 0) && at <= (offsets.at(-1) ?? -1))
    const lost = log.batches.find(
      batch => wasReadOrReused(batch.baseOffset) && !isHeld(batch) && !tiered.has(log, batch),
    )
    if (lost !== undefined && !this.#isLossUndetectable)
      stage.oracle.health.checkLoss(log, lost.baseOffset)
  }

  #settle(meanwhile: () => Promise<void> = async () => {}): void {
    const stage = this.#stage
    const picture = (): string | null =>
      clusterProblem(stage.nodes, must(this.#newestImage, 'a node runs'))
    for (let leftMs = stepMaxMs; leftMs > 0 && picture() !== null; leftMs -= pollIntervalMs) {
      void meanwhile()
      stage.runFor(pollIntervalMs)
    }
    stage.runUntil('P18: recovery', 0, () => picture() === null, picture)
  }
}
