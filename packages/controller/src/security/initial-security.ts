/**
 * Bootstraps the users and ACLs from a node's configuration. Each kind is written only once per
 * cluster.
 */
import { runToCompletion } from '@trimaran/common'
import type { ControllerRequests, MetadataRecord, CallOutcome } from '@trimaran/metadata'
import { createAcls } from './acls.ts'
import {
  type Cluster,
  type Decision,
  isFailure,
  recordsPerOperationMax,
  success,
  tooManyRecords,
} from '../cluster.ts'
import { isNewCluster, withFormatUpgrade } from '../configs/format-version.ts'
import { buildCredentialRecord, decoyKeyRecordIfMissing } from './scram-credentials.ts'

/**
 * Adds the users and ACLs from a node's configuration, unless that was already done. Existing
 * credentials are kept. An empty request marks the users as bootstrapped without adding any, so
 * configured users are never added later. A node sends one after a recovery that lost metadata.
 */
export function recordInitialSecurity(
  cluster: Cluster,
  { credentials, acls }: ControllerRequests['recordInitialSecurity']['request'],
): Decision<CallOutcome> {
  const { initialized, scramCredentials } = cluster.image
  const records: MetadataRecord[] = []
  const initializesUsers = credentials.length > 0 || acls.length === 0
  if (initializesUsers && !initialized.includes('scramCredentials')) {
    records.push(
      { kind: 'initialized', subject: 'scramCredentials' },
      ...decoyKeyRecordIfMissing(cluster),
    )
    for (const record of credentials.map(buildCredentialRecord)) {
      if (!('kind' in record)) return { records: [], response: record }
      if (scramCredentials.get(record.user)?.has(record.mechanism) !== true) records.push(record)
    }
  }
  if (acls.length > 0 && !initialized.includes('acls')) {
    const { records: created, response } = runToCompletion(createAcls(cluster, { acls }))
    const { errorCode, errorMessage } = response.results.find(isFailure) ?? response
    if (isFailure({ errorCode, errorMessage }))
      return { records: [], response: { errorCode, errorMessage } }
    records.push({ kind: 'initialized', subject: 'acls' }, ...created)
  }
  if (records.length > recordsPerOperationMax) return { records: [], response: tooManyRecords }
  return { records, response: success }
}

/**
 * Returns the records that the first controller writes before any broker registers, so that clients
 * never see the cluster without its users and ACLs. It does not wait for absent voters to report
 * their format: a release that cannot read these records could not enforce them either.
 */
export function bootstrapSecurity(cluster: Cluster): MetadataRecord[] {
  const { image, config } = cluster
  if (!isNewCluster(image) || config.initialSecurity === undefined) return []
  const { credentials, acls } = config.initialSecurity
  if (credentials.length + acls.length === 0) return []
  const { records } = recordInitialSecurity(cluster, config.initialSecurity)
  // Subnets come with an upgrade of their own, but the users before them need one too.
  return withFormatUpgrade(
    image,
    records.filter(({ kind }) => kind !== 'formatVersion'),
  )
}
