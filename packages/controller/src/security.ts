import { securityFormatVersion, securityNotInFormat } from '@trimaran/metadata'
import type { ControllerRequests, SecurityCall } from '@trimaran/metadata'
import { createAcls, deleteAcls } from './acls.ts'
import { alterClientQuotas } from './client-quotas.ts'
import { type Cluster, type Decision, failure } from './cluster.ts'
import {
  createDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from './delegation-tokens.ts'
import { recordInitialSecurity } from './initial-security.ts'
import { alterScramCredentials } from './scram-credentials.ts'

type Decide<K extends SecurityCall> = (
  cluster: Cluster,
  request: ControllerRequests[K]['request'],
) => Decision<ControllerRequests[K]['response']>

const decisions: { readonly [K in SecurityCall]: Decide<K> } = {
  createAcls,
  deleteAcls,
  alterClientQuotas,
  alterScramCredentials,
  recordInitialSecurity,
  createDelegationToken,
  renewDelegationToken,
  expireDelegationToken,
}

export const securityOperations = Object.keys(decisions) as readonly SecurityCall[]

/** The response fits every security call. */
const notInFormat = {
  ...failure('UNSUPPORTED_VERSION', securityNotInFormat),
  results: [],
  times: null,
}

/** Decides a call that writes security records. Nodes of format 1 would end at one, so it is refused while there are any. */
export function decideSecurity<K extends SecurityCall>(
  cluster: Cluster,
  kind: K,
  request: ControllerRequests[K]['request'],
): Decision<ControllerRequests[SecurityCall]['response']> {
  if (cluster.image.formatVersion < securityFormatVersion)
    return { records: [], response: notInFormat }
  const decide: Decide<K> = decisions[kind]
  return decide(cluster, request)
}
