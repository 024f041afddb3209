/** Reads `initial.acls`: rules such as `ALLOW User:alice READ,WRITE Topic:PREFIXED:orders- 10.0.0.7`. */
import { type Acl, aclProblem, canMatchHost } from '@trimaran/metadata'
import {
  aclCodeName,
  aclOperations,
  aclPermissions,
  clusterResourceName,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { badConfig } from './notices.ts'

type Codes = Readonly<Record<string, number>>

const key = 'initial.acls'
const form = 'ALLOW|DENY PRINCIPAL OPERATION,… TYPE:[PREFIXED:]NAME [HOST]'

/** Semicolons or line ends separate the rules. A rule with several operations is an ACL for each. */
export const parseInitialAcls = (text: string): Acl[] => rulesOf(text).flatMap(aclsOf)

/** A word with blanks, semicolons or quotes is written as a JSON string. */
function rulesOf(text: string): string[][] {
  const rules: string[][] = [[]]
  for (const [word] of text.matchAll(/[;\n]|"(?:[^"\\]|\\.)*"?|[^\s;]+/gs)) {
    if (word === ';' || word === '\n') rules.push([])
    else rules.at(-1)?.push(word.startsWith('"') ? unquoted(word) : word)
  }
  return rules.filter(words => words.length > 0)
}

function unquoted(word: string): string {
  try {
    return JSON.parse(word) as string
  } catch {
    throw badConfig(
      `${key}: ${word} is not a JSON string; close the quotes, and write \\" and \\\\ in them`,
    )
  }
}

function aclsOf(words: readonly string[]): Acl[] {
  const refuse = (why: string): never => {
    throw badConfig(`${key}: '${words.join(' ')}': ${why}`)
  }
  const codeOf = (codes: Codes, word: string): number => {
    const names = Object.keys(codes).filter(name => name !== 'any')
    const found = names.find(
      name => name.toLowerCase() === word.replaceAll(/[-_]/g, '').toLowerCase(),
    )
    const valid = names.map(name => aclCodeName(codes, codes[name] ?? 0)).join(', ')
    return codes[found ?? ''] ?? refuse(`'${word}' is none of ${valid}`)
  }
  if (words.length < 4 || words.length > 5) refuse(`write a rule as ${form}`)
  const [permission = '', principal = '', operations = '', resource = '', host = '*'] = words
  const [, type = '', pattern = '', name] =
    /^([^:]*)(?::(?:(literal|prefixed):)?(.*))?$/is.exec(resource) ?? []
  const resourceType = codeOf(resourceTypes, type)
  const common = {
    resourceType,
    resourceName: name ?? (resourceType === resourceTypes.cluster ? clusterResourceName : ''),
    patternType: /prefixed/i.test(pattern) ? patternTypes.prefixed : patternTypes.literal,
    principal,
    host,
    permissionType: codeOf(aclPermissions, permission),
  }
  if (/.\*$/s.test(common.resourceName) && resourceType === resourceTypes.topic) {
    refuse('* stands only for a whole name; write a prefix as Topic:PREFIXED:NAME')
  }
  return operations.split(',').map(operation => {
    const acl = { ...common, operation: codeOf(aclOperations, operation) }
    if (!canMatchHost(acl))
      refuse('the host must be an IP address or *; names and subnets match no client')
    const problem = aclProblem(acl)
    return problem === null ? acl : refuse(problem)
  })
}
