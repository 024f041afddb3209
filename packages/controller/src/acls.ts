import { randomUuid, type Uuid } from '@trimaran/common'
import {
  aclFilterProblem,
  aclKey,
  aclProblem,
  matchesAcl,
  exactResourceNameOf,
} from '@trimaran/metadata'
import type { ControllerRequests, MetadataRecord } from '@trimaran/metadata'
import {
  type Cluster,
  type Decision,
  failure,
  recordsPerOperationMax,
  success,
  tooManyRecords,
} from './cluster.ts'
import { rejectRequest, securityItemsMax, tooManyItems } from './security-limits.ts'

type Creation = ControllerRequests['createAcls']
type Deletion = ControllerRequests['deleteAcls']

/**
 * Limits filter-to-ACL comparisons per request. At about 20 ns each, they block the event loop for
 * up to 40 ms.
 */
const comparisonsMax = 2_000_000

/** Creating an ACL that already exists succeeds without writing a record. */
export function createAcls(
  { image, random }: Cluster,
  { acls }: Creation['request'],
): Decision<Creation['response']> {
  if (acls.length > recordsPerOperationMax) return rejectRequest(tooManyRecords)
  const names = new Set(acls.map(acl => acl.resourceName))
  const existingKeys = new Set<string>()
  for (const acl of image.acls.values())
    if (names.has(acl.resourceName)) existingKeys.add(aclKey(acl))
  const records: MetadataRecord[] = []
  const results = acls.map(acl => {
    const problem = aclProblem(acl)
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
