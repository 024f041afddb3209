/** Validates the `security` option of `startCluster`. */
import { aclOperations } from '@trimaran/protocol'
import {
  type AclOptions,
  adminUserName,
  namedResources,
  type QuotaOptions,
  type UserOptions,
} from '@trimaran/local-cluster/secure/users'
import * as v from 'valibot'
import { formatValue } from '../support/warnings.ts'
import {
  allOptional,
  booleanRule,
  fields,
  integer,
  isObject,
  mustBe,
  nonEmptyString,
  oneOf,
  type Rule,
  type Rules,
} from '../support/arguments.ts'
import type { SecurityOptions } from './options.ts'

const optionalFields = <T>(rules: Rules<T>): Rule => fields(allOptional(rules))

const oneOrMore = (rule: Rule): Rule =>
  v.lazy(value => (Array.isArray(value) ? v.array(rule) : rule))

const unsupportedOperations = ['any', 'createTokens', 'describeTokens', 'twoPhaseCommit']
const operations = oneOrMore(
  oneOf(Object.keys(aclOperations).filter(name => !unsupportedOperations.includes(name))),
)
const names = oneOrMore(nonEmptyString('a non-empty string'))

const hasAny = (keys: readonly (keyof AclOptions)[]) => (acl: unknown) =>
  keys.some(key => [(acl as AclOptions)[key] || []].flat().length > 0)

const acl = v.pipe(
  optionalFields<AclOptions>({
    allow: operations,
    deny: operations,
    topic: names,
    group: names,
    transactionalId: names,
    cluster: booleanRule,
  }),
  v.check(hasAny(['allow', 'deny']), 'needs allow or deny'),
  v.check(hasAny([...namedResources, 'cluster']), `needs ${namedResources.join(', ')} or cluster`),
)

const rate = mustBe('a positive number', value => Number.isFinite(value) && Number(value) > 0)

// The messages from here on omit the value, because it may contain a password.
const user = optionalFields<UserOptions>({
  password: v.message(
    v.pipe(v.string(), v.nonEmpty(), v.excludes('\0')),
    'must be a non-empty string without NUL characters',
  ),
  acls: v.array(acl, "must be an array, such as [{ allow: 'write', topic: 'orders' }]"),
  quotas: optionalFields<QuotaOptions>({
    producer_byte_rate: integer('a positive integer', 1),
    consumer_byte_rate: integer('a positive integer', 1),
    request_percentage: rate,
    controller_mutation_rate: rate,
  }),
})

const notUsers = v.custom(
  () => false,
  "must be an object keyed by user name, such as { alice: {}, bob: { password: '…' } }",
)

export const securityFields = optionalFields<SecurityOptions>({
  protocol: oneOf(['SASL_SSL', 'SASL_PLAINTEXT', 'SSL']),
  mechanism: oneOf(['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN', 'OAUTHBEARER']),
  // `v.record` would skip a user with a name such as `prototype`.
  users: v.lazy(users =>
    isObject(users)
      ? fields(Object.fromEntries(Object.keys(users).map(name => [name, user])))
      : notUsers,
  ),
})

/** Reports options that are well formed but cannot take effect. */
export function findIneffectiveSecurity({
  protocol,
  mechanism,
  users = {},
}: SecurityOptions): string[] {
  const problems: string[] = []
  const isByCertificate = protocol === 'SSL'
  if (isByCertificate && mechanism !== undefined)
    problems.push(`security.mechanism: with SSL, users authenticate by certificate; use SASL_SSL`)
  if (users[adminUserName]?.acls !== undefined)
    problems.push(`security.users.${adminUserName}.acls: ACLs do not apply to the super user`)
  // A distinguished name escapes these characters, so the principal would not match the user name.
  const invalidCharacters = isByCertificate ? /^[ #]| $|[\p{Cc},+"\\<>;=]/u : /\p{Cc}/u
  for (const [key, { password }] of Object.entries(users)) {
    if (key === '' || key === '*' || invalidCharacters.test(key))
      problems.push(`security.users: ${formatValue(key)} is not a valid user name`)
    if (password !== undefined && (isByCertificate || mechanism === 'OAUTHBEARER'))
      problems.push(
        `security.users.${key}.password: ${mechanism ?? protocol} does not use passwords`,
      )
  }
  return problems
}
