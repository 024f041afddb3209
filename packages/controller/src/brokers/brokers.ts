import {
  type BrokerId,
  partitionKey,
  type TopicId,
  type Uuid,
  type Steps,
  runToCompletion,
} from '@trimaran/common'
import {
  type BrokerImage,
  type ControllerRequests,
  includesPartition,
  isBrokerActive,
  type MetadataRecord,
  type CallOutcome,
} from '@trimaran/metadata'
import {
  checkBrokerEpoch,
  type Cluster,
  type Decision,
  failure,
  isFailure,
  type ChangeStep,
  partitionsPerStepMax,
  success,
  type UnfinishedChange,
} from '../cluster.ts'
import { abandonDeletions, resumeDeletions, suspendDeletions } from '../topics/deletion.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import { electsIncompleteReplica } from '../partitions/incomplete-replicas.ts'
import { failOverHungDisk } from './hung-disks.ts'
import { difference } from './log-dirs.ts'
import {
  electOneStep,
  electAfterUnfence,
  removeFromLeaderAndIsr,
} from '../partitions/partition-changes.ts'
import { olderBrokerProblem } from '../configs/schema-validation.ts'

type Registration = ControllerRequests['registerBroker']
type Heartbeat = ControllerRequests['heartbeat']

const registrationError = (outcome: CallOutcome): Registration['response'] => ({
  ...outcome,
  brokerEpoch: -1,
})

/**
 * Returns the response to a registration that changes nothing, or null if a new incarnation (broker
 * process) must be registered. A retry from the same incarnation keeps its epoch (KAFKA-16952).
 *
 * A new incarnation on the same data directory replaces the old one immediately: a process holds
 * the directory lock until it exits, so the previous one is dead. Unlike in Kafka, a restarted
 * broker does not wait for its old session to expire. An incarnation on a different directory has a
 * duplicate broker ID, and is rejected while the first one's session is alive.
 */
export function checkRegistration(
  cluster: Cluster,
  sessions: BrokerSessions,
  request: Registration['request'],
): Registration['response'] | null {
  const { brokerId, clusterId, incarnationId } = request
  if (clusterId !== cluster.config.clusterId) {
    const message = `Expected cluster ID ${cluster.config.clusterId}, but got cluster ID ${clusterId}.`
    return registrationError(failure('INCONSISTENT_CLUSTER_ID', message))
  }
  const existing = cluster.image.brokers.get(brokerId)
  if (existing?.incarnationId === incarnationId) {
    return { ...success, brokerEpoch: existing.epoch }
  }
  // Brokers report their settings from 0.8.0 on.
  const problem = request.settings ? null : olderBrokerProblem(cluster.image)
  if (problem !== null) return registrationError(problem)
  const isDuplicate = existing !== undefined && !hasSameLogDirs(existing, request.logDirs)
  // Only the expiry check ends a session, because its heartbeats may be queued behind this request.
  if (isDuplicate && sessions.hasContacted(brokerId, existing.epoch)) {
    const message = `Another broker is registered with that broker id ${brokerId}. It is running and uses a different data directory.`
    return registrationError(failure('DUPLICATE_BROKER_REGISTRATION', message))
  }
  return null
}

/**
 * The broker epoch is the offset of the registration. The broker stays fenced until it has read the
 * log that far.
 */
export function registerBroker(
  cluster: Cluster,
  request: Registration['request'],
): Decision<Registration['response']> {
  const { brokerId, incarnationId } = request
  const brokerEpoch: number = cluster.nextOffset
  const record: MetadataRecord = {
    kind: 'registerBroker',
    brokerId,
    brokerEpoch,
    incarnationId,
    endpoints: request.endpoints,
    nodeHost: request.nodeHost,
    nodePort: request.nodePort,
    rack: request.rack,
    logDirs: request.logDirs,
    ...(request.logDirState && { logDirState: request.logDirState }),
    ...(request.hasUncompactedDefault && { hasUncompactedDefault: true }),
    ...(request.settings && { settings: request.settings }),
    ...(request.schemasTopic && { schemasTopic: request.schemasTopic }),
  }
  return { records: [record], response: { ...success, brokerEpoch } }
}

export const hasSameLogDirs = (previous: BrokerImage, logDirs: readonly Uuid[]): boolean =>
  logDirs.length > 0 && logDirs.every(directoryId => previous.logDirs.includes(directoryId))

/**
 * Retires a broker's previous incarnation before its ID is registered again. The broker loses its
 * leaderships and leaves every ISR that has another live member. Where it may have lost records, it
 * also leaves the ELR.
 *
 * If no other ISR member is alive, the partition goes offline and members that lost no data stay in
 * the ISR. Nothing is committed without a leader, so they still have every committed record.
 */
export function* retireIncarnation(
  cluster: Cluster,
  previous: BrokerImage,
  request: Registration['request'],
): Steps<MetadataRecord[]> {
  const { logDirs, losses, logDirState, replicasOnReplacedDisks } = request
  // A broker that had several log directories and now reports none was rolled back to a release
  // that supports only one. Its replicas from the other directories are empty, as on a new disk.
  const isRolledBack = !logDirState && (previous.logDirState?.directories.length ?? 1) > 1
  const hasNewDisk = !hasSameLogDirs(previous, logDirs) || isRolledBack
  const isOnReplacedDisk = (topicId: TopicId, partition: number): boolean =>
    includesPartition(replicasOnReplacedDisks, topicId, partition)
  const isUncleanShutdown = !isCleanRestart(previous, request)
  const lossKind = hasNewDisk ? 'lostReplica' : 'uncleanShutdown'
  const hasLossList = !hasNewDisk && losses?.brokerEpoch === previous.epoch
  const scope = hasLossList ? { isAffected: matchesReportedLosses(cluster, losses) } : {}
  const records = yield* removeFromLeaderAndIsr(
    cluster,
    previous.id,
    hasNewDisk || isUncleanShutdown ? { lossKind, hasNewDisk, isOnReplacedDisk, ...scope } : {},
  )
  return [...records, ...suspendDeletions(cluster, previous.id), ...fenceRecords(previous)]
}

/** A broker persists its epoch only on a clean shutdown, so a mismatch means an unclean one. */
const isCleanRestart = (previous: BrokerImage, request: Registration['request']): boolean =>
  request.previousBrokerEpoch === previous.epoch && hasSameLogDirs(previous, request.logDirs)

function matchesReportedLosses(
  { image }: Cluster,
  { partitions }: NonNullable<Registration['request']['losses']>,
): (topicId: TopicId, partition: number) => boolean {
  const keys = new Set<string>()
  for (const { topic, topicId, partition } of partitions) {
    const id = topicId ?? image.topicsByName.get(topic)?.id
    if (id !== undefined) keys.add(partitionKey(id, partition))
  }
  return (topicId, partition) => keys.has(partitionKey(topicId, partition))
}

const fenceRecords = (broker: BrokerImage): MetadataRecord[] =>
  broker.fenced ? [] : [brokerChangeRecord(broker, { fenced: true, inControlledShutdown: null })]

const brokerChangeRecord = (
  broker: BrokerImage,
  flags: { readonly fenced: boolean | null; readonly inControlledShutdown: boolean | null },
): MetadataRecord => ({
  kind: 'brokerChange',
  brokerId: broker.id,
  brokerEpoch: broker.epoch,
  ...flags,
})

/**
 * Fences a broker: it loses its leaderships, leaves every ISR that has another live member, and is
 * hidden from clients.
 */
export function fenceBroker(cluster: Cluster, brokerId: BrokerId): ChangeStep {
  const broker = cluster.image.brokers.get(brokerId)
  if (broker === undefined || broker.fenced) return { records: [] }
  const changes = runToCompletion(
    removeFromLeaderAndIsr(cluster, brokerId, { max: partitionsPerStepMax }),
  )
  if (changes.length === partitionsPerStepMax) {
    return { records: changes, unfinished: { kind: 'fence', brokerId, brokerEpoch: broker.epoch } }
  }
  return { records: [...changes, ...suspendDeletions(cluster, brokerId), ...fenceRecords(broker)] }
}

function unfence(cluster: Cluster, broker: BrokerImage): ChangeStep {
  const elections = electAfterUnfence(cluster, broker.id)
  const records = [
    brokerChangeRecord(broker, { fenced: false, inControlledShutdown: false }),
    ...elections.records,
    ...resumeDeletions(cluster, broker.id),
  ]
  return { ...elections, records }
}

/** Moves leadership to other brokers, then marks the broker as in controlled shutdown. */
function startControlledShutdown(
  cluster: Cluster,
  sessions: BrokerSessions,
  brokerId: BrokerId,
): ChangeStep {
  const broker = cluster.image.brokers.get(brokerId)
  if (broker === undefined || !isBrokerActive(broker)) return { records: [] }
  const changes = runToCompletion(
    removeFromLeaderAndIsr(cluster, brokerId, {
      max: partitionsPerStepMax,
      incompleteFollowers: sessions.handoverReportsOf(brokerId),
    }),
  )
  return changes.length === partitionsPerStepMax
    ? { records: changes, unfinished: { kind: 'shutdown', brokerId, brokerEpoch: broker.epoch } }
    : {
        records: [
          ...changes,
          brokerChangeRecord(broker, { fenced: null, inControlledShutdown: true }),
        ],
      }
}

/** Computes the next step of an unfinished change. A broker restart cancels the change. */
export function nextStep(
  cluster: Cluster,
  sessions: BrokerSessions,
  unfinished: UnfinishedChange,
): ChangeStep {
  if (unfinished.kind === 'elect') return electOneStep(cluster, unfinished.remainingSteps)
  const { brokerId, brokerEpoch } = unfinished
  if (cluster.image.brokers.get(brokerId)?.epoch !== brokerEpoch) return { records: [] }
  return unfinished.kind === 'fence'
    ? fenceBroker(cluster, brokerId)
    : startControlledShutdown(cluster, sessions, brokerId)
}

/** True if all active brokers have applied everything below `offset`. */
function isAppliedByAllBrokers(
  cluster: Cluster,
  sessions: BrokerSessions,
  offset: number,
): boolean {
  for (const broker of cluster.image.brokers.values()) {
    if (isBrokerActive(broker) && sessions.metadataOffset(broker.id) < offset) return false
  }
  return true
}

/** A preferred leader that declined leadership because of corruption may lead after its repair. */
function updateDamagedReplicas(
  { declinedLeaderships }: Cluster,
  sessions: BrokerSessions,
  { brokerId, damagedReplicas }: Heartbeat['request'],
): void {
  const current = damagedReplicas ?? undefined
  for (const { topicId, partition } of difference(sessions.damagedReplicasOf(brokerId), current))
    declinedLeaderships.delete(topicId, partition)
  sessions.reportDamagedReplicas(brokerId, current)
}

/**
 * Drives the broker lifecycle. A broker is unfenced once it has caught up with the metadata. When
 * it requests a shutdown, it enters controlled shutdown and its leaderships are transferred. It may
 * exit once it leads no partitions and all other brokers have applied that change, so that none of
 * them directs clients to it.
 */
export function heartbeat(
  cluster: Cluster,
  sessions: BrokerSessions,
  request: Heartbeat['request'],
  allowsLongHeartbeatInterval: boolean,
): Decision<Heartbeat['response']> {
  const epoch = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch)
  const broker = cluster.image.brokers.get(request.brokerId)
  if (isFailure(epoch) || broker === undefined) {
    const unknown = {
      isCaughtUp: false,
      isFenced: true,
      shouldShutDown: false,
      allowsLongHeartbeatInterval: false,
    }
    return {
      records: [],
      response: { ...epoch, ...unknown, requiredMetadataOffset: null, logDirStateVersion: 0 },
    }
  }
  const isCaughtUp = request.metadataOffset > broker.epoch
  sessions.reportDiskStall(broker.id, request.diskStall)
  // A report that names a log directory says nothing about the broker's other directories.
  sessions.reportFullDisk(broker.id, request.disk?.state === 'full' && !request.disk.logDirectory)
  updateDamagedReplicas(cluster, sessions, request)
  const requiredOffset = ({ records }: ChangeStep): number | null => {
    if (request.diskStall?.isHung !== true) return null
    return records.length > 0 ? cluster.nextOffset + 1 : cluster.image.endOffset
  }
  const decisionFor = (
    step: ChangeStep,
    isFenced: boolean,
    shouldShutDown = false,
  ): Decision<Heartbeat['response']> => ({
    ...step,
    response: {
      ...success,
      isCaughtUp,
      isFenced,
      shouldShutDown,
      allowsLongHeartbeatInterval,
      requiredMetadataOffset: requiredOffset(step),
      logDirStateVersion: broker.logDirState?.version ?? 0,
    },
  })
  /** Fencing may take several steps. The broker keeps sending heartbeats until it is fenced. */
  const fenceDecision = (shouldShutDown: boolean): Decision<Heartbeat['response']> => {
    const step = fenceBroker(cluster, broker.id)
    const isFenced = step.unfinished === undefined
    return decisionFor(step, isFenced, isFenced && shouldShutDown)
  }
  const noChange: ChangeStep = { records: [] }
  if (broker.fenced) {
    if (request.wantShutDown) return decisionFor(noChange, true, true)
    const staysFenced = request.wantFence || !isCaughtUp
    return staysFenced ? decisionFor(noChange, true) : decisionFor(unfence(cluster, broker), false)
  }
  if (broker.inControlledShutdown) {
    const offset = sessions.shutdownOffset(broker.id, cluster.image.endOffset)
    const mayExit =
      cluster.index.leadershipCount(broker.id) === 0 &&
      isAppliedByAllBrokers(cluster, sessions, offset)
    return mayExit ? fenceDecision(true) : decisionFor(noChange, false)
  }
  if (request.wantFence) return fenceDecision(false)
  if (request.wantShutDown)
    return decisionFor(startControlledShutdown(cluster, sessions, broker.id), false)
  return decisionFor({ records: failOverHungDisk(cluster, broker.id) }, false)
}

/**
 * Removes a broker's registration. Partitions that only it could lead stay offline until it
 * registers again.
 */
export function* unregisterBroker(
  cluster: Cluster,
  { brokerId }: ControllerRequests['unregisterBroker']['request'],
): Steps<Decision<CallOutcome>> {
  const broker = cluster.image.brokers.get(brokerId)
  if (broker === undefined) {
    const outcome = failure(
      'BROKER_ID_NOT_REGISTERED',
      `Broker ID ${brokerId} is not currently registered.`,
    )
    return { records: [], response: outcome }
  }
  const changes = yield* removeFromLeaderAndIsr(cluster, brokerId, { lossKind: 'lostReplica' })
  for (const record of changes) {
    yield
    if (!electsIncompleteReplica(cluster, record)) continue
    const message =
      `Broker ${brokerId} leads a partition whose other replicas lack records that were ` +
      'acknowledged with acks=1. Try again when they have caught up.'
    return { records: [], response: failure('REQUEST_TIMED_OUT', message) }
  }
  const records: MetadataRecord[] = [
    ...changes,
    ...abandonDeletions(cluster, brokerId),
    { kind: 'unregisterBroker', brokerId, brokerEpoch: broker.epoch },
  ]
  return { records, response: success }
}
