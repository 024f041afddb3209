import type { BrokerId, Clock, NodeId, Offset, QuorumChange, QuorumEpoch } from '@trimaran/common'
import type {
  ChangeOrigin,
  BrokerImage,
  ControllerRequests,
  DiskReport,
  Image,
  MetadataRecord,
  RecordCause,
  AuditHeader,
} from '@trimaran/metadata'
import type { Command, ChangeStep, UnfinishedChange } from '../cluster.ts'
import {
  shouldReportDisk,
  emitFenced,
  emitHungDisk,
  emitRegistered,
  emitStopping,
  emitUnfenced,
} from './broker-events.ts'
import { emitIsrChanges } from './isr-events.ts'
import { causeOfLogDirChange, emitLogDirChanges } from './log-dir-events.ts'
import { emitQuorumChanges } from './quorum-events.ts'
import { RecentEvents } from './recent-events.ts'
import { aboutNode, type NodeLostEvent, EventCollector, emitNodeLost } from './event-collector.ts'

export type FenceTrigger = 'peerDisconnected' | 'peerUnresponsive' | 'sessionTimeout'

/** The request or event that triggers a controller write. */
export type WriteTrigger =
  | Command
  | { readonly kind: FenceTrigger; readonly brokerId: BrokerId }
  | { readonly kind: 'logDirState'; readonly request: ControllerRequests['heartbeat']['request'] }
  | { readonly kind: 'nextStep'; readonly change: UnfinishedChange }
  | { readonly kind: 'failover' | 'rebalance' | 'maintenance' }
  | { readonly kind: 'nodeSettings' | 'defaultReplicas' }

/** The part of the metadata log that `AuditHeaderBuilder` uses. */
export interface AuditedLog {
  readonly nodeId: NodeId
  readonly nextOffset: Offset
  /** The elections and voter changes since the last entry that a controller wrote. */
  unreportedChanges(): readonly QuorumChange[]
  readonly voterIds: readonly NodeId[]
}

/** Returns the audit header for the entry that holds records `start` to `end` of a step. */
export type HeaderForRange = (start: number, end: number) => AuditHeader

/**
 * State that standby controllers also keep, so that a new controller can attribute causes
 * immediately.
 */
export class PeerObservations {
  readonly committedEvents = new RecentEvents()
  /** When each node last disconnected, in monotonic time. */
  readonly disconnectedAtMs = new Map<NodeId, number>()
  /**
   * Nodes suspected of being unresponsive, with the time of last contact and the timeout that
   * expired.
   */
  suspects: ReadonlyMap<NodeId, { readonly lastContactMs: number; readonly timeoutMs: number }> =
    new Map()
}

/** A change that is written in several steps. */
interface MultiStepChange {
  readonly first: Offset
  readonly recordCause: RecordCause
}

const toChangeKey = (change: UnfinishedChange): string =>
  change.kind === 'elect' ? change.kind : `${change.kind}/${change.brokerId}`

/**
 * Builds the audit headers for one controller term. An audit header precedes each metadata entry
 * and records when and why it was written, for the cluster's event journal. Headers never affect
 * the controller's decisions. Uncommitted events are discarded with the term.
 *
 * The header's field names are a stored format: `motives` are the distinct causes of the records,
 * `motiveOf` is each record's index in `motives`, `asker` is the requesting client, `first` is the
 * offset of the first entry of a multi-entry change, and `goesOn` means that the change continues
 * in the next entry.
 */
export class AuditHeaderBuilder {
  readonly #clock: Clock
  readonly #log: AuditedLog
  readonly #observations: PeerObservations
  readonly #epoch: QuorumEpoch
  readonly #activeAtMs: number
  readonly #recent: RecentEvents
  readonly #lastContactMs = new Map<BrokerId, number>()
  /** Nodes that were reported as lost and have not reconnected. */
  readonly #lostNodes = new Map<NodeId, NodeLostEvent>()
  readonly #multiStepChanges = new Map<string, MultiStepChange>()
  /** A registration is written in two steps; only the first emits its event. */
  #lastRegistration: object | null = null

  constructor(clock: Clock, log: AuditedLog, observations: PeerObservations, epoch: QuorumEpoch) {
    this.#clock = clock
    this.#log = log
    this.#observations = observations
    this.#epoch = epoch
    this.#activeAtMs = clock.monotonicMs()
    this.#recent = new RecentEvents(observations.committedEvents)
  }

  recordContact(brokerId: BrokerId): void {
    this.#lastContactMs.set(brokerId, this.#clock.monotonicMs())
    this.#lostNodes.delete(brokerId)
  }

  /**
   * Builds the headers of a non-empty step, whose entries must be appended next. `image` is the
   * metadata before the step.
   */
  headersForStep(
    image: Image,
    trigger: WriteTrigger,
    { records, unfinished }: ChangeStep,
  ): HeaderForRange {
    const { nextOffset } = this.#log
    const { collector, base } = this.#startHeader(nextOffset, trigger)
    const key = continuedChangeKey(image, trigger)
    const ongoing = this.#multiStepChanges.get(key)
    const causes = ongoing?.recordCause ?? this.#emitCauses(collector, image, trigger, records)
    const first = ongoing?.first ?? nextOffset
    this.#multiStepChanges.delete(key)
    // Pending elections from two triggers merge into one change, which keeps the first one's cause.
    const hasMoreSteps =
      unfinished !== undefined && !this.#multiStepChanges.has(toChangeKey(unfinished))
    if (hasMoreSteps)
      this.#multiStepChanges.set(toChangeKey(unfinished), {
        first,
        recordCause: [causes].flat()[0] ?? {},
      })
    return (start, end) => ({
      ...base,
      ...(start === 0 && collector.events.length > 0 && { events: collector.events }),
      ...causeFields(Array.isArray(causes) ? causes.slice(start, end) : [causes]),
      ...((start > 0 || ongoing !== undefined) && { first }),
      ...((hasMoreSteps || end < records.length) && { goesOn: true }),
    })
  }

  /** Returns the header for an entry without records, or null if there are no events to write. */
  headerForEmptyEntry(image: Image, trigger: WriteTrigger): AuditHeader | null {
    const key = trigger.kind === 'nextStep' ? toChangeKey(trigger.change) : ''
    const ongoing = this.#multiStepChanges.get(key)
    const disk = this.#newDiskReport(image, trigger)
    const changes = this.#log.unreportedChanges()
    // While a new controller waits for the first heartbeats, its election event is deferred to the
    // first entry with records, so that no extra entry delays the failover.
    const isNew = changes.some(({ kind }) => kind === 'leader')
    const isUnreported = changes.length > 0 && (!isNew || trigger.kind === 'failover')
    if (ongoing === undefined && disk === null && !isUnreported) return null
    this.#multiStepChanges.delete(key)
    const { collector, base } = this.#startHeader(this.#log.nextOffset, trigger)
    if (disk !== null) {
      const { state, usableBytes, totalBytes, waitMs, logDirectory } = disk.report
      const facts = {
        state,
        usableBytes,
        totalBytes,
        waitMs,
        ...(logDirectory && { logDirectory }),
      }
      collector.emit({ kind: 'disk.reported', about: aboutNode(disk.brokerId), facts })
    }
    return {
      ...base,
      events: collector.events,
      ...(ongoing !== undefined && { first: ongoing.first }),
    }
  }

  #newDiskReport(
    image: Image,
    trigger: WriteTrigger,
  ): { brokerId: BrokerId; report: DiskReport } | null {
    if (trigger.kind !== 'heartbeat') return null
    const { brokerId, brokerEpoch, disk: report } = trigger.request
    if (!report || image.brokers.get(brokerId)?.epoch !== brokerEpoch) return null
    const isReportable = shouldReportDisk(this.#recent, brokerId, report, this.#clock.wallMs())
    return isReportable ? { brokerId, report } : null
  }

  #startHeader(
    offset: Offset,
    trigger: WriteTrigger,
  ): { collector: EventCollector; base: AuditHeader } {
    const requester = requesterOf(trigger)
    const collector = new EventCollector(this.#clock, this.#recent, offset, requester)
    const changes = this.#log.unreportedChanges()
    if (changes.length > 0) {
      const isRequested = trigger.kind === 'addRaftVoter' || trigger.kind === 'removeRaftVoter'
      const term = { activeAtMs: this.#activeAtMs, voters: this.#log.voterIds, isRequested }
      emitQuorumChanges(collector, changes, { ...term, lostNodes: this.#lostNodes })
    }
    const { nodeId: node } = this.#log
    const base = {
      time: collector.time,
      node,
      epoch: this.#epoch,
      ...(requester !== null && { asker: requester }),
    }
    return { collector, base }
  }

  /**
   * Emits the events that led to the records. Returns one cause for all records, or one per record.
   */
  #emitCauses(
    collector: EventCollector,
    image: Image,
    trigger: WriteTrigger,
    records: readonly MetadataRecord[],
  ): RecordCause | RecordCause[] {
    const { by, facts } = collector.requesterFields
    switch (trigger.kind) {
      case 'peerDisconnected':
      case 'peerUnresponsive':
      case 'sessionTimeout':
        return this.#emitLost(collector, image.brokers.get(trigger.brokerId), trigger.kind)
      case 'heartbeat':
        return this.#emitHeartbeat(collector, image, trigger.request)
      case 'registerBroker': {
        const { request } = trigger
        if (this.#lastRegistration === request) return {}
        this.#lastRegistration = request
        const { brokerId, logDirState: state } = request
        const cause = emitRegistered(collector, image.brokers.get(brokerId), request)
        if (state) emitLogDirChanges(collector, image, brokerId, state, 'registration')
        return cause
      }
      case 'logDirState': {
        const { brokerId, logDirState: state } = trigger.request
        if (!state) return {}
        emitLogDirChanges(collector, image, brokerId, state, 'heartbeat')
        return records.map(record => causeOfLogDirChange(collector, brokerId, state, record))
      }
      case 'unregisterBroker': {
        const about = aboutNode(trigger.request.brokerId)
        const cause = collector.emit({ kind: 'broker.unregistered', about, facts, by })
        return { reason: 'unregistered', cause }
      }
      case 'alterPartition':
        return emitIsrChanges(collector, image, trigger.request, records)
      case 'electLeaders': {
        const { kind: type } = trigger.request
        const isAutomatic = type === 'preferred' && requesterOf(trigger) === null
        const requested = {
          kind: 'election.requested',
          about: {},
          facts: { type, ...facts, ...(isAutomatic && { isAutomatic }) },
          by,
        } as const
        return { reason: `${type}Election`, cause: collector.emit(requested) }
      }
      case 'rebalance': {
        const cause = collector.emit({ kind: 'leaders.rebalanced', about: {}, facts: {} })
        return { reason: 'rebalance', cause }
      }
      case 'failover':
      case 'nextStep':
        return { reason: 'newController', cause: this.#activationEventId }
      case 'reportReplicas':
      case 'replicasDeleted':
        return records.map(record => this.#causeOfReport(image, trigger.request.brokerId, record))
      case 'alterConfigs':
      case 'nodeSettings':
        return { reason: 'configChanged' }
      case 'alterPartitionReassignments':
      case 'defaultReplicas':
        return { reason: 'reassignment' }
      default:
        return {}
    }
  }

  get #activationEventId(): string | null {
    return this.#recent.last('controller.active', this.#log.nodeId)?.id ?? null
  }

  #emitLost(
    collector: EventCollector,
    broker: BrokerImage | undefined,
    fenceTrigger: FenceTrigger,
  ): RecordCause {
    if (broker === undefined) return {}
    const { id } = broker
    const suspicion =
      fenceTrigger === 'peerUnresponsive' ? this.#observations.suspects.get(id) : undefined
    const lastContactMs = suspicion?.lastContactMs ?? this.#lastContactMs.get(id)
    const isDisconnected = fenceTrigger === 'peerDisconnected'
    const atMs = isDisconnected
      ? this.#observations.disconnectedAtMs.get(id)
      : (lastContactMs ?? this.#activeAtMs)
    const loss =
      this.#lostNodes.get(id) ??
      emitNodeLost(collector, id, isDisconnected ? 'linkBroken' : 'silent', atMs ?? collector.nowMs)
    const reason = isDisconnected
      ? 'linkBroken'
      : fenceTrigger === 'peerUnresponsive'
        ? 'silent'
        : fenceTrigger
    return {
      ...emitFenced(collector, broker, {
        reason,
        cause: loss.id,
        lastContactMs,
        patienceMs: suspicion?.timeoutMs,
      }),
      lostAt: loss.time,
    }
  }

  #emitHeartbeat(
    collector: EventCollector,
    image: Image,
    { brokerId, wantFence, wantShutDown, diskStall }: ControllerRequests['heartbeat']['request'],
  ): RecordCause {
    const broker = image.brokers.get(brokerId)
    if (broker === undefined) return {}
    if (broker.fenced) return emitUnfenced(collector, brokerId)
    if (broker.inControlledShutdown) {
      const cause = this.#recent.last('broker.stopping', brokerId)?.id ?? null
      return emitFenced(collector, broker, { reason: 'controlledShutdown', cause })
    }
    if (diskStall && !wantFence && !wantShutDown)
      return emitHungDisk(collector, brokerId, diskStall.waitMs)
    return wantFence
      ? emitFenced(collector, broker, { reason: 'asked', cause: null })
      : emitStopping(collector, brokerId)
  }

  /** A broker's report either completes a topic deletion or unblocks an election. */
  #causeOfReport(image: Image, reporter: BrokerId, record: MetadataRecord): RecordCause {
    const recent = this.#recent
    if (record.kind === 'replicaDeletion') {
      return { cause: recent.last('topic.deleted', record.topicName)?.id ?? null }
    }
    const topic = 'topicId' in record ? image.topicsById.get(record.topicId) : undefined
    const offline = recent.last('partition.offline', topic?.name ?? '')
    const unfenced = recent.last('broker.unfenced', reporter)
    const hasReturned = unfenced !== undefined && unfenced.time >= (offline?.time ?? -Infinity)
    const cause = (hasReturned ? unfenced : offline)?.id ?? this.#activationEventId
    return { reason: 'copiesReported', cause, certainty: 'probable' }
  }
}

const requesterOf = (trigger: WriteTrigger): ChangeOrigin | null =>
  ('request' in trigger && 'asker' in trigger.request ? trigger.request.asker : null) ?? null

/** Returns the key of the multi-step change that `trigger` continues, or ''. */
function continuedChangeKey(image: Image, trigger: WriteTrigger): string {
  if (trigger.kind === 'nextStep') return toChangeKey(trigger.change)
  if ('brokerId' in trigger) return `fence/${trigger.brokerId}`
  if (trigger.kind !== 'heartbeat') return ''
  const { brokerId, wantFence } = trigger.request
  const broker = image.brokers.get(brokerId)
  if (broker === undefined || broker.fenced) return ''
  return `${broker.inControlledShutdown || wantFence ? 'fence' : 'shutdown'}/${brokerId}`
}

function causeFields(
  causeByRecord: readonly RecordCause[],
): Pick<AuditHeader, 'motives' | 'motiveOf'> {
  const indexes = new Map<string, number>()
  const motives: RecordCause[] = []
  const motiveOf = causeByRecord.map(recordCause => {
    const key = `${recordCause.reason}/${recordCause.cause}`
    if (!indexes.has(key)) indexes.set(key, motives.push(recordCause) - 1)
    return indexes.get(key) ?? 0
  })
  return motives.length > 1 ? { motives, motiveOf } : { motives }
}
