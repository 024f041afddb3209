import type { BrokerId } from '@trimaran/common'
import { configKey } from '../image/image.ts'
import type { BrokerImage, Image } from '../image/image-types.ts'

/**
 * A cordoned log directory keeps its replicas but gets no new ones (KIP-1066). The value is a list
 * of absolute paths, or `*` for all directories.
 */
export const cordonedLogDirsKey = 'cordoned.log.dirs'

const parseCordonedDirs = (value: string): string[] =>
  value.split(',').flatMap(entry => entry.trim().replace(/(?<=.)\/$/, '') || [])

/** The dynamic value of the config overrides the static one, which the broker reports. */
function cordonedDirsOf(image: Image, brokerId: BrokerId): string[] {
  const dynamic = image.configs.get(configKey('broker', `${brokerId}`))?.get(cordonedLogDirsKey)
  return parseCordonedDirs(dynamic ?? image.brokers.get(brokerId)?.logDirState?.staticCordon ?? '')
}

export const isLogDirCordoned = (image: Image, brokerId: BrokerId, path: string): boolean =>
  cordonedDirsOf(image, brokerId).some(entry => entry === '*' || entry === path)

/** True if the broker has no directory left for new replicas. */
export function isCordoned(image: Image, brokerId: BrokerId): boolean {
  const cordoned = cordonedDirsOf(image, brokerId)
  const { directories } = image.brokers.get(brokerId)?.logDirState ?? {}
  if (cordoned.includes('*')) return true
  return directories?.every(({ path, isOnline }) => !isOnline || cordoned.includes(path)) === true
}

export function cordonedLogDirsProblem(
  value: string,
  broker: BrokerImage | undefined,
): string | null {
  const cordoned = parseCordonedDirs(value)
  if (cordoned.includes('*'))
    return cordoned.length === 1 ? null : '* cannot be combined with paths'
  const paths = broker?.logDirState?.directories.map(({ path }) => path)
  const unknown = cordoned.find(entry => paths?.includes(entry) !== true)
  if (unknown === undefined) return null
  return paths === undefined
    ? 'the broker has not reported its log directories; cordon it with *'
    : `${unknown} is not one of the broker's log directories: ${paths.join(', ')}`
}
