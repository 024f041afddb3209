/** The topic configs of schema ID validation, which has the keys of Confluent and of Redpanda. */
import type {
  RecordPart,
  SubjectStrategies,
  SubjectStrategy,
} from '@trimaran/protocol/schema-references'
import { configKey, noConfigs } from '../image/image.ts'
import type { Image } from '../image/image-types.ts'

/** Each setting's two keys, Redpanda's first. */
export const schemaValidationKeys = {
  key: {
    enable: ['redpanda.key.schema.id.validation', 'confluent.key.schema.validation'],
    strategy: ['redpanda.key.subject.name.strategy', 'confluent.key.subject.name.strategy'],
  },
  value: {
    enable: ['redpanda.value.schema.id.validation', 'confluent.value.schema.validation'],
    strategy: ['redpanda.value.subject.name.strategy', 'confluent.value.subject.name.strategy'],
  },
} as const

const allKeys: ReadonlySet<string> = new Set(
  Object.values(schemaValidationKeys).flatMap(({ enable, strategy }) => [...enable, ...strategy]),
)

export const isSchemaValidationKey = (name: string): boolean => allKeys.has(name)

type Overrides = ReadonlyMap<string, string>

/** Reduces a value to one spelling. Confluent names a strategy by its Java class. */
export const schemaValidationValue = (text: string): string =>
  text
    .trim()
    .replace(/^(?:true|false)$/i, word => word.toLowerCase())
    .replace('io.confluent.kafka.serializers.subject.', '')

/** The controller rejects keys that disagree. If an import has stored them, Redpanda's wins. */
function settingOf(overrides: Overrides, keys: readonly [string, string]): string | undefined {
  const text = overrides.get(keys[0]) ?? overrides.get(keys[1])
  return text && schemaValidationValue(text)
}

function strategyOf(overrides: Overrides, part: RecordPart): SubjectStrategy | null {
  const { enable, strategy } = schemaValidationKeys[part]
  if (settingOf(overrides, enable) !== 'true') return null
  return (settingOf(overrides, strategy) ?? 'TopicNameStrategy') as SubjectStrategy
}

/** Returns null if a topic with these valid overrides has no schema ID validation. */
export function subjectStrategiesOf(overrides: Overrides): SubjectStrategies | null {
  const key = strategyOf(overrides, 'key')
  const value = strategyOf(overrides, 'value')
  return (key ?? value) === null ? null : { key, value }
}

export const hasSchemaValidation = ({ configs }: Image, topicName: string): boolean =>
  subjectStrategiesOf(configs.get(configKey('topic', topicName)) ?? noConfigs) !== null
