import {
  commandGroup,
  defineCommand,
  repeatable,
  withSuggestions,
  wholeNumber,
} from './define-command.ts'
import { clientOptions, registryOption, yesOption } from './options.ts'

const { '-b, --bootstrap-server <host:port,…>': _, ...clusterSelection } = clientOptions
const commonOptions = { ...registryOption, ...clusterSelection }

const fileArguments = ['<subject>', ['<file>', 'the schema file, or - for standard input']] as const
const fileOptions = {
  '--type <avro|protobuf|json>': 'the schema type; inferred from .avsc, .proto and .json',
  '-r, --reference <name=subject[:version]>': repeatable(
    'a schema that this one references by type name, import path or $ref',
  ),
  '--normalize': 'normalize the schema, so that equivalent spellings are one version',
}

const directions = ['BACKWARD', 'FORWARD', 'FULL']
export const compatibilityLevels = [
  ...directions.flatMap(each => [each, `${each}_TRANSITIVE`]),
  'NONE',
]
export const registryModes = ['READWRITE', 'READONLY', 'IMPORT']

export const schemas = commandGroup('schemas', 'manage the schemas in a schema registry', [
  defineCommand('list|ls', {
    description: 'list the subjects, or the versions of a subject',
    arguments: ['[subject]'],
    options: { '--deleted': 'include soft-deleted subjects and versions', ...commonOptions },
    examples: ['trimaran schemas list', 'trimaran schemas list orders-value'],
    load: async () => (await import('../commands/schemas.ts')).list,
  }),
  defineCommand('show', {
    description: 'print a schema',
    arguments: ['[subject]', ['[version]', 'a version number; defaults to latest']],
    options: {
      '--id <id>': wholeNumber('instead of a subject: the schema ID', 1),
      '--guid <guid>': 'instead of a subject: the schema GUID',
      '--deleted': 'also find a soft-deleted version',
      ...commonOptions,
    },
    examples: ['trimaran schemas show orders-value 2', 'trimaran schemas show --id 7 --json'],
    load: async () => (await import('../commands/schemas.ts')).show,
  }),
  defineCommand('register', {
    description: 'add a schema to a subject; exit with 4 if it is incompatible',
    arguments: fileArguments,
    options: { ...fileOptions, ...commonOptions },
    examples: [
      'trimaran schemas register orders-value order.avsc',
      'trimaran schemas register orders-value order.proto -r money.proto=money:1',
    ],
    load: async () => (await import('../commands/schemas.ts')).register,
  }),
  defineCommand('check', {
    description: 'test a schema without registering it; exit with 4 if it is incompatible',
    arguments: fileArguments,
    options: {
      '--against <version>': withSuggestions(
        ['latest'],
        'compare with this version, instead of those that the compatibility level requires',
      ),
      ...fileOptions,
      ...commonOptions,
    },
    examples: ['trimaran schemas check orders-value order.avsc'],
    load: async () => (await import('../commands/schemas.ts')).check,
  }),
  defineCommand('delete|rm', {
    description: 'soft-delete a subject or one of its versions',
    arguments: ['<subject>', ['[version]', 'a version number or latest; defaults to all versions']],
    options: {
      '--permanent': 'delete permanently, which can make existing records undecodable',
      ...yesOption,
      ...commonOptions,
    },
    examples: ['trimaran schemas delete orders-value 2'],
    load: async () => (await import('../commands/schemas.ts')).remove,
  }),
  defineCommand('config', {
    description: 'show or set the compatibility level and mode, globally or for a subject',
    arguments: ['[subject]'],
    options: {
      '--level <level>': withSuggestions(compatibilityLevels, compatibilityLevels.join(', ')),
      '--mode <mode>': withSuggestions(registryModes, registryModes.join(', ')),
      '--force': 'with --mode IMPORT: change the mode even if schemas exist',
      '--reset': 'make the subject use the global level and mode',
      ...commonOptions,
    },
    ignoredOptions: ({ mode }) => ({
      force: mode?.toUpperCase() !== 'IMPORT' && 'without --mode IMPORT',
    }),
    examples: [
      'trimaran schemas config orders-value --level FULL_TRANSITIVE',
      'trimaran schemas config --mode READONLY',
    ],
    load: async () => (await import('../commands/schemas-config.ts')).config,
  }),
])
