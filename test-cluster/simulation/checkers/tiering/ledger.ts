/**
 * What a cluster has acknowledged to its clients. The checks here use only requests and responses,
 * so they hold for any design of the bucket.
 */
import type { Offset } from '@trimaran/common'
import { violated } from '../violation.ts'

export interface Schema {
  readonly id: number
  readonly text: string
}

export interface Transaction {
  /** It counts as aborted until the client requests the commit. */
  outcome: 'aborted' | 'unknown' | 'committed'
  readonly records: SentRecord[]
}

export interface SentRecord {
  /** Unique among all clusters of a run. */
  readonly serial: number
  /** `TOPIC-PARTITION` */
  readonly partition: string
  readonly schema?: Schema | undefined
  readonly transaction?: Transaction | undefined
  /** The input record from which this one was derived. */
  readonly source?: SentRecord | undefined
}

/** The records that a read_committed consumer received, with their offsets. */
export type Served = ReadonlyMap<SentRecord, Offset>

export const isCommitted = ({ transaction }: SentRecord): boolean =>
  transaction === undefined || transaction.outcome === 'committed'

/** The expected state of one cluster. A clone or a restored cluster continues from a copy. */
export class Ledger {
  records = new Map<SentRecord, Offset>()
  groupOffsets = new Map<string, Offset>()
  schemas = new Set<Schema>()
  /** The IDs that the cluster had assigned before its restore, which producers may have cached. */
  inheritedSchemaIds = new Set<number>()
  /** Passwords and ACLs, as text. One that was revoked is never granted again. */
  granted = new Set<string>()
  revoked = new Set<string>()

  copy(): Ledger {
    const copy = new Ledger()
    copy.records = new Map(this.records)
    copy.groupOffsets = new Map(this.groupOffsets)
    copy.schemas = new Set(this.schemas)
    copy.inheritedSchemaIds = this.inheritedSchemaIds
    copy.granted = new Set(this.granted)
    copy.revoked = new Set(this.revoked)
    return copy
  }

  /** Stops expecting records that a user has deleted or that a fault has destroyed. */
  forget(isGone: (record: SentRecord, offset: Offset) => boolean): void {
    for (const [record, offset] of this.records)
      if (isGone(record, offset)) this.records.delete(record)
  }
}

export function checkServed(id: string, cluster: string, expected: Served, served: Served): void {
  for (const [record, offset] of expected)
    if (isCommitted(record) && served.get(record) !== offset)
      violated(id, `${cluster} does not serve the acknowledged ${record.partition}@${offset}`)
}

/** S13: within a partition, a transaction is whole or absent. */
export function checkTransactions(cluster: string, served: Served): void {
  for (const [{ partition, transaction }, offset] of served) {
    const where = `${cluster} serves ${partition}@${offset}`
    if (transaction?.outcome === 'aborted') violated('S13', `${where}, which was never committed`)
    if (transaction?.records.some(each => each.partition === partition && !served.has(each)))
      violated('S13', `${where} without the rest of its transaction`)
  }
}

/** S14: every input below the group's committed offset has its output. */
export function checkProcessed(
  cluster: string,
  served: Served,
  groupOffsets: ReadonlyMap<string, Offset>,
): void {
  const processed = new Set(Array.from(served.keys(), ({ source }) => source))
  for (const [record, offset] of served) {
    const committed = groupOffsets.get(record.partition) ?? 0
    if (offset >= committed || processed.has(record)) continue
    violated(
      'S14',
      `the group of ${cluster} is at ${committed}, but ${record.partition}@${offset} has no output`,
    )
  }
}

/** S15: a record's ID resolves to the schema that it was written with, or to none. */
export function checkSchemaIds(cluster: string, served: Served, listed: readonly Schema[]): void {
  for (const [{ partition, schema }, offset] of served) {
    const other = listed.find(({ id, text }) => id === schema?.id && text !== schema.text)
    if (other === undefined) continue
    violated('S15', `in ${cluster}, ID ${other.id} of ${partition}@${offset} names another schema`)
  }
}

/** S16: `backedUp` is the ledger from when the lost cluster last reported nothing pending. */
export function checkAccess(actual: ReadonlySet<string>, backedUp: Ledger, latest: Ledger): void {
  for (const grant of backedUp.revoked)
    if (actual.has(grant)) violated('S16', `the restore revives the revoked ${grant}`)
  for (const grant of backedUp.granted)
    if (latest.granted.has(grant) && !actual.has(grant))
      violated('S16', `the restore loses the ${grant}`)
}
