import { ClusterError } from '@trimaran/common'
import { Violation } from '../checkers/violation.ts'
import type { Device } from './device.ts'
import { replicaNameOf } from './disk.ts'
import { type Fields, subjectOf } from './error-subject.ts'
import { SecondaryDevice } from './log-dirs/secondary-device.ts'
import type { SimNode } from './node-host.ts'
import type { Oracle } from './oracle.ts'
import { fieldsText } from './trace.ts'
import { gaveUpAtStop } from './volumes.ts'

/** Nodes may log these after a power loss: reordered writes look like corruption. */
const afterPowerLoss: ReadonlySet<string> = new Set(['log damaged', 'partition offline'])

/** A disk that was not mounted after a power loss shows its corruption on a later start. */
const mayHaveLostWrites = ({ lostWrites }: SimNode, device: Device): boolean =>
  (lostWrites && device.hasEverLostPower) ||
  (device instanceof SecondaryDevice && device.isRecoveringFromPowerLoss)

const ofFailingDisk: ReadonlySet<string> = new Set([
  'cannot reopen the source of a move',
  'log directory failed',
  'log directory is offline',
  'log cannot be read',
  'replica move failed',
  'disk is full, its reserve is used up',
  'not enough disk space to quarantine records',
  'partition offline',
  'group coordinator cannot load its partition',
  'transaction coordinator cannot load its partition',
])

/** Errors that nodes may log after injected corruption. */
const ofRot: ReadonlySet<string> = new Set([
  'cannot reopen the source of a move',
  'log damaged',
  'replica damaged',
  'end of a log is missing',
  'corrupt records cannot be served',
  'cannot compact corrupt log',
  'transaction coordinator cannot load its partition',
  'partition offline',
  'group coordinator cannot load its partition',
])

/** A node may log these once an operator has changed its files. */
const ofHarm: ReadonlySet<string> = new Set([
  'directory of a replica is missing',
  'end of a log is missing',
  'log damaged',
  'partition offline',
  // Only this node had these records. The checkers verify that none was committed.
  'partition continues without its missing records',
])

const missingPrefix = 'oldest segments of a log are missing'
/** A new replica inherits a missing prefix from its leader. */
const ofPrefix: ReadonlySet<string> = new Set([
  missingPrefix,
  'partition continues without its missing records',
])

/**
 * A follower must quarantine its records in its leader's deleted prefix, if its log ends inside
 * that prefix or must be rebuilt. No record beyond the prefix may be reported as lost.
 */
const isQuarantinedBelow = (
  erasedTo: number,
  phrase: string,
  { keptIn, endOffset, lostEndOffset }: Fields,
): boolean =>
  phrase === 'committed records are lost' &&
  typeof keptIn === 'string' &&
  (Number(endOffset) < erasedTo || Number(lostEndOffset) <= erasedTo)

/**
 * P8: a follower that may have missed a tombstone rebuilds its log, and must quarantine the records
 * that only it still had after tiering was disabled.
 */
function isRebuiltAfterTiering(
  { logs, views }: Oracle,
  node: SimNode,
  phrase: string,
  { topic, partition, leader, keptIn, firstOffset, endOffset }: Fields,
): boolean {
  if (phrase !== 'committed records are lost' || typeof keptIn !== 'string') return false
  const replica = [...(views.get(node.id)?.replicas() ?? [])].find(
    each => each.topicName === topic && each.partition === partition,
  )
  const log = replica && logs.log(replica.topicId, replica.partition)
  const leaderStart = log?.mirrors.get(Number(leader))?.start
  if (!replica || !log?.isCompacted || leaderStart === undefined) return false
  // Any other truncation keeps some records, or restarts the log at the leader's start or later.
  const isRebuilt = replica.logEndOffset === firstOffset && leaderStart <= Number(endOffset)
  // The leader lacks some of the records, but only those that disabling has deleted.
  return isRebuilt && Number(firstOffset) < leaderStart && leaderStart <= log.disabledTieredEnd
}

const ofSmallVolume: ReadonlySet<string> = new Set([
  'disk is full, writes are rejected',
  'disk is full, its reserve is used up',
  'not enough disk space to quarantine records',
  'not enough disk space to salvage a log',
])

const ofReadErrors: ReadonlySet<string> = new Set([
  'cannot reopen the source of a move',
  'log cannot be read',
  'replica is unreadable',
  'replica damaged',
  'replica move failed',
])

/** No injected fault explains an ownership conflict or a missing object. */
const ofStoreFaults: ReadonlySet<unknown> = new Set([
  'unavailable',
  'timeout',
  'throttled',
  'denied',
  'corrupt',
  'controller',
  'localLog',
  'incompleteLog',
])

const ofSecondQuorum: ReadonlySet<string> = new Set([
  'conflicting quorum detected',
  'node withdrew from the quorum',
])

/** Shutdown does not wait for a hung secondary disk, and takes its directory offline instead. */
const isHungAtShutdown = (node: SimNode, device: Device, error: unknown): boolean =>
  node.isStopping &&
  device.isHung &&
  error instanceof ClusterError &&
  (error.cause as { code?: string } | undefined)?.code === 'ETIMEDOUT'

function hasFailed(node: SimNode, device: Device, error: unknown): boolean {
  if (gaveUpAtStop(node, error, device)) return true
  if (!(device instanceof SecondaryDevice)) return node.hasFailingDisk
  return device.state !== 'online' || isHungAtShutdown(node, device, error)
}

/** S2 and S3: a fault explains errors only about the disk that has it. */
function isOfDisk(node: SimNode, device: Device, phrase: string, { err }: Fields): boolean {
  const isOutOfSpace = err instanceof ClusterError && err.code === 'DISK_FULL'
  return (
    (ofFailingDisk.has(phrase) && hasFailed(node, device, err)) ||
    (afterPowerLoss.has(phrase) && mayHaveLostWrites(node, device)) ||
    (ofSmallVolume.has(phrase) && device.wasFull) ||
    (phrase === 'replica move failed' && device.wasFull && isOutOfSpace) ||
    (phrase === 'disk is hung' && device.wasHung) ||
    (ofRot.has(phrase) && device.hadCorruptCheckpoint)
  )
}

function isOfReplica(node: SimNode, replica: string, phrase: string): boolean {
  const { corruption, readErrors, operator, lostDisk } = node.disks.replicaFaults
  // After a power loss, a directory removal may be durable while its inventory update is not.
  const wasRemovedByNode = (device: Device): boolean =>
    mayHaveLostWrites(node, device) &&
    [...device.renamedFolders].map(replicaNameOf).includes(replica)
  return (
    (ofRot.has(phrase) && corruption.has(replica)) ||
    (ofReadErrors.has(phrase) && readErrors.has(replica)) ||
    (ofHarm.has(phrase) && operator.has(replica)) ||
    // The other directory of an interrupted move still lists the replica of a lost disk.
    (phrase === 'directory of a replica is missing' &&
      (lostDisk.has(replica) || node.disks.all.some(wasRemovedByNode)))
  )
}

/** Distinguishes logged errors that an injected fault explains from those that fail the seed. */
export class ExpectedErrors {
  /** Logs that were legitimately found corrupt or unreadable on restart. */
  readonly #corrupt = new Set<string>()
  /** For each partition, the highest offset up to which an operator has deleted segments. */
  readonly #prefixErased = new Map<string, number>()

  /**
   * Returns the failure for a logged error, or null if it is expected. After an over-budget fault,
   * only unexpected exception types are failures.
   */
  judge(node: SimNode, phrase: string, fields: Fields, oracle: Oracle): Error | null {
    const { isBeyondBudget, histories } = oracle
    const { err } = fields
    const { replica, devices } = subjectOf(node.disks, phrase, fields)
    // A node logs the corruption on every start until it can quarantine the log.
    const log = `${node.id} ${replica}`
    const erasedTo = this.#prefixErased.get(replica) ?? -1
    if (phrase === missingPrefix && node.disks.replicaFaults.operator.has(replica))
      this.#prefixErased.set(replica, Math.max(erasedTo, Number(fields['logStartOffset'])))
    const isUnreadable = phrase === 'log cannot be read' && isOfReplica(node, replica, phrase)
    const isExpected =
      devices.some(device => isOfDisk(node, device, phrase, fields)) ||
      isOfReplica(node, replica, phrase) ||
      isRebuiltAfterTiering(oracle, node, phrase, fields) ||
      (this.#corrupt.has(log) && afterPowerLoss.has(phrase)) ||
      (fields['fromOffset'] !== undefined &&
        this.#prefixErased.has(replica) &&
        ofPrefix.has(phrase)) ||
      isQuarantinedBelow(erasedTo, phrase, fields) ||
      (phrase === 'node halts' && hasFailed(node, node.disks, err)) ||
      (phrase === 'tiered storage keeps failing' && ofStoreFaults.has(fields['reason'])) ||
      (histories.hasSecond && ofSecondQuorum.has(phrase))
    if (isExpected && (phrase === 'log damaged' || isUnreadable)) this.#corrupt.add(log)
    if (isExpected) return null
    // The product reports failures of its environment as a ClusterError. Any other error is a bug.
    if (err instanceof Error && !(err instanceof ClusterError)) return err
    return isBeyondBudget ? null : new Violation('log', `${phrase} ${fieldsText(fields)}`)
  }
}
