import { randomUuid, type Uuid } from '@trimaran/common'
import {
  aclFilterProblem,
  aclKey,
  aclProblem,
  beginsEnforcingSubnets,
  enforceSubnetsRecord,
  matchesAcl,
  exactResourceNameOf,
  subnetProblem,
} from '@trimaran/metadata'
import type { Acl, ControllerRequests, MetadataRecord } from '@trimaran/metadata'
import {
  type Cluster,
  type Decision,
  failure,
  recordsPerOperationMax,
  success,
  tooManyRecords,
} from '../cluster.ts'
import { withFormatUpgrade } from '../configs/format-version.ts'
import { rejectRequest, securityItemsMax, tooManyItems } from './security-limits.ts'
import { subnetBlocker } from './subnet-acls.ts'

type Creation = ControllerRequests['createAcls']
type Deletion = ControllerRequests['deleteAcls']

/**
 * Limits filter-to-ACL comparisons per request. At about 20 ns each, they block the event loop for
 * up to 40 ms.
 */
const comparisonsMax = 2_000_000

/** With the first subnet, the cluster begins to enforce subnets, or the whole request fails. */
export function createAcls(
  cluster: Cluster,
  { acls }: Creation['request'],
): Decision<Creation['response']> {
  const { image } = cluster
  const { records, response } = storeAcls(
    cluster,
    acls,
    acl => aclProblem(acl) ?? subnetProblem(acl),
  )
  const accepted = acls.filter(
    (_acl, index) => response.results[index]?.errorCode === success.errorCode,
  )
  if (!beginsEnforcingSubnets(image, accepted)) return { records, response }
  const blocker = subnetBlocker(cluster, accepted)
  if (blocker !== null) return rejectRequest(blocker)
  const all = withFormatUpgrade(image, [enforceSubnetsRecord, ...records])
  return all.length > recordsPerOperationMax
    ? rejectRequest(tooManyRecords)
    : { records: all, response }
}

/** Storing an ACL that already exists succeeds without writing a record. */
export function storeAcls(
  { image, random }: Cluster,
  acls: readonly Acl[],
  problemOf: (acl: Acl) => string | null = aclProblem,
): Decision<Creation['response']> {
  if (acls.length > recordsPerOperationMax) return rejectRequest(tooManyRecords)
  const names = new Set(acls.map(acl => acl.resourceName))
  const existingKeys = new Set<string>()
  for (const acl of image.acls.values())
    if (names.has(acl.resourceName)) existingKeys.add(aclKey(acl))
  const records: MetadataRecord[] = []
  const results = acls.map(acl => {
    const problem = problemOf(acl)
    if (problem !== null) return failure('INVALID_REQUEST', problem)
    const key = aclKey(acl)
    if (!existingKeys.has(key)) records.push({ kind: 'acl', id: randomUuid(random), ...acl })
    existingKeys.add(key)
    return success
  })
  if (image.acls.size + records.length > securityItemsMax)
    return rejectRequest(tooManyItems('ACLs'))
  return { records, response: { ...success, results } }
}

/** An ACL that matches several filters is in the result of each, and is removed once. */
export function deleteAcls(
  { image }: Cluster,
  { filters }: Deletion['request'],
): Decision<Deletion['response']> {
  if (filters.length > recordsPerOperationMax) return rejectRequest(tooManyRecords)
  const all = [...image.acls]
  const byName = Map.groupBy(all, ([, acl]) => acl.resourceName)
  const removed = new Set<Uuid>()
  const results: Deletion['response']['results'][number][] = []
  let comparisonCount = 0
  let matchCount = 0
  for (const filter of filters) {
    const problem = aclFilterProblem(filter)
    if (problem !== null) {
      results.push({ ...failure('INVALID_REQUEST', problem), acls: [] })
      continue
    }
    const name = exactResourceNameOf(filter)
    const candidates = name === null ? all : (byName.get(name) ?? [])
    comparisonCount += candidates.length
    if (comparisonCount > comparisonsMax) return rejectRequest(tooManyFilters)
    const matching = candidates.filter(([, acl]) => matchesAcl(filter, acl))
    matchCount += matching.length
    if (matchCount > recordsPerOperationMax) return rejectRequest(tooManyMatches)
    for (const [id] of matching) removed.add(id)
    results.push({ ...success, acls: matching.map(([, acl]) => acl) })
  }
  const records = [...removed].map((id): MetadataRecord => ({ kind: 'removeAcl', id }))
  return { records, response: { ...success, results } }
}

const tooManyMatches = failure(
  'INVALID_REQUEST',
  `Cannot remove more than ${recordsPerOperationMax} acls in a single delete operation.`,
)

const tooManyFilters = failure(
  'POLICY_VIOLATION',
  'Too many filters for the number of ACLs. Send fewer filters per request, or add resource names.',
)
