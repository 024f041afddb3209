import { isDeepStrictEqual } from 'node:util'
import {
  type Acl,
  type ClientQuota,
  type CallOutcome,
  quotaComponentsOf,
  quotaEntityKey,
  type ScramCredential,
} from '@trimaran/metadata'
import type { Image } from '@trimaran/metadata'
import { type ScramMechanism, scramMechanisms } from '@trimaran/protocol'
import { type Admin, mustSucceed } from './admin.ts'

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
export class Access {
  readonly #admin: Admin
  #atStart: Grants = { acls: [], credentials: [], quotas: [] }

  constructor(admin: Admin) {
    this.#admin = admin
  }

  /**
   * An on-disk cluster may have grants from previous runs. Grants for users not listed in `users`
   * are kept.
   */
  async begin(users: readonly string[], own: Grants = this.#atStart): Promise<void> {
    const { acls, credentials, quotas } = grantsOf(this.#admin.members.image)
    const isOther = (user: unknown): boolean => !users.includes(user as string)
    this.#atStart = {
      acls: [...acls.filter(each => isOther(each.principal.replace(/^User:/, ''))), ...own.acls],
      credentials: [...credentials.filter(({ name }) => isOther(name)), ...own.credentials],
      quotas: [...quotas.filter(({ entity }) => isOther(entity.user)), ...own.quotas],
    }
    await this.restore()
  }

  async restore(): Promise<void> {
    const admin = this.#admin
    const wanted = this.#atStart
    const changes = changesTo(wanted, admin.members.image)
    if (isNone(changes)) return
    const { creations, filters, upsertions, deletions, entries } = changes
    const check = (response: CallOutcome & { readonly results: readonly CallOutcome[] }): void => {
      for (const outcome of [response, ...response.results]) mustSucceed('security', outcome)
    }
    await Promise.all([
      filters.length > 0 && admin.request('deleteAcls', { filters }).then(check),
      creations.length > 0 && admin.request('createAcls', { acls: creations }).then(check),
      entries.length > 0 &&
        admin.request('alterClientQuotas', { validateOnly: false, entries }).then(check),
      // One request may name a user only once.
      ...Object.values(scramMechanisms).map(code => {
        const request = {
          upsertions: upsertions.filter(({ mechanism }) => mechanism === code),
          deletions: deletions.filter(({ mechanism }) => mechanism === code),
        }
        const isNeeded = request.upsertions.length + request.deletions.length > 0
        return isNeeded && admin.request('alterScramCredentials', request).then(check)
      }),
    ])
    await admin.propagated(
      image => isNone(changesTo(wanted, image)),
      'the users, ACLs and quotas did not propagate to all nodes',
    )
  }
}

const grantsOf = (image: Image | undefined): Grants => ({
  acls: [...(image?.acls.values() ?? [])],
  credentials: [...(image?.scramCredentials ?? [])].flatMap(([name, own]) =>
    [...own].map(([mechanism, credential]) => ({ name, mechanism, ...credential })),
  ),
  quotas: [...(image?.clientQuotas.values() ?? [])],
})

const isNone = (changes: ReturnType<typeof changesTo>): boolean =>
  Object.values(changes).every(list => list.length === 0)

function changesTo(wanted: Grants, image: Image | undefined) {
  const now = grantsOf(image)
  const withCode = (each: UserCredential) => ({
    ...each,
    mechanism: scramMechanisms[each.mechanism],
  })
  return {
    creations: missingFrom(wanted.acls, now.acls, aclKey),
    filters: missingFrom(now.acls, wanted.acls, aclKey).map(filterOf),
    upsertions: missingFrom(wanted.credentials, now.credentials, credentialKey).map(withCode),
    deletions: missingFrom(now.credentials, wanted.credentials, userKey).map(withCode),
    entries: quotaChanges(wanted.quotas, now.quotas),
  }
}

/** Returns the items that are not among the others. */
function missingFrom<T>(
  items: readonly T[],
  others: readonly T[],
  keyOf: (item: T) => string,
): T[] {
  const known = new Set(others.map(keyOf))
  return items.filter(item => !known.has(keyOf(item)))
}

const filterOf = (acl: Acl) => ({
  resourceTypeFilter: acl.resourceType,
  resourceNameFilter: acl.resourceName,
  patternTypeFilter: acl.patternType,
  principalFilter: acl.principal,
  hostFilter: acl.host,
  operation: acl.operation,
  permissionType: acl.permissionType,
})

const aclKey = (acl: Acl): string => JSON.stringify(filterOf(acl))
const userKey = ({ mechanism, name }: UserCredential): string => `${mechanism} ${name}`
const credentialKey = (each: UserCredential): string => `${each.storedKey.join()} ${userKey(each)}`

function quotaChanges(wanted: readonly ClientQuota[], now: readonly ClientQuota[]) {
  const byEntity = (quotas: readonly ClientQuota[]) =>
    new Map(quotas.map(quota => [quotaEntityKey(quota.entity), quota]))
  const [after, before] = [byEntity(wanted), byEntity(now)]
  return [...new Map([...before, ...after])].flatMap(([id, { entity }]) => {
    const [values, old] = [after.get(id)?.values, before.get(id)?.values]
    if (isDeepStrictEqual(values, old)) return []
    const keys = new Set([...(values?.keys() ?? []), ...(old?.keys() ?? [])])
    const changes = [...keys].map(key => ({ key, value: values?.get(key)?.toString() ?? null }))
    return [{ entity: quotaComponentsOf(entity), changes }]
  })
}
