import { clientOptions, jsonOption } from './options.ts'
import { family, oneOf, repeatable, verb, wholeNumber, withDefault } from './verb.ts'

const principal = ['<user>', 'alice, User:alice, or "*" for everybody'] as const
const operations = [
  '<operations>',
  'read, write, create, delete, alter, describe, describe-configs, alter-configs, all, …; with commas',
] as const

const resourceOptions = {
  '-t, --topic <name>': repeatable('a topic'),
  '-g, --group <id>': repeatable('a group'),
  '--transactional-id <id>': repeatable('a transactional id'),
  '--cluster': 'the cluster as a whole',
}
const patternOptions = {
  ...resourceOptions,
  '--literal': 'a * at the end of a name is part of it, and makes it no prefix',
}
const filterOptions = {
  '-u, --user <user>': 'only the ACLs that name this user',
  '--operation <operation>': 'only the ACLs of this operation',
  '--host <address>': 'only the ACLs that name this address',
  '--permission <permission>': oneOf(['any', 'allow', 'deny']),
  ...patternOptions,
  ...clientOptions,
}
const ruleOptions = {
  ...patternOptions,
  '--host <address>': withDefault('*', 'only for clients at this address'),
  ...clientOptions,
}

export const security = family('security', "inspect a node's security configuration", [
  verb('check', {
    description:
      'list the sockets that a node would open, and their protection; exit code 1 if exposed',
    options: {
      '-c, --config <file>': 'server.properties; the environment is read too, as by start',
      '-o, --override <key=value>': repeatable('a setting that wins over the file'),
      '--container': "use the image's defaults, variables and mounted files; implied in the image",
      '--strict': 'exit with code 1 on warnings too',
      ...jsonOption,
    },
    examples: [
      'trimaran security check --config config/server.properties',
      'trimaran security check --strict --json',
    ],
    load: async () => (await import('../commands/security-check.ts')).check,
  }),
])

export const acls = family('acls|acl', 'say who may do what, and ask why', [
  verb('list|ls', {
    description: 'show ACLs; for a name, all that apply to it',
    options: filterOptions,
    examples: ['trimaran acls list', 'trimaran acls list --topic orders'],
    load: async () => (await import('../commands/acls.ts')).list,
  }),
  verb('allow', {
    description: 'allow operations; a name with * at its end is a prefix',
    arguments: [principal, operations],
    options: ruleOptions,
    examples: [
      'trimaran acls allow shop write --topic orders',
      "trimaran acls allow billing read --topic orders --group 'billing-*'",
    ],
    load: async () => (await import('../commands/acls.ts')).allow,
  }),
  verb('deny', {
    description: 'deny operations, whatever other ACLs allow',
    arguments: [principal, operations],
    options: ruleOptions,
    examples: ["trimaran acls deny '*' delete --topic 'audit-*'"],
    load: async () => (await import('../commands/acls.ts')).deny,
  }),
  verb('delete|rm', {
    description: 'delete the ACLs that have exactly these names',
    options: {
      '-y, --yes': 'do not ask at a terminal',
      '--dry-run': 'only show what would be deleted',
      '--recovery-lockdown': 'the ACLs with which quorum recover has denied everything',
      ...filterOptions,
    },
    examples: ['trimaran acls delete --user shop --topic orders'],
    load: async () => (await import('../commands/acls.ts')).remove,
  }),
  verb('check', {
    description: 'say whether a user may do something, and by which rule; exit code 1 if not',
    arguments: [['<user>', 'alice, or User:alice'], operations],
    options: {
      ...resourceOptions,
      '--host <address>': "the client's address, for ACLs that name one",
      ...clientOptions,
    },
    examples: ['trimaran acls check billing read --topic orders --group billing-1'],
    load: async () => (await import('../commands/acls-check.ts')).check,
  }),
])

export const users = family('users|user', 'users who log in with SCRAM', [
  verb('list|ls', {
    description: 'show the users of SCRAM, with their mechanisms',
    options: clientOptions,
    examples: ['trimaran users list'],
    load: async () => (await import('../commands/users.ts')).list,
  }),
  verb('set|create', {
    description: 'create a user, or change the password',
    arguments: ['<name>'],
    options: {
      '--password-file <file>':
        'read the password from this file, or with - from standard input; without it, a random one is printed',
      '--mechanism <mechanism>': oneOf(['both', 'SCRAM-SHA-256', 'SCRAM-SHA-512']),
      '--iterations <count>': withDefault(4096, wholeNumber('rounds of PBKDF2, up to 16384')),
      '--replace': 'without --password-file: give a user who exists a new password',
      ...clientOptions,
    },
    noEffect: ({ passwordFile }) => ({
      replace: passwordFile !== undefined && 'with --password-file',
    }),
    examples: ['trimaran users create shop', 'trimaran users set shop --password-file shop.secret'],
    load: async () => (await import('../commands/users.ts')).set,
  }),
  verb('delete|rm', {
    description: 'delete a user; the ACLs, quotas and open connections stay',
    arguments: ['<name>'],
    options: clientOptions,
    examples: ['trimaran users delete shop'],
    load: async () => (await import('../commands/users.ts')).remove,
  }),
])

const entityOptions = {
  '-u, --user <name>': 'a user, or "*" for each that has no quota of its own',
  '--client-id <id>': 'a client id, or "*"',
  '--ip <address>': 'an address, or "*"',
  ...clientOptions,
}

export const quotas = family('quotas|quota', 'limit what a client may take of each broker', [
  verb('list|ls', {
    description: 'show quotas',
    options: entityOptions,
    examples: ['trimaran quotas list'],
    load: async () => (await import('../commands/quotas.ts')).list,
  }),
  verb('set', {
    description: 'set quotas; rates are per second and broker, and bytes may be written as 10MiB',
    arguments: [
      [
        '<key=value...>',
        'producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate; of an address, connection_creation_rate',
      ],
    ],
    options: entityOptions,
    examples: [
      'trimaran quotas set --user shop producer_byte_rate=10MiB',
      "trimaran quotas set --ip '*' connection_creation_rate=50",
    ],
    load: async () => (await import('../commands/quotas.ts')).set,
  }),
  verb('delete|rm', {
    description: 'delete quotas: those with these keys, or all of a user, client id or address',
    arguments: ['[key...]'],
    options: entityOptions,
    examples: ['trimaran quotas delete --user shop'],
    load: async () => (await import('../commands/quotas.ts')).remove,
  }),
])
