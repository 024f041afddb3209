import { type BrokerId, partitionKey, type TopicId, type Uuid } from '@trimaran/common'
import {
  type BrokerImage,
  type ControllerRequests,
  isBrokerActive,
  type MetadataRecord,
  type Outcome,
} from '@trimaran/metadata'
import {
  checkBrokerEpoch,
  type Cluster,
  type Decision,
  failure,
  isFailure,
  type Part,
  partitionsPerTurnMax,
  success,
  type UnfinishedChange,
} from './cluster.ts'
import { abandonDeletions, resumeDeletions, suspendDeletions } from './deletion.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import { failOverHungDisk } from './hung-disks.ts'
import { electForOneTurn, withBroker, withoutBroker } from './partition-changes.ts'

type Registration = ControllerRequests['registerBroker']
type Heartbeat = ControllerRequests['heartbeat']

/**
 * Each process of a broker is an incarnation, which registers and gets a broker epoch. A broker is fenced while the
 * cluster does not count on it: it leads nothing, joins no ISR, and is hidden from clients.
 */

const refused = (outcome: Outcome): Registration['response'] => ({ ...outcome, brokerEpoch: -1 })

/**
 * Returns the response to a registration that changes nothing, or null if a new incarnation is to be registered.
 * The same incarnation may ask again and keeps its epoch (KAFKA-16952).
 *
 * Another incarnation on the same data directory is the successor: a process locks its directory as long as it lives,
 * so the former process is dead. A broker that is killed and started at once therefore does not wait for the end of its
 * old session, as it does in Kafka. An incarnation on another directory has this broker id by mistake, and is refused
 * as long as the first one is heard.
 */
export function checkRegistration(
  cluster: Cluster,
  sessions: BrokerSessions,
  request: Registration['request'],
  nowMs: number,
): Registration['response'] | null {
  const { brokerId, clusterId, incarnationId } = request
  if (clusterId !== cluster.config.clusterId) {
    const message = `Expected cluster ID ${cluster.config.clusterId}, but got cluster ID ${clusterId}.`
    return refused(failure('INCONSISTENT_CLUSTER_ID', message))
  }
  const existing = cluster.image.brokers.get(brokerId)
  if (existing?.incarnationId === incarnationId) {
    return { ...success, brokerEpoch: existing.epoch }
  }
  const isDuplicate = existing !== undefined && !isSuccessor(existing, request.logDirs)
  if (isDuplicate && sessions.isAlive(brokerId, existing.epoch, nowMs)) {
    const message = `Another broker is registered with that broker id ${brokerId} and alive, on another data directory.`
    return refused(failure('DUPLICATE_BROKER_REGISTRATION', message))
  }
  return null
}

/** The broker epoch is the offset of the registration. The broker stays fenced until it has read the log that far. */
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
  }
  return { records: [record], response: { ...success, brokerEpoch } }
}

export const isSuccessor = (former: BrokerImage, logDirs: readonly Uuid[]): boolean =>
  logDirs.length > 0 && logDirs.every(directoryId => former.logDirs.includes(directoryId))

/**
 * Ends the former incarnation of a broker before its id is registered anew: it leads nothing, and leaves every ISR that
 * has another living member. Where it may have lost records that it wrote, it leaves the ELR as well.
 *
 * If no other ISR member is alive, the partition has no leader, and members that have lost nothing stay in the ISR:
 * nothing is committed without a leader, so they still have every committed record.
 */
export function endIncarnation(
  cluster: Cluster,
  former: BrokerImage,
  { previousBrokerEpoch, logDirs, losses }: Registration['request'],
): MetadataRecord[] {
  const hasNewDisk = !isSuccessor(former, logDirs)
  // A broker stores its epoch when it stops cleanly, so only then can its next incarnation name it.
  const isUncleanShutdown = previousBrokerEpoch !== former.epoch
  const how = hasNewDisk ? 'gaveUp' : 'uncleanShutdown'
  const isNamed = !hasNewDisk && losses?.brokerEpoch === former.epoch
  const scope = isNamed ? { isAffected: amongLosses(cluster, losses) } : {}
  const records = withoutBroker(
    cluster,
    former.id,
    hasNewDisk || isUncleanShutdown ? { how, hasNewDisk, ...scope } : {},
  )
  return [...records, ...suspendDeletions(cluster, former.id), ...fenceRecords(former)]
}

function amongLosses(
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
  broker.fenced ? [] : [change(broker, { fenced: true, inControlledShutdown: null })]

const change = (
  broker: BrokerImage,
  flags: { readonly fenced: boolean | null; readonly inControlledShutdown: boolean | null },
): MetadataRecord => ({
  kind: 'brokerChange',
  brokerId: broker.id,
  brokerEpoch: broker.epoch,
  ...flags,
})

/** Fences a broker: it leads nothing, leaves every ISR that has another living member, and clients do not see it. */
export function fenceBroker(cluster: Cluster, brokerId: BrokerId): Part {
  const broker = cluster.image.brokers.get(brokerId)
  if (broker === undefined || broker.fenced) return { records: [] }
  const changes = withoutBroker(cluster, brokerId, { max: partitionsPerTurnMax })
  if (changes.length === partitionsPerTurnMax) {
    return { records: changes, unfinished: { kind: 'fence', brokerId, brokerEpoch: broker.epoch } }
  }
  return { records: [...changes, ...suspendDeletions(cluster, brokerId), ...fenceRecords(broker)] }
}

function unfence(cluster: Cluster, broker: BrokerImage): Part {
  const elections = withBroker(cluster, broker.id)
  const records = [
    change(broker, { fenced: false, inControlledShutdown: false }),
    ...elections.records,
    ...resumeDeletions(cluster, broker.id),
  ]
  return { ...elections, records }
}

/** A broker wants to stop: others take over what it leads, and then it is marked as being in controlled shutdown. */
function beginShutdown(cluster: Cluster, brokerId: BrokerId): Part {
  const broker = cluster.image.brokers.get(brokerId)
  if (broker === undefined || !isBrokerActive(broker)) return { records: [] }
  const changes = withoutBroker(cluster, brokerId, { max: partitionsPerTurnMax })
  return changes.length === partitionsPerTurnMax
    ? { records: changes, unfinished: { kind: 'shutdown', brokerId, brokerEpoch: broker.epoch } }
    : { records: [...changes, change(broker, { fenced: null, inControlledShutdown: true })] }
}

/** Decides the next part of an unfinished change. A new incarnation of the broker ends the change. */
export function nextPart(cluster: Cluster, unfinished: UnfinishedChange): Part {
  if (unfinished.kind === 'elect') return electForOneTurn(cluster, unfinished.turns)
  const { brokerId, brokerEpoch } = unfinished
  if (cluster.image.brokers.get(brokerId)?.epoch !== brokerEpoch) return { records: [] }
  return unfinished.kind === 'fence'
    ? fenceBroker(cluster, brokerId)
    : beginShutdown(cluster, brokerId)
}

/** True if all active brokers have applied everything below `offset`. */
function isSeenByAll(cluster: Cluster, sessions: BrokerSessions, offset: number): boolean {
  for (const broker of cluster.image.brokers.values()) {
    if (isBrokerActive(broker) && sessions.metadataOffset(broker.id) < offset) return false
  }
  return true
}

/**
 * Heartbeats move a broker through its states. It is unfenced when it has caught up with the metadata. When it wants to
 * stop, it enters controlled shutdown and hands its partitions over. It is fenced again, and may stop, when it leads
 * nothing and all other brokers know that, so that none of them sends clients to it.
 */
export function heartbeat(
  cluster: Cluster,
  sessions: BrokerSessions,
  request: Heartbeat['request'],
  mayBeRare: boolean,
): Decision<Heartbeat['response']> {
  const epoch = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch)
  const broker = cluster.image.brokers.get(request.brokerId)
  if (isFailure(epoch) || broker === undefined) {
    const unknown = { isCaughtUp: false, isFenced: true, shouldShutDown: false, mayBeRare: false }
    return { records: [], response: { ...epoch, ...unknown, requiredMetadataOffset: null } }
  }
  const isCaughtUp = request.metadataOffset > broker.epoch
  sessions.reportDiskStall(broker.id, request.diskStall)
  const requiredOffset = ({ records }: Part): number | null => {
    if (request.diskStall?.isHung !== true) return null
    return records.length > 0 ? cluster.nextOffset + 1 : cluster.image.endOffset
  }
  const decided = (
    part: Part,
    isFenced: boolean,
    shouldShutDown = false,
  ): Decision<Heartbeat['response']> => ({
    ...part,
    response: {
      ...success,
      isCaughtUp,
      isFenced,
      shouldShutDown,
      mayBeRare,
      requiredMetadataOffset: requiredOffset(part),
    },
  })
  /** Fencing may take several turns. The broker asks again until it is fenced. */
  const decidedFence = (shouldShutDown: boolean): Decision<Heartbeat['response']> => {
    const part = fenceBroker(cluster, broker.id)
    const isFenced = part.unfinished === undefined
    return decided(part, isFenced, isFenced && shouldShutDown)
  }
  const nothing: Part = { records: [] }
  if (broker.fenced) {
    if (request.wantShutDown) return decided(nothing, true, true)
    const stays = request.wantFence || !isCaughtUp
    return stays ? decided(nothing, true) : decided(unfence(cluster, broker), false)
  }
  if (broker.inControlledShutdown) {
    const offset = sessions.shutdownOffset(broker.id, cluster.image.endOffset)
    const isFree =
      cluster.index.leadershipCount(broker.id) === 0 && isSeenByAll(cluster, sessions, offset)
    return isFree ? decidedFence(true) : decided(nothing, false)
  }
  if (request.wantFence) return decidedFence(false)
  if (request.wantShutDown) return decided(beginShutdown(cluster, broker.id), false)
  return decided({ records: failOverHungDisk(cluster, broker.id) }, false)
}

/** Forgets a broker for good. Partitions that only it could lead have no leader until it registers again. */
export function unregisterBroker(
  cluster: Cluster,
  { brokerId }: ControllerRequests['unregisterBroker']['request'],
): Decision<Outcome> {
  const broker = cluster.image.brokers.get(brokerId)
  if (broker === undefined) {
    const outcome = failure(
      'BROKER_ID_NOT_REGISTERED',
      `Broker ID ${brokerId} is not currently registered.`,
    )
    return { records: [], response: outcome }
  }
  const records: MetadataRecord[] = [
    ...withoutBroker(cluster, brokerId, { how: 'gaveUp' }),
    ...abandonDeletions(cluster, brokerId),
    { kind: 'unregisterBroker', brokerId, brokerEpoch: broker.epoch },
  ]
  return { records, response: success }
}
