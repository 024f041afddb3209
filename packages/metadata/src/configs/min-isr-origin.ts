/**
 * Records who chose a stored `min.insync.replicas`, so that the controller can maintain the values
 * that no administrator set.
 */
import { configKey } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'
import type { ConfigRecord } from '../records/records.ts'
import { controllerStatePrefix } from './shared-settings.ts'

export const minIsrKey = 'min.insync.replicas'

/**
 * `static` is a node's configuration, and `dynamic` an administrator's request. The origin is
 * `unknown` if Kafka or a release before 0.8.0 stored the value.
 */
export type MinIsrOrigin = 'default' | 'static' | 'dynamic' | 'unknown'

const recordedOrigins: readonly MinIsrOrigin[] = ['default', 'static', 'dynamic']

/** `topicName` is an internal topic, or empty for the cluster-wide value. */
export const minIsrOriginKey = (topicName: string): string =>
  `${controllerStatePrefix}min.isr.origin${topicName === '' ? '' : `.${topicName}`}`

/** The value is included, so that a change by an earlier release makes the origin unknown. */
const formatOrigin = (origin: MinIsrOrigin, value: string | null): string =>
  `${origin}:${value ?? ''}`

/** Returns the record that stores the origin of a value. A null value is a deleted override. */
export const minIsrOriginRecord = (
  topicName: string,
  origin: MinIsrOrigin,
  value: string | null,
): ConfigRecord => ({
  kind: 'config',
  resourceType: 'broker',
  resourceName: '',
  key: minIsrOriginKey(topicName),
  value: formatOrigin(origin, value),
})

export function storedMinIsr(
  { configs }: Image,
  topicName: string,
): { readonly value: string | null; readonly origin: MinIsrOrigin } {
  const cluster = configs.get(configKey('broker', ''))
  const overrides = topicName === '' ? cluster : configs.get(configKey('topic', topicName))
  const value = overrides?.get(minIsrKey) ?? null
  const text = cluster?.get(minIsrOriginKey(topicName))
  const origin = recordedOrigins.find(each => formatOrigin(each, value) === text)
  return { value, origin: origin ?? 'unknown' }
}

/**
 * True if nobody has configured the cluster-wide value. It is then stored as 1, which earlier
 * releases apply, and this release applies `defaultMinIsr` to each partition instead.
 */
export const hasDefaultMinIsr = (
  clusterConfigs: ReadonlyMap<string, string> | undefined,
): boolean =>
  clusterConfigs?.get(minIsrKey) === '1' &&
  clusterConfigs.get(minIsrOriginKey('')) === formatOrigin('default', '1')
