/** The format of a cluster file. The Helm chart's `users` and `topics` have the same format. */
import * as v from 'valibot'
import { aclOperations } from '@trimaran/protocol'
import { formatOperation } from '../security/acl-text.ts'
import { operationByName } from '../security/acls.ts'
import { scramIterations } from '../security/users.ts'

export const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const mapping = v.custom<Record<string, unknown>>(isMapping, 'must be a mapping of keys to values')

const described = <Schema extends v.GenericSchema>(schema: Schema, description: string) =>
  v.optional(v.pipe(schema, v.description(description)))

/** YAML reads a section without entries as null. */
const section = <Schema extends v.GenericSchema>(schema: Schema, description: string) =>
  v.nullish(v.pipe(schema, v.description(description)))

function fields<Entries extends v.ObjectEntries>(entries: Entries) {
  const valid = Object.keys(entries).join(', ')
  const message = ({ expected }: v.StrictObjectIssue): string =>
    expected === 'never' ? `is not a valid key. Valid keys: ${valid}` : 'is missing'
  return v.pipe(mapping, v.strictObject(entries, message))
}

/** `v.record` would drop a topic or user that is named `prototype` or `constructor`. */
const byName = <Value extends v.GenericSchema>(name: v.GenericSchema<string>, value: Value) =>
  v.pipe(
    mapping,
    v.transform(entries => new Map(Object.entries(entries))),
    v.map(name, value),
    v.transform(entries => Object.fromEntries(entries)),
  )

const list = <Item extends v.GenericSchema>(item: Item) => v.array(item, 'must be a list')

const oneOrMore = <Item extends v.GenericSchema>(item: Item) =>
  v.union([item, v.pipe(list(item), v.minLength(1, 'must not be empty'))])

/** Converts values that people write in several ways, such as numbers with and without quotes. */
const converted = <Schema extends v.GenericSchema>(
  convert: (input: unknown) => unknown,
  schema: Schema,
) => v.pipe(v.unknown(), v.transform(convert), schema)

/** The protocol's limit on a string is 32,767 bytes, and a character takes up to three. */
const textLengthMax = 10_000

const text = converted(
  input => (typeof input === 'number' ? String(input) : input),
  v.pipe(
    v.string('must be text'),
    v.minLength(1, 'must not be empty'),
    v.maxLength(textLengthMax, `must not be longer than ${textLengthMax} characters`),
  ),
)

const toNumber = (input: unknown): unknown =>
  typeof input === 'string' && /^(?:0|[1-9]\d*)(?:\.\d+)?(?:e\+?\d+)?$/i.test(input)
    ? Number(input)
    : input

function wholeNumber(min: number, max: number) {
  const message = `must be a whole number from ${min} to ${max}`
  return converted(
    // Some people write a thousand as 1.000.
    input => (String(input).includes('.') ? input : toNumber(input)),
    v.pipe(
      v.number(message),
      v.integer(message),
      v.minValue(min, message),
      v.maxValue(max, message),
    ),
  )
}

const positive = 'must be a positive number'
const rate = converted(toNumber, v.pipe(v.number(positive), v.gtValue(0, positive)))
const byteRate = wholeNumber(1, 2 ** 63)
const onlyTrue = v.literal(true, 'must be true, or omitted')

const choice = <const Choice extends string>(choices: readonly Choice[]) =>
  v.picklist(choices, ({ received }) => `must be one of ${choices.join(', ')}, not ${received}`)

const operation = converted(
  input => {
    const code = typeof input === 'string' ? operationByName(input) : undefined
    return code === undefined ? input : formatOperation(code)
  },
  choice(
    Object.values(aclOperations)
      .filter(code => code !== aclOperations.any)
      .map(formatOperation),
  ),
)

const names = (description: string) =>
  described(oneOrMore(text), `${description} A trailing * marks a prefix.`)

const aclRule = fields({
  allow: described(oneOrMore(operation), 'The operations to allow.'),
  deny: described(
    oneOrMore(operation),
    'The operations to deny, even if another rule allows them.',
  ),
  topic: names('Topic names.'),
  group: names('Group IDs.'),
  transactionalId: names('Transactional IDs.'),
  delegationToken: names('Delegation token IDs.'),
  userResource: names('The owners of delegation tokens, such as User:alice.'),
  cluster: described(onlyTrue, 'The rule applies to the cluster resource.'),
  host: described(oneOrMore(text), 'Client IP addresses or subnets. The default is all.'),
  exact: described(
    choice(['literal', 'prefixed']),
    'Stores the rule as it is written, with this pattern type and without checks.',
  ),
})

const clientLimits = {
  producer_byte_rate: v.optional(byteRate),
  consumer_byte_rate: v.optional(byteRate),
  request_percentage: v.optional(rate),
  controller_mutation_rate: v.optional(rate),
}

/** The message must not repeat the value, which may be a password. */
const notReference = 'must be { env: VARIABLE } or { file: PATH }, and never the password itself'
const isReference = (input: unknown): boolean =>
  isMapping(input) && ['env', 'file'].includes(Object.keys(input).join())

const user = fields({
  password: described(
    v.pipe(
      v.custom<Record<string, unknown>>(isReference, notReference),
      v.strictObject({
        env: described(text, 'The environment variable that has the password.'),
        file: described(text, 'The file that has the password, relative to this file.'),
      }),
    ),
    'Where to find the SCRAM password. Without it, the credentials are left alone.',
  ),
  credentials: described(
    v.pipe(
      list(
        fields({
          mechanism: converted(
            input => (typeof input === 'string' ? input.toUpperCase() : input),
            choice(['SCRAM-SHA-256', 'SCRAM-SHA-512']),
          ),
          iterations: v.optional(wholeNumber(scramIterations.min, scramIterations.max)),
        }),
      ),
      v.minLength(1, 'must not be empty'),
    ),
    'The SCRAM credentials to derive from the password. The default is SCRAM-SHA-512.',
  ),
  principal: described(
    text,
    'The exact principal of the ACLs and quotas. The default is User:NAME.',
  ),
  acls: section(list(aclRule), 'The ACLs of this user.'),
  quotas: section(fields(clientLimits), 'The quotas of this user.'),
})

const topic = fields({
  partitions: described(wholeNumber(1, 2 ** 31 - 1), 'The partition count, which can only grow.'),
  replicationFactor: described(wholeNumber(1, 2 ** 15 - 1), 'It cannot be changed later.'),
  config: section(
    byName(
      v.pipe(v.string(), v.regex(/^[\w.-]+$/, 'is not a valid config key')),
      v.union([v.string(), v.number(), v.boolean()], ({ input }) =>
        input === null
          ? 'has no value. Add one, or remove the key to use the default'
          : 'must be one value. Write a list as text with commas, such as "compact,delete"',
      ),
    ),
    'The topic configs.',
  ),
})

const quota = fields({
  user: described(text, 'A user name, or * for the default of all users.'),
  clientId: described(v.union([text, v.literal('')]), 'A client ID, or * for the default.'),
  ip: described(text, 'An IP address, or * for the default.'),
  ...clientLimits,
  connection_creation_rate: v.optional(wholeNumber(1, 2 ** 31 - 1)),
})

const patterns = (description: string) =>
  described(
    oneOrMore(v.pipe(text, v.regex(/^[^*]*\*?$/, 'may have a * only at the end'))),
    `${description} A trailing * marks a prefix.`,
  )

export const topicNamePattern = /^(?!\.\.?$)[\w.-]{1,249}$/

const topicName = v.pipe(
  v.string(),
  v.regex(
    topicNamePattern,
    'is not a valid topic name. Use up to 249 letters, digits, ".", "_" and "-"',
  ),
)

export const clusterFile = fields({
  $schema: v.optional(v.string('must be text')),
  scope: section(
    fields({
      topics: patterns('Topics, with their configs.'),
      acls: patterns('The users whose ACLs are covered.'),
      quotas: patterns('The users whose quotas are covered.'),
      users: patterns('The users whose SCRAM credentials are covered.'),
    }),
    'What this file describes completely. apply --prune deletes the other items in this scope.',
  ),
  topics: section(byName(topicName, v.nullable(topic)), 'Topics, by name.'),
  users: section(
    byName(v.pipe(v.string(), v.minLength(1, 'is an empty name')), v.nullable(user)),
    'Users, by name. The name * stands for all users.',
  ),
  quotas: section(list(quota), 'The quotas of client IDs and IP addresses.'),
})

export type ClusterFile = v.InferOutput<typeof clusterFile>
export type AclRule = v.InferOutput<typeof aclRule>
export type UserEntry = v.InferOutput<typeof user>
export type TopicEntry = v.InferOutput<typeof topic>
export type QuotaEntry = v.InferOutput<typeof quota>
