import { ClusterError, type Offset, Semaphore, sleepFor, zeroUuid } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { auditIntervalMs, type BackupAudit } from '@trimaran/tiering/audit/backup-audit'
import type { TierContext } from '@trimaran/tiering/context'
import { isOperationalError } from '@trimaran/tiering/operational-error'
import type { PartitionTable } from '../partition-table.ts'
import type { Partition } from '../partition.ts'
import type { BucketCheck } from '../scrub/ports.ts'
import type { PartitionName } from '../types.ts'
import { type AuditPorts, PartitionAudit } from './partition-audit.ts'
import type { Uploads } from './uploads.ts'

/**
 * The scrubber checks one object per audit interval for this much of
 * `log.scrub.io.max.bytes.per.second`. By default that is a million requests a month per broker.
 */
const bytesPerSecondPerObject = 8 * 1024
/** How long one request of `trimaran verify` reads. */
const verifySliceMs = 2_000
const concurrentVerificationsMax = 2
/** Five minutes by default. */
const recheckIntervals = 10

interface Schedule {
  readonly audit: PartitionAudit
  /** Infinity while the audit is queued or running. */
  dueMs: number
  /** When known losses are checked again, because an operator may have restored the objects. */
  recheckMs: number
  /** Describes what last caused an early audit, so that a lasting cause does so only once. */
  cause: string
  isRequested: boolean
}

/** Schedules the audits of the remote logs that this broker leads. */
export class Audits {
  readonly #ports: AuditPorts
  readonly #context: TierContext
  readonly #table: PartitionTable
  readonly #uploads: Uploads
  readonly #backups: BackupAudit
  readonly #schedules = new Map<Partition, Schedule>()
  readonly #slots: Semaphore
  readonly #verifications = new Semaphore(concurrentVerificationsMax)
  readonly #startedMs: number

  constructor(ports: AuditPorts, table: PartitionTable, uploads: Uploads, backups: BackupAudit) {
    this.#ports = ports
    this.#context = ports.context
    this.#table = table
    this.#uploads = uploads
    this.#backups = backups
    this.#slots = new Semaphore(() => Math.ceil(ports.context.config().uploadsMax / 3))
    this.#startedMs = ports.context.clock.monotonicMs()
  }

  /** The number of offsets whose objects are known to be missing or corrupt. */
  lostOffsetsOf(partition: Partition): number {
    const losses = this.#schedules.get(partition)?.audit.losses ?? []
    return losses.reduce((sum, { baseOffset, endOffset }) => sum + endOffset - baseOffset, 0)
  }

  forgetResigned(): void {
    for (const [partition, { audit }] of this.#schedules) {
      if (audit.leadership.isCurrent()) continue
      this.#schedules.delete(partition)
      this.#context.monitor.clear('audit', partition)
      // If this broker leads the next epoch too, its first audit decides.
      if (this.#uploads.leaderOf(partition) === null)
        this.#context.monitor.clear('integrity', partition)
    }
  }

  /** Starts the partition's audit if it is due, or if something suggests a loss. */
  check(partition: Partition): void {
    const { clock, monitor } = this.#context
    const schedule = this.#scheduleOf(partition)
    if (schedule === null || schedule.dueMs === Infinity) return
    const { isr, replicas, partitionEpoch } = partition.image
    const symptom = monitor.lossSymptomOf(partition)
    // A replica that is out of sync may need the newest upload in order to bootstrap.
    const cause = symptom + (isr.length < replicas.length ? partitionEpoch : '')
    const hasNewCause = cause !== '' && cause !== schedule.cause
    schedule.cause = cause
    if (hasNewCause && symptom !== '') schedule.audit.isSuspect = true
    const isDue = clock.monotonicMs() >= schedule.dueMs
    const isRecheck = clock.monotonicMs() >= schedule.recheckMs
    if (
      isDue ||
      isRecheck ||
      hasNewCause ||
      schedule.isRequested ||
      schedule.audit.hasDeletedLosses
    )
      void this.#run(partition, schedule, isDue)
  }

  #scheduleOf(partition: Partition): Schedule | null {
    const existing = this.#schedules.get(partition)
    if (existing?.audit.leadership.isCurrent() === true) return existing
    const leadership = this.#uploads.leaderOf(partition)?.leadership
    if (leadership === undefined || partition.remoteOrEmpty.manifestKey === null) return null
    const audit = new PartitionAudit(this.#ports, partition, leadership)
    const schedule = { audit, dueMs: 0, recheckMs: Infinity, cause: '', isRequested: false }
    this.#schedules.set(partition, schedule)
    return schedule
  }

  async #run(partition: Partition, schedule: Schedule, isDue: boolean): Promise<void> {
    const { clock, config, monitor } = this.#context
    const { audit, dueMs } = schedule
    const { isCurrent } = audit.leadership
    schedule.dueMs = Infinity
    schedule.isRequested = false
    try {
      await this.#slots.run(async () => isCurrent() && audit.run(isDue ? this.#scrubShare() : 0))
      schedule.dueMs = isDue ? clock.monotonicMs() + auditIntervalMs(config()) : dueMs
      const recheckMs = clock.monotonicMs() + recheckIntervals * config().taskIntervalMs
      schedule.recheckMs = audit.losses.length > 0 ? recheckMs : Infinity
      monitor.clear('audit', partition)
    } catch (error) {
      if (isCurrent() || !isOperationalError(error)) monitor.fail('audit', partition, error)
      // A repair from a damaged log would upload the same segment in vain at every retry.
      const isLasting = error instanceof ClusterError && error.code === 'CORRUPT'
      const retryAtMs = clock.monotonicMs() + (isLasting ? auditIntervalMs(config()) : 0)
      // Deleting the oldest records can make the repair possible.
      const { logStartOffset } = partition
      do await sleepFor(clock, config().taskIntervalMs)
      while (
        clock.monotonicMs() < retryAtMs &&
        isCurrent() &&
        partition.logStartOffset === logStartOffset
      )
      schedule.dueMs = dueMs
      schedule.isRequested = true
    }
  }

  #scrubShare(): number {
    const { isEnabled, initialDelayMs, bytesPerSecond } = this.#context.config().scrub
    if (!isEnabled || this.#context.clock.monotonicMs() - this.#startedMs < initialDelayMs) return 0
    return Math.ceil(bytesPerSecond / bytesPerSecondPerObject / Math.max(1, this.#schedules.size))
  }

  /** Downloads a slice of a partition's remote log or backup. The zero ID names the metadata. */
  async verify({ topicId, partition: index }: PartitionName, from: Offset): Promise<BucketCheck> {
    const partition = this.#table.get(topicId, index)
    try {
      return await this.#verifications.run(async () => {
        if (topicId === zeroUuid) return this.#verifyBackup(null, 0)
        if (!partition?.leading) return { state: 'offline' }
        if (partition.config.tiering === undefined) return this.#verifyBackup(partition, from)
        return this.#verifyRemoteLog(partition, from)
      })
    } catch (error) {
      if (!isOperationalError(error)) throw error
      const reason = error instanceof ObjectStoreError ? error.reason : 'blocked'
      return { state: 'failed', message: `${reason}; see trimaran tier status` }
    }
  }

  async #verifyBackup(partition: Partition | null, fromOffset: Offset): Promise<BucketCheck> {
    const result = await this.#backups.verify(partition?.log ?? null, fromOffset)
    if (result === null) return { state: 'absent' }
    if (result instanceof ObjectStoreError) {
      const message = this.#redact(result.message)
      return { state: 'online', badRanges: [{ fromOffset: -1, toOffset: -1, message }] }
    }
    return { state: 'online', nextOffset: result.nextOffset ?? -1, checkedBytes: result.sizeBytes }
  }

  async #verifyRemoteLog(partition: Partition, baseOffset: Offset): Promise<BucketCheck> {
    const { clock } = this.#context
    const schedule = this.#scheduleOf(partition)
    if (schedule === null) return { state: 'absent' }
    const { audit } = schedule
    const { endOffset } = partition.remoteOrEmpty
    await audit.leadership.verifyOwnership()
    const hadLosses = audit.losses.length > 0
    const deadlineMs = clock.monotonicMs() + verifySliceMs
    const shouldStop = (): boolean => clock.monotonicMs() >= deadlineMs
    const result = await audit.check({ baseOffset, endOffset }, { downloadsAll: true, shouldStop })
    const badRanges = result.losses.map(loss => ({
      fromOffset: loss.baseOffset,
      toOffset: loss.endOffset,
      message: this.#redact(loss.message),
    }))
    const emptyManifest = await audit.checkEmpty()
    if (emptyManifest !== null)
      badRanges.push({ fromOffset: -1, toOffset: -1, message: this.#redact(emptyManifest.message) })
    audit.report()
    audit.shouldSearch ||= badRanges.length > 0
    schedule.isRequested ||= hadLosses || badRanges.length > 0
    return {
      state: 'online',
      nextOffset: result.endOffset < endOffset ? result.endOffset : -1,
      endOffset,
      checkedBytes: result.sizeBytes,
      badRanges,
      badFiles: result.rewrittenKeys.map(path => ({ path, isRepaired: true })),
    }
  }

  /** The caller of `trimaran verify` may not be authorized to see the bucket's name. */
  #redact(message: string): string {
    return message.replaceAll(this.#context.store.location, '')
  }
}
