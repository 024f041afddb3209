import { clientOptions, jsonOption, yesOption } from './options.ts'
import {
  commandGroup,
  oneOf,
  repeatable,
  defineCommand,
  wholeNumber,
  withDefault,
} from './define-command.ts'

const principal = ['<user>', 'alice, User:alice, or "*" for all users'] as const
const operations = [
  '<operations>',
  'comma-separated list: read, write, create, delete, alter, describe, describe-configs, alter-configs, all, …',
] as const

const resourceOptions = {
  '-t, --topic <name>': repeatable('a topic'),
  '-g, --group <id>': repeatable('a group'),
  '--transactional-id <id>': repeatable('a transactional id'),
  '--cluster': 'the cluster resource',
}
const patternOptions = {
  ...resourceOptions,
  '--literal': 'treat a trailing * as part of the name instead of as a prefix pattern',
}
const filterOptions = {
  '-u, --user <user>': 'only ACLs for this user',
  '--operation <operation>': 'only ACLs for this operation',
  '--host <address>': 'only ACLs with exactly this client address or subnet',
  '--permission <permission>': oneOf(['any', 'allow', 'deny']),
  ...patternOptions,
  ...clientOptions,
}
const ruleOptions = {
  ...patternOptions,
  '--exact': 'store the names as typed, even if they are unlikely to match',
  '--host <address>': withDefault(
    '*',
    'only for clients at this IP address, or in this subnet (CIDR)',
  ),
  ...clientOptions,
}

export const security = commandGroup('security', "inspect a node's security configuration", [
  defineCommand('check', {
    description:
      'list the sockets that a node would open, and their protection; exit code 1 if exposed',
    options: {
      '-c, --config <file>': 'server.properties; environment variables also apply, as with start',
      '-o, --override <key=value>': repeatable('override a setting from the file'),
      '--add-scram <credential>': repeatable('an initial SCRAM user, as with start'),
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

export const acls = commandGroup('acls|acl', 'manage ACLs and check authorization', [
  defineCommand('list|ls', {
    description: 'list ACLs; for a named resource or user, list all ACLs that apply to it',
    options: filterOptions,
    examples: ['trimaran acls list', 'trimaran acls list --topic orders'],
    load: async () => (await import('../commands/acls.ts')).list,
  }),
  defineCommand('allow', {
    description: 'allow operations; a name ending in * is a prefix pattern',
    arguments: [principal, operations],
    options: ruleOptions,
    examples: [
      'trimaran acls allow shop write --topic orders',
      "trimaran acls allow billing read --topic orders --group 'billing-*'",
      'trimaran acls allow ops describe --cluster --host 10.0.0.0/8',
    ],
    load: async () => (await import('../commands/acls.ts')).allow,
  }),
  defineCommand('deny', {
    description: 'deny operations, overriding any ACL that allows them',
    arguments: [principal, operations],
    options: ruleOptions,
    examples: ["trimaran acls deny '*' delete --topic 'audit-*'"],
    load: async () => (await import('../commands/acls.ts')).deny,
  }),
  defineCommand('delete|rm', {
    description: 'delete the ACLs that match these filters exactly',
    options: {
      ...yesOption,
      '--dry-run': 'only show what would be deleted',
      '--recovery-lockdown': 'delete the deny-all ACLs that quorum recover added',
      ...filterOptions,
    },
    examples: ['trimaran acls delete --user shop --topic orders'],
    load: async () => (await import('../commands/acls.ts')).remove,
  }),
  defineCommand('enforce-subnets', {
    description: 'review and enforce the subnet ACLs that an earlier release stored without effect',
    options: {
      ...yesOption,
      '--dry-run': 'only show what would be enforced',
      ...clientOptions,
    },
    examples: ['trimaran acls enforce-subnets --dry-run'],
    load: async () => (await import('../commands/acls.ts')).enforceSubnets,
  }),
  defineCommand('check', {
    description: 'check whether a user is authorized, and by which rule; exit code 1 if denied',
    arguments: [['<user>', 'alice, or User:alice'], operations],
    options: {
      ...resourceOptions,
      '--host <address>': "the client's IP address, for host-specific ACLs",
      ...clientOptions,
    },
    examples: ['trimaran acls check billing read --topic orders --group billing-1'],
    load: async () => (await import('../commands/acls-check.ts')).check,
  }),
])

export const users = commandGroup('users|user', 'manage SCRAM users', [
  defineCommand('list|ls', {
    description: 'list SCRAM users and their mechanisms',
    options: clientOptions,
    examples: ['trimaran users list'],
    load: async () => (await import('../commands/users.ts')).list,
  }),
  defineCommand('set|create', {
    description: 'create a user, or change the password',
    arguments: ['<name>'],
    options: {
      '--password-file <file>':
        'read the password from this file, or from standard input with - (default: generate and print a random password)',
      '--mechanism <mechanism>': oneOf(['both', 'SCRAM-SHA-256', 'SCRAM-SHA-512']),
      '--iterations <count>': withDefault(4096, wholeNumber('PBKDF2 iterations, up to 16384')),
      '--replace': 'without --password-file: generate a new password for an existing user',
      ...clientOptions,
    },
    ignoredOptions: ({ passwordFile }) => ({
      replace: passwordFile !== undefined && 'with --password-file',
    }),
    examples: ['trimaran users create shop', 'trimaran users set shop --password-file shop.secret'],
    load: async () => (await import('../commands/users.ts')).set,
  }),
  defineCommand('delete|rm', {
    description: "delete a user's credentials and end its sessions; ACLs and quotas remain",
    arguments: ['<name>'],
    options: clientOptions,
    examples: ['trimaran users delete shop'],
    load: async () => (await import('../commands/users.ts')).remove,
  }),
])

const entityOptions = {
  '-u, --user <name>': 'a user, or "*" for the default user quota',
  '--client-id <id>': 'a client id, or "*"',
  '--ip <address>': 'an address, or "*"',
  ...clientOptions,
}

export const quotas = commandGroup('quotas|quota', 'manage client quotas', [
  defineCommand('list|ls', {
    description: 'show quotas',
    options: entityOptions,
    examples: ['trimaran quotas list'],
    load: async () => (await import('../commands/quotas.ts')).list,
  }),
  defineCommand('set', {
    description:
      'set quotas; rates are per second per broker, and byte rates accept units such as 10MiB',
    arguments: [
      [
        '<key=value...>',
        'producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate; with --ip, connection_creation_rate',
      ],
    ],
    options: { '--exact': ruleOptions['--exact'], ...entityOptions },
    examples: [
      'trimaran quotas set --user shop producer_byte_rate=10MiB',
      "trimaran quotas set --ip '*' connection_creation_rate=50",
    ],
    load: async () => (await import('../commands/quotas.ts')).set,
  }),
  defineCommand('delete|rm', {
    description: 'delete the given quota keys, or all quotas of a user, client id or IP address',
    arguments: ['[key...]'],
    options: entityOptions,
    examples: ['trimaran quotas delete --user shop'],
    load: async () => (await import('../commands/quotas.ts')).remove,
  }),
])
