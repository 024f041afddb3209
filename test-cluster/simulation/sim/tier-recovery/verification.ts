import type { RestoreReport } from '@trimaran/tiering/restore/report'
import {
  checkAccess,
  checkProcessed,
  checkSchemaIds,
  checkServed,
  checkTransactions,
  type SentRecord,
} from '../../checkers/tiering/ledger.ts'
import { violated } from '../../checkers/violation.ts'
import type { TierCluster } from './cluster.ts'
import { fetchGroupOffsets } from './coordinators.ts'
import { Registry } from './registry.ts'
import { listGrants } from './security.ts'
import { allPartitions, listOffset, locate, readAll } from './topics.ts'

/** Reads an idle cluster as a client. A missing record violates `invariant`. */
export async function verify(cluster: TierCluster, invariant: string) {
  const { name, ledger, env } = cluster
  cluster.note('verify')
  env.checkCopies(cluster)
  const { offsets } = await cluster.retry('S14: group offsets', () => fetchGroupOffsets(cluster))
  const served = await readAll(cluster, invariant)
  checkServed(invariant, name, ledger.records, served)
  checkTransactions(name, served)
  checkProcessed(name, served, offsets)
  for (const [partition, offset] of offsets) {
    const where = `the group of ${name} is at ${partition}@${offset}`
    if (offset > (await listOffset(cluster, partition, -1)))
      violated('S14', `${where}, beyond the end`)
    if (offset < (ledger.groupOffsets.get(partition) ?? 0))
      violated(invariant, `${where} instead of ${ledger.groupOffsets.get(partition)}`)
  }
  const listed = await new Registry(cluster).list()
  checkSchemaIds(name, served, listed)
  for (const { id, text } of ledger.schemas)
    if (!listed.some(each => each.id === id && each.text === text))
      violated(invariant, `${name} has lost the schema with ID ${id}`)
  return { served, listed }
}

/**
 * S13 to S17: the cluster has at least what the original had reported as uploaded, and exactly what
 * the dry run announced. Its ledger continues from what it serves.
 */
export async function verifyRestore(
  cluster: TierCluster,
  original: TierCluster,
  report: RestoreReport,
): Promise<void> {
  cluster.ledger = original.backedUp.copy()
  cluster.ledger.inheritedSchemaIds = new Set(Array.from(original.ledger.schemas, ({ id }) => id))
  const { served, listed } = await verify(cluster, 'S17')
  for (const [{ partition, schema }, offset] of served)
    if (schema !== undefined && !listed.some(({ id }) => id === schema.id))
      violated('S15', `${cluster.name} lacks schema ${schema.id} of ${partition}@${offset}`)
  for (const name of allPartitions) {
    const { topic, partition } = locate(cluster, name)
    const planned =
      report.topics.find(each => each.name === topic)?.partitions[partition] ??
      violated('S17', `the dry run omits ${name}`)
    const { records } = original.ledger
    const startsAbort = (record: SentRecord): boolean =>
      record.partition === name &&
      (planned.abortedTransactions ?? []).some(each => each.firstOffset === records.get(record))
    const isAnnounced = (record: SentRecord, offset: number): boolean =>
      record.partition === name &&
      offset >= planned.startOffset &&
      offset < planned.endOffset &&
      record.transaction?.records.some(startsAbort) !== true
    const announced = new Map([...records].filter(entry => isAnnounced(...entry)))
    checkServed('S17', cluster.name, announced, served)
    for (const [record, offset] of served)
      if (record.partition === name && !isAnnounced(record, offset))
        violated('S17', `the dry run did not announce ${name}@${offset}`)
  }
  cluster.ledger.granted = listGrants(cluster)
  checkAccess(cluster.ledger.granted, original.backedUp, original.ledger)
  cluster.ledger.records = new Map(served)
  cluster.backedUp = cluster.ledger.copy()
}
