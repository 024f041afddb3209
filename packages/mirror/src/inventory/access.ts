/** Compares the users, ACLs and quotas of both clusters, and can copy the ACLs and quotas. */
import {
  type AccessChange,
  describeAccessChange,
  planAccess,
  readAcls,
  readQuotas,
  readUsers,
} from '@trimaran/admin/declarative/access'
import { applyAccess } from '@trimaran/admin/declarative/apply-access'
import { type Caller, findLockout, readCaller } from '@trimaran/admin/declarative/lockout'
import { userPrincipal } from '@trimaran/common'
import type { Difference, ItemKind, Selection } from '@trimaran/metadata/mirror-inventory'
import type { Acl } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { mapPrincipals } from '../plan/access-script.ts'
import { failureMessage } from '../requests.ts'
import { accessScope, quotaName } from './access-scope.ts'
import { type Check, type Checks, isListed, itemName } from './items.ts'

type AccessKind = Extract<ItemKind, 'user' | 'acl' | 'quota'>

const permissions = { user: 'DESCRIBE', acl: 'DESCRIBE', quota: 'DESCRIBE_CONFIGS' }

/** Returns the lists of the source and the target, a problem, or null if the kind is excluded. */
async function readBoth<T>(
  context: MirrorContext,
  { exclude }: Selection,
  kind: AccessKind,
  read: (client: MirrorContext['source']) => Promise<T>,
): Promise<readonly [T, T] | string | null> {
  if (isListed(exclude, kind, '*')) return null
  const lists: T[] = []
  for (const side of ['source', 'target'] as const)
    try {
      lists.push(await read(context[side]))
    } catch (error) {
      return `The ${side} does not list them: ${failureMessage(error).replace(/\.?$/, '.')} Its user needs ${permissions[kind]} on the cluster. To leave them out, pass --exclude '${kind}:*' to trimaran mirror run.`
    }
  return lists as [T, T]
}

function itemOf(change: AccessChange): readonly [kind: AccessKind, name: string] {
  if ('acl' in change) return ['acl', change.acl.principal]
  return 'entity' in change ? ['quota', quotaName(change.entity)] : ['user', change.user]
}

/** Enough to recognize the cause, and short enough for many items to fit into the inventory. */
const describedChangesMax = 3

function toDifferences(
  kind: AccessKind,
  changes: readonly AccessChange[],
  failures: ReadonlyMap<AccessChange, string>,
): Difference[] {
  const own = changes.filter(each => itemOf(each)[0] === kind)
  return Array.from(
    Map.groupBy(own, each => itemOf(each)[1]),
    ([name, all]) => {
      const steps = all.slice(0, describedChangesMax).map(describeAccessChange)
      if (all.length > steps.length) steps.push(`${all.length - steps.length} more`)
      const failure = all.map(each => failures.get(each)).find(Boolean)
      const fix = kind === 'user' ? 'Use trimaran users' : 'Use mirror run --sync-access'
      const advice = failure ?? `${fix}, or mirror run --exclude '${itemName(kind, name)}'.`
      return { name, reason: `To match the source, ${steps.join('; ')}. ${advice}` }
    },
  )
}

/** Returns why each change that was not applied has failed. */
async function applyChanges(
  { target, onEvent }: MirrorContext,
  caller: Caller,
  acls: readonly Acl[],
  changes: readonly AccessChange[],
): Promise<Map<AccessChange, string>> {
  const lockout = findLockout(caller, acls, changes)
  const blocked = lockout === null ? [] : changes.filter(each => 'acl' in each)
  const allowed = lockout === null ? changes : changes.filter(each => !('acl' in each))
  const failures = await applyAccess(target, allowed, {
    // The log is the only record of a rule that was deleted.
    onApplied: change =>
      onEvent({ kind: 'info', message: `On the target: ${describeAccessChange(change)}.` }),
  })
  const cause = `No ACL is changed, because ${lockout} Make the copier a super user of the target, or exclude the principal that causes this.`
  return new Map([
    ...blocked.map(change => [change, cause] as const),
    ...failures.map(({ change, message }) => [change, `That has failed: ${message}`] as const),
  ])
}

const withoutAuthorizer = {
  name: '*',
  reason:
    "The source has ACLs, but the target has no authorizer, so it allows everything. Set authorizer.class.name there, or pass --exclude 'acl:*' to trimaran mirror run.",
}

const listsOf = <T>(read: readonly [T[] | null, T[] | null] | string | null): [T[], T[]] =>
  typeof read === 'string' || read === null ? [[], []] : [read[0] ?? [], read[1] ?? []]

/**
 * With `syncs`, it first applies the ACLs and quotas. Passwords cannot be read, so users are only
 * compared. What the target's administrators have there is no difference.
 */
export async function compareAccess(
  context: MirrorContext,
  selection: Selection,
  syncs: () => Promise<boolean> = () => Promise.resolve(false),
): Promise<{ checks: Checks; principal: string | undefined }> {
  const acls = await readBoth(context, selection, 'acl', readAcls)
  const quotas = await readBoth(context, selection, 'quota', readQuotas)
  const users = await readBoth(context, selection, 'user', readUsers)
  const [[sourceAcls, targetAcls], [sourceQuotas, targetQuotas], [sourceUsers, targetUsers]] = [
    listsOf(acls),
    listsOf(quotas),
    listsOf(users),
  ] as const
  const principals = new Map(Object.entries(selection.principalMap ?? {}))
  const mapped = mapPrincipals({ acls: sourceAcls, quotas: sourceQuotas }, principals)
  const scope = accessScope(selection, [...mapped.acls, ...targetAcls])
  const [sourceEnforces, targetEnforces] = [0, 1].map(at => Array.isArray(acls?.[at]))
  const desired = {
    acls: mapped.acls.filter(scope.acl),
    quotas: mapped.quotas.filter(each => scope.quota(each.entity)),
    users: sourceUsers
      .map(({ name, credentials }) => ({
        name: principals.get(userPrincipal(name))?.slice(userPrincipal('').length) ?? name,
        // A client works with any iteration count.
        credentials: credentials.map(({ mechanism }) => ({ mechanism })),
      }))
      .filter(each => scope.user(each.name)),
  }
  const caller = await readCaller(context.target, targetAcls)
  const own = new Set([caller.principal, selection.copierPrincipal, ...caller.superUsers])
  // A further mechanism of a user that both clusters have does no harm.
  const wantedUsers = new Set(desired.users.map(each => each.name))
  const changes = planAccess(
    { ...desired, acls: targetEnforces ? desired.acls : [] },
    { acls: targetAcls, quotas: targetQuotas, users: targetUsers },
    {
      acl: acl => sourceEnforces === true && scope.acl(acl) && !own.has(acl.principal),
      quota: scope.quota,
      // A source without SCRAM users has other ways to authenticate, which cannot be compared.
      user: name =>
        sourceUsers.length > 0 &&
        !wantedUsers.has(name) &&
        scope.user(name) &&
        !own.has(userPrincipal(name)),
    },
  )
  const applicable = changes.filter(each => !('user' in each))
  const isApplied = applicable.length > 0 && (await syncs())
  const failures = isApplied
    ? await applyChanges(context, caller, targetAcls, applicable)
    : new Map<AccessChange, string>()
  const remaining = changes.filter(each => !isApplied || 'user' in each || failures.has(each))
  const check = (kind: AccessKind, read: unknown, count: number): Check | null => {
    if (typeof read === 'string' || read === null) return read
    // Without the ACLs, it is unknown who uses the selected topics.
    if (typeof acls === 'string' && !selection.topics.includes('*')) return acls
    const isOpen = kind === 'acl' && count > 0 && !targetEnforces
    const differences = isOpen ? [withoutAuthorizer] : toDifferences(kind, remaining, failures)
    return { count, differences }
  }
  const checks = {
    user: check('user', users, desired.users.length),
    acl: check('acl', acls, desired.acls.length),
    quota: check('quota', quotas, desired.quotas.length),
  }
  return { checks, principal: caller.principal ?? undefined }
}
