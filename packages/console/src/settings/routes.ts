/** The settings of a topic, of a node, and of all nodes. */
import { requireSuccess } from '@trimaran/admin/client'
import {
  alterConfigs,
  brokerResource,
  configSources,
  describeConfigs,
  overrideSourceOf,
  topicResource,
  type ConfigChange,
  type ConfigResource,
} from '@trimaran/admin/configs'
import { RequestRound } from '@trimaran/admin/request-round'
import type { KafkaConnection } from '@trimaran/client'
import { isAuthorizationErrorCode } from '@trimaran/client/outcome'
import { formatNodeList, pluralize } from '@trimaran/diagnostics/format'
import { equivalentCommand } from '../equivalent-command.ts'
import { configValue, mapOf, nullable, oneOf, text, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import type { Permission, Operation } from '../permissions.ts'
import { action, get, type RequestContext } from '../route.ts'
import { loadAuthorizedView } from '../authorized-view.ts'
import { throwOnValidationError } from '../topics/checks.ts'
import { byName, buildTopicRow } from '../topics/rows.ts'
import { nodeIdsOf } from '../reassignments/status.ts'
import { connectionLimitWarnings, isConnectionLimit } from './connection-limits.ts'
import {
  convertToKeyUnit,
  describeChange,
  type Affected,
  type DescribedConfigs,
} from './effects.ts'

export type Source = keyof typeof configSources | 'unknown'

export interface SettingRow {
  readonly name: string
  /** Null if it is secret or not set. */
  readonly value: string | null
  readonly source: Source
  /** True if the value is set on this topic or node itself, so that it can be removed here. */
  readonly isOwn: boolean
  readonly isReadOnly: boolean
  readonly isSecret: boolean
  /** The value that would apply without this override. */
  readonly fallback: { readonly value: string | null; readonly source: Source } | null
  readonly documentation: string | null
}

/**
 * The topic or node that the settings belong to. `of` is the resource type. For a node, `name` is
 * its ID, or `default` for all nodes.
 */
const ownerFields = { of: oneOf('topic', 'node'), name: text() }
type Owner = Input<typeof ownerFields>
const changeFields = { ...ownerFields, settings: mapOf(key => nullable(configValue(key))) }

function toConfigResource({ of, name }: Owner): ConfigResource {
  if (of === 'topic') return topicResource(name)
  if (name === 'default' || /^\d{1,10}$/.test(name))
    return brokerResource(name === 'default' ? '' : String(Number(name)))
  throw new HttpError(400, 'name must be a node ID, or "default" for all nodes.')
}

const permissionsFor =
  (operation: Operation) =>
  ({ of, name }: Owner): Permission[] => [
    of === 'topic' ? [operation, 'topic', name] : [operation, 'cluster'],
  ]

const formatResourceLabel = ({ of, name }: Owner): string =>
  of === 'topic' ? name : name === 'default' ? 'all nodes' : `node ${name}`

/** A node's configs must be requested from that node. */
async function connectionFor(
  context: RequestContext,
  { of, name }: Owner,
): Promise<KafkaConnection> {
  if (of === 'topic' || name === 'default') return context.client.quickestBroker()
  const view = await loadAuthorizedView(context, [])
  const broker = view.brokers.find(({ nodeId }) => nodeId === Number(name))
  if (broker === undefined) throw new HttpError(404, `There is no broker ${name}.`)
  if (view.unresponsiveNodes.includes(broker.nodeId))
    throw new HttpError(503, `Node ${name} is not responding, so its settings cannot be read.`)
  return context.client.nodeAt(broker)
}

const toSourceName = (code: number): Source =>
  (Object.keys(configSources) as (keyof typeof configSources)[]).find(
    name => configSources[name] === code,
  ) ?? 'unknown'

/**
 * Returns the configs in three groups, each sorted by name: own overrides, other non-default
 * values, defaults.
 */
async function fetchSettings(context: RequestContext, settingsOwner: Owner): Promise<SettingRow[]> {
  const resource = toConfigResource(settingsOwner)
  const connection = await connectionFor(context, settingsOwner)
  const results = await describeConfigs(connection, [resource], {
    includeSynonyms: true,
    includeDocumentation: true,
  })
  for (const result of results) requireSuccess(result)
  const overrideSource = overrideSourceOf(resource)
  const rows = (results[0]?.configs ?? []).map(
    ({ name, value, configSource, readOnly, isSensitive, synonyms, documentation }) => {
      const fallback =
        configSource === overrideSource
          ? synonyms.find(each => each.source !== overrideSource)
          : undefined
      return {
        name,
        value: isSensitive ? null : value,
        source: toSourceName(configSource),
        isOwn: configSource === overrideSource,
        isReadOnly: readOnly,
        isSecret: isSensitive,
        fallback:
          fallback === undefined
            ? null
            : {
                value: isSensitive ? null : convertToKeyUnit(name, fallback),
                source: toSourceName(fallback.source),
              },
        documentation,
      }
    },
  )
  const rank = ({ isOwn, source }: SettingRow): number => (isOwn ? 0 : source === 'default' ? 2 : 1)
  return rows.sort((a, b) => rank(a) - rank(b) || byName(a, b))
}

const secretKey = /password|secret|jaas|\.key$|credential/i

/** Returns null if reading is denied. A user can have ALTER_CONFIGS without DESCRIBE_CONFIGS. */
async function fetchReadableConfigs(
  connection: KafkaConnection,
  resource: ConfigResource,
): Promise<DescribedConfigs | null> {
  const [result] = await describeConfigs(connection, [resource], { includeSynonyms: true })
  if (result === undefined || isAuthorizationErrorCode(result.errorCode)) return null
  requireSuccess(result)
  return result.configs
}

/**
 * Reads the configs of every node. The cluster-wide resource lists only the keys that are set on
 * it, so it shows neither effective values nor overrides.
 */
async function fetchNodeConfigs({ client }: RequestContext) {
  const round = new RequestRound(client)
  const metadata = await round.metadata(null)
  const responses = await Promise.all(
    nodeIdsOf(metadata).map(async nodeId => {
      const configs = await round.request(nodeId, node =>
        fetchReadableConfigs(node, brokerResource(String(nodeId))),
      )
      return configs === null ? [] : [{ nodeId, configs }]
    }),
  )
  const nodes = responses.flat()
  const newTopicFactor = nodes[0]?.configs.find(({ name }) => name === 'default.replication.factor')
  const factors = [
    metadata.brokers.length,
    Number(newTopicFactor?.value),
    ...metadata.topics.map(({ partitions }) => partitions[0]?.replicaNodes.length ?? 0),
  ].filter(factor => factor > 1)
  return {
    nodes,
    unresponsive: round.unresponsive,
    /** The lowest replication factor that has a replica to spare, now or for a new topic. */
    replicas: factors.length === 0 ? 1 : factors.reduce((a, b) => Math.min(a, b)),
  }
}

function commandOfChanges(
  context: RequestContext,
  { of, name }: Owner,
  changes: readonly ConfigChange[],
): string {
  const options = {
    set: changes.flatMap(([key, value]) => (value === null ? [] : `${key}=${value}`)),
    delete: changes.flatMap(([key, value]) => (value === null ? key : [])),
  }
  return equivalentCommand(
    context,
    `configs alter ${of === 'topic' ? 'topic' : 'broker'}`,
    [name],
    options,
  )
}

async function fetchReplicationFactor(
  context: RequestContext,
  { of, name }: Owner,
): Promise<number | null> {
  if (of !== 'topic') return null
  const view = await loadAuthorizedView(context, [name])
  return view.topics[0] === undefined ? null : buildTopicRow(view, view.topics[0]).replicationFactor
}

/** `allNodes` is given for a cluster-wide change, which skips a node with its own value. */
async function lockoutWarnings(
  context: RequestContext,
  { of, name, settings }: Input<typeof changeFields>,
  allNodes: readonly Required<Affected>[] | undefined,
): Promise<string[]> {
  const warnings: string[] = []
  for (const [key, value] of settings) {
    if (of !== 'node' || value === null || !isConnectionLimit(key)) continue
    const isOverride = (config: DescribedConfigs[number]): boolean =>
      config.name === key && config.configSource === configSources.broker
    const nodeIds = allNodes
      ?.filter(({ configs }) => !configs.some(isOverride))
      .map(({ nodeId }) => nodeId) ?? [Number(name)]
    const isOverriddenEverywhere = nodeIds.length === 0 && (allNodes?.length ?? 0) > 0
    if (isOverriddenEverywhere) continue
    warnings.push(...(await connectionLimitWarnings(context, key, Number(value), nodeIds)))
  }
  return warnings
}

async function previewChanges(context: RequestContext, input: Input<typeof changeFields>) {
  // The config tables are large, and no other route needs them.
  const [keyRules, { ignoredKeyWarnings }] = await Promise.all([
    import('@trimaran/config/dynamic-keys'),
    import('@trimaran/config/ignored-keys'),
  ])
  const { brokerKeyProblems, builtInDefault, withTopicKeySuggestion } = keyRules
  const changes = [...input.settings]
  if (changes.length === 0)
    throw new HttpError(400, 'settings is empty, so there is nothing to change.')
  const keysToSet = changes.flatMap(([key, value]) => (value === null ? [] : key))
  const keyProblems = input.of === 'node' ? brokerKeyProblems(keysToSet) : []
  if (keyProblems.length > 0 && (await context.isTrimaran()))
    throw new HttpError(400, keyProblems.join(' '))
  const resource = toConfigResource(input)
  const source = overrideSourceOf(resource)
  const connection = await connectionFor(context, input)
  const results = await alterConfigs(connection, [resource], changes, { validateOnly: true })
  const permissions = permissionsFor('alterConfigs')(input)
  await throwOnValidationError(context, permissions, results.map(withTopicKeySuggestion))
  const configs = await fetchReadableConfigs(connection, resource)
  const cluster = source === configSources.allBrokers ? await fetchNodeConfigs(context) : null
  const replicas = cluster?.replicas ?? (await fetchReplicationFactor(context, input))
  const affected = cluster?.nodes.length ? cluster.nodes : [{ configs: configs ?? [] }]
  const isSecret = (key: string): boolean =>
    affected[0]?.configs.find(({ name }) => name === key)?.isSensitive ?? secretKey.test(key)
  const steps = changes.map(([key, value]) => {
    const change = {
      key,
      value,
      source,
      isSecret: isSecret(key),
      builtInDefault: builtInDefault(key),
    }
    return describeChange(change, affected, formatResourceLabel(input), replicas)
  })
  const sentences = steps.flatMap(step => step.sentences)
  const losses = steps.flatMap(step => step.losses)
  const unread = cluster?.unresponsive.length
    ? [
        `The values on ${formatNodeList(cluster.unresponsive)} could not be read, so the effect there is unknown.`,
      ]
    : []
  const ignored = input.of === 'node' ? [...keyProblems, ...ignoredKeyWarnings(keysToSet)] : []
  const replaced = cluster !== null && (await context.isTrimaran()) ? (configs ?? []) : []
  const lostDefaults = replaced
    .filter(({ name }) => keysToSet.includes(name))
    .flatMap(({ name, value }) => keyRules.lostDefaultWarnings(name, value))
  const risks = steps.flatMap(step => step.warnings)
  const warnings = [...new Set([...losses, ...risks, ...lostDefaults, ...ignored, ...unread])]
  const rollbackChanges = changes.map(([key]): ConfigChange => [
    key,
    configs?.find(each => each.name === key && each.configSource === source)?.value ?? null,
  ])
  return {
    sentences,
    // The connection counts change constantly, so these warnings are not part of the basis.
    warnings: [...warnings, ...(await lockoutWarnings(context, input, cluster?.nodes))],
    command: commandOfChanges(
      context,
      input,
      changes.map(([key, value]) => [key, value !== null && isSecret(key) ? 'SECRET' : value]),
    ),
    /** The rollback command, which restores the old values; null if they are not known. */
    wayBack:
      configs === null || changes.some(([key]) => isSecret(key))
        ? null
        : commandOfChanges(context, input, rollbackChanges),
    basis: { subject: 'The current value', state: [sentences, warnings, rollbackChanges] },
    ...(losses.length > 0 && { confirm: input.name }),
  }
}

const changeSettings = action({
  input: changeFields,
  permissions: input => permissionsFor('alterConfigs')(input),
  preview: previewChanges,
  async run(context, input, { wayBack }) {
    const results = await alterConfigs(
      await connectionFor(context, input),
      [toConfigResource(input)],
      [...input.settings],
    )
    for (const result of results) requireSuccess(result)
    const [only] = input.settings.size === 1 ? input.settings.keys() : []
    return {
      sentence: `Changed ${only ?? pluralize(input.settings.size, 'setting')} of ${formatResourceLabel(input)}.`,
      wayBack,
    }
  },
})

export const settingRoutes = {
  settings: get({
    input: ownerFields,
    permissions: permissionsFor('describeConfigs'),
    async handle(context, settingsOwner) {
      const rows = await fetchSettings(context, settingsOwner)
      return {
        rows,
        whyNotChange: await context.denialReason(permissionsFor('alterConfigs')(settingsOwner)),
      }
    },
  }),
  'actions/change-settings': changeSettings,
}
