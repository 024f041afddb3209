/**
 * Reads the ACLs, quotas and users of a cluster, and plans the changes that lead to a desired
 * state. `trimaran apply`, the Helm chart and the mirror all use this plan.
 */
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { type Acl, aclPermissions, errorCodes, resourceTypes } from '@trimaran/protocol'
import { ResponseError } from '../client.ts'
import { aclText } from '../security/acl-text.ts'
import { aclKey, describeAcls } from '../security/acls.ts'
import { describeQuotas, type QuotaEntity, type Quotas } from '../security/quotas.ts'
import { describeUsers, type ScramUser } from '../security/users.ts'

export interface UserCredentials {
  readonly name: string
  /** Iteration counts are compared only if both sides have one. */
  readonly credentials: readonly {
    readonly mechanism: string
    readonly iterations?: number | undefined
  }[]
  /**
   * Passwords cannot be read, so the caller says if the stored one must be replaced. That includes
   * the mechanisms that are stored but not listed. It has no effect if none is listed.
   */
  readonly resetsPassword?: boolean
}

/** An omitted list is empty. */
export interface Access {
  readonly acls?: readonly Acl[]
  readonly quotas?: readonly Quotas[]
  readonly users?: readonly UserCredentials[]
}

/** Selects the existing items that may be removed. Without a predicate, none of that kind may. */
export interface Removable {
  readonly acl?: (acl: Acl) => boolean
  readonly quota?: (entity: QuotaEntity, key: string) => boolean
  readonly user?: (name: string) => boolean
}

export type AclChange =
  | { readonly kind: 'addAcl'; readonly acl: Acl; readonly isFirstOnCluster?: true }
  | { readonly kind: 'removeAcl'; readonly acl: Acl }

export interface QuotaChange {
  readonly kind: 'setQuota' | 'removeQuota'
  readonly entity: QuotaEntity
  readonly key: string
  readonly value: number | null
  readonly previous: number | null
}

export interface CredentialChange {
  readonly kind: 'addCredential' | 'resetCredential' | 'removeCredential'
  readonly user: string
  readonly mechanism: string
  readonly iterations?: number | undefined
  /** Present if the change replaces the iteration count. */
  readonly previousIterations?: number
}

export type AccessChange = AclChange | QuotaChange | CredentialChange

/** Returns null if the cluster has no authorizer. Throws if the caller may not read the ACLs. */
export async function readAcls(client: ClusterClient): Promise<Acl[] | null> {
  try {
    return await describeAcls(client)
  } catch (error) {
    if (error instanceof ResponseError && error.status.errorCode === errorCodes.SECURITY_DISABLED)
      return null
    throw error
  }
}

/** Throws if the caller may not read the quotas. */
export const readQuotas = (client: ClusterClient): Promise<Quotas[]> =>
  describeQuotas(client, [], false)

/** Returns the users with SCRAM credentials. Throws if the caller may not read them. */
export const readUsers = (client: ClusterClient): Promise<ScramUser[]> => describeUsers(client)

export const isDeny = (acl: Acl): boolean => acl.permissionType === aclPermissions.deny
export const isOnCluster = (acl: Acl): boolean => acl.resourceType === resourceTypes.cluster

const sortedNames = (entity: QuotaEntity) =>
  Object.entries(entity).toSorted(([a], [b]) => (a < b ? 1 : -1))

/** Equal entities have equal keys. */
export const entityKey = (entity: QuotaEntity): string => JSON.stringify(sortedNames(entity))

export const entityText = (entity: QuotaEntity): string =>
  sortedNames(entity)
    .map(([type, name]) => (name === null ? `the default ${type}` : `${type} ${name}`))
    .join(' with ')

function planAcls(desired: readonly Acl[], actual: readonly Acl[], mayRemove: Removable['acl']) {
  const missing = new Map(desired.map(acl => [aclKey(acl), acl]))
  const extra = actual.filter(acl => !missing.delete(aclKey(acl)) && mayRemove?.(acl) === true)
  const isClusterWithoutAcls = !actual.some(isOnCluster)
  // The cluster's rules are adjacent, so that the first ones can share a request.
  const rank = (acl: Acl): number => (isDeny(acl) ? -1 : 1) * (isOnCluster(acl) ? 1 : 2)
  return {
    added: [...missing.values()]
      .toSorted((a, b) => rank(a) - rank(b))
      .map((acl): AclChange => ({
        kind: 'addAcl',
        acl,
        ...(isClusterWithoutAcls && isOnCluster(acl) && { isFirstOnCluster: true }),
      })),
    removed: extra
      .toSorted((a, b) => Number(isDeny(a)) - Number(isDeny(b)))
      .map((acl): AclChange => ({ kind: 'removeAcl', acl })),
  }
}

function planQuotas(
  desired: readonly Quotas[],
  actual: readonly Quotas[],
  mayRemove: Removable['quota'],
) {
  const index = (all: readonly Quotas[]) =>
    new Map(
      all.flatMap(({ entity, values }) =>
        Object.entries(values).map(([key, value]) => [
          entityKey(entity) + key,
          { entity, key, value },
        ]),
      ),
    )
  const [wanted, found] = [index(desired), index(actual)]
  return {
    added: [...wanted].flatMap(([id, quota]): QuotaChange[] => {
      const previous = found.get(id)?.value ?? null
      return previous === quota.value ? [] : [{ kind: 'setQuota', ...quota, previous }]
    }),
    removed: [...found].flatMap(([id, { entity, key, value }]): QuotaChange[] =>
      wanted.has(id) || mayRemove?.(entity, key) !== true
        ? []
        : [{ kind: 'removeQuota', entity, key, value: null, previous: value }],
    ),
  }
}

function planUsers(
  desired: readonly UserCredentials[],
  actual: readonly UserCredentials[],
  mayRemove: Removable['user'],
) {
  const index = (all: readonly UserCredentials[]) => {
    const byName = new Map(all.map(user => [user.name, user.credentials]))
    return (name: string) => byName.get(name) ?? []
  }
  const [wantedOf, storedOf] = [index(desired), index(actual)]
  const unlistedOf = (user: string) =>
    storedOf(user).filter(
      stored => !wantedOf(user).some(each => each.mechanism === stored.mechanism),
    )
  return {
    added: desired.flatMap(({ name: user, credentials, resetsPassword = false }) => {
      // These come first, because a caller that resets itself is connected with a listed one.
      const unlisted = resetsPassword && credentials.length > 0 ? unlistedOf(user) : []
      return [...unlisted, ...credentials].flatMap(
        ({ mechanism, iterations }): CredentialChange[] => {
          const stored = storedOf(user).find(each => each.mechanism === mechanism)
          if (stored === undefined) return [{ kind: 'addCredential', user, mechanism, iterations }]
          const count = iterations ?? stored.iterations
          const reset = { kind: 'resetCredential', user, mechanism, iterations: count } as const
          if (stored.iterations !== undefined && stored.iterations !== count)
            return [{ ...reset, previousIterations: stored.iterations }]
          return resetsPassword ? [reset] : []
        },
      )
    }),
    removed: actual.flatMap(({ name: user }) =>
      unlistedOf(user)
        .filter(() => mayRemove?.(user) === true)
        .map(({ mechanism }): CredentialChange => ({ kind: 'removeCredential', user, mechanism })),
    ),
  }
}

/**
 * Returns the changes in the order in which they must be applied. DENY rules are added first and
 * removed last, so that no ALLOW rule is in effect without the DENY rules that limit it. Removing a
 * resource's last ACL can still widen access, which `describeOpenResources` detects.
 */
export function planAccess(
  desired: Access,
  actual: Access,
  removable: Removable = {},
): AccessChange[] {
  const acls = planAcls(desired.acls ?? [], actual.acls ?? [], removable.acl)
  const quotas = planQuotas(desired.quotas ?? [], actual.quotas ?? [], removable.quota)
  const users = planUsers(desired.users ?? [], actual.users ?? [], removable.user)
  return [acls.added, quotas.added, users.added, users.removed, quotas.removed, acls.removed].flat()
}

function changeText(change: AccessChange): string {
  if ('acl' in change)
    return `${change.kind === 'addAcl' ? 'add' : 'delete'} ACL: ${aclText(change.acl)}`
  if ('entity' in change) {
    const { entity, key, value, previous } = change
    const quota = `quota ${key} of ${entityText(entity)}`
    if (value === null) return `delete ${quota} (was ${previous})`
    return `set ${quota} to ${value}${previous === null ? '' : ` (was ${previous})`}`
  }
  const verb = { addCredential: 'add', resetCredential: 'replace', removeCredential: 'delete' }
  const { kind, mechanism, user, iterations, previousIterations } = change
  const count = iterations === undefined ? '' : `, with ${iterations} iterations`
  const was = previousIterations === undefined ? '' : ` (was ${previousIterations})`
  return `${verb[kind]} the ${mechanism} password of user ${user}${count}${was}`
}

/** Returns one printable line, such as `add ACL: allow User:alice read on topic orders`. */
export const describeAccessChange = (change: AccessChange): string => printable(changeText(change))
