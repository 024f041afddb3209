import { namedLogger, type Principal, runToCompletion, type Steps } from '@trimaran/common'
import {
  type AclIndex,
  type AclIndexer,
  createAclIndexer,
  type Image,
  mirrorGroupId,
} from '@trimaran/metadata'
import {
  aclOperations,
  clusterResourceName,
  errorCodes,
  resourceTypes,
  type AccessRequest,
  type Authorizer,
  type RequestHeader,
} from '@trimaran/protocol'
import {
  CloseConnection,
  type ConnectionContext,
  type Operation,
  type ResourceType,
} from '@trimaran/protocol/connection'
import { aclText } from '../admin/acl-requests.ts'
import type { AdminContext, AdminServices } from '../dispatch/context.ts'
import type { Handler } from '../dispatch/handler.ts'
import { Audit, type AuditedRequest, type Decision } from './audit.ts'
import { denialCodes, unrestricted } from './caller.ts'
import type { Caller } from './caller.ts'
import { type Restricted, resultOf } from './rules.ts'

/**
 * Allowed topics cached per connection, for each of READ and WRITE. The strings are shared with the
 * metadata image, so this costs 2 × 20 kB.
 */
const cachedTopicsMax = 512

/** A connection's cached permissions, valid until the ACLs or the log levels change. */
interface PermissionCache {
  readonly connection: ConnectionContext
  /**
   * Null if no ACLs apply. The connection is then restricted only by its permission limit: a fixed
   * set of the operations that it may perform at most, as for a guest of the web console.
   */
  readonly authorizer: Authorizer | null
  /** A cached permission is not logged, so it would be missing after DEBUG is enabled. */
  readonly levelChangeCount: number | undefined
  /** Topics already authorized, so that Produce and Fetch need only one lookup per topic. */
  readonly topics: { readonly [operation in Operation]?: Set<string> }
}

/**
 * Enforces each handler's access rule before dispatch, using the ACLs in the node's metadata image.
 */
export class AccessControl {
  readonly audit: Audit
  readonly services: AdminServices
  readonly #indexer: AclIndexer | null
  readonly #hasLoadedAcls: () => boolean
  readonly #permissions = new WeakMap<ConnectionContext, PermissionCache>()
  #current: AclIndex | null = null
  /** Those of the image for which `#current` was chosen. They say whether subnets are enforced. */
  #featureLevels: Image['featureLevels'] | null = null

  /** `hasLoadedAcls` returns false during startup, while the metadata image may still be stale. */
  constructor(services: AdminServices, hasLoadedAcls: () => boolean) {
    this.services = services
    this.audit = new Audit(services.clock, namedLogger(services.logEvent, 'authorizer'))
    this.#indexer = services.aclIndexer ?? createAclIndexer(services.config.properties)
    this.#hasLoadedAcls = hasLoadedAcls
  }

  callerOf(connection: ConnectionContext, api: string, { clientId }: RequestHeader): Caller {
    if (this.#indexer === null && connection.ceiling === undefined) return unrestricted
    // Internal clients that act for no user, such as the schema registry, bypass the ACLs. Only
    // their permission limit applies.
    const isObserver = connection.isObserver === true && connection.ceiling !== undefined
    const authorizer = isObserver ? null : this.#authorizer()
    let permissions = this.#permissions.get(connection)
    const levelChangeCount = this.services.logLevels?.changeCount
    if (
      permissions?.authorizer !== authorizer ||
      permissions.levelChangeCount !== levelChangeCount
    ) {
      const topics = { read: new Set<string>(), write: new Set<string>() }
      permissions = { connection, authorizer, levelChangeCount, topics }
      this.#permissions.set(connection, permissions)
    }
    return new RestrictedCaller(this, permissions, { api, clientId })
  }

  /**
   * Returns the connection's principal. If it cannot be authorized yet, this closes the connection
   * instead of denying the request, because clients do not retry an authorization error.
   */
  requirePrincipal({ principal }: ConnectionContext): Principal {
    if (principal === null) throw new CloseConnection('the client has not authenticated')
    if (this.#indexer === null || this.#indexer.settings.superUsers.has(principal)) return principal
    if (!this.#hasLoadedAcls()) throw new CloseConnection('the node has not loaded the ACLs yet')
    return principal
  }

  #authorizer(): Authorizer | null {
    if (this.#indexer === null) return null
    const image = this.services.image()
    if (this.#current?.acls !== image.acls || this.#featureLevels !== image.featureLevels) {
      const index = this.#indexer.indexOf(image)
      this.#warnAboutUnenforcedAcls(index)
      this.#reportInactiveSubnets(index)
      this.#current = index
      this.#featureLevels = image.featureLevels
    }
    return this.#current.authorizer
  }

  #reportInactiveSubnets(index: AclIndex): void {
    const [before, count] = [inactiveSubnetCount(this.#current), inactiveSubnetCount(index)]
    const { logEvent } = this.services
    if (count > before) {
      const hint = 'review them with: trimaran acls enforce-subnets'
      logEvent('warn', 'stored ACLs with subnets are not enforced', { count, hint })
    } else if (before > 0 && index.enforcesSubnets)
      logEvent('warn', 'stored ACLs with subnets are now enforced', { count: index.subnetCount })
  }

  #warnAboutUnenforcedAcls({ unenforced }: AclIndex): void {
    const added = [...unenforced].filter(acl => this.#current?.unenforced.has(acl) !== true)
    if (added[0] === undefined) return
    this.services.logEvent('warn', 'DENY ACLs are not enforced: their hosts are not IP addresses', {
      count: added.length,
      acl: aclText(added[0]),
    })
  }
}

const inactiveSubnetCount = (index: AclIndex | null): number =>
  index === null || index.enforcesSubnets ? 0 : index.subnetCount

type Rules = Pick<Handler, 'access' | 'errorResponse' | 'authorizesByImage'>

/** Returns null if the whole request is allowed. Call the handler without yielding again. */
export function* authorize(
  handler: Rules,
  request: unknown,
  context: AdminContext,
): Steps<Restricted<unknown, unknown> | null> {
  const { topicsById } = context.image()
  const restricted = yield* applyRule(handler, request, context)
  const isOutdated = handler.authorizesByImage && context.image().topicsById !== topicsById
  // Another attempt in slices could be outdated too.
  return isOutdated ? runToCompletion(applyRule(handler, request, context)) : restricted
}

function* applyRule(
  handler: Rules,
  request: unknown,
  context: AdminContext,
): Steps<Restricted<unknown, unknown> | null> {
  const verdict = yield* resultOf(handler.access(request as never, context))
  if (verdict === errorCodes.NONE) return null
  const fail = errorResponder(handler, context.image())
  if (typeof verdict === 'number') return { response: fail(request, verdict) }
  return yield* resultOf(verdict(fail))
}

const errorResponder =
  ({ errorResponse }: Pick<Handler, 'errorResponse'>, image: Image) =>
  (request: unknown, errorCode: number): unknown =>
    errorResponse(request as never, errorCode, image)

/** The groups in which mirrors store their state also need the permission of the mirror APIs. */
const isMirrorState = (type: ResourceType, name: string): boolean =>
  type === 'group' && name.startsWith(mirrorGroupId)
const toClusterOperation = (operation: Operation): Operation =>
  operation === 'describe' || operation === 'describeConfigs' ? 'describe' : 'alter'

class RestrictedCaller implements Caller {
  readonly #accessControl: AccessControl
  readonly #permissions: PermissionCache
  readonly #request: AuditedRequest

  constructor(accessControl: AccessControl, permissions: PermissionCache, request: AuditedRequest) {
    this.#accessControl = accessControl
    this.#permissions = permissions
    this.#request = request
  }

  check(operation: Operation, type: ResourceType, name = clusterResourceName): number {
    const cached = type === 'topic' ? this.#permissions.topics[operation] : undefined
    if (cached?.has(name)) return errorCodes.NONE
    if (isMirrorState(type, name) && this.check(toClusterOperation(operation), 'cluster'))
      return denialCodes.group
    const accessRequest = this.#accessRequest(operation, type, name)
    const decision = this.#decide(accessRequest, operation, type)
    if (decision !== null) this.#accessControl.audit.record(accessRequest, decision, this.#request)
    if (decision?.isAllowed === false) return denialCodes[type]
    if (cached !== undefined && cached.size < cachedTopicsMax) {
      const topic = this.#accessControl.services.image().topicsByName.get(name)
      if (topic !== undefined) cached.add(topic.name)
    }
    return errorCodes.NONE
  }

  isAllowed(operation: Operation, type: ResourceType, name = clusterResourceName): boolean {
    if (isMirrorState(type, name) && !this.isAllowed(toClusterOperation(operation), 'cluster'))
      return false
    return (
      this.#decide(this.#accessRequest(operation, type, name), operation, type)?.isAllowed ?? true
    )
  }

  isAllowedOnAny(operation: Operation, type: ResourceType): boolean {
    if (!this.#isWithinPermissionLimit(operation, type)) return false
    return (
      this.#permissions.authorizer?.allowsOnAny(this.#accessRequest(operation, type, '')) ?? true
    )
  }

  /**
   * Checks the connection's permission limit, and then the ACLs. Returns null if the operation is
   * within the limit and no ACLs apply, which allows it without an audit log line.
   */
  #decide(accessRequest: AccessRequest, operation: Operation, type: ResourceType): Decision | null {
    if (!this.#isWithinPermissionLimit(operation, type))
      return { isAllowed: false, rule: 'permissionLimit' }
    return this.#permissions.authorizer?.decide(accessRequest) ?? null
  }

  #isWithinPermissionLimit(operation: Operation, type: ResourceType): boolean {
    const { ceiling: permissionLimit } = this.#permissions.connection
    return (
      permissionLimit === undefined ||
      permissionLimit.has(operation) ||
      permissionLimit.has(`${operation} ${type}`)
    )
  }

  #accessRequest(operation: Operation, type: ResourceType, resourceName: string): AccessRequest {
    const { connection } = this.#permissions
    return {
      principal: this.#accessControl.requirePrincipal(connection),
      host: connection.remoteAddress,
      operation: aclOperations[operation],
      resourceType: resourceTypes[type],
      resourceName,
    }
  }
}
