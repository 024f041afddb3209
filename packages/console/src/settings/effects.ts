/** Works out how a config change affects the effective values of a topic or of each node. */
import { configSources, type describeConfigs } from '@trimaran/admin/configs'
import { formatNodeList } from '@trimaran/diagnostics/format'
import { dataLossWarning, settingWarnings } from './warnings.ts'

export type DescribedConfigs = Awaited<ReturnType<typeof describeConfigs>>[number]['configs']
type Synonym = DescribedConfigs[number]['synonyms'][number]

/** Converts a fallback to the key's unit: `retention.ms` may fall back to `log.retention.hours`. */
export function convertToKeyUnit(key: string, { name, value }: Synonym): string | null {
  const factor = name.endsWith('.hours') ? 3_600_000 : name.endsWith('.minutes') ? 60_000 : 1
  if (value === null || factor === 1 || !key.endsWith('.ms')) return value
  return String(Number(value) < 0 ? -1 : Number(value) * factor)
}

export interface SettingChange {
  readonly key: string
  /** Null removes the override. */
  readonly value: string | null
  /** The level at which the key is changed, as a value of `configSources`. */
  readonly source: number
  readonly isSecret: boolean
  /** Undefined if it is unknown. */
  readonly builtInDefault: string | null | undefined
}

/** Effective values. Null means not set, and undefined unknown. */
interface Effect {
  readonly from: string | null | undefined
  readonly to: string | null | undefined
  /** True if a node's own value takes precedence over the cluster-wide one that changes. */
  readonly isOverridden: boolean
}

function effectOf(change: SettingChange, configs: DescribedConfigs): Effect {
  const { key, value, source, builtInDefault } = change
  const config = configs.find(({ name }) => name === key)
  if (config === undefined) return { from: undefined, to: value ?? undefined, isOverridden: false }
  const firstValue = ([first]: readonly Synonym[]) =>
    first === undefined ? builtInDefault : convertToKeyUnit(key, first)
  const from = config.value ?? firstValue(config.synonyms)
  if (source === configSources.allBrokers && config.configSource === configSources.broker)
    return { from, to: from, isOverridden: true }
  const remaining = config.synonyms.filter(each => each.source !== source || each.name !== key)
  const fallback = config.configSource === source ? firstValue(remaining) : from
  return { from, to: value ?? fallback, isOverridden: false }
}

function lossWarning(key: string, { from = null, to }: Effect): string | null {
  if (to !== undefined) return dataLossWarning(key, from, to)
  // If the new value is unknown, assume the one that would delete the most records.
  return dataLossWarning(key, from, key.endsWith('policy') ? 'compact,delete' : '0') === null
    ? null
    : `Records will be deleted if the default value of ${key} retains less data than the current value.`
}

/** The configs of a topic or node. They are empty if the user may not read them. */
export interface Affected {
  /** Set for each node that a cluster-wide change reaches. */
  readonly nodeId?: number
  readonly configs: DescribedConfigs
}

/** `label` names the topic or the nodes that are changed. For `replicas`, see `settingWarnings`. */
export function describeChange(
  change: SettingChange,
  affected: readonly Affected[],
  label: string,
  replicas: number | null,
) {
  const { key, isSecret } = change
  const display = (value: string | null): string =>
    isSecret ? '(hidden)' : value === '' ? 'empty' : (value ?? 'not set')
  const effects = affected.map(({ nodeId, configs }) => ({ nodeId, ...effectOf(change, configs) }))
  const groups = Map.groupBy(effects, ({ from, to, isOverridden }) =>
    JSON.stringify({ from, to, isOverridden }),
  )
  const sentences: string[] = []
  const losses: string[] = []
  const warnings: string[] = []
  for (const group of groups.values()) {
    const effect = group[0] as Effect
    const { from, to } = effect
    const nodes = formatNodeList(group.flatMap(({ nodeId }) => nodeId ?? []))
    if (effect.isOverridden) {
      warnings.push(
        `${key} stays ${display(from ?? null)} on ${nodes}, where a per-node value overrides the cluster-wide one.`,
      )
      continue
    }
    const fromText = from === undefined ? '' : ` from ${display(from)}`
    const toText = to === undefined ? 'its default' : display(to)
    sentences.push(
      `${key} of ${groups.size === 1 ? label : nodes} changes${fromText} to ${toText}.`,
    )
    losses.push(...[lossWarning(key, effect) ?? []].flat())
    if (typeof to === 'string') warnings.push(...settingWarnings(key, to, replicas))
  }
  if (sentences.length === 0)
    sentences.push(`The cluster-wide ${key} changes, but no node uses it.`)
  return { sentences, losses, warnings }
}
