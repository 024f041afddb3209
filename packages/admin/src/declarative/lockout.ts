/**
 * Decides whether a plan would lock its caller out. No request tells a client its principal or its
 * address, and Apache Kafka hides the authorizer's settings. The plan must therefore be safe for
 * every identity and setting that agrees with what the client can observe.
 */
import type { ClusterClient } from '@trimaran/client'
import { userPrincipal } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import {
  type AccessRequest,
  type Acl,
  aclOperations,
  apis,
  Authorizer,
  clusterResourceName,
  errorCodes,
  operationsByResourceType,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { requireSuccess } from '../client.ts'
import { formatOperation } from '../security/acl-text.ts'
import { aclKey, describeAuthorizer } from '../security/acls.ts'
import { isDeny, isOnCluster, type AccessChange } from './access.ts'

export interface Caller {
  /** Null if the broker derives it from a certificate or a token. */
  readonly principal: string | null
  /** True if a person has stated the principal, which may therefore be mistyped. */
  readonly isPrincipalStated?: boolean
  /** The password credential with which the client authenticates. */
  readonly login: { readonly user: string; readonly mechanism: string } | null
  /** The operations on the cluster that the broker allows the caller now. */
  readonly clusterOperations: readonly number[]
  /** The principals that are known to be super users. */
  readonly superUsers: ReadonlySet<string>
  /** The value of `allow.everyone.if.no.acl.found`, or null if it is hidden. */
  readonly allowsIfNoAclFound: boolean | null
  readonly enforcesSubnets: boolean
}

const cluster = { resourceType: resourceTypes.cluster, resourceName: clusterResourceName }
const clusterOperations = operationsByResourceType[resourceTypes.cluster] ?? []
const { alter, describe, describeConfigs, alterConfigs } = aclOperations

/**
 * Only a super user can describe a topic that has ACLs, none of which allows it. If the principal
 * is not certain, it is null, and the topic must be one that the ACLs allow nobody to describe.
 */
async function provesSuperUser(
  client: ClusterClient,
  acls: readonly Acl[],
  principal: string | null,
) {
  const allowsCaller = (acl: Acl): boolean =>
    !isDeny(acl) &&
    (principal === null || acl.principal === principal || acl.principal === 'User:*')
  const onTopics = acls.filter(acl => acl.resourceType === resourceTypes.topic)
  const fromAnyHost = onTopics.map(acl => ({ ...acl, host: '*' }))
  const settings = { superUsers: new Set<string>(), allowsIfNoAclFound: false }
  const granted = new Authorizer(fromAnyHost.filter(allowsCaller), settings)
  const name = onTopics
    .map(acl =>
      acl.resourceName === '*' && acl.patternType === patternTypes.literal
        ? 'any'
        : acl.resourceName,
    )
    .find(resourceName => {
      const request = { resourceType: resourceTypes.topic, resourceName, principal: '', host: '' }
      return granted.decide({ ...request, operation: describe }).rule === 'noAclFound'
    })
  if (name === undefined) return false
  const errorCode = (await client.metadata([name])).topics[0]?.errorCode
  return errorCode === errorCodes.NONE || errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION
}

/** Returns null unless the client authenticates with a user name and a password. */
export function loginOf({ security }: ClusterClient) {
  const sasl = security?.sasl
  return sasl !== undefined && 'username' in sasl && sasl.isDelegationToken !== true
    ? { user: sasl.username, mechanism: sasl.mechanism, password: sasl.password }
    : null
}

/** `acls` are all ACLs of the cluster. `statedPrincipal` replaces the name of the login. */
export async function readCaller(
  client: ClusterClient,
  acls: readonly Acl[],
  statedPrincipal?: string,
): Promise<Caller> {
  const { sasl, tls } = client.security ?? {}
  const login = loginOf(client)
  const isAnonymous = sasl === undefined && (tls?.context.cert ?? tls?.context.pfx) === undefined
  const user = login?.user ?? (isAnonymous ? 'ANONYMOUS' : null)
  const principal = statedPrincipal ?? (user === null ? null : userPrincipal(user))
  const request = { includeClusterAuthorizedOperations: true }
  const response = await client.request(apis.describeCluster, request)
  requireSuccess(response)
  const { isHidden, superUsers, allowsIfNoAclFound, enforcesSubnets } =
    await describeAuthorizer(client)
  const isPrincipalStated = statedPrincipal !== undefined
  const isProven =
    isHidden &&
    principal !== null &&
    (await provesSuperUser(client, acls, isPrincipalStated ? null : principal))
  return {
    principal,
    isPrincipalStated,
    login: login && { user: login.user, mechanism: login.mechanism },
    clusterOperations: clusterOperations.filter(
      operation => (response.clusterAuthorizedOperations & (1 << operation)) !== 0,
    ),
    superUsers: isProven ? new Set([principal]) : superUsers,
    allowsIfNoAclFound: isHidden ? null : allowsIfNoAclFound,
    enforcesSubnets,
  }
}

/** Returns the ACLs after the additions, after the removal of ALLOW rules, and at the end. */
function statesDuring(acls: readonly Acl[], changes: readonly AccessChange[]): Acl[][] {
  const aclsOf = (kind: string) =>
    changes.flatMap(change => (change.kind === kind && 'acl' in change ? [change.acl] : []))
  const removed = new Set(aclsOf('removeAcl').map(aclKey))
  const all = [...acls, ...aclsOf('addAcl')]
  const stays = (acl: Acl): boolean => !removed.has(aclKey(acl))
  return [all, all.filter(acl => isDeny(acl) || stays(acl)), all.filter(stays)]
}

type Permission = Omit<AccessRequest, 'principal' | 'host'>

/** One explanation of the caller's present permissions. An empty name matches no specific rule. */
interface Candidate {
  readonly principal: string
  readonly host: string
  readonly allowsIfNoAclFound: boolean
}

const mayBeSuperUser = (caller: Caller): boolean =>
  caller.allowsIfNoAclFound === null && caller.clusterOperations.length === clusterOperations.length

/** `known` has the cluster's ACLs before and after the changes. */
function findCandidates(caller: Caller, acls: readonly Acl[], known: readonly Acl[]): Candidate[] {
  const onCluster = known.filter(isOnCluster)
  const principals =
    caller.principal === null
      ? new Set(['', ...onCluster.map(acl => acl.principal)])
      : [caller.principal]
  const hosts = new Set(['', ...onCluster.map(acl => acl.host.replace(/^\*$|\/.*/, ''))])
  const settings = caller.allowsIfNoAclFound === null ? [false, true] : [caller.allowsIfNoAclFound]
  const candidates = settings.flatMap(allowsIfNoAclFound => {
    const authorizer = new Authorizer(acls.filter(isOnCluster), { ...caller, allowsIfNoAclFound })
    return [...principals]
      .flatMap(principal => [...hosts].map(host => ({ principal, host, allowsIfNoAclFound })))
      .filter(each =>
        caller.clusterOperations.every(
          operation => authorizer.decide({ ...each, ...cluster, operation }).isAllowed,
        ),
      )
  })
  if (candidates.length > 0 || caller.principal === null) return candidates
  // A caller with more permissions than its ACLs grant is a super user, if its name is certain.
  if (mayBeSuperUser(caller) && caller.isPrincipalStated !== true) return []
  // The broker must know the caller by another name.
  return findCandidates({ ...caller, principal: null }, acls, known)
}

function neededPermissions(
  caller: Caller,
  candidate: Candidate,
  topics: readonly string[],
): Permission[] {
  // With ALTER on the cluster, the caller can regain access to a topic. A mere guess about its
  // identity or the hidden settings therefore does not reject a plan for the sake of a topic.
  const isGuess =
    candidate.principal !== caller.principal ||
    (candidate.allowsIfNoAclFound && mayBeSuperUser(caller))
  return [
    ...[alter, describe, alterConfigs, describeConfigs].map(operation => ({
      ...cluster,
      operation,
    })),
    ...(isGuess ? [] : topics).flatMap(resourceName =>
      [describe, describeConfigs].map(operation => ({
        resourceType: resourceTypes.topic,
        resourceName,
        operation,
      })),
    ),
  ]
}

function describeLoss(caller: Caller, { principal, host }: Candidate, lost: Permission): string {
  const guess = principal === '' ? 'The caller' : `The caller may be ${principal}, which`
  const who = principal === caller.principal ? principal : guess
  const resource =
    lost.resourceType === resourceTypes.cluster ? 'the cluster' : `topic ${lost.resourceName}`
  const from = host === '' ? '' : ` when it connects from ${host}`
  const unless = mayBeSuperUser(caller)
    ? ', unless it is a super user, which this cluster does not reveal'
    : ''
  return `${who} would lose the permission ${formatOperation(lost.operation)} on ${resource}${from}${unless}.`
}

function findLostPermission(
  caller: Caller,
  acls: readonly Acl[],
  changes: readonly AccessChange[],
  topics: readonly string[],
): string | null {
  const states = statesDuring(acls, changes)
  const candidates = findCandidates(caller, acls, states[0] ?? [])
  for (const [allowsIfNoAclFound, group] of Map.groupBy(
    candidates,
    each => each.allowsIfNoAclFound,
  )) {
    const settings = { ...caller, allowsIfNoAclFound }
    const before = new Authorizer(acls, settings)
    const later = states.map(state => new Authorizer(state, settings))
    for (const candidate of group) {
      const lost = neededPermissions(caller, candidate, topics).find(permission => {
        const allows = (each: Authorizer): boolean =>
          each.decide({ ...candidate, ...permission }).isAllowed
        return allows(before) && !later.every(allows)
      })
      if (lost !== undefined) return describeLoss(caller, candidate, lost)
    }
  }
  return null
}

/**
 * Returns a sentence that says how the changes would lock the caller out, or null. `acls` are all
 * ACLs of the cluster, and `topics` are those that the caller must still be able to describe.
 */
export function findLockout(
  caller: Caller,
  acls: readonly Acl[],
  changes: readonly AccessChange[],
  topics: readonly string[] = [],
): string | null {
  const { login } = caller
  const own = changes.find(
    change =>
      (change.kind === 'removeCredential' || change.kind === 'resetCredential') &&
      change.user === login?.user &&
      change.mechanism === login.mechanism,
  )
  if (own !== undefined)
    return printable(`${caller.principal} would lose the password with which it is connected.`)
  if (!changes.some(change => 'acl' in change)) return null
  const lost = findLostPermission(caller, acls, changes, topics)
  return lost === null ? null : printable(lost)
}
