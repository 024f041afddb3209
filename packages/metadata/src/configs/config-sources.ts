import type { BrokerId } from '@trimaran/common'
import { configKey, noConfigs } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'
import { parseConfigValue } from './config-def.ts'
import { brokerConfigs } from './config-tables.ts'

/** The sources of a value, with their numbers in the DescribeConfigs response. */
export const configSources = {
  UNKNOWN: 0,
  DYNAMIC_TOPIC_CONFIG: 1,
  DYNAMIC_BROKER_CONFIG: 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
  STATIC_BROKER_CONFIG: 4,
  DEFAULT_CONFIG: 5,
  DYNAMIC_BROKER_LOGGER_CONFIG: 6,
  CLIENT_METRICS_CONFIG: 7,
  GROUP_CONFIG: 8,
} as const

export type ConfigSource = (typeof configSources)[keyof typeof configSources]

export interface BrokerConfigLayer {
  readonly source: ConfigSource
  readonly values: ReadonlyMap<string, string>
}

/**
 * Returns the config layers in order of precedence. A null `brokerId` omits per-broker overrides.
 */
export function brokerConfigLayers(
  image: Image,
  staticConfig: ReadonlyMap<string, string>,
  brokerId: BrokerId | null,
): readonly BrokerConfigLayer[] {
  const perBroker =
    brokerId === null ? undefined : image.configs.get(configKey('broker', `${brokerId}`))
  const cluster = image.configs.get(configKey('broker', ''))
  return [
    { source: configSources.DYNAMIC_BROKER_CONFIG, values: perBroker ?? noConfigs },
    { source: configSources.DYNAMIC_DEFAULT_BROKER_CONFIG, values: cluster ?? noConfigs },
    { source: configSources.STATIC_BROKER_CONFIG, values: staticConfig },
  ]
}

export interface ConfigSynonym {
  readonly name: string
  readonly value: string
  readonly source: ConfigSource
}

/** An earlier release stored any dynamic value for a broker key that it did not know. */
function isUsable({ name, value, source }: ConfigSynonym): boolean {
  const def = source === configSources.STATIC_BROKER_CONFIG ? undefined : brokerConfigs.get(name)
  return def === undefined || parseConfigValue(def, value).ok
}

/** Returns every usable value for the names, ordered by name and then by layer precedence. */
export function collectSynonyms(
  names: readonly string[],
  layers: readonly BrokerConfigLayer[],
): readonly ConfigSynonym[] {
  const found: ConfigSynonym[] = []
  for (const name of names) {
    for (const { source, values } of layers) {
      const value = values.get(name)
      if (value !== undefined) found.push({ name, value, source })
    }
  }
  return found.filter(isUsable)
}
