/** What a change of a group's settings must meet. A group need not exist to have settings, and they outlive it. */
import {
  brokerConfigLayers,
  groupOverridesProblem,
  groupsFormatVersion,
  groupsWithSettings,
  type Image,
  type Outcome,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import { type Cluster, failure, success } from './cluster.ts'

/** Every node keeps all settings in memory. With ids of 40 characters, this is enough for some 58,000 groups. */
export const groupSettingsBytesMax = 32 * 2 ** 20
/** A map of overrides takes about 500 B, and a character of the id up to two. */
const bytesOf = (groupId: string): number => 500 + 2 * groupId.length
/** The longest valid value, a duration with all its parts, has some 90 characters. Only padding makes one longer. */
const valueLengthMax = 128

export function checkGroup(image: Image, groupId: string): Outcome {
  if (groupId === '') return failure('INVALID_REQUEST', 'Default group resources are not allowed.')
  if (image.formatVersion >= groupsFormatVersion) return success
  return failure('UNSUPPORTED_VERSION', `Groups cannot have settings ${untilAllAreUpgraded}.`)
}

/** `overrides` are those that the group would have after the keys in `changed` were set or deleted. */
export function checkGroupConfigs(
  { image, config }: Cluster,
  overrides: ReadonlyMap<string, string>,
  changed: readonly string[],
): Outcome {
  const long = changed.find(name => (overrides.get(name)?.length ?? 0) > valueLengthMax)
  const problem =
    long === undefined
      ? groupOverridesProblem(
          overrides,
          changed,
          brokerConfigLayers(image, config.staticBrokerConfig, null),
        )
      : `The value of ${long} has more than ${valueLengthMax} characters.`
  return problem === null ? success : failure('INVALID_CONFIG', problem)
}

/** The room for further groups with settings, during one request. It is measured only if the request brings one. */
export class GroupRoom {
  readonly #image: Image
  #usedBytes: number | null = null

  constructor(image: Image) {
    this.#image = image
  }

  take(groupId: string): Outcome {
    this.#usedBytes ??= groupsWithSettings(this.#image).reduce((sum, id) => sum + bytesOf(id), 0)
    if (this.#usedBytes + bytesOf(groupId) > groupSettingsBytesMax) {
      const limit = `${groupSettingsBytesMax / 2 ** 20} MiB`
      return failure(
        'POLICY_VIOLATION',
        `The settings of groups would take more than ${limit}. Delete those of groups that are gone.`,
      )
    }
    this.#usedBytes += bytesOf(groupId)
    return success
  }
}
