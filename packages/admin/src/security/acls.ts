/** Describes, creates and deletes ACLs. */
import type { ClusterClient } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  apis,
  type AuthorizerSettings,
  errorCodes,
  hasValidSubnet,
  patternTypes,
  resourceTypes,
  subnetAclsFeature,
  subnetAclsMetadataVersion,
  trimaranSoftwareName,
} from '@trimaran/protocol'
import { requireSuccess, type ResponseStatus } from '../client.ts'
import { brokerResource, describeConfigs as describeConfigsOf } from '../configs.ts'

/** An omitted field matches everything. */
export type AclFilter = Partial<Acl>
export type AclResource = Pick<Acl, 'resourceType' | 'resourceName' | 'patternType'>

const normalizeName = (name: string): string => name.replaceAll(/[-_\s]/g, '').toLowerCase()

let operationsByName: ReadonlyMap<string, number> | undefined

/** Accepts `DescribeConfigs`, `describe-configs` and `DESCRIBE_CONFIGS`. */
export function operationByName(name: string): number | undefined {
  operationsByName ??= new Map(
    Object.entries(aclOperations).map(([key, code]) => [normalizeName(key), code]),
  )
  const code = operationsByName.get(normalizeName(name))
  return code === aclOperations.any ? undefined : code
}

const wireFilter = (filter: AclFilter) => ({
  resourceTypeFilter: filter.resourceType ?? resourceTypes.any,
  resourceNameFilter: filter.resourceName ?? null,
  patternTypeFilter: filter.patternType ?? patternTypes.any,
  principalFilter: filter.principal ?? null,
  hostFilter: filter.host ?? null,
  operation: filter.operation ?? aclOperations.any,
  permissionType: filter.permissionType ?? aclPermissions.any,
})

/** Equal ACLs have equal keys, which sort by resource. */
export const aclKey = (acl: Acl): string =>
  [
    acl.resourceType,
    acl.resourceName,
    acl.patternType,
    acl.principal,
    acl.host,
    acl.permissionType,
    String(acl.operation).padStart(2),
  ].join('\0')

const sortAndDeduplicate = (acls: readonly Acl[]): Acl[] =>
  [...new Map(acls.map(acl => [aclKey(acl), acl]))]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, acl]) => acl)

/** Returns the ACLs that match any of the filters. */
export async function describeAcls(
  client: ClusterClient,
  filters: readonly AclFilter[] = [{}],
): Promise<Acl[]> {
  const found: Acl[][] = []
  for (const filter of filters) {
    const response = await client.request(apis.describeAcls, wireFilter(filter))
    requireSuccess(response)
    for (const { acls, ...resource } of response.resources)
      found.push(acls.map(entry => ({ ...resource, ...entry })))
  }
  return sortAndDeduplicate(found.flat())
}

/**
 * True if the cluster has an authorizer. An authorization error also proves that, because only an
 * authorizer can deny the request.
 */
export async function hasAuthorizer(client: ClusterClient): Promise<boolean> {
  const filter = wireFilter({ resourceType: resourceTypes.cluster })
  const { errorCode } = await client.request(apis.describeAcls, filter)
  return errorCode !== errorCodes.SECURITY_DISABLED
}

/** Returns one status per ACL. */
export async function tryCreateAcls(
  client: ClusterClient,
  acls: readonly Acl[],
): Promise<readonly ResponseStatus[]> {
  const creations = acls.map(acl => ({ ...acl, resourcePatternType: acl.patternType }))
  return (await client.request(apis.createAcls, { creations })).results
}

export async function createAcls(client: ClusterClient, acls: readonly Acl[]): Promise<void> {
  for (const result of await tryCreateAcls(client, acls)) requireSuccess(result)
}

const sendDeletion = async (client: ClusterClient, filters: readonly AclFilter[]) =>
  (await client.request(apis.deleteAcls, { filters: filters.map(wireFilter) })).filterResults

/** Returns one status per ACL. Deleting an ACL that does not exist succeeds. */
export const tryDeleteAcls = async (
  client: ClusterClient,
  acls: readonly Acl[],
): Promise<readonly ResponseStatus[]> =>
  (await sendDeletion(client, acls)).map(
    result => result.matchingAcls.find(each => each.errorCode !== errorCodes.NONE) ?? result,
  )

/** Returns the ACLs that were deleted. */
export async function deleteAcls(
  client: ClusterClient,
  filters: readonly AclFilter[],
): Promise<Acl[]> {
  const filterResults = await sendDeletion(client, filters)
  for (const result of filterResults) requireSuccess(result)
  const deleted = filterResults.flatMap(({ matchingAcls }) => matchingAcls)
  return sortAndDeduplicate(
    deleted.map(({ errorCode, errorMessage, ...acl }) => {
      requireSuccess({ errorCode, errorMessage })
      return acl
    }),
  )
}

/** True if the cluster, which may be Kafka, is known to enforce ACLs with subnets. */
async function fetchEnforcesSubnets(client: ClusterClient): Promise<boolean> {
  const software = { clientSoftwareName: trimaranSoftwareName, clientSoftwareVersion: '1' }
  const response = await client.request(apis.apiVersions, software)
  requireSuccess(response)
  const levelOf = (feature: string): number =>
    response.finalizedFeatures.find(({ name }) => name === feature)?.maxVersionLevel ?? 0
  // Trimaran reports the metadata.version whose APIs it serves, even if it ignores subnets.
  const isTrimaran = response.privateApiKeys.length > 0
  return isTrimaran
    ? levelOf(subnetAclsFeature) > 0
    : levelOf('metadata.version') >= subnetAclsMetadataVersion
}

/** Returns those of the stored ACLs whose subnets have no effect yet. */
export async function findInactiveSubnets(
  client: ClusterClient,
  acls: readonly Acl[],
): Promise<Acl[]> {
  const subnets = acls.filter(hasValidSubnet)
  return subnets.length === 0 || (await fetchEnforcesSubnets(client)) ? [] : subnets
}

/** Earlier releases of Trimaran and Kafka accept a subnet, although it matches no client. */
export async function createEnforcedAcls(
  client: ClusterClient,
  acls: readonly Acl[],
): Promise<void> {
  await createAcls(client, acls)
  if ((await findInactiveSubnets(client, acls)).length > 0)
    throw new CliError(
      'The ACLs are stored, but have no effect, because this cluster does not enforce subnets. Upgrade all of its nodes, or replace the subnets with single IP addresses.',
    )
}

/**
 * Reads the authorizer configs from one broker. Apache Kafka always hides them, and Trimaran hides
 * them from unauthorized users.
 */
export async function describeAuthorizer(
  client: ClusterClient,
): Promise<AuthorizerSettings & { readonly isHidden: boolean; readonly enforcesSubnets: boolean }> {
  const keys = ['super.users', 'allow.everyone.if.no.acl.found']
  const nodeId = (await client.metadata([])).brokers[0]?.nodeId ?? 0
  const broker = await client.broker(nodeId)
  const [result] = await describeConfigsOf(broker, [brokerResource(String(nodeId))], { keys })
  const configs = result?.configs ?? []
  const [superUsers = '', allowEveryone = ''] = keys.map(
    key => configs.find(({ name }) => name === key)?.value ?? '',
  )
  return {
    superUsers: new Set(superUsers.split(';').map(each => each.trim())),
    allowsIfNoAclFound: allowEveryone.trim().toLowerCase() === 'true',
    enforcesSubnets: await fetchEnforcesSubnets(client),
    isHidden: result?.errorCode !== errorCodes.NONE || configs.some(each => each.isSensitive),
  }
}
