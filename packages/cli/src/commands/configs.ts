import { apis, errorCodes, privateApis, type IncomingResponseOf } from '@trimaran/protocol'
import {
  brokerKeyProblems,
  lostDefaultWarnings,
  withTopicKeySuggestion,
} from '@trimaran/config/dynamic-keys'
import { ignoredKeyWarnings } from '@trimaran/config/ignored-keys'
import { printable } from '@trimaran/common/printable'
import { formatKafkaError, type ClusterClient, type KafkaConnection } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { withClient } from '@trimaran/terminal/with-client'
import { requireSuccess } from '@trimaran/admin/client'
import { parseDeadLetterSettings } from '@trimaran/metadata'
import {
  formatErrorMessage,
  printJson,
  printLine,
  printNotice,
  printWarning,
  table,
} from '@trimaran/terminal/output'
import { parseConfigSetting } from '../program/config-setting.ts'
import type { ClientCommandOptions } from '../program/options.ts'
import { type RunningCommand, suggestedCommand } from '../program/suggested-command.ts'
import {
  resourceTypes,
  topicResource,
  brokerResource,
  groupResource,
  loggersResource,
  overrideSourceOf,
  configSources,
  describeConfigs,
  alterConfigs,
  resetToDefault,
  type ConfigResource,
} from '@trimaran/admin/configs'
import { deadLetterWarning } from './dead-letter-warning.ts'
import { reportOutcomes } from './outcomes.ts'

/** Labels for the ConfigSource values of DescribeConfigs. */
const sources: Readonly<Record<number, string>> = {
  1: 'topic',
  2: 'broker',
  3: 'all brokers',
  4: 'file',
  5: 'default',
  6: 'memory',
  8: 'group',
}
/** The sources of dynamic configs, as opposed to defaults and server.properties. */
const dynamicSources = new Set([1, 2, 3, 6, 8])

function parseResource(kind: string, name: string): ConfigResource {
  // Also accept the plural forms, which kafka-configs.sh uses for --entity-type.
  if (kind === 'topic' || kind === 'topics') return topicResource(name)
  if (kind === 'broker' || kind === 'brokers') return brokerResource(name === 'default' ? '' : name)
  if (kind === 'group' || kind === 'groups') return groupResource(name)
  if (/^(broker-)?loggers?$/.test(kind)) return loggersResource(name)
  throw new UsageError(`Unknown entity type "${kind}". Use topic, broker, group or logger.`)
}

const isLoggers = ({ resourceType }: ConfigResource): boolean =>
  resourceType === resourceTypes.brokerLoggers

/** A broker's own configs must be requested from that broker. */
async function connectionFor(
  client: ClusterClient,
  resource: ConfigResource,
): Promise<KafkaConnection> {
  const isBroker = resource.resourceType === resourceTypes.brokers && resource.resourceName !== ''
  if (isBroker || isLoggers(resource)) {
    if (!/^\d+$/.test(resource.resourceName))
      throw new UsageError(`The broker id must be a number, not "${resource.resourceName}".`)
    return client.broker(Number(resource.resourceName))
  }
  return client.anyBroker()
}

type Config = IncomingResponseOf<typeof apis.describeConfigs>['results'][number]['configs'][number]

/** Returns all configs if `keys` is null. */
async function fetchConfigs(
  connection: KafkaConnection,
  resource: ConfigResource,
  keys: readonly string[] | null,
): Promise<readonly Config[]> {
  const [result] = await describeConfigs(connection, [resource], { keys })
  if (result === undefined) throw new CliError(formatKafkaError(errorCodes.UNKNOWN_SERVER_ERROR))
  requireSuccess(result)
  return result.configs
}

const isTrimaran = (connection: KafkaConnection): boolean =>
  connection.versionOf(privateApis.describeNode) !== null

function checkBrokerKeys(connection: KafkaConnection, keys: readonly string[]): void {
  for (const problem of brokerKeyProblems(keys)) {
    if (isTrimaran(connection)) throw new CliError(printable(problem))
    printWarning(printable(problem))
  }
}

function warnAboutIgnoredKeys(dynamicKeys: readonly string[]): void {
  for (const warning of ignoredKeyWarnings(dynamicKeys)) printWarning(warning)
}

/** The config has already changed, so a failed check must not fail the command. */
async function warnAboutDeadLetterTopic(client: ClusterClient, topicName: string): Promise<void> {
  try {
    const warning = await deadLetterWarning(client, topicName)
    if (warning !== null) printWarning(warning)
  } catch (error) {
    printNotice(`The dead-letter topic was not checked: ${formatErrorMessage(error)}`)
  }
}

export async function describe(
  kind: string,
  name: string,
  options: ClientCommandOptions & { readonly all?: boolean },
): Promise<void> {
  const resource = parseResource(kind, name)
  await withClient(options, async client => {
    const configs = await fetchConfigs(await connectionFor(client, resource), resource, null)
    const entries = configs
      .filter(config => options.all === true || dynamicSources.has(config.configSource))
      .map(config => ({
        name: config.name,
        value: config.isSensitive ? null : config.value,
        source: sources[config.configSource] ?? 'unknown',
      }))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    const dynamic = configs.filter(config => dynamicSources.has(config.configSource))
    warnAboutIgnoredKeys(dynamic.map(config => config.name))
    if (options.json === true) printJson(entries)
    else if (entries.length === 0)
      printLine('No dynamic configs are set. Use --all to show defaults.')
    else
      printLine(
        table(
          ['SETTING', 'VALUE', 'FROM'],
          entries.map(config => [config.name, config.value ?? '(hidden)', config.source]),
        ),
      )
  })
}

interface AlterOptions extends ClientCommandOptions {
  readonly set: readonly string[]
  readonly delete: readonly string[]
}

export async function alter(
  kind: string,
  name: string,
  options: AlterOptions,
  command: RunningCommand,
): Promise<void> {
  const resource = parseResource(kind, name)
  const settings = options.set
    .map(text => parseConfigSetting('--set', text))
    // Brokers accept only uppercase levels, whereas log.level is written in lowercase.
    .map(([key, value]) => [key, isLoggers(resource) ? value.toUpperCase() : value] as const)
  const configs = [...settings, ...options.delete.map(resetToDefault)]
  if (configs.length === 0)
    throw new UsageError('Nothing to change. Specify --set key=value or --delete key.')
  await withClient(options, async client => {
    const connection = await connectionFor(client, resource)
    const keys = configs.map(([key]) => key)
    const keysToSet = settings.map(([key]) => key)
    if (resource.resourceType === resourceTypes.brokers) checkBrokerKeys(connection, keysToSet)
    const fetchChanged = () => fetchConfigs(connection, resource, isLoggers(resource) ? null : keys)
    // Ignore errors here: the alter request rejects an unknown topic or key with a better message.
    const before = options.json === true ? null : await fetchChanged().catch(() => null)
    const outcomes = await alterConfigs(connection, [resource], configs)
    reportOutcomes(
      options.json,
      `Altered ${kind}`,
      outcomes.map(each => ({ ...withTopicKeySuggestion(each), name })),
    )
    const isDone = outcomes.every(({ errorCode }) => errorCode === errorCodes.NONE)
    if (isDone) warnAboutIgnoredKeys(keysToSet)
    const { topicName } = parseDeadLetterSettings(new Map(settings))
    if (isDone && topicName !== '') await warnAboutDeadLetterTopic(client, topicName)
    if (!isDone || before === null) return
    const after = await fetchChanged()
    const revertFlags = [...new Set(keys)]
      .toSorted()
      .flatMap(key => printChange(key, resource, before, after))
    if (overrideSourceOf(resource) === configSources.allBrokers && isTrimaran(connection))
      for (const warning of before.flatMap(old => lostDefaultWarnings(old.name, old.value)))
        printWarning(warning)
    // A name that starts with a dash would be parsed as an option.
    const revert = name.startsWith('-') ? [...revertFlags, '--', name] : [name, ...revertFlags]
    if (isTiered(before) && !isTiered(after))
      printNotice('Tiered storage is now disabled, and the remote records are permanently deleted.')
    else if (!isTiered(before) && isTiered(after))
      printNotice('To stop uploads and keep the remote records, set remote.log.copy.disable=true.')
    else if (revertFlags.length > 0)
      printNotice(`To revert: ${suggestedCommand(['configs', 'alter', kind, ...revert], command)}`)
  })
}

/** Prints the old and new value to stderr, and returns the options that revert the change. */
function printChange(
  key: string,
  resource: ConfigResource,
  before: readonly Config[],
  after: readonly Config[],
): string[] {
  const old = before.find(config => config.name === key)
  const updated = after.find(config => config.name === key)
  if (old?.value === updated?.value && old?.configSource === updated?.configSource) return []
  const formatConfigValue = (config: Config | undefined): string =>
    config?.isSensitive === true ? '(hidden)' : (config?.value ?? 'not set')
  printNotice(printable(`  ${key}: ${formatConfigValue(old)} → ${formatConfigValue(updated)}`))
  if (old?.configSource !== overrideSourceOf(resource)) return ['--delete', key]
  if (isLoggers(resource)) {
    // Brokers do not say whether a level is inherited, but one that equals root's usually is.
    const root = before.find(config => config.name === 'root')
    if (old !== root && old.value === root?.value) return ['--delete', key]
    // A node can start with logging off, but FATAL is the highest level that a request can set.
    if (old.value === 'OFF') return ['--set', `${key}=FATAL`]
  }
  // Brokers do not reveal the old value of a secret, so no command can restore it.
  return old.isSensitive ? [] : ['--set', `${key}=${old.value ?? ''}`]
}

const isTiered = (configs: readonly Config[]): boolean =>
  configs.some(({ name, value }) => name === 'remote.storage.enable' && value === 'true')
