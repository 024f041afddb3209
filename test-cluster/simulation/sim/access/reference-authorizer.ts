/**
 * A naive reference implementation of Kafka's ACL rules that scans all ACLs for each check. It
 * shares no code with the broker's authorizer.
 */
import { BlockList, isIP } from 'node:net'
import { aclOperations, aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import type { Acl, AuthorizerSettings } from '@trimaran/protocol'

export type Operation = Exclude<keyof typeof aclOperations, 'any' | 'all'>
export type ResourceType = Exclude<keyof typeof resourceTypes, 'any'>

export interface ClientIdentity {
  readonly principal: string
  readonly host: string
  readonly ceiling?: ReadonlySet<Operation | `${Operation} ${ResourceType}`> | undefined
}

export class ReferenceAuthorizer {
  readonly #acls: readonly Acl[]
  readonly #settings: AuthorizerSettings
  readonly visitor: ClientIdentity

  constructor(acls: readonly Acl[], settings: AuthorizerSettings, visitor: ClientIdentity) {
    this.#acls = acls
    this.#settings = settings
    this.visitor = visitor
  }

  may(operation: Operation, type: ResourceType, name = 'kafka-cluster'): boolean {
    const { principal, ceiling } = this.visitor
    if (ceiling && !ceiling.has(operation) && !ceiling.has(`${operation} ${type}`)) return false
    if (this.#settings.superUsers.has(principal)) return true
    const host = this.visitor.host.replace('::ffff:', '')
    const ofResource = this.#acls.filter(acl => matches(acl, type, name))
    const principalAcls = ofResource
      .filter(acl => acl.principal === principal || acl.principal === 'User:*')
      .filter(acl => acl.host === host || acl.host === '*' || isInSubnet(host, acl.host))
    const has = (permission: number, operations: readonly Operation[]): boolean =>
      principalAcls.some(
        acl =>
          acl.permissionType === permission &&
          (acl.operation === aclOperations.all ||
            operations.some(each => aclOperations[each] === acl.operation)),
      )
    if (has(aclPermissions.deny, [operation])) return false
    if (has(aclPermissions.allow, [operation, ...implying(operation)])) return true
    return ofResource.length === 0 && this.#settings.allowsIfNoAclFound
  }

  /** Tries one name that no ACL matches, and one matching name for each ALLOW. */
  mayWriteAnyTopic(): boolean {
    const allowed = this.#acls
      .filter(acl => acl.permissionType === aclPermissions.allow)
      .map(acl => acl.resourceName + (acl.patternType === patternTypes.prefixed ? '?' : ''))
    return ['?', ...allowed].some(name => this.may('write', 'topic', name))
  }
}

function isInSubnet(host: string, subnet: string): boolean {
  const [network = '', prefixLength] = subnet.split('/')
  if (prefixLength === undefined || isIP(network) !== isIP(host)) return false
  const family = isIP(host) === 4 ? 'ipv4' : 'ipv6'
  const list = new BlockList()
  list.addSubnet(network, Number(prefixLength), family)
  return list.check(host, family)
}

function implying(operation: Operation): Operation[] {
  if (operation === 'describe') return ['read', 'write', 'delete', 'alter']
  return operation === 'describeConfigs' ? ['alterConfigs'] : []
}

function matches(acl: Acl, type: ResourceType, name: string): boolean {
  if (acl.resourceType !== resourceTypes[type]) return false
  if (acl.patternType === patternTypes.prefixed) return name.startsWith(acl.resourceName)
  return acl.resourceName === name || acl.resourceName === '*'
}
