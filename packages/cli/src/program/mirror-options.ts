/** The options that the `mirror` commands share. The usual client options name the target. */
import { UsageError } from '@trimaran/common/tool'
import { type OptionSpec, repeatable, required } from './define-command.ts'
import {
  type ClientCommandOptions,
  clientOptions,
  registryOption,
  type RegistryOptions,
} from './options.ts'

const sourceServers: OptionSpec<string> = {
  help: 'bootstrap servers of the source cluster',
  configure: option =>
    option.argParser((value, previous?: string) => {
      if (previous === undefined) return value
      throw new UsageError(
        'A mirror has one source. Specify --source once, with brokers of one cluster.',
      )
    }),
}

export const sourceOptions = {
  '--source <host:port,…>': required<string>(sourceServers),
  '--source-config <file>': 'Kafka client properties file for the source and its schema registry',
  '--source-token-command <command>':
    'a shell command that prints an OAUTHBEARER token for the source, as for MSK IAM',
}
export interface SourceOptions {
  readonly source: string
  readonly sourceConfig?: string
  readonly sourceTokenCommand?: string
}

export const mirrorOptions = { ...sourceOptions, ...clientOptions }
export interface MirrorCommandOptions extends SourceOptions, ClientCommandOptions {}

/** For the commands that can work without the source. */
export const optionalSourceOptions = { ...mirrorOptions, '--source <host:port,…>': sourceServers }
export interface OptionalSourceOptions extends Partial<SourceOptions>, ClientCommandOptions {}

export const principalMapOption = {
  '--principal-map <file>': 'a JSON object that renames principals: {"User:old": "User:new"}',
}

export const selectionOptions = {
  '-t, --topic <name>': repeatable(
    'a topic, or a prefix that ends in *; without it, all topics, or the selection of the existing mirror',
  ),
  '--exclude <name>': repeatable(
    'a topic or prefix to leave out, or user:NAME, acl:PRINCIPAL or quota:ENTITY',
  ),
  ...principalMapOption,
  '--accept-unverified-source':
    'accept a source without topic IDs or leader epochs, whose data loss could go unnoticed',
}
export interface SelectionOptions {
  readonly topic: readonly string[]
  readonly exclude: readonly string[]
  readonly principalMap?: string
  readonly acceptUnverifiedSource?: boolean
}

export const schemaOptions = {
  '--source-registry <url,…>':
    "the source's schema registry; defaults to schema.registry.url in --source-config",
  ...registryOption,
  '--skip-schemas': 'do not copy schemas',
}
export interface SchemaOptions extends RegistryOptions {
  readonly sourceRegistry?: string
  readonly skipSchemas?: boolean
}
