import { userPrincipal } from '@trimaran/common'
import { credentialProblem, scramMechanismOf } from '@trimaran/metadata'
import type { ControllerRequests, Image, CallOutcome, SecurityRecord } from '@trimaran/metadata'
import {
  type Cluster,
  type Decision,
  failure,
  recordsPerOperationMax,
  success,
  tooManyRecords,
} from '../cluster.ts'
import { rejectRequest, securityItemsMax, tooManyItems } from './security-limits.ts'

type Alteration = ControllerRequests['alterScramCredentials']
type Deletion = Alteration['request']['deletions'][number]
type Upsertion = Alteration['request']['upsertions'][number]

const emptyUsername = failure('UNACCEPTABLE_CREDENTIAL', 'Username must not be empty')
const unknownMechanism = failure('UNSUPPORTED_SASL_MECHANISM', 'Unknown SCRAM mechanism')
const duplicateUser = failure(
  'DUPLICATE_RESOURCE',
  'A user credential cannot be altered twice in the same request',
)
const credentialNotFound = failure(
  'RESOURCE_NOT_FOUND',
  'Attempt to delete a user credential that does not exist',
)

/**
 * As in Kafka, a request may change at most one credential per user, and only a user's first error
 * is reported.
 */
export function alterScramCredentials(
  cluster: Cluster,
  { deletions, upsertions }: Alteration['request'],
): Decision<Alteration['response']> {
  const { image } = cluster
  if (deletions.length + upsertions.length > recordsPerOperationMax)
    return rejectRequest(tooManyRecords)
  const byUser = new Map<string, SecurityRecord | CallOutcome>()
  const addChange = (user: string, change: SecurityRecord | CallOutcome): void => {
    const before = byUser.get(user)
    if (before === undefined) byUser.set(user, change)
    else if ('kind' in before) byUser.set(user, duplicateUser)
  }
  for (const deletion of deletions) addChange(deletion.name, removalRecord(image, deletion))
  for (const upsertion of upsertions) addChange(upsertion.name, buildCredentialRecord(upsertion))
  const records = [...byUser.values()].filter(change => 'kind' in change)
  const added = records.filter(
    record => record.kind === 'scramCredential' && !image.scramCredentials.has(record.user),
  )
  if (image.scramCredentials.size + added.length > securityItemsMax)
    return rejectRequest(tooManyItems('users'))
  if (added.length > 0) records.push(...decoyKeyRecordIfMissing(cluster))
  if (records.length > recordsPerOperationMax) return rejectRequest(tooManyRecords)
  // The tokens go first, because a failover can cut off a change that needs a second entry.
  records.unshift(...tokenRemovals(image, records))
  const results = [...byUser].map(([user, change]) => ({
    ...('kind' in change ? success : change),
    user,
  }))
  return { records, response: { ...success, results } }
}

/**
 * Returns the records that delete the tokens of users who lose their last credential. A token would
 * otherwise let a deleted user go on authenticating for days. That includes a token that it has
 * requested for another owner, because the requester receives the token's secret.
 */
function tokenRemovals(image: Image, changes: readonly SecurityRecord[]): SecurityRecord[] {
  const deleted = new Set(
    changes.flatMap(record =>
      record.kind === 'removeScramCredential' && image.scramCredentials.get(record.user)?.size === 1
        ? userPrincipal(record.user)
        : [],
    ),
  )
  if (deleted.size === 0) return []
  return [...image.delegationTokens.values()]
    .filter(({ owner, requester }) => deleted.has(owner) || deleted.has(requester))
    .map(({ tokenId }) => ({ kind: 'removeDelegationToken', tokenId }))
}

/**
 * Returns the record that creates the decoy key, if there is none yet. Brokers derive a fake salt
 * for unknown users from it, so that authentication does not reveal which users exist. The key is
 * random: if it were derived from a credential, unauthenticated clients could brute-force that
 * password offline.
 */
export const decoyKeyRecordIfMissing = ({ image, random }: Cluster): SecurityRecord[] =>
  image.scramDecoyKey === null ? [{ kind: 'scramDecoyKey', key: random.bytes(32) }] : []

function removalRecord(
  image: Image,
  { name: user, mechanism: code }: Deletion,
): SecurityRecord | CallOutcome {
  const mechanism = scramMechanismOf(code)
  if (user === '') return emptyUsername
  if (mechanism === undefined) return unknownMechanism
  if (image.scramCredentials.get(user)?.has(mechanism) !== true) return credentialNotFound
  return { kind: 'removeScramCredential', user, mechanism }
}

export function buildCredentialRecord(
  upsertion: Upsertion,
): Extract<SecurityRecord, { kind: 'scramCredential' }> | CallOutcome {
  const { name: user, mechanism: code, ...credential } = upsertion
  const mechanism = scramMechanismOf(code)
  if (user === '') return emptyUsername
  if (mechanism === undefined) return unknownMechanism
  const problem = credentialProblem(upsertion)
  if (problem !== null) return failure('UNACCEPTABLE_CREDENTIAL', problem)
  return { kind: 'scramCredential', user, mechanism, ...credential }
}
