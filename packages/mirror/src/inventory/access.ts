/** Compares the users, ACLs and quotas of both clusters, and can copy the ACLs and quotas. */
import {
  type Access,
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
import { accessScope, quotaName, withRestrictions } from './access-scope.ts'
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

export interface AccessSync {
  /** The copier must not lose its access to these. */
  readonly topics: readonly string[]
  /** Precedes any change, and returns why none may be made. */
  readonly findObstacle: () => Promise<string | null>
}

/** Returns why each change that was not applied has failed. */
async function applyChanges(
  { target, onEvent }: MirrorContext,
  caller: Caller,
  acls: readonly Acl[],
  changes: readonly AccessChange[],
  sync: AccessSync,
): Promise<Map<AccessChange, string>> {
  const obstacle = await sync.findObstacle()
  if (obstacle !== null) return new Map(changes.map(each => [each, obstacle]))
  const lockout = findLockout(caller, acls, changes, sync.topics)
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

/** The source's lists have the principals that the target uses. */
async function readLists(context: MirrorContext, selection: Selection) {
  const read = {
    acl: await readBoth(context, selection, 'acl', readAcls),
    quota: await readBoth(context, selection, 'quota', readQuotas),
    user: await readBoth(context, selection, 'user', readUsers),
  }
  const [acls, quotas, users] = [
    listsOf(read.acl),
    listsOf(read.quota),
    listsOf(read.user),
  ] as const
  const principals = new Map(Object.entries(selection.principalMap ?? {}))
  const source = {
    ...mapPrincipals({ acls: acls[0], quotas: quotas[0] }, principals),
    users: users[0].map(({ name, credentials }) => ({
      name: principals.get(userPrincipal(name))?.slice(userPrincipal('').length) ?? name,
      // A client works with any iteration count.
      credentials: credentials.map(({ mechanism }) => ({ mechanism })),
    })),
    hasAuthorizer: Array.isArray(read.acl?.[0]),
  }
  const hasAuthorizer = Array.isArray(read.acl?.[1])
  return {
    read,
    source,
    target: { acls: acls[1], quotas: quotas[1], users: users[1], hasAuthorizer },
  }
}

/** A mistyped exclusion protects nothing. */
function findUnmatched({ exclude }: Selection, clusters: readonly Required<Access>[]): string[] {
  const items = new Set(
    clusters.flatMap(({ acls, quotas, users }) => [
      ...acls.map(each => itemName('acl', each.principal)),
      ...quotas.map(each => itemName('quota', quotaName(each.entity))),
      ...users.map(each => itemName('user', each.name)),
    ]),
  )
  return exclude.filter(each => each.includes(':') && !each.endsWith('*') && !items.has(each))
}

/**
 * With `sync`, it first applies the ACLs and quotas. Passwords cannot be read, so users are only
 * compared. What the target's administrators have there is no difference.
 */
export async function compareAccess(
  context: MirrorContext,
  selection: Selection,
  sync?: AccessSync,
): Promise<{ checks: Checks; principal: string | undefined; unmatched: string[] }> {
  const { read, source, target } = await readLists(context, selection)
  const scope = accessScope(selection, { source: source.acls, target: target.acls })
  const desired = {
    acls: withRestrictions(source.acls, scope.acl),
    quotas: source.quotas.filter(each => scope.quota(each.entity)),
    users: source.users.filter(each => scope.user(each.name)),
  }
  const caller = await readCaller(context.target, target.acls)
  const own = new Set([caller.principal, selection.copierPrincipal, ...caller.superUsers])
  // A further mechanism of a user that both clusters have does no harm.
  const known = new Set(source.users.map(each => each.name))
  const changes = planAccess(
    { ...desired, acls: target.hasAuthorizer ? desired.acls : [] },
    target,
    {
      acl: acl => source.hasAuthorizer && scope.acl(acl) && !own.has(acl.principal),
      quota: scope.quota,
      // A source without SCRAM users has other ways to authenticate, which cannot be compared.
      user: name =>
        known.size > 0 && !known.has(name) && scope.user(name) && !own.has(userPrincipal(name)),
    },
  )
  const applicable = changes.filter(each => !('user' in each))
  const isApplied = applicable.length > 0 && sync !== undefined
  const failures = isApplied
    ? await applyChanges(context, caller, target.acls, applicable, sync)
    : new Map<AccessChange, string>()
  const remaining = changes.filter(each => !isApplied || 'user' in each || failures.has(each))
  const check = (kind: AccessKind, count: number): Check | null => {
    const lists = read[kind]
    if (typeof lists === 'string' || lists === null) return lists
    const isOpen = kind === 'acl' && count > 0 && !target.hasAuthorizer
    const differences = isOpen ? [withoutAuthorizer] : toDifferences(kind, remaining, failures)
    return { count, differences }
  }
  const checks = {
    user: check('user', desired.users.length),
    acl: check('acl', desired.acls.length),
    quota: check('quota', desired.quotas.length),
  }
  const unmatched = findUnmatched(selection, [source, target])
  return { checks, principal: caller.principal ?? undefined, unmatched }
}
