import {
  type BrokerId,
  type Clock,
  ClusterError,
  type EmitEvent,
  type LogEvent,
} from '@trimaran/common'
import { ObjectStoreError, type ObjectStoreFailure } from '@trimaran/common/object-store'

export type TierOperation = 'upload' | 'read' | 'bootstrap' | 'delete' | 'ownership' | 'backup'

/** Null stands for the whole cluster. */
export type TierSubject = { readonly topicName: string; readonly partition: number } | null

/** An operation that is blocked by something other than the object store. */
export class TierError extends Error {
  override readonly name = 'TierError'
  readonly reason: 'notOwner' | 'controller'

  constructor(reason: TierError['reason'], message: string) {
    super(message)
    this.reason = reason
  }
}

export interface TierProblem {
  readonly operation: TierOperation
  readonly subject: TierSubject
  readonly reason: ObjectStoreFailure | TierError['reason'] | 'localLog'
  readonly message: string
  readonly sinceWallMs: number
}

interface MonitorPorts {
  readonly brokerId: BrokerId
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
}

const keyOf = (operation: TierOperation, subject: TierSubject): string =>
  `${operation}/${subject?.topicName}/${subject?.partition}`

/** Tracks the operations that are currently failing on one broker. */
export class TierMonitor {
  readonly #ports: MonitorPorts
  readonly #problems = new Map<string, TierProblem>()

  constructor(ports: MonitorPorts) {
    this.#ports = ports
  }

  get problems(): readonly TierProblem[] {
    return [...this.#problems.values()]
  }

  /** Records an operational failure, and rethrows any other error. */
  fail(operation: TierOperation, subject: TierSubject, error: unknown): void {
    const { reason, message } = classify(error)
    const key = keyOf(operation, subject)
    const known = this.#problems.get(key)
    const sinceWallMs = known?.sinceWallMs ?? this.#ports.clock.wallMs()
    this.#problems.set(key, { operation, subject, reason, message, sinceWallMs })
    if (known?.reason === reason) return
    const fields = { operation, topic: subject?.topicName, partition: subject?.partition }
    this.#ports.logEvent('warn', 'tiered storage operation failed', { ...fields, reason, message })
  }

  /** The operation has succeeded, or is no longer needed. */
  clear(operation: TierOperation, subject: TierSubject): void {
    this.#problems.delete(keyOf(operation, subject))
  }
}

function classify(error: unknown): Pick<TierProblem, 'reason' | 'message'> {
  if (error instanceof ObjectStoreError || error instanceof TierError) return error
  if (!(error instanceof ClusterError)) throw error
  const isLocal = ['CORRUPT', 'DISK_FAILED', 'DISK_FULL'].includes(error.code)
  return { reason: isLocal ? 'localLog' : 'controller', message: error.message }
}
