/**
 * Reads `initial.acls`, which has rules such as
 * `ALLOW User:alice READ,WRITE Topic:PREFIXED:orders- 10.0.0.7`.
 */
import { type Acl, aclProblem, canMatchHost } from '@trimaran/metadata'
import {
  aclCodeName,
  aclOperations,
  aclPermissions,
  clusterResourceName,
  isOperationOf,
  operationsByResourceType,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { findAclMistake } from '@trimaran/protocol/acl-mistakes'
import { badConfig, type ConfigNotice } from '../notices.ts'

type Codes = Readonly<Record<string, number>>

const key = 'initial.acls'
const ruleSyntax = 'ALLOW|DENY PRINCIPAL OPERATION,… TYPE:[PREFIXED:]NAME [HOST]'
const quoteAdvice = 'if this is the exact name, put the whole word in double quotes'

/** Rules are separated by semicolons or newlines. A rule yields one ACL per operation. */
export const parseInitialAcls = (text: string): Acl[] =>
  splitRules(text).flatMap(rule => parseRule(rule, []))

/** Warns about ALLOW rules that match nothing. A DENY rule that matches nothing is an error. */
export function initialAclNotices(properties: ReadonlyMap<string, string>): ConfigNotice[] {
  const notices: ConfigNotice[] = []
  for (const rule of splitRules(properties.get(key) ?? ''))
    notices.push(...operationNotices(rule.join(' '), parseRule(rule, notices)))
  return notices
}

const unmatchedAllow = 'ALLOW rule is unlikely to match'

/** DeleteTopics checks DELETE on the cluster, although kafka-acls cannot create that ACL. */
const canMatchOperation = ({ resourceType, operation }: Acl): boolean =>
  isOperationOf(resourceType, operation) ||
  (resourceType === resourceTypes.cluster && operation === aclOperations.delete)

/**
 * Warns about operations that the resource type does not have. Throws only for a DENY rule in which
 * no operation applies, because it would deny nothing.
 */
function operationNotices(rule: string, acls: readonly Acl[]): ConfigNotice[] {
  const unused = acls.filter(acl => !canMatchOperation(acl))
  if (unused[0] === undefined) return []
  const { resourceType, permissionType } = unused[0]
  const formatOperationNames = (codes: readonly number[] = []): string =>
    codes.map(code => aclCodeName(aclOperations, code)).join(', ')
  const problem =
    `${aclCodeName(resourceTypes, resourceType)} resources have no operation ` +
    `${formatOperationNames(unused.map(acl => acl.operation))}; ` +
    `use ${formatOperationNames(operationsByResourceType[resourceType])} or ALL`
  const matchesNothing = unused.length === acls.length
  if (matchesNothing && permissionType === aclPermissions.deny)
    throw badConfig(`${key}: '${rule}': ${problem}`)
  const message = matchesNothing ? unmatchedAllow : 'ACL operation has no effect'
  return [{ level: 'warn', message, fields: { key, rule, problem } }]
}

/** A word that contains spaces, semicolons or quotes is written as a JSON string. */
function splitRules(text: string): string[][] {
  const rules: string[][] = [[]]
  for (const [word] of text.matchAll(/[;\n]|"(?:[^"\\]|\\.)*"?|[^\s;]+/gs)) {
    if (word === ';' || word === '\n') rules.push([])
    else rules.at(-1)?.push(word)
  }
  return rules.filter(words => words.length > 0)
}

const isQuoted = (word = ''): boolean => word.startsWith('"')

function unquote(word: string): string {
  try {
    return JSON.parse(word) as string
  } catch {
    throw badConfig(
      `${key}: ${word} is not a JSON string; close the quotes, and escape " and \\ as \\" and \\\\`,
    )
  }
}

function parseRule(rule: readonly string[], notices: ConfigNotice[]): Acl[] {
  const words = rule.map(word => (isQuoted(word) ? unquote(word) : word))
  const reject = (reason: string): never => {
    throw badConfig(`${key}: '${words.join(' ')}': ${reason}`)
  }
  const parseCode = (codes: Codes, word: string): number => {
    const names = Object.keys(codes).filter(name => name !== 'any')
    const found = names.find(
      name => name.toLowerCase() === word.replaceAll(/[-_]/g, '').toLowerCase(),
    )
    const valid = names.map(name => aclCodeName(codes, codes[name] ?? 0)).join(', ')
    return codes[found ?? ''] ?? reject(`'${word}' is not one of ${valid}`)
  }
  if (words.length < 4 || words.length > 5) reject(`write a rule as ${ruleSyntax}`)
  const [permission = '', principal = '', operations = '', resource = '', host = '*'] = words
  const [, type = '', pattern = '', name] =
    /^([^:]*)(?::(?:(literal|prefixed):)?(.*))?$/is.exec(resource) ?? []
  const resourceType = parseCode(resourceTypes, type)
  const common = {
    resourceType,
    resourceName: name ?? (resourceType === resourceTypes.cluster ? clusterResourceName : ''),
    patternType: /prefixed/i.test(pattern) ? patternTypes.prefixed : patternTypes.literal,
    principal,
    host,
    permissionType: parseCode(aclPermissions, permission),
  }
  if (/.\*$/s.test(common.resourceName) && resourceType === resourceTypes.topic) {
    reject('* is only valid as the entire name; write a prefix as Topic:PREFIXED:NAME')
  }
  const acls = operations.split(',').map(operation => {
    const acl = { ...common, operation: parseCode(aclOperations, operation) }
    if (!canMatchHost(acl))
      reject('the host must be an IP address, a subnet such as 10.0.0.0/8, or *')
    const problem = aclProblem(acl)
    return problem === null ? acl : reject(problem)
  })
  const problem = findAclMistake(common, {
    isPrincipalExact: isQuoted(rule[1]),
    isNameExact: isQuoted(rule[3]),
    exactPrincipalAdvice: quoteAdvice,
    exactNameAdvice: quoteAdvice,
    resourceAdvice: 'a rule names one resource: TYPE:NAME, TYPE:PREFIXED:NAME or TYPE:*',
  })
  if (problem === null) return acls
  if (common.permissionType === aclPermissions.deny) reject(problem)
  const fields = { key, rule: words.join(' '), problem }
  notices.push({ level: 'warn', message: unmatchedAllow, fields })
  return acls
}
