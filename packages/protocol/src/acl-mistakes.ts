/** Finds ACLs that a cluster would store, but that cannot match what they appear to name. */
import { type Acl, patternTypes, resourceTypes } from './acls.ts'

/** Describes how a rule was written, so that the advice uses the same syntax. */
export interface AclSyntax {
  /** The author has confirmed that the name is meant exactly as it is written. */
  readonly isPrincipalExact: boolean
  readonly isNameExact: boolean
  /** How to give that confirmation. */
  readonly exactPrincipalAdvice: string
  readonly exactNameAdvice: string
  /** How to write one name, a prefix and all names. */
  readonly resourceAdvice: string
}

type Rule = Pick<Acl, 'principal' | 'host' | 'resourceType' | 'resourceName' | 'patternType'>

const unexpandedVariable = 'the name contains an unexpanded variable'

/** Returns why the principal does not match the users that it appears to name. */
function principalMismatch({ principal }: Rule, syntax: AclSyntax): string | null {
  if (!/^User:./s.test(principal))
    return 'write the principal as User:NAME, which is case-sensitive'
  const name = principal.slice('User:'.length)
  if (syntax.isPrincipalExact || name === '*') return null
  const advice = syntax.exactPrincipalAdvice
  if (name.includes('${')) return `${unexpandedVariable}; ${advice}`
  // Distinguished names contain commas, and those of wildcard certificates an asterisk.
  const suspicious = name.includes('=') ? /,User:|^["']|\*(?!\.)/i : /[*,]|^["']/
  return suspicious.test(name) ? `a rule names one user or User:*; ${advice}` : null
}

/** Returns why the pattern does not match the resources that it appears to name. */
function resourceMismatch(
  { resourceType, resourceName, patternType }: Rule,
  { isNameExact, exactNameAdvice, resourceAdvice }: AclSyntax,
): string | null {
  if (resourceName === '*' && patternType === patternTypes.literal) return null
  if (resourceType === resourceTypes.topic)
    return /^[\w.-]+$/.test(resourceName) ? null : `no topic can have this name; ${resourceAdvice}`
  if (isNameExact) return null
  if (resourceName.includes('${')) return `${unexpandedVariable}; ${exactNameAdvice}`
  const isSuspicious = /[*,]|^["']|^(?:prefix|match|any):/i.test(resourceName)
  return isSuspicious ? `${resourceAdvice}; ${exactNameAdvice}` : null
}

/** Returns a description of the mistake, without a capital letter or a period, or null. */
export const findAclMistake = (rule: Rule, syntax: AclSyntax): string | null =>
  principalMismatch(rule, syntax) ??
  resourceMismatch(rule, syntax) ??
  (/^[0.:]+$/.test(rule.host) ? 'no client has this address; write * for all hosts' : null)
