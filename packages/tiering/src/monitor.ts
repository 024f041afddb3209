import {
  type BrokerId,
  type Clock,
  ClusterError,
  type EmitEvent,
  type LogEvent,
} from '@trimaran/common'
import { ObjectStoreError, type ObjectStoreFailure } from '@trimaran/common/object-store'

export type TierOperation =
  | 'upload'
  | 'read'
  | 'bootstrap'
  | 'retention'
  | 'delete'
  | 'ownership'
  | 'backup'
  | 'prune'
  | 'restore'
  /** The check of the remote copy before a local deletion. */
  | 'confirm'
  | 'audit'
  /** Fails while an audit has found lost objects that are not uploaded again. */
  | 'integrity'

/** The partition that an operation is for, or null if it is for the whole cluster. */
export type AffectedPartition = { readonly topicName: string; readonly partition: number } | null

/** An operation that is blocked by something other than the object store. */
export class TierError extends Error {
  override readonly name = 'TierError'
  /** `copied`: the cluster started from copied files, and its original has not been seen since. */
  readonly reason: 'notOwner' | 'copied' | 'controller'

  constructor(reason: TierError['reason'], message: string) {
    super(message)
    this.reason = reason
  }
}

/** The leader's log lacks uploaded records, so another repair would only leave more objects. */
export class IncompleteLogError extends ClusterError {}

export interface TierProblem {
  readonly operation: TierOperation
  readonly subject: AffectedPartition
  readonly reason: ObjectStoreFailure | TierError['reason'] | 'localLog' | 'incompleteLog'
  readonly message: string
  readonly sinceWallMs: number
  /** False while a retry may still succeed. Only persistent problems affect health. */
  readonly isPersistent: boolean
}

interface MonitorPorts {
  readonly brokerId: BrokerId
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
}

const keyOf = (operation: TierOperation, subject: AffectedPartition): string =>
  `${operation}/${subject?.topicName}/${subject?.partition}`

/** A failure is persistent if a retry fails this long after it. A failover takes less time. */
const persistentAfterMs = 10_000
/**
 * A read problem expires after this long. Only clients retry reads, so no success would clear it
 * once they have disconnected.
 */
const readProblemMs = 300_000
/** An outage fails every partition, so each operation and reason is logged once per interval. */
const logIntervalMs = 60_000

/** True for failures that retries cannot fix. */
const needsOperator = (operation: TierOperation, reason: TierProblem['reason']): boolean =>
  operation === 'integrity' ||
  reason === 'denied' ||
  reason === 'misconfigured' ||
  reason === 'incompleteLog' ||
  (operation === 'ownership' && (reason === 'notOwner' || reason === 'copied'))

interface TrackedProblem extends TierProblem {
  readonly firstMs: number
  readonly lastMs: number
  /** When the operation first failed on a missing object, or null if it has not. */
  readonly firstMissingMs: number | null
}

/**
 * A broker with stale metadata can request an object that was deleted on purpose. That must not be
 * reported as data loss because the operation had already failed for another reason.
 */
const isUnconfirmedLoss = ({
  operation,
  reason,
  lastMs,
  firstMissingMs,
}: TrackedProblem): boolean =>
  reason === 'missing' &&
  !needsOperator(operation, reason) &&
  lastMs - (firstMissingMs ?? lastMs) < persistentAfterMs

/** The time during which an operation has at least one persistent problem. */
interface Incident {
  readonly startMs: number
  readonly problemKeys: Set<string>
  readonly reasons: Set<TierProblem['reason']>
}

/**
 * Tracks the tiered storage operations that are failing on one broker, and emits an event for those
 * that persist.
 */
export class TierMonitor {
  /** The lost or corrupt objects, manifests and backups that this broker has written again. */
  repairCount = 0
  readonly #ports: MonitorPorts
  readonly #problems = new Map<string, TrackedProblem>()
  readonly #incidents = new Map<TierOperation, Incident>()
  readonly #loggedMs = new Map<string, number>()

  constructor(ports: MonitorPorts) {
    this.#ports = ports
  }

  /** Oldest first. */
  get problems(): readonly TierProblem[] {
    return [...this.#problems.values()]
  }

  /** Records a failed attempt. Rethrows an error that is not an operational failure. */
  fail(operation: TierOperation, subject: AffectedPartition, error: unknown): void {
    const { reason, message } = classify(error)
    const { clock } = this.#ports
    const key = keyOf(operation, subject)
    const previous = this.#problems.get(key)
    const lastMs = clock.monotonicMs()
    const firstMs = previous?.firstMs ?? lastMs
    const problem = {
      operation,
      // The subject may be a replica, which must not be retained after its removal.
      subject: subject && { topicName: subject.topicName, partition: subject.partition },
      reason,
      message,
      sinceWallMs: previous?.sinceWallMs ?? clock.wallMs(),
      isPersistent:
        previous?.isPersistent === true ||
        needsOperator(operation, reason) ||
        // Waiting for a second timeout would hide an unresponsive store for twice as long.
        reason === 'timeout' ||
        lastMs - firstMs >= persistentAfterMs,
      firstMs,
      lastMs,
      firstMissingMs: previous?.firstMissingMs ?? (reason === 'missing' ? lastMs : null),
    }
    this.#problems.set(key, problem)
    this.#log(problem)
    if (problem.isPersistent && !isUnconfirmedLoss(problem)) this.#addToIncident(key, problem)
  }

  /** The operation has succeeded, or is no longer needed. */
  clear(operation: TierOperation, subject: AffectedPartition): void {
    if (this.#problems.size === 0) return
    const key = keyOf(operation, subject)
    this.#problems.delete(key)
    const incident = this.#incidents.get(operation)
    incident?.problemKeys.delete(key)
    if (incident?.problemKeys.size !== 0) return
    this.#incidents.delete(operation)
    const { brokerId, clock, emit } = this.#ports
    const failedMs = Math.round(clock.monotonicMs() - incident.startMs)
    emit({ kind: 'tier.recovered', about: { nodes: [brokerId] }, facts: { operation, failedMs } })
  }

  /** Identifies the partition's operations that fail on a lost object. Empty if there are none. */
  lossSymptomOf(subject: AffectedPartition): string {
    if (this.#problems.size === 0) return ''
    return (['upload', 'read', 'retention', 'confirm'] as const)
      .map(operation => this.#problems.get(keyOf(operation, subject)))
      .filter(problem => problem?.reason === 'missing' || problem?.reason === 'corrupt')
      .map(problem => `${problem?.operation}@${problem?.firstMs}`)
      .join()
  }

  reportRepair(subject: AffectedPartition, key: string): void {
    this.repairCount++
    if (subject !== null) this.clear('read', subject)
    const nowMs = this.#ports.clock.monotonicMs()
    if (nowMs - (this.#loggedMs.get('repair') ?? -Infinity) < logIntervalMs) return
    this.#loggedMs.set('repair', nowMs)
    this.#ports.logEvent('warn', 'missing or corrupt objects are uploaded again', {
      ...(subject && { topic: subject.topicName, partition: subject.partition }),
      key,
      hint: "check the bucket's lifecycle rules, and run trimaran verify",
    })
  }

  /** Clears the problems of operations that are no longer retried. */
  prune(isObsolete: (problem: TierProblem) => boolean): void {
    const nowMs = this.#ports.clock.monotonicMs()
    for (const problem of this.#problems.values()) {
      const isExpired = problem.operation === 'read' && nowMs - problem.lastMs >= readProblemMs
      if (isExpired || isObsolete(problem)) this.clear(problem.operation, problem.subject)
    }
  }

  #log(problem: TrackedProblem): void {
    const key = `${problem.operation}/${problem.reason}`
    if (problem.lastMs - (this.#loggedMs.get(key) ?? -Infinity) < logIntervalMs) return
    this.#loggedMs.set(key, problem.lastMs)
    this.#ports.logEvent('warn', 'tiered storage operation failed', logFields(problem))
  }

  #addToIncident(key: string, problem: TrackedProblem): void {
    const { operation, reason, firstMs } = problem
    const incident = this.#incidents.get(operation) ?? {
      startMs: firstMs,
      problemKeys: new Set(),
      reasons: new Set(),
    }
    this.#incidents.set(operation, incident)
    incident.problemKeys.add(key)
    if (incident.reasons.has(reason)) return
    incident.reasons.add(reason)
    // The message names the bucket and topics, so it goes only to the log.
    this.#ports.emit({
      kind: 'tier.failing',
      about: { nodes: [this.#ports.brokerId] },
      facts: { operation, reason },
      details: logFields(problem),
    })
  }
}

const logFields = ({ operation, subject, reason, message }: TierProblem) => ({
  operation,
  ...(subject && { topic: subject.topicName, partition: subject.partition }),
  reason,
  error: message,
})

function classify(error: unknown): Pick<TierProblem, 'reason' | 'message'> {
  if (error instanceof ObjectStoreError || error instanceof TierError) return error
  if (!(error instanceof ClusterError)) throw error
  if (error instanceof IncompleteLogError)
    return { reason: 'incompleteLog', message: error.message }
  const isLocal = ['CORRUPT', 'DISK_FAILED', 'DISK_FULL'].includes(error.code)
  return { reason: isLocal ? 'localLog' : 'controller', message: error.message }
}
