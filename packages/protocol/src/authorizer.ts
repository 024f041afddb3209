/**
 * Evaluates ACLs like Kafka's StandardAuthorizer (KIP-801). Brokers enforce its decisions, and
 * tools explain them.
 */
import { distinctInSteps, groupInSteps, runToCompletion, type Steps } from '@trimaran/common'
import { aclOperations, aclPermissions, hasSubnet, patternTypes, type Acl } from './acls.ts'
import { ShardedMap } from './sharded-map.ts'
import { isInSubnet, parseAddress, parseSubnet, type Subnet } from './subnets.ts'

/** Each node reads these from its own configuration. */
export interface AuthorizerSettings {
  /** The principals of `super.users`. */
  readonly superUsers: ReadonlySet<string>
  /** The value of `allow.everyone.if.no.acl.found`. */
  readonly allowsIfNoAclFound: boolean
}

/**
 * An authorization request: a principal, its host, an operation and a resource. The numbers are
 * codes from `acls.ts`.
 */
export interface AccessRequest {
  readonly principal: string
  /** The client's IP address. An IPv4-mapped IPv6 address is treated as IPv4. */
  readonly host: string
  readonly operation: number
  readonly resourceType: number
  readonly resourceName: string
}

export type AccessDecision =
  | { readonly isAllowed: true; readonly rule: 'superUser' }
  /** `acl` is a DENY that matches, or else an ALLOW that matches. */
  | { readonly isAllowed: boolean; readonly rule: 'acl'; readonly acl: Acl }
  /** The resource has no ACL at all, so `allow.everyone.if.no.acl.found` decides. */
  | { readonly isAllowed: boolean; readonly rule: 'noAclFound' }
  /** The resource has ACLs, but none for this principal, host and operation. */
  | { readonly isAllowed: false; readonly rule: 'noAclMatches' }

const wildcard = '*'
const wildcardPrincipal = 'User:*'

const { all, read, write, alter, describe, describeConfigs, alterConfigs } = aclOperations
/**
 * Allowing any of the listed operations implicitly allows the operation in the key. DENY rules have
 * no such implications.
 */
const impliedBy: ReadonlyMap<number, readonly number[]> = new Map([
  [describe, [read, write, aclOperations.delete, alter]],
  [describeConfigs, [alterConfigs]],
])

/** The ACLs of one resource type, by the name of their pattern. */
interface Patterns {
  readonly literals: ShardedMap<readonly Acl[]>
  readonly prefixes: ShardedMap<readonly Acl[]>
  /** The number of prefixes of each length. It has no zeros. */
  readonly prefixLengths: Map<number, number>
  /** The same ACLs, by principal. */
  readonly byPrincipal: ShardedMap<readonly Acl[]>
}

const copyPatterns = (base: Patterns | undefined): Patterns => ({
  literals: new ShardedMap(base?.literals),
  prefixes: new ShardedMap(base?.prefixes),
  prefixLengths: new Map(base?.prefixLengths),
  byPrincipal: new ShardedMap(base?.byPrincipal),
})

/** Applies the added and the removed ACLs of one key. Returns the change in the number of keys. */
function updateEntry(
  index: ShardedMap<readonly Acl[]>,
  key: string,
  changed: readonly Acl[],
  removed: ReadonlySet<Acl>,
): number {
  const before = index.get(key)
  const all = before?.concat(changed) ?? changed
  const after = removed.size === 0 ? all : all.filter(acl => !removed.has(acl))
  if (after.length > 0) index.set(key, after)
  else index.delete(key)
  return Number(after.length > 0) - Number(before !== undefined)
}

/** `changed` has the added and the removed ACLs of one resource type and pattern type. */
function* updatePatterns(
  { literals, prefixes, prefixLengths }: Patterns,
  changed: readonly Acl[],
  removed: ReadonlySet<Acl>,
): Steps {
  for (const [name, acls] of yield* groupInSteps(changed, acl => acl.resourceName)) {
    yield
    const isPrefix = acls.some(isPrefixed)
    const difference = updateEntry(isPrefix ? prefixes : literals, name, acls, removed)
    if (!isPrefix) continue
    const count = (prefixLengths.get(name.length) ?? 0) + difference
    if (count > 0) prefixLengths.set(name.length, count)
    else prefixLengths.delete(name.length)
  }
}

/**
 * Authorizes requests against a list of ACLs. A resource name is looked up once per distinct prefix
 * length, because a walk through sorted names that stops early misses prefixes (KAFKA-14265).
 */
export class Authorizer {
  readonly #settings: AuthorizerSettings
  readonly #enforcesSubnets: boolean
  readonly #byType = new Map<number, Patterns>()

  /** Unless `enforcesSubnets` is set, an ACL with a subnet matches no client. */
  constructor(acls: Iterable<Acl>, settings: AuthorizerSettings & { enforcesSubnets?: boolean }) {
    this.#settings = settings
    this.#enforcesSubnets = settings.enforcesSubnets ?? false
    runToCompletion(this.#update([...acls], []))
  }

  /**
   * Returns a new authorizer, which shares the unchanged part of the index. This one stays as it
   * is, for requests in progress. ACLs are removed by object identity.
   */
  *withChanges(
    added: readonly Acl[],
    removed: readonly Acl[],
    enforcesSubnets = this.#enforcesSubnets,
  ): Steps<Authorizer> {
    const next = new Authorizer([], { ...this.#settings, enforcesSubnets })
    for (const [type, patterns] of this.#byType) next.#byType.set(type, patterns)
    yield* next.#update(added, removed)
    return next
  }

  decide(request: AccessRequest): AccessDecision {
    const { superUsers, allowsIfNoAclFound } = this.#settings
    if (superUsers.has(request.principal)) return { isAllowed: true, rule: 'superUser' }
    const patterns = this.#aclsOn(request.resourceType, request.resourceName)
    if (patterns.length === 0) return { isAllowed: allowsIfNoAclFound, rule: 'noAclFound' }
    const host = canonicalHost(request.host)
    let allowing: Acl | undefined
    for (const acls of patterns) {
      for (const acl of acls) {
        if (
          !this.#matchesPrincipalAndHost(acl, request.principal, host) ||
          !matchesOperation(acl, request.operation)
        )
          continue
        if (isDeny(acl)) return { isAllowed: false, rule: 'acl', acl }
        allowing ??= acl
      }
    }
    return allowing === undefined
      ? { isAllowed: false, rule: 'noAclMatches' }
      : { isAllowed: true, rule: 'acl', acl: allowing }
  }

  /**
   * True if the operation is allowed on at least one resource of the type, whether that exists or
   * not.
   */
  allowsOnAny(request: Omit<AccessRequest, 'resourceName'>): boolean {
    const { principal, operation, resourceType } = request
    // Only wildcard ACLs match the empty name, so it represents all names without a specific ACL.
    if (this.decide({ ...request, resourceName: '' }).isAllowed) return true
    const patterns = this.#byType.get(resourceType)
    if (patterns === undefined) return false
    const host = canonicalHost(request.host)
    const applies = (acl: Acl): boolean =>
      this.#matchesPrincipalAndHost(acl, principal, host) && matchesOperation(acl, operation)
    const isOverriddenByDeny = (allow: Acl): boolean =>
      this.#aclsOn(resourceType, allow.resourceName).some(acls =>
        acls.some(acl => isDeny(acl) && applies(acl) && !isNarrower(acl, allow)),
      )
    return [principal, wildcardPrincipal].some(each =>
      patterns.byPrincipal.get(each)?.some(acl => applies(acl) && !isOverriddenByDeny(acl)),
    )
  }

  #matchesPrincipalAndHost(acl: Acl, principal: string, host: string): boolean {
    if (acl.principal !== principal && acl.principal !== wildcardPrincipal) return false
    if (acl.host === wildcard) return true
    return this.#enforcesSubnets && hasSubnet(acl)
      ? matchesSubnet(acl, host)
      : canonicalHost(acl.host) === host
  }

  *#update(added: readonly Acl[], removed: readonly Acl[]): Steps {
    const removedSet = yield* distinctInSteps(removed)
    const byType = yield* groupInSteps(added.concat(removed), acl => acl.resourceType)
    for (const [type, changed] of byType) {
      const patterns = copyPatterns(this.#byType.get(type))
      for (const acls of (yield* groupInSteps(changed, isPrefixed)).values())
        yield* updatePatterns(patterns, acls, removedSet)
      for (const [principal, acls] of yield* groupInSteps(changed, acl => acl.principal))
        yield void updateEntry(patterns.byPrincipal, principal, acls, removedSet)
      this.#byType.set(type, patterns)
    }
  }

  /** Returns the ACLs of each pattern that matches the resource, whichever principals they name. */
  #aclsOn(resourceType: number, name: string): (readonly Acl[])[] {
    const patterns = this.#byType.get(resourceType)
    if (patterns === undefined) return []
    const found = [patterns.literals.get(name)]
    for (const length of patterns.prefixLengths.keys()) {
      if (length <= name.length) found.push(patterns.prefixes.get(name.slice(0, length)))
    }
    found.push(patterns.literals.get(wildcard))
    return found.filter(acls => acls !== undefined)
  }
}

const isDeny = (acl: Acl): boolean => acl.permissionType === aclPermissions.deny
const isPrefixed = (acl: Acl): boolean => acl.patternType === patternTypes.prefixed

/** A DENY on one name leaves the other names of a prefix allowed. */
const isNarrower = (deny: Acl, allow: Acl): boolean =>
  isPrefixed(allow) && !isPrefixed(deny) && deny.resourceName !== wildcard

const subnets = new WeakMap<Acl, Subnet | null>()
/** A request compares one address with many subnets. */
let lastClient: { host: string; address: ReturnType<typeof parseAddress> } | undefined

function matchesSubnet(acl: Acl, host: string): boolean {
  let subnet = subnets.get(acl)
  if (subnet === undefined) subnets.set(acl, (subnet = parseSubnet(acl.host)))
  if (lastClient?.host !== host) lastClient = { host, address: parseAddress(host) }
  return subnet !== null && lastClient.address !== null && isInSubnet(lastClient.address, subnet)
}

const matchesOperation = (acl: Acl, operation: number): boolean =>
  acl.operation === operation ||
  acl.operation === all ||
  (!isDeny(acl) && (impliedBy.get(operation)?.includes(acl.operation) ?? false))

/**
 * Formats an address as Java does, which is the form used in Kafka's ACLs: IPv4-mapped addresses as
 * IPv4, and IPv6 with all eight groups. Node formats `0:0:0:0:0:0:0:1` as `::1`, and a DENY must
 * match either form.
 */
function canonicalHost(host: string): string {
  if (!host.includes(':')) return host
  if (host.includes('.')) return host.replace(/^::ffff:/i, '')
  const [head = [], tail = []] = host
    .replace(/%.*/, '')
    .split('::')
    .map(part => (part === '' ? [] : part.split(':')))
  const zeros = Array.from({ length: Math.max(0, 8 - head.length - tail.length) }, () => '0')
  return [...head, ...zeros, ...tail]
    .map(group => group.replace(/^0+(?=.)/, '').toLowerCase())
    .join(':')
}
