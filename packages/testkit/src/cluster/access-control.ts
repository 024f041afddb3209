import { isDeepStrictEqual } from 'node:util'
import {
  type Acl,
  type ClientQuota,
  type CallOutcome,
  toQuotaComponents,
  quotaEntityKey,
} from '@trimaran/metadata'
import type { Image } from '@trimaran/metadata'
import { type ScramMechanism, scramMechanisms, type ScramCredential } from '@trimaran/protocol'
import { type Admin, requireSuccess } from './admin.ts'

export interface UserCredential extends ScramCredential {
  readonly name: string
  readonly mechanism: ScramMechanism
}

/** The ACLs, SCRAM credentials and quotas of a cluster. */
export interface Grants {
  readonly acls: readonly Acl[]
  readonly credentials: readonly UserCredential[]
  readonly quotas: readonly ClientQuota[]
}

/** Creates a cluster's users, ACLs and quotas, and reverts changes that tests make to them. */
export class AccessControl {
  readonly #admin: Admin
  #initialGrants: Grants = { acls: [], credentials: [], quotas: [] }

  constructor(admin: Admin) {
    this.#admin = admin
  }

  /**
   * Creates the ACLs, credentials and quotas in `managed`, which belong to `users`, and saves the
   * result as the state that `restore` returns to. An on-disk cluster may have grants from previous
   * runs. Those of other users are kept.
   */
  async initialize(users: readonly string[], managed: Grants = this.#initialGrants): Promise<void> {
    const { acls, credentials, quotas } = collectGrants(this.#admin.nodes.image)
    const isUnmanaged = (user: unknown): boolean => !users.includes(user as string)
    this.#initialGrants = {
      acls: [
        ...acls.filter(each => isUnmanaged(each.principal.replace(/^User:/, ''))),
        ...managed.acls,
      ],
      credentials: [...credentials.filter(({ name }) => isUnmanaged(name)), ...managed.credentials],
      quotas: [...quotas.filter(({ entity }) => isUnmanaged(entity.user)), ...managed.quotas],
    }
    await this.restore()
  }

  async restore(): Promise<void> {
    const admin = this.#admin
    const desired = this.#initialGrants
    const changes = diffGrants(desired, admin.nodes.image)
    if (isEmpty(changes)) return
    const { creations, filters, upsertions, deletions, entries } = changes
    const check = (response: CallOutcome & { readonly results: readonly CallOutcome[] }): void => {
      for (const outcome of [response, ...response.results]) requireSuccess('security', outcome)
    }
    await Promise.all([
      filters.length > 0 && admin.request('deleteAcls', { filters }).then(check),
      creations.length > 0 && admin.request('createAcls', { acls: creations }).then(check),
      entries.length > 0 &&
        admin.request('alterClientQuotas', { validateOnly: false, entries }).then(check),
      // Send one request per mechanism, because a request may name a user only once.
      ...Object.values(scramMechanisms).map(code => {
        const request = {
          upsertions: upsertions.filter(({ mechanism }) => mechanism === code),
          deletions: deletions.filter(({ mechanism }) => mechanism === code),
        }
        const isNeeded = request.upsertions.length + request.deletions.length > 0
        return isNeeded && admin.request('alterScramCredentials', request).then(check)
      }),
    ])
    await admin.awaitPropagation(
      image => isEmpty(diffGrants(desired, image)),
      'the users, ACLs and quotas did not propagate to all nodes',
    )
  }
}

const collectGrants = (image: Image | undefined): Grants => ({
  acls: [...(image?.acls.values() ?? [])],
  credentials: [...(image?.scramCredentials ?? [])].flatMap(([name, byMechanism]) =>
    [...byMechanism].map(([mechanism, credential]) => ({ name, mechanism, ...credential })),
  ),
  quotas: [...(image?.clientQuotas.values() ?? [])],
})

const isEmpty = (changes: ReturnType<typeof diffGrants>): boolean =>
  Object.values(changes).every(list => list.length === 0)

function diffGrants(desired: Grants, image: Image | undefined) {
  const current = collectGrants(image)
  const withCode = (each: UserCredential) => ({
    ...each,
    mechanism: scramMechanisms[each.mechanism],
  })
  return {
    creations: missingFrom(desired.acls, current.acls, aclKey),
    filters: missingFrom(current.acls, desired.acls, aclKey).map(toAclFilter),
    upsertions: missingFrom(desired.credentials, current.credentials, credentialKey).map(withCode),
    deletions: missingFrom(current.credentials, desired.credentials, userKey).map(withCode),
    entries: quotaChanges(desired.quotas, current.quotas),
  }
}

/** Returns the items that are not among the others. */
function missingFrom<T>(
  items: readonly T[],
  others: readonly T[],
  keyOf: (item: T) => string,
): T[] {
  const otherKeys = new Set(others.map(keyOf))
  return items.filter(item => !otherKeys.has(keyOf(item)))
}

const toAclFilter = (acl: Acl) => ({
  resourceTypeFilter: acl.resourceType,
  resourceNameFilter: acl.resourceName,
  patternTypeFilter: acl.patternType,
  principalFilter: acl.principal,
  hostFilter: acl.host,
  operation: acl.operation,
  permissionType: acl.permissionType,
})

const aclKey = (acl: Acl): string => JSON.stringify(toAclFilter(acl))
const userKey = ({ mechanism, name }: UserCredential): string => `${mechanism} ${name}`
const credentialKey = (each: UserCredential): string => `${each.storedKey.join()} ${userKey(each)}`

function quotaChanges(desired: readonly ClientQuota[], current: readonly ClientQuota[]) {
  const byEntity = (quotas: readonly ClientQuota[]) =>
    new Map(quotas.map(quota => [quotaEntityKey(quota.entity), quota]))
  const [after, before] = [byEntity(desired), byEntity(current)]
  return [...new Map([...before, ...after])].flatMap(([id, { entity }]) => {
    const [values, old] = [after.get(id)?.values, before.get(id)?.values]
    if (isDeepStrictEqual(values, old)) return []
    const keys = new Set([...(values?.keys() ?? []), ...(old?.keys() ?? [])])
    const changes = [...keys].map(key => ({ key, value: values?.get(key)?.toString() ?? null }))
    return [{ entity: toQuotaComponents(entity), changes }]
  })
}
