import { ClusterError } from '@trimaran/common'
import { Violation } from '../checkers/violation.ts'
import type { SimNode } from './node-host.ts'
import type { Oracle } from './oracle.ts'
import { fieldsText } from './trace.ts'
import { gaveUpAtStop } from './volumes.ts'

/**
 * Nodes may log these after a power loss: writes that reached the disk out of order look like damage, and a directory
 * may be deleted while the note of that is not on the disk.
 */
const afterPowerLoss: ReadonlySet<string> = new Set([
  'log damaged',
  'partition offline',
  'directory of a replica is missing',
])

const ofFailingDisk: ReadonlySet<string> = new Set([
  'log directory failed',
  'disk is full, its reserve is used up',
  'no room to set records aside',
  'partition offline',
  'checkpoint failed',
  'group coordinator cannot load its partition',
  'transaction coordinator cannot load its partition',
  'node halts',
])

/** Nodes may log these errors about damaged records after bits have flipped. */
const ofRot: ReadonlySet<string> = new Set([
  'log damaged',
  'replica damaged',
  'end of a log is missing',
  'damaged records are not served',
  'damaged log is not compacted',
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
  // Only this node had these records. The checkers judge whether a committed one is among them.
  'partition goes on without its missing records',
])

const ofSmallVolume: ReadonlySet<string> = new Set([
  'disk is full, producers are refused',
  'disk is full, its reserve is used up',
  'no room to set records aside',
  'no room to salvage a log',
])

const ofSecondQuorum: ReadonlySet<string> = new Set(['another quorum met', 'node stands aside'])

/** Tells the errors that a fault explains from those that fail the seed. */
export class ExpectedErrors {
  /** Logs that were damaged when their node came back, as they may be. */
  readonly #damaged = new Set<string>()

  /** Returns the failure that an error in the node's log means, or null. Beyond the budget, only a bug is one. */
  judge(
    node: SimNode,
    phrase: string,
    fields: Readonly<Record<string, unknown>>,
    { isBeyondBudget, histories }: Oracle,
  ): Error | null {
    const { directory, topic, partition, err } = fields
    // A node logs the damage again at each start, until it can set the log aside.
    const log = `${node.id} ${String(directory ?? `logs/${String(topic)}-${String(partition)}`)}`
    const isExpected =
      ((node.lostWrites || this.#damaged.has(log)) && afterPowerLoss.has(phrase)) ||
      (node.hadSmallVolume && ofSmallVolume.has(phrase)) ||
      (phrase === 'node halts' && gaveUpAtStop(node, err)) ||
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
