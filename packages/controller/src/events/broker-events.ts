/**
 * Broker lifecycle events for the cluster's event journal. Each emitter returns a `RecordCause`:
 * the reason and the causing event for the metadata records that follow.
 */
import type { BrokerId, EventId, FenceReason } from '@trimaran/common'
import {
  type BrokerImage,
  type ControllerRequests,
  type DiskReport,
  isBrokerActive,
  type RecordCause,
} from '@trimaran/metadata'
import { hasSameLogDirs } from '../brokers/brokers.ts'
import type { RecentEvents } from './recent-events.ts'
import { aboutNode, type EventCollector } from './event-collector.ts'

/**
 * Minimum interval between events for a disk that stays slow, because each one is written to every
 * voter's disk.
 */
export const slowDiskEventIntervalMs = 60_000

export function emitFenced(
  collector: EventCollector,
  broker: BrokerImage,
  details: {
    readonly reason: FenceReason
    readonly cause: EventId | null
    readonly lastContactMs?: number | undefined
    readonly patienceMs?: number | undefined
  },
): RecordCause {
  const { reason, cause, lastContactMs, patienceMs } = details
  const silentMs = lastContactMs === undefined ? null : Math.round(collector.nowMs - lastContactMs)
  const replicaStates = isBrokerActive(broker)
    ? (['online', 'offline'] as const)
    : (['offline'] as const)
  const about = aboutNode(broker.id)
  // Event field names: `silentMs` is the time since the last contact, and `patienceMs` is the
  // failure detector's timeout.
  const facts = { reason, silentMs, replicaStates, ...(patienceMs !== undefined && { patienceMs }) }
  return { reason: 'fenced', cause: collector.emit({ kind: 'broker.fenced', about, facts, cause }) }
}

export function emitRegistered(
  collector: EventCollector,
  previousBroker: BrokerImage | undefined,
  { brokerId, logDirs, previousBrokerEpoch }: ControllerRequests['registerBroker']['request'],
): RecordCause {
  const shutdownKind = previousBroker?.epoch === previousBrokerEpoch ? 'clean' : 'unclean'
  const previous =
    previousBroker === undefined
      ? 'none'
      : hasSameLogDirs(previousBroker, logDirs)
        ? shutdownKind
        : 'newDisk'
  const about = aboutNode(brokerId)
  const cause = collector.emit({ kind: 'broker.registered', about, facts: { previous } })
  if (previousBroker === undefined || previousBroker.fenced) return { reason: 'restarted', cause }
  return {
    ...emitFenced(collector, previousBroker, { reason: 'restarted', cause }),
    reason: 'restarted',
  }
}

export function emitUnfenced(collector: EventCollector, brokerId: BrokerId): RecordCause {
  const { recent, time } = collector
  const fenced = recent.lastInEffect('broker.fenced', brokerId, ['broker.unfenced'])
  const awayMs = fenced === undefined ? null : Math.max(0, time - fenced.time)
  const cause = collector.emit({
    kind: 'broker.unfenced',
    about: aboutNode(brokerId),
    facts: { awayMs, replicaStates: ['offline', 'online'] },
    cause: recent.lastInEffect('broker.registered', brokerId, ['broker.unfenced'])?.id ?? null,
  })
  return { reason: 'unfenced', cause }
}

/** The stored format describes a hung disk as `slow` with `isHung`, and the reason `lagging`. */
export function emitHungDisk(
  collector: EventCollector,
  brokerId: BrokerId,
  waitMs: number,
): RecordCause {
  const facts = {
    state: 'slow',
    isHung: true,
    usableBytes: null,
    totalBytes: null,
    waitMs,
  } as const
  const cause = collector.emit({ kind: 'disk.reported', about: aboutNode(brokerId), facts })
  return { reason: 'lagging', cause }
}

export function emitStopping(collector: EventCollector, brokerId: BrokerId): RecordCause {
  const facts = { replicaStates: ['online', 'offline'] } as const
  const cause = collector.emit({ kind: 'broker.stopping', about: aboutNode(brokerId), facts })
  return { reason: 'controlledShutdown', cause }
}

/**
 * Returns true if a disk report deserves an event: the disk has become full, its free space has
 * halved, or it is slow and was not reported recently. Every heartbeat repeats the report, so none
 * is lost in a controller failover.
 */
export function shouldReportDisk(
  recent: RecentEvents,
  brokerId: BrokerId,
  report: DiskReport,
  time: number,
): boolean {
  const last = recent.lastInEffect('disk.reported', brokerId, ['broker.registered'])
  if (last === undefined) return true
  const hasIntervalPassed = Math.abs(time - last.time) >= slowDiskEventIntervalMs
  if (report.state === 'slow') return hasIntervalPassed
  const { state, usableBytes, logDirectory } = last.facts
  if (report.logDirectory && report.logDirectory !== logDirectory)
    return report.state === 'full' || hasIntervalPassed
  if (report.state === 'full' && state !== 'full') return true
  const [before, now] = [usableBytes ?? Infinity, report.usableBytes ?? Infinity]
  // Also emit an event if free space has doubled, so that the next halving is measured from there.
  return report.state === 'low' && (now < before / 2 || (hasIntervalPassed && now > before * 2))
}
