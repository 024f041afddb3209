import { must, randomUuid, scanInSteps, type Steps, type Uuid } from '@trimaran/common'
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
import type { Acl, CallOutcome, ControllerRequests, MetadataRecord } from '@trimaran/metadata'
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
 * Limits filter-to-ACL comparisons per request. At about 20 ns each, they delay the controller's
 * other operations by up to 40 ms.
 */
const comparisonsMax = 2_000_000

/** With the first subnet, the cluster begins to enforce subnets, or the whole request fails. */
export function* createAcls(
  cluster: Cluster,
  { acls }: Creation['request'],
): Steps<Decision<Creation['response']>> {
  const { image } = cluster
  const { records, response } = yield* storeAcls(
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

type StoredAcl = readonly [Uuid, Acl]

function* aclsNamed({ image, index }: Cluster, resourceName: string): Iterable<StoredAcl> {
  for (const id of index.aclIdsNamed(resourceName))
    yield [id, must(image.acls.get(id), 'an indexed ACL')]
}

/** Storing an ACL that already exists succeeds without writing a record. */
export function* storeAcls(
  cluster: Cluster,
  acls: readonly Acl[],
  problemOf: (acl: Acl) => string | null = aclProblem,
): Steps<Decision<Creation['response']>> {
  if (acls.length > recordsPerOperationMax) return rejectRequest(tooManyRecords)
  const { image, random } = cluster
  const principals = new Set(acls.map(acl => acl.principal))
  const existingKeys = new Set<string>()
  for (const name of new Set(acls.map(acl => acl.resourceName))) {
    yield* scanInSteps(aclsNamed(cluster, name), ([, acl]) => {
      if (principals.has(acl.principal)) existingKeys.add(aclKey(acl))
    })
    if (acls.length > 1) yield
  }
  const records: MetadataRecord[] = []
  const store = (acl: Acl): CallOutcome => {
    const problem = problemOf(acl)
    if (problem !== null) return failure('INVALID_REQUEST', problem)
    const key = aclKey(acl)
    if (!existingKeys.has(key)) records.push({ kind: 'acl', id: randomUuid(random), ...acl })
    existingKeys.add(key)
    return success
  }
  const results: CallOutcome[] = []
  yield* scanInSteps(acls, acl => results.push(store(acl)))
  if (image.acls.size + records.length > securityItemsMax)
    return rejectRequest(tooManyItems('ACLs'))
  return { records, response: { ...success, results } }
}

/** An ACL that matches several filters is in the result of each, and is removed once. */
export function* deleteAcls(
  cluster: Cluster,
  { filters }: Deletion['request'],
): Steps<Decision<Deletion['response']>> {
  if (filters.length > recordsPerOperationMax) return rejectRequest(tooManyRecords)
  const candidatesByName = new Map<string | null, StoredAcl[]>()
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
    const candidates = candidatesByName.get(name) ?? []
    // Filters share a list, because reading an ACL from the image takes longer than comparing it.
    if (!candidatesByName.has(name)) {
      const stored = name === null ? cluster.image.acls : aclsNamed(cluster, name)
      yield* scanInSteps(stored, entry => candidates.push(entry))
      candidatesByName.set(name, candidates)
    }
    comparisonCount += candidates.length
    if (comparisonCount > comparisonsMax) return rejectRequest(tooManyFilters)
    const acls: Acl[] = []
    yield* scanInSteps(candidates, ([id, acl]) => {
      if (!matchesAcl(filter, acl) || ++matchCount > recordsPerOperationMax) return
      removed.add(id)
      acls.push(acl)
    })
    if (matchCount > recordsPerOperationMax) return rejectRequest(tooManyMatches)
    results.push({ ...success, acls })
    if (filters.length > 1) yield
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
