import { basename } from 'node:path'
import { ClusterError } from '@trimaran/common'
import { Violation } from '../checkers/violation.ts'
import type { SimNode } from './node-host.ts'
import type { Oracle } from './oracle.ts'
import { fieldsText } from './trace.ts'
import { gaveUpAtStop } from './volumes.ts'

/** Nodes may log these after a power loss: reordered writes look like corruption. */
const afterPowerLoss: ReadonlySet<string> = new Set(['log damaged', 'partition offline'])

/** A disk that was not mounted after a power loss shows its corruption on a later start. */
const mayHaveLostWrites = ({ lostWrites, disks }: SimNode, directory: unknown): boolean =>
  lostWrites ||
  disks.secondaries.some(
    each => each.isRecoveringFromPowerLoss && String(directory).startsWith(`${each.path}/`),
  )

/** After a power loss, a directory removal may be durable while its inventory update is not. */
const isSelfRemoval = (node: SimNode, phrase: string, directory: unknown): boolean =>
  phrase === 'directory of a replica is missing' &&
  node.lostWrites &&
  node.disks.all.some(({ renamedFolders }) => renamedFolders.has(String(directory)))

const ofFailingDisk: ReadonlySet<string> = new Set([
  'log directory failed',
  'disk is full, its reserve is used up',
  'not enough disk space to quarantine records',
  'partition offline',
  'checkpoint failed',
  'group coordinator cannot load its partition',
  'transaction coordinator cannot load its partition',
  'node halts',
])

/** Errors that nodes may log after injected corruption. */
const ofRot: ReadonlySet<string> = new Set([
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

/** A follower whose log ends inside its leader's deleted prefix must quarantine its records. */
const isQuarantinedBelow = (
  erasedTo: number,
  phrase: string,
  { keptIn, endOffset }: Readonly<Record<string, unknown>>,
): boolean =>
  phrase === 'committed records are lost' &&
  typeof keptIn === 'string' &&
  Number(endOffset) < erasedTo

const ofSmallVolume: ReadonlySet<string> = new Set([
  'disk is full, writes are rejected',
  'disk is full, its reserve is used up',
  'not enough disk space to quarantine records',
  'not enough disk space to salvage a log',
])

const ofReadErrors: ReadonlySet<string> = new Set(['replica is unreadable', 'replica damaged'])

/** No injected fault explains an ownership conflict or a missing object. */
const ofStoreFaults: ReadonlySet<unknown> = new Set([
  'unavailable',
  'timeout',
  'throttled',
  'denied',
  'corrupt',
  'controller',
  'localLog',
])

const ofSecondQuorum: ReadonlySet<string> = new Set([
  'conflicting quorum detected',
  'node withdrew from the quorum',
])

/** Shutdown does not wait for a hung secondary disk, and takes its directory offline instead. */
const isHungAtShutdown = (node: SimNode, error: unknown): boolean =>
  node.isStopping && error instanceof ClusterError && error.message.endsWith(' is hung')

/** S2 and S3: only a fault of its own disks explains an error about a directory or a move. */
function isOfLogDir(
  node: SimNode,
  phrase: string,
  { path, from, to, err }: Readonly<Record<string, unknown>>,
): boolean {
  const { disks, hasFailingDisk } = node
  const hasFailed = (at: unknown): boolean => {
    const device = disks.secondaryAt(String(at))
    if ((device ?? disks).wasFull && gaveUpAtStop(node, err)) return true
    if (device?.isHung === true && isHungAtShutdown(node, err)) return true
    return device === undefined ? hasFailingDisk : device.state !== 'online'
  }
  if (disks.secondaries.length === 0) return false
  switch (phrase) {
    case 'log directory failed':
    case 'log directory is offline':
      return hasFailed(path)
    // The other directory of an interrupted move still lists the replica of the lost disk.
    case 'directory of a replica is missing':
      return disks.hasLostDirectory
    case 'replica move failed': {
      const { wasFull } = disks.secondaryAt(String(to)) ?? disks
      const isFull = wasFull && err instanceof ClusterError && err.code === 'DISK_FULL'
      return hasFailed(from) || hasFailed(to) || isFull || disks.hadReadErrors
    }
    default:
      return (
        phrase !== 'node halts' &&
        ofFailingDisk.has(phrase) &&
        disks.secondaries.some(each => hasFailed(each.path))
      )
  }
}

/** Distinguishes logged errors that an injected fault explains from those that fail the seed. */
export class ExpectedErrors {
  /** Logs that were legitimately found corrupt on restart. */
  readonly #damaged = new Set<string>()
  /** For each partition, the highest offset up to which an operator has deleted segments. */
  readonly #prefixErased = new Map<string, number>()

  /**
   * Returns the failure for a logged error, or null if it is expected. After an over-budget fault,
   * only unexpected exception types are failures.
   */
  judge(
    node: SimNode,
    phrase: string,
    fields: Readonly<Record<string, unknown>>,
    { isBeyondBudget, histories }: Oracle,
  ): Error | null {
    const { directory, topic, partition, err } = fields
    const name = `${String(topic)}-${String(partition)}`
    // A node logs the corruption on every start until it can quarantine the log.
    const log = `${node.id} ${typeof directory === 'string' ? basename(directory) : name}`
    const erasedTo = this.#prefixErased.get(name) ?? -1
    if (node.wasHarmed && phrase === missingPrefix)
      this.#prefixErased.set(name, Math.max(erasedTo, Number(fields['logStartOffset'])))
    const isExpected =
      ((mayHaveLostWrites(node, directory) || this.#damaged.has(log)) &&
        afterPowerLoss.has(phrase)) ||
      isSelfRemoval(node, phrase, directory) ||
      (fields['fromOffset'] !== undefined &&
        this.#prefixErased.has(name) &&
        ofPrefix.has(phrase)) ||
      isQuarantinedBelow(erasedTo, phrase, fields) ||
      (node.hadSmallVolume && ofSmallVolume.has(phrase)) ||
      (phrase === 'node halts' && gaveUpAtStop(node, err)) ||
      isOfLogDir(node, phrase, fields) ||
      (node.disks.all.some(({ wasHung }) => wasHung) && phrase === 'disk is hung') ||
      (node.disks.hadReadErrors && ofReadErrors.has(phrase)) ||
      (phrase === 'tiered storage keeps failing' && ofStoreFaults.has(fields['reason'])) ||
      (node.hasRot && ofRot.has(phrase)) ||
      (node.wasHarmed && ofHarm.has(phrase)) ||
      (histories.hasSecond && ofSecondQuorum.has(phrase)) ||
      (node.hasFailingDisk && ofFailingDisk.has(phrase))
    if (isExpected && phrase === 'log damaged') this.#damaged.add(log)
    if (isExpected) return null
    // The product reports failures of its environment as a ClusterError. Any other error is a bug.
    if (err instanceof Error && !(err instanceof ClusterError)) return err
    return isBeyondBudget ? null : new Violation('log', `${phrase} ${fieldsText(fields)}`)
  }
}
