/**
 * With `--authorizer-properties`, Kafka's tool wrote to ZooKeeper and needed no permission. Here it
 * is a client like any other, so the first ACL on the cluster resource can deny its later changes.
 */
import { requireSuccess } from '@trimaran/admin/client'
import type { ClusterClient } from '@trimaran/client'
import { aclOperations, apis } from '@trimaran/protocol'
import { printWarning } from '@trimaran/terminal/output'

export const lockoutAdvice =
  'Unlike with ZooKeeper, --authorizer-properties does not bypass ACLs. Pass the credentials of a ' +
  'principal in super.users with --command-config, or list the ACLs in initial.acls on the brokers.'

export async function warnIfLockedOut(client: ClusterClient): Promise<void> {
  const request = { includeClusterAuthorizedOperations: true }
  const response = await client.request(apis.describeCluster, request)
  requireSuccess(response)
  if ((response.clusterAuthorizedOperations & (1 << aclOperations.alter)) === 0)
    printWarning(`This client may no longer change ACLs. ${lockoutAdvice}`)
}
