/**
 * Validation of group config changes. Group configs are independent of whether the group exists.
 */
import {
  brokerConfigLayers,
  deadLetterCopyKey,
  deadLetterTopicKey,
  parseDeadLetterSettings,
  groupOverridesProblem,
  groupsFormatVersion,
  groupIdsWithConfigs,
  type Image,
  type CallOutcome,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import { keyLengthMax } from '@trimaran/common'
import { type Cluster, failure, success } from '../cluster.ts'
import { checkDeadLetterSupport, checkDeadLetterTopic } from './dead-letter-feature.ts'

/**
 * Every node keeps all group configs in memory. This allows about 58,000 groups with 40-character
 * IDs.
 */
export const groupSettingsBytesMax = 32 * 2 ** 20
/** A map of overrides uses about 500 B, plus up to 2 B per character of the group ID. */
const estimatedBytes = (groupId: string): number => 500 + 2 * groupId.length
/** Apart from a topic name, the longest valid value is an ISO 8601 duration of 90 characters. */
const valueLengthMax = (name: string): number => (name === deadLetterTopicKey ? 249 : 128)

export function checkGroup(image: Image, groupId: string): CallOutcome {
  if (groupId === '') return failure('INVALID_REQUEST', 'Default group resources are not allowed.')
  if (image.formatVersion >= groupsFormatVersion) return success
  return failure('UNSUPPORTED_VERSION', `Group configs are not supported ${untilAllAreUpgraded}.`)
}

/**
 * Validates a change to a group's configs. `overrides` is the result after the keys in `changed`
 * were set or deleted.
 */
export function checkGroupConfigs(
  cluster: Cluster,
  overrides: ReadonlyMap<string, string>,
  changed: readonly string[],
): CallOutcome {
  const { image, config } = cluster
  const tooLongKey = changed.find(name => (overrides.get(name)?.length ?? 0) > valueLengthMax(name))
  const problem =
    tooLongKey === undefined
      ? groupOverridesProblem(
          overrides,
          changed,
          brokerConfigLayers(image, config.staticBrokerConfig, null),
        )
      : `The value of ${tooLongKey} has more than ${valueLengthMax(tooLongKey)} characters.`
  if (problem !== null) return failure('INVALID_CONFIG', problem)
  const { topicName, copiesRecords } = parseDeadLetterSettings(overrides)
  if (topicName !== '' && changed.includes(deadLetterTopicKey))
    return checkDeadLetterTopic(cluster, topicName)
  return copiesRecords && changed.includes(deadLetterCopyKey)
    ? checkDeadLetterSupport(cluster)
    : success
}

/**
 * Enforces `groupSettingsBytesMax` during one request. Usage is computed only if the request adds a
 * group.
 */
export class GroupConfigBudget {
  readonly #image: Image
  #usedBytes: number | null = null

  constructor(image: Image) {
    this.#image = image
  }

  reserve(groupId: string): CallOutcome {
    if (groupId.length > keyLengthMax)
      return failure('INVALID_REQUEST', `No group ID has more than ${keyLengthMax} characters.`)
    this.#usedBytes ??= groupIdsWithConfigs(this.#image).reduce(
      (sum, id) => sum + estimatedBytes(id),
      0,
    )
    if (this.#usedBytes + estimatedBytes(groupId) > groupSettingsBytesMax) {
      const limit = `${groupSettingsBytesMax / 2 ** 20} MiB`
      return failure(
        'POLICY_VIOLATION',
        `Group configs would use more than ${limit}. Delete the configs of groups that no longer exist.`,
      )
    }
    this.#usedBytes += estimatedBytes(groupId)
    return success
  }
}
