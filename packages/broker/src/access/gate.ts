import type { Principal } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import {
  aclOperations,
  Authorizer,
  clusterResourceName,
  errorCodes,
  resourceTypes,
  type AccessQuestion,
  type AuthorizerSettings,
} from '@trimaran/protocol'
import type { AdminContext, AdminServices, Handler, RequestHeader } from '../api/handler.ts'
import { CloseConnection, type ConnectionContext } from '../connection.ts'
import { Audit, type AuditedRequest, type Decision } from './audit.ts'
import { denialCodes, unrestricted } from './caller.ts'
import type { Caller, Operation, ResourceType } from './caller.ts'
import { authorizerSettingsOf } from './settings.ts'

/** A connection remembers this many topics for each of READ and WRITE. The names are the image's, so that is 2 × 20 kB. */
const cachedTopicsMax = 512

/** What a connection may do while the ACLs stay as they are. */
interface Rights {
  readonly connection: ConnectionContext
  /** This is null if only a ceiling restricts the connection. */
  readonly authorizer: Authorizer | null
  /** The topics that were allowed, so that a Produce or Fetch costs one lookup for each. */
  readonly topics: { readonly [operation in Operation]?: Set<string> }
}

/** Stands between the dispatcher and the handlers, and enforces their rules by the ACLs of the node's image. */
export class Gate {
  readonly audit: Audit
  readonly services: AdminServices
  readonly #settings: AuthorizerSettings | null
  readonly #knowsAcls: () => boolean
  readonly #rights = new WeakMap<ConnectionContext, Rights>()
  #current: { readonly acls: Image['acls']; readonly authorizer: Authorizer } | null = null

  /** `knowsAcls` is false while the image may be from long before the node's start. */
  constructor(services: AdminServices, knowsAcls: () => boolean) {
    this.services = services
    this.audit = new Audit(services.clock, services.logEvent)
    this.#settings = authorizerSettingsOf(services.config.properties)
    this.#knowsAcls = knowsAcls
  }

  callerOf(connection: ConnectionContext, api: string, { clientId }: RequestHeader): Caller {
    if (this.#settings === null && connection.ceiling === undefined) return unrestricted
    const isObserver = connection.isObserver === true && connection.ceiling !== undefined
    const authorizer = isObserver ? null : this.#authorizer()
    let rights = this.#rights.get(connection)
    if (rights === undefined || rights.authorizer !== authorizer) {
      rights = { connection, authorizer, topics: { read: new Set(), write: new Set() } }
      this.#rights.set(connection, rights)
    }
    return new RestrictedCaller(this, rights, { api, clientId })
  }

  /** Closes a connection about which nothing can be decided. A denial would be final for the client. */
  principalOf({ principal }: ConnectionContext): Principal {
    if (principal === null) throw new CloseConnection('the client has not logged in')
    if (this.#settings === null || this.#settings.superUsers.has(principal)) return principal
    if (!this.#knowsAcls()) throw new CloseConnection('the node does not know the ACLs yet')
    return principal
  }

  #authorizer(): Authorizer | null {
    if (this.#settings === null) return null
    const { acls } = this.services.image()
    if (this.#current === null || this.#current.acls !== acls) {
      this.#current = { acls, authorizer: new Authorizer(acls.values(), this.#settings) }
    }
    return this.#current.authorizer
  }
}

/** Calls the handler with as much of the request as its rule allows, and returns what the client is to get. */
export function handleAllowed<C extends AdminContext>(
  handler: Handler<C>,
  request: unknown,
  context: C,
): unknown {
  if (context.caller === unrestricted) return handler.handle(request, context)
  const verdict = handler.access(request as never, context)
  if (verdict === errorCodes.NONE) return handler.handle(request, context)
  const fail = failureOf(handler, context.image())
  if (typeof verdict === 'number') return fail(request, verdict)
  const restricted = verdict(fail)
  if ('response' in restricted) return restricted.response
  const outcome = handler.handle(restricted.rest, context)
  return outcome instanceof Promise ? outcome.then(restricted.joined) : restricted.joined(outcome)
}

const failureOf =
  ({ errorResponse }: Pick<Handler, 'errorResponse'>, image: Image) =>
  (request: unknown, errorCode: number): unknown =>
    errorResponse(request as never, errorCode, image)

class RestrictedCaller implements Caller {
  readonly #gate: Gate
  readonly #rights: Rights
  readonly #request: AuditedRequest

  constructor(gate: Gate, rights: Rights, request: AuditedRequest) {
    this.#gate = gate
    this.#rights = rights
    this.#request = request
  }

  check(operation: Operation, type: ResourceType, name = clusterResourceName): number {
    const cached = type === 'topic' ? this.#rights.topics[operation] : undefined
    if (cached?.has(name)) return errorCodes.NONE
    const question = this.#question(operation, type, name)
    const decision = this.#decide(question, operation, type)
    if (decision !== null) this.#gate.audit.record(question, decision, this.#request)
    if (decision?.isAllowed === false) return denialCodes[type]
    if (cached !== undefined && cached.size < cachedTopicsMax) {
      const topic = this.#gate.services.image().topicsByName.get(name)
      if (topic !== undefined) cached.add(topic.name)
    }
    return errorCodes.NONE
  }

  may(operation: Operation, type: ResourceType, name = clusterResourceName): boolean {
    return this.#decide(this.#question(operation, type, name), operation, type)?.isAllowed ?? true
  }

  mayOnAny(operation: Operation, type: ResourceType): boolean {
    if (!this.#isBelowCeiling(operation, type)) return false
    return this.#rights.authorizer?.allowsOnAny(this.#question(operation, type, '')) ?? true
  }

  /** Returns null if nothing stands in the way and there is no authorizer to ask. */
  #decide(question: AccessQuestion, operation: Operation, type: ResourceType): Decision | null {
    if (!this.#isBelowCeiling(operation, type)) return { isAllowed: false, rule: 'ceiling' }
    return this.#rights.authorizer?.decide(question) ?? null
  }

  #isBelowCeiling(operation: Operation, type: ResourceType): boolean {
    const { ceiling } = this.#rights.connection
    return ceiling === undefined || ceiling.has(operation) || ceiling.has(`${operation} ${type}`)
  }

  #question(operation: Operation, type: ResourceType, resourceName: string): AccessQuestion {
    const { connection } = this.#rights
    return {
      principal: this.#gate.principalOf(connection),
      host: connection.remoteAddress,
      operation: aclOperations[operation],
      resourceType: resourceTypes[type],
      resourceName,
    }
  }
}
