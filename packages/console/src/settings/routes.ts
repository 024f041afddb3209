/** The settings of a topic, of a node, and of all nodes. */
import { requireSuccess, ResponseError } from '@trimaran/admin/client'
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
import type { KafkaConnection } from '@trimaran/client'
import { isAuthorizationErrorCode } from '@trimaran/client/outcome'
import { pluralize } from '@trimaran/diagnostics/format'
import { equivalentCommand } from '../equivalent-command.ts'
import { configValue, mapOf, nullable, oneOf, text, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import type { Permission, Operation } from '../permissions.ts'
import { action, get, type RequestContext } from '../route.ts'
import { loadAuthorizedView } from '../authorized-view.ts'
import { throwOnValidationError } from '../topics/checks.ts'
import { byName, buildTopicRow } from '../topics/rows.ts'
import { dataLossWarning, settingWarnings } from './warnings.ts'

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

/** Converts a fallback to the key's unit: `retention.ms` may fall back to `log.retention.hours`. */
function convertToKeyUnit(
  key: string,
  { name, value }: { readonly name: string; readonly value: string | null },
): string | null {
  const factor = name.endsWith('.hours') ? 3_600_000 : name.endsWith('.minutes') ? 60_000 : 1
  if (value === null || factor === 1 || !key.endsWith('.ms')) return value
  return String(Number(value) < 0 ? -1 : Number(value) * factor)
}

const secretKey = /password|secret|jaas|\.key$|credential/i
const hidden = '(hidden)'

/** Returns null if reading is denied. A user can have ALTER_CONFIGS without DESCRIBE_CONFIGS. */
async function fetchReadableSettings(
  context: RequestContext,
  settingsOwner: Owner,
): Promise<ReadonlyMap<string, SettingRow> | null> {
  try {
    return new Map((await fetchSettings(context, settingsOwner)).map(row => [row.name, row]))
  } catch (error) {
    if (error instanceof ResponseError && isAuthorizationErrorCode(error.status.errorCode))
      return null
    throw error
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

const changeSettings = action({
  input: changeFields,
  permissions: input => permissionsFor('alterConfigs')(input),
  async preview(context, input) {
    const changes = [...input.settings]
    if (changes.length === 0)
      throw new HttpError(400, 'settings is empty, so there is nothing to change.')
    const results = await alterConfigs(
      await connectionFor(context, input),
      [toConfigResource(input)],
      changes,
      { validateOnly: true },
    )
    await throwOnValidationError(context, permissionsFor('alterConfigs')(input), results)
    const [currentSettings, replicas] = await Promise.all([
      fetchReadableSettings(context, input),
      fetchReplicationFactor(context, input),
    ])
    const isSecret = (key: string): boolean =>
      currentSettings?.get(key)?.isSecret ?? secretKey.test(key)
    const steps = changes.map(([key, value]) => {
      const old = currentSettings?.get(key)
      // The value after the change. It is undefined if a removed override has no known fallback, as
      // for cluster-wide settings, whose fallback differs from node to node.
      const to = value ?? (old?.isOwn === false ? old.value : old?.fallback?.value)
      const displayValue = (each: string | null): string =>
        isSecret(key) ? hidden : each === '' ? 'empty' : (each ?? 'not set')
      const from = old === undefined ? '' : ` from ${displayValue(old.value)}`
      const target = to === undefined ? 'its default' : displayValue(to)
      // If the new value is unknown, assume the one that would delete the most records.
      const mayLose =
        to === undefined &&
        dataLossWarning(
          key,
          old?.value ?? null,
          key.endsWith('policy') ? 'compact,delete' : '0',
        ) !== null
      return {
        sentence: `${key} of ${formatResourceLabel(input)} changes${from} to ${target}.`,
        loss: mayLose
          ? `Records will be deleted if the default value of ${key} retains less data than the current value.`
          : dataLossWarning(key, old?.value ?? null, to ?? null),
        warnings: typeof to === 'string' ? settingWarnings(key, to, replicas) : [],
      }
    })
    const losses = steps.flatMap(step => step.loss ?? [])
    const rollbackChanges = changes.map(([key]): ConfigChange => [
      key,
      currentSettings?.get(key)?.isOwn ? (currentSettings.get(key)?.value ?? null) : null,
    ])
    return {
      sentences: steps.map(step => step.sentence),
      warnings: [...losses, ...steps.flatMap(step => step.warnings)],
      command: commandOfChanges(
        context,
        input,
        changes.map(([key, value]) => [key, value !== null && isSecret(key) ? 'SECRET' : value]),
      ),
      /** The rollback command, which restores the old values; null if they are not known. */
      wayBack:
        currentSettings === null || changes.some(([key]) => isSecret(key))
          ? null
          : commandOfChanges(context, input, rollbackChanges),
      ...(losses.length > 0 && { confirm: input.name }),
    }
  },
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
