/**
 * Ensures that every broker can enforce schema ID validation. Release 0.7.0 reads its configs but
 * ignores them. These checks exclude such a broker only while a topic uses validation, whereas a
 * new metadata format would prevent a rollback for good.
 */
import {
  type CallOutcome,
  hasSchemaValidation,
  type Image,
  internalTopics,
  schemaValidationKeys,
  schemaValidationValue,
  subjectStrategiesOf,
} from '@trimaran/metadata'
import { failure, success } from '../cluster.ts'

type Overrides = ReadonlyMap<string, string>

function findConflict(overrides: Overrides): readonly string[] | undefined {
  const settings = Object.values(schemaValidationKeys).flatMap(each => [each.enable, each.strategy])
  return settings.find(keys => {
    const values = keys.flatMap(key => overrides.get(key) ?? [])
    return new Set(values.map(schemaValidationValue)).size > 1
  })
}

function enablingProblem(image: Image, topicName: string): string | null {
  const brokers = [...image.brokers]
  const isSchemasTopic = brokers.some(([, { schemasTopic }]) => schemasTopic === topicName)
  if (isSchemasTopic || internalTopics.has(topicName))
    return `for ${topicName}, which the cluster writes itself.`
  const older = brokers.flatMap(([id, { settings }]) => (settings === undefined ? id : []))
  if (older.length > 0) return `until these brokers are upgraded: ${older.join(', ')}.`
  const without = brokers.flatMap(([id, { schemasTopic }]) => (schemasTopic ? [] : id))
  if (without.length === 0) return null
  return `until every broker runs the schema registry. Set schema.registry.listener on these brokers, and restart them: ${without.join(', ')}.`
}

/** Checks the overrides that a topic would have after a change. */
export function checkSchemaValidation(
  image: Image,
  topicName: string,
  overrides: Overrides,
): CallOutcome {
  const conflict = findConflict(overrides)
  if (conflict !== undefined) {
    const message = `${conflict.join(' and ')} are the same setting, but have different values. Delete one of them.`
    return failure('INVALID_CONFIG', message)
  }
  if (subjectStrategiesOf(overrides) === null || hasSchemaValidation(image, topicName))
    return success
  const problem = enablingProblem(image, topicName)
  return problem === null
    ? success
    : failure('INVALID_CONFIG', `Schema ID validation cannot be enabled ${problem}`)
}

/** Returns why a broker of a release without schema ID validation cannot register, or null. */
export function olderBrokerProblem(image: Image): CallOutcome | null {
  for (const name of image.topicsByName.keys()) {
    if (!hasSchemaValidation(image, name)) continue
    const message = `This broker's release would ignore the schema ID validation of topic ${name}. Upgrade the broker, or delete that topic's confluent.* and redpanda.* configs.`
    return failure('UNSUPPORTED_VERSION', message)
  }
  return null
}
