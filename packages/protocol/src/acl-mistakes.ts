/**
 * Finds ACLs, user names and quota entities that a cluster would store, but that cannot match what
 * they appear to name.
 */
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

/** Characters that text copied from a web page or a document often contains. */
const invisible = /[\u00ad\u200b\u200e\u200f\u202a\u202c\u2060\ufeff]/g

/** Returns the difference between a name and how it looks, with the intended name. */
function hiddenCharacters(name: string): string | null {
  const intended = name.replaceAll(invisible, '').replaceAll('\u00a0', ' ').trim()
  if (intended === name) return null
  if (intended === '') return 'the name is blank'
  const cause =
    name.trim() === intended && !name.includes('\ufeff')
      ? `${name.startsWith(intended) ? 'ends' : 'begins'} with a space`
      : 'contains an invisible character'
  return `the name ${cause}; write "${intended}"`
}

/** Like `findAclMistake`, for the name of a SCRAM user or of a quota entity. */
export function findEntityNameMistake(name: string): string | null {
  const hidden = hiddenCharacters(name)
  if (hidden !== null) return hidden
  if (/^user:./i.test(name)) return `only ACLs have the User: prefix; write "${name.slice(5)}"`
  if (name.endsWith('*')) return '* is not a wildcard in this name; write one complete name'
  if (name.includes('${')) return unexpandedVariable
  // Distinguished names contain commas.
  return name.includes(',') && !name.includes('=')
    ? 'a comma does not separate names; write one name'
    : null
}

/** Returns why the principal does not match the users that it appears to name. */
function principalMismatch({ principal }: Rule, syntax: AclSyntax): string | null {
  if (!/^User:./s.test(principal))
    return 'write the principal as User:NAME, which is case-sensitive'
  const name = principal.slice('User:'.length)
  if (syntax.isPrincipalExact || name === '*') return null
  const advice = syntax.exactPrincipalAdvice
  const hidden = hiddenCharacters(name)
  if (hidden !== null) return `${hidden}; ${advice}`
  if (/^user:./i.test(name))
    return `write the principal as User:${name.slice(5)}, which is case-sensitive; ${advice}`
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
  const hidden = hiddenCharacters(resourceName)
  if (resourceType === resourceTypes.topic) {
    if (/^[\w.-]+$/.test(resourceName)) return null
    return `no topic can have this name; ${hidden ?? resourceAdvice}`
  }
  if (isNameExact) return null
  if (hidden !== null) return `${hidden}; ${exactNameAdvice}`
  if (resourceName.includes('${')) return `${unexpandedVariable}; ${exactNameAdvice}`
  const isSuspicious = /[*,]|^["']|^(?:prefix|match|any):/i.test(resourceName)
  return isSuspicious ? `${resourceAdvice}; ${exactNameAdvice}` : null
}

/** Returns a description of the mistake, without a capital letter or a period, or null. */
export const findAclMistake = (rule: Rule, syntax: AclSyntax): string | null =>
  principalMismatch(rule, syntax) ??
  resourceMismatch(rule, syntax) ??
  (/^[0.:]+$/.test(rule.host) ? 'no client has this address; write * for all hosts' : null)
