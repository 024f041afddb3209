/**
 * Trimaran's private APIs, for information that the Kafka protocol does not expose. Their keys
 * start at 32000, far from Kafka's.
 *
 * A broker closes the connection on an unknown API key, so clients must not probe for them.
 * ApiVersions advertises them in a tagged field, and only to clients whose software name is
 * `trimaran`. Other clients get the same response as from Kafka. Kafka brokers and older nodes do
 * not send that field, so they never receive these requests.
 */
import { describeEvents } from './32000-describe-events.ts'
import { describeNode } from './32001-describe-node.ts'
import { alterTier } from './32002-alter-tier.ts'
import { restoreCluster } from './32003-restore-cluster.ts'
import { verifyReplica } from './32004-verify-replica.ts'
import { updateSchemaIds } from './32005-update-schema-ids.ts'
import { fetchSchemaBackup } from './32006-fetch-schema-backup.ts'
import { describeMirrors } from './32007-describe-mirrors.ts'
import { alterMirrors } from './32008-alter-mirrors.ts'
import { appendAt } from './32009-append-at.ts'
import { commitMirrorOffsets } from './32010-commit-mirror-offsets.ts'
import { describeClientRates } from './32011-describe-client-rates.ts'

export const privateApis = {
  describeEvents,
  describeNode,
  alterTier,
  restoreCluster,
  verifyReplica,
  updateSchemaIds,
  fetchSchemaBackup,
  describeMirrors,
  alterMirrors,
  appendAt,
  commitMirrorOffsets,
  describeClientRates,
} as const

const privateKeyMin = 32_000

export const isPrivateKey = (key: number): boolean => key >= privateKeyMin

/** The client software name (KIP-511) to which the private APIs are advertised. */
export const trimaranSoftwareName = 'trimaran'
