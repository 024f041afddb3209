/** The users and ACLs of a node's configuration. Each kind is recorded once in the life of a cluster. */
import { securityFormatVersion } from '@trimaran/metadata'
import type { ControllerRequests, MetadataRecord, Outcome } from '@trimaran/metadata'
import { createAcls } from './acls.ts'
import {
  type Cluster,
  type Decision,
  isFailure,
  recordsPerOperationMax,
  success,
  tooManyRecords,
} from './cluster.ts'
import { isNewCluster } from './format-version.ts'
import { credentialRecordOf, missingDecoyKey } from './scram-credentials.ts'

/**
 * A credential that the cluster has already stays as it is. An empty request records that no user of
 * any configuration may be added later, which a node asks for after a recovery that lost metadata.
 */
export function recordInitialSecurity(
  cluster: Cluster,
  { credentials, acls }: ControllerRequests['recordInitialSecurity']['request'],
): Decision<Outcome> {
  const { initialized, scramCredentials } = cluster.image
  const records: MetadataRecord[] = []
  const settlesUsers = credentials.length > 0 || acls.length === 0
  if (settlesUsers && !initialized.includes('scramCredentials')) {
    records.push({ kind: 'initialized', subject: 'scramCredentials' }, ...missingDecoyKey(cluster))
    for (const record of credentials.map(credentialRecordOf)) {
      if (!('kind' in record)) return { records: [], response: record }
      if (scramCredentials.get(record.user)?.has(record.mechanism) !== true) records.push(record)
    }
  }
  if (acls.length > 0 && !initialized.includes('acls')) {
    const { records: created, response } = createAcls(cluster, { acls })
    const { errorCode, errorMessage } = response.results.find(isFailure) ?? response
    if (isFailure({ errorCode, errorMessage }))
      return { records: [], response: { errorCode, errorMessage } }
    records.push({ kind: 'initialized', subject: 'acls' }, ...created)
  }
  if (records.length > recordsPerOperationMax) return { records: [], response: tooManyRecords }
  return { records, response: success }
}

/**
 * Returns what the first controller of a cluster writes before any broker registers, so that no client meets the cluster
 * without its users and ACLs. It does not wait for absent voters to tell their format: a release that cannot read these
 * records could not enforce them either.
 */
export function foundingSecurity(cluster: Cluster): MetadataRecord[] {
  const { image, config } = cluster
  if (!isNewCluster(image) || config.initialSecurity === undefined) return []
  const { credentials, acls } = config.initialSecurity
  if (credentials.length + acls.length === 0) return []
  const { records } = recordInitialSecurity(cluster, config.initialSecurity)
  return records.length === 0
    ? []
    : [{ kind: 'formatVersion', version: securityFormatVersion }, ...records]
}
