import { apis, errorCodes } from '@trimaran/protocol'
import { parseProperties } from '@trimaran/config/properties-file'
import type { ClusterClient, KafkaConnection } from '@trimaran/client'
import { ignoredKeyWarnings } from '@trimaran/config/ignored-keys'
import { CliError, UsageError } from '@trimaran/common/tool'
import { ResponseError } from '@trimaran/admin/client'
import { listGroups } from '@trimaran/admin/groups'
import { printLine, printWarning } from '@trimaran/terminal/output'
import { printable } from '@trimaran/common/printable'
import { atMostOneOf } from '../actions.ts'
import { clusterOptions, controllerOption, readText, withCluster } from '../cluster.ts'
import { exceptionText, KafkaApiError, toApiError, throwIfError } from '../errors.ts'
import { flag, repeatable, noEffect, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { alterClient, describeClient, isClientEntity } from './client-configs.ts'
import { parseEntities, entityOptions, singularEntityType, type Entity } from './config-entity.ts'
import {
  topicResource,
  brokerResource,
  groupResource,
  loggersResource,
  resourceTypes,
  overrideSourceOf,
  describeConfigs,
  alterConfigs,
  resetToDefault,
  type ConfigResource,
  type ConfigChange,
} from '@trimaran/admin/configs'

export const configs: Script = {
  purpose:
    'Describes and alters topic, broker and group configs, log levels, quotas and SCRAM credentials.',
  actions: {
    describe: { optional: [...entityOptions, 'all'], ignored: ['add-config-file'] },
    alter: {
      optional: [...entityOptions, 'add-config', 'add-config-file', 'delete-config'],
      ignored: ['all'],
    },
  },
  options: {
    ...clusterOptions,
    ...controllerOption,
    describe: flag('Describe configs.'),
    alter: flag('Alter configs.'),
    all: flag('With --describe: include configs that have their default value.'),
    'entity-type': repeatable(
      'The entity type: topics, brokers, broker-loggers, groups, users, clients or ips.',
    ),
    'entity-name': repeatable('The entity name, such as a topic, group or broker id.'),
    'entity-default': flag(
      'The default entity of the type, such as the cluster-wide broker defaults.',
    ),
    topic: single('Short for --entity-type topics --entity-name.'),
    broker: single('Short for --entity-type brokers --entity-name.'),
    'broker-defaults': flag('Short for --entity-type brokers --entity-default.'),
    'broker-logger': single('Short for --entity-type broker-loggers --entity-name.'),
    user: single('A user.'),
    'user-defaults': flag('The defaults for all users.'),
    client: single('A client id.'),
    'client-defaults': flag('The defaults for all client ids.'),
    ip: single('An IP address.'),
    'ip-defaults': flag('The defaults for all IP addresses.'),
    group: single('Short for --entity-type groups --entity-name.'),
    'client-metrics': single('A client metrics subscription.'),
    'add-config': single('The configs to set: a=1,b=[x,y].'),
    'add-config-file': single('A properties file with the configs to set.'),
    'delete-config': repeatable('The configs to reset to their defaults: a,b.'),
    force: noEffect(flag('This script never prompts for confirmation.')),
    'zk-tls-config-file': noEffect(single('ZooKeeper is not used.')),
  },
  run: async (options, context) => {
    const entities = parseEntities(options, context.args)
    const changes = options.has('alter') ? parseConfigChanges(options) : null
    try {
      await withCluster(options, context, async client => {
        const clientEntities = entities.filter(isClientEntity)
        const isUserAndClientPair = clientEntities[0]?.type !== clientEntities.at(-1)?.type
        for (const each of isUserAndClientPair
          ? [clientEntities]
          : clientEntities.map(part => [part]))
          await (changes === null
            ? describeClient(client, each)
            : alterClient(client, each, changes))
        for (const entity of clientEntities.length === 0 ? entities : [])
          await (changes === null
            ? describe(client, entity, options)
            : alter(client, entity, changes))
      })
      return 0
    } catch (error) {
      if (!(error instanceof KafkaApiError || error instanceof ResponseError)) throw error
      process.stderr.write(
        `Error while executing config command with args '${context.args.map(withoutSecrets).join(' ')}'\n${exceptionText(error)}\n`,
      )
      return 1
    }
  },
}

/** Hides the rest of an argument from the first value that may be a secret. */
const withoutSecrets = (arg: string): string =>
  arg.replace(/(password|secret|jaas\.config|keystore\.key)([\w.]*\s*=).*/is, '$1$2[hidden]')

function toConfigResource(type: Entity['type'], name: string): ConfigResource {
  if (type === 'topics') return topicResource(name)
  if (type === 'groups') return groupResource(name)
  return type === 'broker-loggers' ? loggersResource(name) : brokerResource(name)
}

const isOfBroker = (type: Entity['type']): boolean =>
  type === 'brokers' || type === 'broker-loggers'

function parseConfigChanges(options: ScriptOptions): ConfigChange[] {
  atMostOneOf(options, ['add-config', 'add-config-file'])
  const file = options.value('add-config-file')
  const settings = [
    ...(file === undefined ? [] : parseProperties(readText(file), file)),
    ...parseConfigList(options.value('add-config')),
  ]
  const removed = options.all('delete-config').flatMap(text => text.split(','))
  const changes = [...settings, ...removed.map(key => resetToDefault(key.trim()))]
  if (changes.length === 0)
    throw new UsageError(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    )
  return changes
}

/** Reads `a=1,b=[x,y]`. Brackets enclose a value that has commas in it. */
function parseConfigList(text: string | undefined): [string, string][] {
  if (text === undefined) return []
  return text.split(/,(?=[^\]]*(?:\[|$))/).map(part => {
    const index = part.indexOf('=')
    if (index <= 0)
      throw new UsageError(
        'requirement failed: Invalid entity config: all configs to be added must be in the format "key=val" or  "key=[val1,val2]" to group values which contain commas.',
      )
    return [
      part.slice(0, index).trim(),
      part
        .slice(index + 1)
        .replaceAll(/[[\]]/g, '')
        .trim(),
    ]
  })
}

/** Per-broker config requests must go to that broker. */
async function connectionFor(
  client: ClusterClient,
  { type, name }: Entity,
): Promise<KafkaConnection> {
  if (!isOfBroker(type) || name === undefined || name === '') return client.anyBroker()
  if (!/^\d+$/.test(name))
    throw new UsageError(
      `The entity name for ${type} must be a valid integer broker id, found: ${name}`,
    )
  return client.broker(Number(name))
}

async function alter(
  client: ClusterClient,
  entity: Entity,
  changes: readonly ConfigChange[],
): Promise<void> {
  const { type, name = '' } = entity
  if (type === 'client-metrics')
    throw new CliError(`Configs for ${type} are not supported: client metrics are not collected.`)
  const broker = await connectionFor(client, entity)
  if (type === 'broker-loggers') await requireLoggers(broker, name, changes)
  const responses = await alterConfigs(broker, [toConfigResource(type, name)], changes)
  for (const each of responses) throwIfError(each)
  const setKeys = changes.filter(([, value]) => value !== null).map(([key]) => key)
  for (const warning of ignoredKeyWarnings(setKeys)) printWarning(warning)
  printLine(
    name === ''
      ? `Completed updating default config for ${type} in the cluster.`
      : `Completed updating config for ${singularEntityType(type)} ${name}.`,
  )
}

/** Like Kafka's tool, this reports all unknown loggers, whereas the broker reports the first. */
async function requireLoggers(
  broker: KafkaConnection,
  nodeId: string,
  changes: readonly ConfigChange[],
): Promise<void> {
  const [result] = await describeConfigs(broker, [loggersResource(nodeId)])
  // A user who has only CLUSTER_ACTION can change a controller's loggers, but not list them.
  if (result?.errorCode !== errorCodes.NONE) return
  const known = new Set(result.configs.map(({ name }) => name))
  const unknown = changes.map(([name]) => name).filter(name => !known.has(name))
  if (unknown.length > 0)
    throw new CliError(
      printable(`Invalid broker logger(s): ${unknown.join(',')}. --describe lists the loggers.`),
    )
}

async function describe(
  client: ClusterClient,
  entity: Entity,
  options: ScriptOptions,
): Promise<void> {
  // There are no client metrics subscriptions, and Kafka's tool prints nothing for an empty list.
  if (entity.type === 'client-metrics') return
  if (entity.type === 'broker-loggers' && entity.name === undefined)
    throw new UsageError('An entity name must be specified with --describe of broker-loggers')
  if (entity.type === 'groups') return describeGroups(client, entity, options)
  const names = entity.name === undefined ? await listEntityNames(client, entity) : [entity.name]
  for (const name of names) await describeOne(client, { ...entity, name }, options)
}

/** Includes groups that exist or have dynamic configs. */
async function describeGroups(
  client: ClusterClient,
  { type, name }: Entity,
  options: ScriptOptions,
): Promise<void> {
  const listed = await client.request(apis.listConfigResources, {
    resourceTypes: [resourceTypes.groups],
  })
  const knownGroups = new Set([
    ...listed.configResources.map(({ resourceName }) => resourceName),
    ...(await listGroups(client)).map(({ groupId }) => groupId),
  ])
  // A client that may describe only its own group cannot list the groups that have configs.
  const isListed = listed.errorCode === errorCodes.NONE
  if (name !== undefined && isListed && !knownGroups.has(name) && !options.has('all')) {
    printLine(printable(`The group '${name}' doesn't exist and doesn't have dynamic config.`))
    return
  }
  for (const each of name === undefined ? [...knownGroups].toSorted() : [name])
    await describeOne(client, { type, name: each }, options)
}

async function listEntityNames(client: ClusterClient, { type }: Entity): Promise<string[]> {
  const { topics, brokers } = await client.metadata(type === 'topics' ? null : [])
  if (type === 'topics') return topics.map(({ name }) => name ?? '').toSorted()
  const ids = brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
  return [...ids.map(String), '']
}

async function isLive(client: ClusterClient, name: string): Promise<boolean> {
  const { brokers } = await client.metadata([])
  return brokers.some(({ nodeId }) => String(nodeId) === name)
}

const sources: Readonly<Record<number, string>> = {
  1: 'DYNAMIC_TOPIC_CONFIG',
  2: 'DYNAMIC_BROKER_CONFIG',
  3: 'DYNAMIC_DEFAULT_BROKER_CONFIG',
  4: 'STATIC_BROKER_CONFIG',
  5: 'DEFAULT_CONFIG',
  8: 'DYNAMIC_GROUP_CONFIG',
}

async function describeOne(
  client: ClusterClient,
  entity: Entity & { readonly name: string },
  options: ScriptOptions,
): Promise<void> {
  const { type, name } = entity
  const exists = !isOfBroker(type) || !/^\d+$/.test(name) || (await isLive(client, name))
  if (!exists) {
    printLine(
      `The ${singularEntityType(type)} '${name}' doesn't exist and doesn't have dynamic config.`,
    )
    return
  }
  const resource = toConfigResource(type, name)
  const broker = await connectionFor(client, entity)
  const [result] = await describeConfigs(broker, [resource], { includeSynonyms: true })
  if (result?.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) {
    printLine(`The topic '${name}' doesn't exist and doesn't have dynamic config.`)
    return
  }
  if (result === undefined || result.errorCode !== errorCodes.NONE)
    throw toApiError(result ?? { errorCode: errorCodes.UNKNOWN_SERVER_ERROR })
  const isAll = options.has('all')
  printLine(
    name === ''
      ? `Default configs for ${type} in the cluster are:`
      : `${isAll ? 'All' : 'Dynamic'} configs for ${singularEntityType(type)} ${printable(name)} are:`,
  )
  const shown = result.configs
    .filter(({ configSource }) => isAll || configSource === overrideSourceOf(resource))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  for (const config of shown) {
    const synonyms = config.synonyms.map(
      each => `${sources[each.source] ?? 'UNKNOWN'}:${each.name}=${each.value}`,
    )
    printLine(
      printable(
        `  ${config.name}=${config.value} sensitive=${config.isSensitive} synonyms={${synonyms.join(', ')}}`,
      ),
    )
  }
}
