import type { Steps } from '@trimaran/common'
import { securityFormatVersion, securityUnsupportedMessage } from '@trimaran/metadata'
import type { ControllerRequests, SecurityCall } from '@trimaran/metadata'
import { createAcls, deleteAcls } from './acls.ts'
import { alterClientQuotas } from './client-quotas.ts'
import { type Cluster, type Decision, failure } from '../cluster.ts'
import {
  createDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from '../delegation-tokens.lazy.ts'
import { recordInitialSecurity } from './initial-security.ts'
import { alterScramCredentials } from './scram-credentials.ts'

type Decide<K extends SecurityCall> = (
  cluster: Cluster,
  request: ControllerRequests[K]['request'],
) =>
  | Decision<ControllerRequests[K]['response']>
  | Steps<Decision<ControllerRequests[K]['response']>>

const decisions: { readonly [K in SecurityCall]: Decide<K> } = {
  createAcls,
  deleteAcls,
  alterClientQuotas,
  alterScramCredentials,
  // A direct reference would load the lazy module at startup.
  createDelegationToken: (cluster, request) => createDelegationToken(cluster, request),
  renewDelegationToken: (cluster, request) => renewDelegationToken(cluster, request),
  expireDelegationToken: (cluster, request) => expireDelegationToken(cluster, request),
  recordInitialSecurity,
}

export const securityOperations = Object.keys(decisions) as readonly SecurityCall[]

/** Has the fields of every security response type. */
const unsupportedFormatResponse = {
  ...failure('UNSUPPORTED_VERSION', securityUnsupportedMessage),
  results: [],
  times: null,
}

/**
 * Dispatches a request that writes security records. It is rejected until the cluster has upgraded
 * from format 1, because nodes that only support that format would exit on such a record.
 */
export function* decideSecurity<K extends SecurityCall>(
  cluster: Cluster,
  kind: K,
  request: ControllerRequests[K]['request'],
): Steps<Decision<ControllerRequests[SecurityCall]['response']>> {
  if (cluster.image.formatVersion < securityFormatVersion)
    return { records: [], response: unsupportedFormatResponse }
  const decide: Decide<K> = decisions[kind]
  const decision = decide(cluster, request)
  return 'records' in decision ? decision : yield* decision
}
