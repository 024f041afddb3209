/**
 * Checks the ACLs, users and quotas that people enter in the console and the CLI. Brokers store any
 * name, as Kafka does, so a mistyped one would look like a working rule.
 */
import { UsageError } from '@trimaran/common/tool'
import { type Acl, patternTypes, resourceTypes } from '@trimaran/protocol'
import { findAclMistake, findEntityNameMistake } from '@trimaran/protocol/acl-mistakes'
import { aclText, isUsableHost } from './acl-text.ts'
import { type QuotaEntity, toQuotaFilter } from './quotas.ts'

/** How a tool writes a prefix, and how its user confirms an unusual name. */
export interface AclWording {
  readonly prefix: (name: string) => string
  readonly allNames: string
  readonly exact: string
}

export const cliAclWording: AclWording = {
  prefix: name => `write '${name}*' without --literal`,
  allNames: "write '*'",
  exact: 'add --exact',
}

function intendedResource({ resourceName, patternType }: Acl, wording: AclWording): string {
  if (/^\*+$/.test(resourceName) || resourceName === '.*')
    return `for all names, ${wording.allNames}`
  const prefix = /^([^*,]+)\*+$/.exec(resourceName)?.[1]
  if (prefix !== undefined)
    return `for the names that begin with "${prefix}", ${wording.prefix(prefix)}`
  if (resourceName.includes(',')) return 'add one ACL for each name'
  const what = patternType === patternTypes.prefixed ? 'a prefix' : 'a name'
  return `write ${what} without quotes, wildcards or other special characters`
}

/** Returns why the ACL cannot match what it appears to name, with the intended form, or null. */
export function describeAclMistake(acl: Acl, wording: AclWording): string | null {
  if (!isUsableHost(acl.host)) return 'the host is not an IP address, a subnet or *'
  const exactAdvice = `if this is the exact name, ${wording.exact}`
  return findAclMistake(acl, {
    isPrincipalExact: false,
    // A user resource is named after a principal, which may be a distinguished name with commas.
    isNameExact: acl.resourceType === resourceTypes.user,
    exactPrincipalAdvice: exactAdvice,
    exactNameAdvice: exactAdvice,
    resourceAdvice: intendedResource(acl, wording),
  })
}

/** Like `describeAclMistake`, but without the advice that applies only while an ACL is added. */
export const describeStoredAclMistake = (acl: Acl, wording: AclWording): string | null =>
  describeAclMistake(acl, wording)?.replace(`; if this is the exact name, ${wording.exact}`, '') ??
  null

export function checkNewAcl(acl: Acl, wording: AclWording): void {
  const mistake = describeAclMistake(acl, wording)
  if (mistake !== null)
    throw new UsageError(`The ACL "${aclText(acl)}" cannot match as intended: ${mistake}.`)
}

/** Call this only for a new user, so that the password of a stored one can still be changed. */
export function checkNewUserName(name: string): void {
  const mistake = findEntityNameMistake(name)
  if (mistake !== null)
    throw new UsageError(
      `Cannot add the user "${name}": ${mistake}. If this is the exact name, use kafka-configs.`,
    )
}

/** Returns why the quota cannot match the clients that it appears to name, or null. */
export const describeQuotaMistake = (entity: QuotaEntity): string | null =>
  toQuotaFilter(entity)
    .map(([, name]) => (typeof name === 'string' ? findEntityNameMistake(name) : null))
    .find(mistake => mistake !== null) ?? null

/** Call this only for an entity without quotas, so that a stored one can still be changed. */
export function checkNewQuotaEntity(entity: QuotaEntity): void {
  const mistake = describeQuotaMistake(entity)
  if (mistake !== null)
    throw new UsageError(
      `The quota cannot match as intended: ${mistake}. If this is the exact name, use trimaran quotas set --exact.`,
    )
}
