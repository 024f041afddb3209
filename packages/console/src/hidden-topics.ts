/** Tells a user that an action may affect more than the user is authorized to see. */
import { hasAuthorizer } from '@trimaran/admin/acls'
import type { ClusterClient } from '@trimaran/client'
import { fetchUserMetadata } from './authorized-view.ts'

/**
 * True if the cluster has an authorizer, and may therefore hide resources. A user without DESCRIBE
 * on the cluster proves that, and the request for ACLs would appear in the audit log as a denial.
 */
export const mayHideResources = async (client: ClusterClient): Promise<boolean> =>
  !(await fetchUserMetadata(client, [])).seesCluster || hasAuthorizer(client)

/**
 * The sentence for the preview of an action that affects every topic of a group or transaction.
 * Brokers omit the topics that a user may not describe, without saying that they have done so.
 */
export const hiddenTopicSentences = async (client: ClusterClient): Promise<string[]> =>
  (await mayHideResources(client))
    ? ['This also applies to any of its topics that you are not authorized to describe.']
    : []
