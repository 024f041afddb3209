/** Validates the `security` option of `startCluster`. */
import { aclOperations } from '@trimaran/protocol'
import {
  type AclOptions,
  adminUserName,
  namedResources,
  type QuotaOptions,
  type UserOptions,
} from '@trimaran/local-cluster/secure/users'
import { formatValue } from '../support/warnings.ts'
import {
  booleanRule,
  mustBe,
  nonEmptyString,
  oneOf,
  isObject,
  optional,
  type Rule,
  type Rules,
  unknownOptionMessage,
  integer,
} from '../support/arguments.ts'
import type { SecurityOptions } from './options.ts'

/**
 * Returns a rule that validates an object's fields. Unknown fields are errors, because a test that
 * misspells `acls` would pass with unintended permissions. A value that is not an object is not
 * printed, because it may contain a password.
 */
const fields =
  <T>(rules: Rules<T>, aliases: Readonly<Record<string, keyof T & string>> = {}): Rule =>
  (value, name) => {
    const names = Object.keys(rules)
    if (!isObject(value)) return [`${name} must be an object with the fields ${names.join(', ')}`]
    return [
      ...Object.keys(value)
        .filter(key => !names.includes(key))
        .map(key => `${name}: ${unknownOptionMessage(key, names, aliases[key])}`),
      ...Object.entries<Rule>(rules).flatMap(([key, rule]) =>
        optional(rule)(value[key], `${name}.${key}`),
      ),
    ]
  }

const oneOrMore =
  (rule: Rule): Rule =>
  (value, name) =>
    [value].flat().flatMap(each => rule(each, name))

const unsupportedOperations = ['any', 'createTokens', 'describeTokens', 'twoPhaseCommit']
const operations = oneOrMore(
  oneOf(Object.keys(aclOperations).filter(name => !unsupportedOperations.includes(name))),
)
const names = oneOrMore(nonEmptyString('a non-empty string'))

const aclFields = fields<AclOptions>(
  {
    allow: operations,
    deny: operations,
    topic: names,
    group: names,
    transactionalId: names,
    cluster: booleanRule,
  },
  { operation: 'allow', operations: 'allow' },
)

const acl: Rule = (value, name) => {
  const problems = aclFields(value, name)
  if (problems.length > 0) return problems
  const options = value as AclOptions
  const has = (key: keyof AclOptions): boolean => [options[key] || []].flat().length > 0
  if (!has('allow') && !has('deny')) return [`${name} needs allow or deny`]
  return has('cluster') || namedResources.some(has)
    ? []
    : [`${name} needs ${namedResources.join(', ')} or cluster`]
}

const rate = mustBe('a positive number', value => Number.isFinite(value) && Number(value) > 0)

const user = fields<UserOptions>(
  {
    password: (value, name) =>
      typeof value === 'string' && value !== '' && !value.includes('\0')
        ? []
        : [`${name} must be a non-empty string without NUL characters`],
    acls: (value, name) =>
      Array.isArray(value)
        ? value.flatMap((each, index) => acl(each, `${name}[${index}]`))
        : [`${name} must be an array, such as [{ allow: 'write', topic: 'orders' }]`],
    quotas: fields<QuotaOptions>({
      producer_byte_rate: integer('a positive integer', 1),
      consumer_byte_rate: integer('a positive integer', 1),
      request_percentage: rate,
      controller_mutation_rate: rate,
    }),
  },
  { allow: 'acls', deny: 'acls' },
)

const securityFields = fields<SecurityOptions>(
  {
    protocol: oneOf(['SASL_SSL', 'SASL_PLAINTEXT', 'SSL']),
    mechanism: oneOf(['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN', 'OAUTHBEARER']),
    users: (value, name) =>
      isObject(value)
        ? Object.entries(value).flatMap(([key, userOptions]) => user(userOptions, `${name}.${key}`))
        : [
            `${name} must be an object keyed by user name, such as { alice: {}, bob: { password: '…' } }`,
          ],
  },
  { sasl: 'mechanism', ssl: 'protocol', tls: 'protocol', acls: 'users', quotas: 'users' },
)

export const securityRule: Rule = (value, name) => {
  if (typeof value === 'boolean') return []
  const problems = securityFields(value, name)
  return problems.length > 0 ? problems : ineffectiveOptions(value as SecurityOptions, name)
}

/** Reports options that are well formed but cannot take effect. */
function ineffectiveOptions(
  { protocol, mechanism, users = {} }: SecurityOptions,
  name: string,
): string[] {
  const problems: string[] = []
  const isByCertificate = protocol === 'SSL'
  if (isByCertificate && mechanism !== undefined)
    problems.push(`${name}.mechanism: with SSL, users authenticate by certificate; use SASL_SSL`)
  if (users[adminUserName]?.acls !== undefined)
    problems.push(`${name}.users.${adminUserName}.acls: ACLs do not apply to the super user`)
  // A distinguished name escapes these characters, so the principal would not match the user name.
  const invalidCharacters = isByCertificate ? /^[ #]| $|[\p{Cc},+"\\<>;=]/u : /\p{Cc}/u
  for (const [key, { password }] of Object.entries(users)) {
    if (key === '' || key === '*' || invalidCharacters.test(key))
      problems.push(`${name}.users: ${formatValue(key)} is not a valid user name`)
    if (password !== undefined && (isByCertificate || mechanism === 'OAUTHBEARER'))
      problems.push(
        `${name}.users.${key}.password: ${mechanism ?? protocol} does not use passwords`,
      )
  }
  return problems
}
