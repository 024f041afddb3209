import { nextRunMs, sleepFor, Semaphore } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import type { TierContext } from '../context.ts'
import type { TierOperation, AffectedPartition } from '../monitor.ts'
import { isOperationalError } from '../operational-error.ts'
import type { Ownership } from '../ownership/ownership.ts'
import type { StaticConfig } from './format.ts'
import { MetadataBackupWriter } from './metadata-writer.ts'
import { type BackupSource, PartitionBackupWriter } from './partition-writer.ts'
import { BackupPruner } from './pruner.ts'

/** Each running backup holds two chunks in memory, so all of them use 32 MiB by default. */
const concurrentBackupsMax = 4

interface BackupPorts {
  readonly ownership: Pick<Ownership, 'isLeaseHolder' | 'verify' | 'waitForDeletionPermit'>
  readonly staticConfig: StaticConfig
  /** The partitions that this broker leads and that need backups. */
  readonly sources: () => Iterable<BackupSource>
}

/**
 * Backs up what a restore needs besides the tiered topics: the cluster metadata, compacted topics
 * and group state. A backup starts within three quarters of the recovery point objective
 * (`remote.log.recovery.point.ms`), which leaves a quarter for the upload. Backups are stored in
 * the cluster's tier, its key prefix in the bucket.
 */
export class Backups {
  readonly #context: TierContext
  readonly #ports: BackupPorts
  readonly #pruner: BackupPruner
  readonly #slots = new Semaphore(concurrentBackupsMax)
  readonly #running = new Set<object>()
  #metadata: MetadataBackupWriter | null = null
  #partitions = new Map<PartitionLog, PartitionBackupWriter>()

  constructor(context: TierContext, ports: BackupPorts) {
    this.#context = context
    this.#ports = ports
    this.#pruner = new BackupPruner(context, ports.ownership)
  }

  start(): void {
    void this.#checkPeriodically()
  }

  /** The age of the oldest change that this broker still has to back up, or 0 if there is none. */
  recoveryPointAgeMs(): number {
    let ageMs = this.#metadata?.pendingAgeMs() ?? 0
    for (const writer of this.#partitions.values())
      if (writer.source.isLeader()) ageMs = Math.max(ageMs, writer.pendingAgeMs())
    return ageMs
  }

  async #checkPeriodically(): Promise<void> {
    const { clock, config, isStopped } = this.#context
    while (!isStopped()) {
      this.#checkCluster()
      this.#checkPartitions()
      const intervalMs = Math.min(config().taskIntervalMs, Math.ceil(config().recoveryPointMs / 4))
      const nowMs = clock.monotonicMs()
      await sleepFor(clock, nextRunMs(nowMs, intervalMs) - nowMs)
    }
  }

  #checkCluster(): void {
    const { ownership, staticConfig } = this.#ports
    if (!ownership.isLeaseHolder) {
      this.#metadata = null
      this.#context.monitor.clear('backup', null)
      this.#context.monitor.clear('prune', null)
      return
    }
    const writer = (this.#metadata ??= new MetadataBackupWriter(this.#context, staticConfig))
    if (writer.needsBackup())
      void this.#run(writer, 'backup', null, () => writer.write(() => ownership.verify()))
    void this.#run(this.#pruner, 'prune', null, () => this.#pruner.runRound())
  }

  #checkPartitions(): void {
    const { ownership, sources } = this.#ports
    const { tier } = this.#context.image()
    if (tier?.state !== 'active') return
    const previous = this.#partitions
    this.#partitions = new Map()
    for (const source of sources()) {
      const { log } = source
      const existing = previous.get(log)
      const isCurrent = existing?.tier.id === tier.id && existing.source.isLeader()
      const writer = isCurrent ? existing : new PartitionBackupWriter(this.#context, tier, source)
      previous.delete(log)
      this.#partitions.set(log, writer)
      if (!writer.needsBackup()) continue
      const write = async (): Promise<void> => {
        if (source.isLeader()) await writer.write(() => ownership.verify())
      }
      void this.#run(log, 'backup', subjectOf(log), () => this.#slots.run(write))
    }
    for (const log of previous.keys()) this.#context.monitor.clear('backup', subjectOf(log))
  }

  /** Runs at most one task per owner. A task that fails is still due at the next check. */
  async #run(
    owner: object,
    operation: TierOperation,
    subject: AffectedPartition,
    task: () => Promise<void>,
  ): Promise<void> {
    const { monitor } = this.#context
    if (this.#running.has(owner)) return
    this.#running.add(owner)
    try {
      await task()
      monitor.clear(operation, subject)
    } catch (error) {
      if (!this.#context.isStopped() || !isOperationalError(error))
        monitor.fail(operation, subject, error)
    } finally {
      this.#running.delete(owner)
    }
  }
}

const subjectOf = ({ topicName, partition }: PartitionLog): AffectedPartition => ({
  topicName,
  partition,
})
