/** Applies the changes of `planAccess`. */
import { formatKafkaError, type ClusterClient } from '@trimaran/client'
import { userPrincipal } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { type Acl, errorCodes, patternTypes, resourceTypes } from '@trimaran/protocol'
import { errorMessageOf, ResponseError, type ItemStatus } from '../client.ts'
import { findInactiveSubnets, tryCreateAcls, tryDeleteAcls } from '../security/acls.ts'
import { alterQuotas } from '../security/quotas.ts'
import {
  deleteCredential,
  isScramMechanism,
  scramIterations,
  setCredential,
} from '../security/users.ts'
import {
  isDeny,
  isOnCluster,
  type AccessChange,
  type AclChange,
  type CredentialChange,
  type QuotaChange,
} from './access.ts'

export interface Failure<Change> {
  readonly change: Change
  readonly message: string
  /** Absent unless the cluster rejected the change. */
  readonly errorCode?: number
}

export interface ApplyOptions<Change> {
  /** Required if the changes add or replace credentials. */
  readonly passwordOf?: (user: string) => string
  readonly onApplied?: (change: Change) => void
  /** The failures of an earlier part of the same plan. */
  readonly earlierFailures?: readonly Failure<Change>[]
  /** The topics that an earlier part of the same plan failed to delete. */
  readonly undeletedTopics?: readonly string[]
}

/** The controller accepts at most 10,000 records per request. */
const aclsPerRequest = 1000

/** Returns null if the status is a success. */
export function failureOf<Change>(change: Change, status?: ItemStatus): Failure<Change> | null {
  if (status === undefined) return { change, message: 'The response omits this change.' }
  const { errorCode } = status
  if (errorCode === errorCodes.NONE) return null
  return { change, errorCode, message: formatKafkaError(errorCode, errorMessageOf(status)) }
}

/**
 * Consecutive ACL changes with the same key share a request. With `allow.everyone.if.no.acl.found`,
 * the cluster's first DENY rule would lock the caller out if it arrived before the ALLOW rules.
 */
function requestKey(change: AccessChange): string | null {
  if (!('acl' in change)) return null
  return 'isFirstOnCluster' in change ? 'first' : `${change.kind} ${isDeny(change.acl)}`
}

function splitIntoRequests(changes: readonly AccessChange[]): AccessChange[][] {
  const requests: AccessChange[][] = []
  let previousKey: string | null = null
  for (const change of changes) {
    const [key, last] = [requestKey(change), requests.at(-1)]
    if (key !== null && key === previousKey && last !== undefined && last.length < aclsPerRequest)
      last.push(change)
    else requests.push([change])
    previousKey = key
  }
  return requests
}

/** Finds the changes that would widen access, or lock someone out, after an earlier failure. */
class Dependencies {
  /** The principals, by resource type, whose access is wider than planned. */
  readonly #unrestricted = new Map<number, Set<string>>()
  /** A removal may be one half of a replacement, so these keep what they have. */
  readonly #principalsLackingAllow = new Set<string>()
  readonly #usersLackingCredential = new Set<string>()
  readonly #undeletedTopics: ReadonlySet<string>
  #lacksClusterAllow = false

  constructor(undeletedTopics: readonly string[]) {
    this.#undeletedTopics = new Set(undeletedTopics)
  }

  recordFailure(change: AccessChange): void {
    const record = (type: number, principal: string) =>
      this.#unrestricted.set(
        type,
        (this.#unrestricted.get(type) ?? new Set<string>()).add(principal),
      )
    if (change.kind === 'removeCredential')
      for (const type of Object.values(resourceTypes)) record(type, userPrincipal(change.user))
    if (change.kind === 'addCredential') this.#usersLackingCredential.add(change.user)
    if (!('acl' in change)) return
    const { acl, kind } = change
    if (isDeny(acl) === (kind === 'addAcl')) record(acl.resourceType, acl.principal)
    else if (kind === 'addAcl') {
      this.#principalsLackingAllow.add(acl.principal)
      this.#lacksClusterAllow ||= isOnCluster(acl)
    }
  }

  isBlocked(change: AccessChange): boolean {
    if (change.kind === 'addCredential')
      return [...this.#unrestricted.keys()].some(resourceType =>
        this.#overlaps({ resourceType, principal: userPrincipal(change.user) }),
      )
    if (change.kind === 'removeCredential') return this.#usersLackingCredential.has(change.user)
    if (!('acl' in change)) return false
    const { acl, kind } = change
    if (kind === 'addAcl') return !isDeny(acl) && this.#overlaps(acl)
    if (isDeny(acl)) return this.#overlaps(acl) || this.#coversUndeletedTopic(acl)
    return (
      this.#principalsLackingAllow.has(acl.principal) ||
      (isOnCluster(acl) && this.#lacksClusterAllow)
    )
  }

  #coversUndeletedTopic({ resourceType, resourceName, patternType }: Acl): boolean {
    const topics = this.#undeletedTopics
    if (resourceType !== resourceTypes.topic) return false
    if (patternType === patternTypes.prefixed)
      return topics.values().some(name => name.startsWith(resourceName))
    return resourceName === '*' ? topics.size > 0 : topics.has(resourceName)
  }

  #overlaps({ resourceType, principal }: Pick<Acl, 'resourceType' | 'principal'>): boolean {
    const principals = this.#unrestricted.get(resourceType)
    if (principals === undefined) return false
    return principal === 'User:*' || principals.has('User:*') || principals.has(principal)
  }
}

export const inactiveSubnetProblem =
  'This cluster does not enforce subnets, so the ACL has no effect. Use single IP addresses or, on Trimaran, see trimaran acls enforce-subnets.'

async function sendAcls(client: ClusterClient, changes: readonly AclChange[]) {
  const acls = changes.map(({ acl }) => acl)
  const isAdded = changes[0]?.kind === 'addAcl'
  const statuses = await (isAdded ? tryCreateAcls : tryDeleteAcls)(client, acls)
  const inactive = new Set(isAdded ? await findInactiveSubnets(client, acls) : [])
  return changes.map(
    (change, index) =>
      failureOf(change, statuses[index]) ??
      (inactive.has(change.acl) ? { change, message: inactiveSubnetProblem } : null),
  )
}

async function sendOne(
  client: ClusterClient,
  change: QuotaChange | CredentialChange,
  { passwordOf }: ApplyOptions<AccessChange>,
): Promise<Failure<AccessChange> | null> {
  try {
    if ('entity' in change) {
      await alterQuotas(client, change.entity, [[change.key, change.value]])
      return null
    }
    const { user, mechanism, iterations = scramIterations.min } = change
    if (!isScramMechanism(mechanism)) throw new CliError('The mechanism is not supported.')
    if (change.kind === 'removeCredential') await deleteCredential(client, user, mechanism)
    else if (passwordOf === undefined) throw new CliError('The password is not known.')
    else await setCredential(client, user, { mechanism, iterations, password: passwordOf(user) })
    return null
  } catch (error) {
    if (error instanceof ResponseError) return failureOf(change, error.status)
    if (error instanceof CliError) return { change, message: error.message }
    throw error
  }
}

/**
 * Applies the changes in order, and returns those that failed. A failure stops only the changes
 * that would be unsafe without it. Throws if the cluster cannot be reached.
 */
export async function applyAccess(
  client: ClusterClient,
  changes: readonly AccessChange[],
  options: ApplyOptions<AccessChange> = {},
): Promise<Failure<AccessChange>[]> {
  const failures: Failure<AccessChange>[] = []
  const dependencies = new Dependencies(options.undeletedTopics ?? [])
  for (const { change } of options.earlierFailures ?? []) dependencies.recordFailure(change)
  for (const request of splitIntoRequests(changes)) {
    const { blocked = [], ready = [] } = Object.groupBy(request, change =>
      dependencies.isBlocked(change) ? 'blocked' : 'ready',
    )
    const [first] = ready
    let results: (Failure<AccessChange> | null)[] = []
    if (first !== undefined)
      results =
        'acl' in first
          ? await sendAcls(client, ready as AclChange[])
          : [await sendOne(client, first, options)]
    for (const [index, change] of ready.entries())
      if (results[index] === null) options.onApplied?.(change)
    const message = 'Skipped, because it is unsafe without an earlier change that failed.'
    for (const failure of [...results, ...blocked.map(change => ({ change, message }))]) {
      if (failure === null) continue
      failures.push(failure)
      dependencies.recordFailure(failure.change)
    }
  }
  return failures
}
