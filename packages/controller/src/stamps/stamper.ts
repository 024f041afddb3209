import type { BrokerId, Clock, NodeId, Offset, QuorumChange, QuorumEpoch } from '@trimaran/common'
import type {
  Asker,
  BrokerImage,
  ControllerRequests,
  DiskReport,
  Image,
  MetadataRecord,
  Motive,
  Stamp,
} from '@trimaran/metadata'
import type { Command, Part, UnfinishedChange } from '../cluster.ts'
import {
  isDiskNews,
  tellFenced,
  tellHungDisk,
  tellRegistered,
  tellStopping,
  tellUnfenced,
} from './broker-events.ts'
import { tellIsrChanges } from './isr-events.ts'
import { tellQuorumChanges } from './quorum-events.ts'
import { RecentEvents } from './recent-events.ts'
import { aboutNode, type Loss, Telling, tellLoss } from './telling.ts'

export type HowLost = 'peerGone' | 'peerSilent' | 'sessionTimeout'

/** The request or event that triggers a controller write. */
export type Occasion =
  | Command
  | { readonly kind: HowLost; readonly brokerId: BrokerId }
  | { readonly kind: 'nextPart'; readonly change: UnfinishedChange }
  | { readonly kind: 'takeOver' | 'rebalance' | 'upkeep' }

/** The part of the metadata log that `Stamper` uses. */
export interface StampedLog {
  readonly nodeId: NodeId
  readonly nextOffset: Offset
  /** The elections and voter changes since the last entry that a controller wrote. */
  untoldChanges(): readonly QuorumChange[]
  readonly voterIds: readonly NodeId[]
}

/** Returns the stamp for the entry that holds records `start` to `end` of a step. */
export type StampOf = (start: number, end: number) => Stamp

/**
 * State that standby controllers also keep, so that a new controller can attribute causes
 * immediately.
 */
export class Witness {
  readonly committed = new RecentEvents()
  /** When each node last disconnected, in monotonic time. */
  readonly goneAtMs = new Map<NodeId, number>()
  /**
   * Nodes suspected of being unresponsive, with the time of last contact and the timeout that
   * expired.
   */
  suspects: ReadonlyMap<NodeId, { readonly sinceMs: number; readonly patienceMs: number }> =
    new Map()
}

/** A change that is written in several steps. */
interface OpenChange {
  readonly first: Offset
  readonly motive: Motive
}

const keyOf = (change: UnfinishedChange): string =>
  change.kind === 'elect' ? change.kind : `${change.kind}/${change.brokerId}`

/**
 * Builds the stamps for one controller term. A stamp precedes each metadata entry and records when
 * and why it was written, for the journal. Stamps never affect the controller's decisions.
 * Uncommitted events are discarded with the term.
 */
export class Stamper {
  readonly #clock: Clock
  readonly #log: StampedLog
  readonly #witness: Witness
  readonly #epoch: QuorumEpoch
  readonly #activeAtMs: number
  readonly #recent: RecentEvents
  readonly #heardMs = new Map<BrokerId, number>()
  /** Nodes that were reported as lost and have not reconnected. */
  readonly #losses = new Map<NodeId, Loss>()
  readonly #open = new Map<string, OpenChange>()
  /** A registration is written in two steps; only the first emits its event. */
  #lastRegistration: object | null = null

  constructor(clock: Clock, log: StampedLog, witness: Witness, epoch: QuorumEpoch) {
    this.#clock = clock
    this.#log = log
    this.#witness = witness
    this.#epoch = epoch
    this.#activeAtMs = clock.monotonicMs()
    this.#recent = new RecentEvents(witness.committed)
  }

  heard(brokerId: BrokerId): void {
    this.#heardMs.set(brokerId, this.#clock.monotonicMs())
    this.#losses.delete(brokerId)
  }

  /**
   * Stamps a non-empty step, whose entries must be appended next. `image` is the metadata before
   * the step.
   */
  stamps(image: Image, occasion: Occasion, { records, unfinished }: Part): StampOf {
    const { nextOffset } = this.#log
    const { telling, base } = this.#begin(nextOffset, occasion)
    const key = continuedBy(image, occasion)
    const open = this.#open.get(key)
    const motives = open?.motive ?? this.#motives(telling, image, occasion, records)
    const first = open?.first ?? nextOffset
    this.#open.delete(key)
    // Pending elections from two triggers merge into one change, which keeps the first motive.
    const goesOn = unfinished !== undefined && !this.#open.has(keyOf(unfinished))
    if (goesOn) this.#open.set(keyOf(unfinished), { first, motive: [motives].flat()[0] ?? {} })
    return (start, end) => ({
      ...base,
      ...(start === 0 && telling.events.length > 0 && { events: telling.events }),
      ...motiveFields(Array.isArray(motives) ? motives.slice(start, end) : [motives]),
      ...((start > 0 || open !== undefined) && { first }),
      ...((goesOn || end < records.length) && { goesOn: true }),
    })
  }

  /** Returns the stamp for an entry without records, or null if there are no events to write. */
  bareStamp(image: Image, occasion: Occasion): Stamp | null {
    const key = occasion.kind === 'nextPart' ? keyOf(occasion.change) : ''
    const open = this.#open.get(key)
    const disk = this.#diskNews(image, occasion)
    const changes = this.#log.untoldChanges()
    // Until takeover, defer the election event to the first entry with records, so that no extra
    // entry delays failover.
    const isNew = changes.some(({ kind }) => kind === 'leader')
    const isUntold = changes.length > 0 && (!isNew || occasion.kind === 'takeOver')
    if (open === undefined && disk === null && !isUntold) return null
    this.#open.delete(key)
    const { telling, base } = this.#begin(this.#log.nextOffset, occasion)
    if (disk !== null) {
      const { state, usableBytes, totalBytes, waitMs } = disk.report
      const facts = { state, usableBytes, totalBytes, waitMs }
      telling.tell({ kind: 'disk.reported', about: aboutNode(disk.brokerId), facts })
    }
    return { ...base, events: telling.events, ...(open !== undefined && { first: open.first }) }
  }

  #diskNews(image: Image, occasion: Occasion): { brokerId: BrokerId; report: DiskReport } | null {
    if (occasion.kind !== 'heartbeat') return null
    const { brokerId, brokerEpoch, disk: report } = occasion.request
    if (!report || image.brokers.get(brokerId)?.epoch !== brokerEpoch) return null
    const isNews = isDiskNews(this.#recent, brokerId, report, this.#clock.wallMs())
    return isNews ? { brokerId, report } : null
  }

  #begin(offset: Offset, occasion: Occasion): { telling: Telling; base: Stamp } {
    const asker = askerOf(occasion)
    const telling = new Telling(this.#clock, this.#recent, offset, asker)
    const changes = this.#log.untoldChanges()
    if (changes.length > 0) {
      const isAsked = occasion.kind === 'addRaftVoter' || occasion.kind === 'removeRaftVoter'
      const term = { activeAtMs: this.#activeAtMs, voters: this.#log.voterIds, isAsked }
      tellQuorumChanges(telling, changes, { ...term, losses: this.#losses })
    }
    const { nodeId: node } = this.#log
    const base = { time: telling.time, node, epoch: this.#epoch, ...(asker !== null && { asker }) }
    return { telling, base }
  }

  /**
   * Emits the events that led to the records. Returns one motive for all records, or one per
   * record.
   */
  #motives(
    telling: Telling,
    image: Image,
    occasion: Occasion,
    records: readonly MetadataRecord[],
  ): Motive | Motive[] {
    const { by, facts } = telling.asked
    switch (occasion.kind) {
      case 'peerGone':
      case 'peerSilent':
      case 'sessionTimeout':
        return this.#tellLost(telling, image.brokers.get(occasion.brokerId), occasion.kind)
      case 'heartbeat':
        return this.#tellHeartbeat(telling, image, occasion.request)
      case 'registerBroker': {
        const { request } = occasion
        if (this.#lastRegistration === request) return {}
        this.#lastRegistration = request
        return tellRegistered(telling, image.brokers.get(request.brokerId), request)
      }
      case 'unregisterBroker': {
        const about = aboutNode(occasion.request.brokerId)
        const cause = telling.tell({ kind: 'broker.unregistered', about, facts, by })
        return { reason: 'unregistered', cause }
      }
      case 'alterPartition':
        return tellIsrChanges(telling, image, occasion.request, records)
      case 'electLeaders': {
        const { kind: type } = occasion.request
        const asked = {
          kind: 'election.requested',
          about: {},
          facts: { type, ...facts },
          by,
        } as const
        return { reason: `${type}Election`, cause: telling.tell(asked) }
      }
      case 'rebalance': {
        const cause = telling.tell({ kind: 'leaders.rebalanced', about: {}, facts: {} })
        return { reason: 'rebalance', cause }
      }
      case 'takeOver':
      case 'nextPart':
        return { reason: 'newController', cause: this.#activation }
      case 'reportReplicas':
      case 'replicasDeleted':
        return records.map(record => this.#motiveOfReport(image, occasion.request.brokerId, record))
      case 'alterConfigs':
        return { reason: 'configChanged' }
      case 'alterPartitionReassignments':
        return { reason: 'reassignment' }
      default:
        return {}
    }
  }

  get #activation(): string | null {
    return this.#recent.last('controller.active', this.#log.nodeId)?.id ?? null
  }

  #tellLost(telling: Telling, broker: BrokerImage | undefined, how: HowLost): Motive {
    if (broker === undefined) return {}
    const { id } = broker
    const suspicion = how === 'peerSilent' ? this.#witness.suspects.get(id) : undefined
    const heardMs = suspicion?.sinceMs ?? this.#heardMs.get(id)
    const isGone = how === 'peerGone'
    const atMs = isGone ? this.#witness.goneAtMs.get(id) : (heardMs ?? this.#activeAtMs)
    const loss =
      this.#losses.get(id) ??
      tellLoss(telling, id, isGone ? 'linkBroken' : 'silent', atMs ?? telling.nowMs)
    const reason = isGone ? 'linkBroken' : how === 'peerSilent' ? 'silent' : how
    return {
      ...tellFenced(telling, broker, {
        reason,
        cause: loss.id,
        heardMs,
        patienceMs: suspicion?.patienceMs,
      }),
      lostAt: loss.time,
    }
  }

  #tellHeartbeat(
    telling: Telling,
    image: Image,
    { brokerId, wantFence, wantShutDown, diskStall }: ControllerRequests['heartbeat']['request'],
  ): Motive {
    const broker = image.brokers.get(brokerId)
    if (broker === undefined) return {}
    if (broker.fenced) return tellUnfenced(telling, brokerId)
    if (broker.inControlledShutdown) {
      const cause = this.#recent.last('broker.stopping', brokerId)?.id ?? null
      return tellFenced(telling, broker, { reason: 'controlledShutdown', cause })
    }
    if (diskStall && !wantFence && !wantShutDown)
      return tellHungDisk(telling, brokerId, diskStall.waitMs)
    return wantFence
      ? tellFenced(telling, broker, { reason: 'asked', cause: null })
      : tellStopping(telling, brokerId)
  }

  /** A broker's report either completes a topic deletion or unblocks an election. */
  #motiveOfReport(image: Image, reporter: BrokerId, record: MetadataRecord): Motive {
    const recent = this.#recent
    if (record.kind === 'replicaDeletion') {
      return { cause: recent.last('topic.deleted', record.topicName)?.id ?? null }
    }
    const topic = 'topicId' in record ? image.topicsById.get(record.topicId) : undefined
    const offline = recent.last('partition.offline', topic?.name ?? '')
    const unfenced = recent.last('broker.unfenced', reporter)
    const isBack = unfenced !== undefined && unfenced.time >= (offline?.time ?? -Infinity)
    const cause = (isBack ? unfenced : offline)?.id ?? this.#activation
    return { reason: 'copiesReported', cause, certainty: 'probable' }
  }
}

const askerOf = (occasion: Occasion): Asker | null =>
  ('request' in occasion && 'asker' in occasion.request ? occasion.request.asker : null) ?? null

/** Returns the key of the open change that `occasion` continues, or ''. */
function continuedBy(image: Image, occasion: Occasion): string {
  if (occasion.kind === 'nextPart') return keyOf(occasion.change)
  if ('brokerId' in occasion) return `fence/${occasion.brokerId}`
  if (occasion.kind !== 'heartbeat') return ''
  const { brokerId, wantFence } = occasion.request
  const broker = image.brokers.get(brokerId)
  if (broker === undefined || broker.fenced) return ''
  return `${broker.inControlledShutdown || wantFence ? 'fence' : 'shutdown'}/${brokerId}`
}

function motiveFields(ofRecords: readonly Motive[]): Pick<Stamp, 'motives' | 'motiveOf'> {
  const indexes = new Map<string, number>()
  const motives: Motive[] = []
  const motiveOf = ofRecords.map(motive => {
    const key = `${motive.reason}/${motive.cause}`
    if (!indexes.has(key)) indexes.set(key, motives.push(motive) - 1)
    return indexes.get(key) ?? 0
  })
  return motives.length > 1 ? { motives, motiveOf } : { motives }
}
