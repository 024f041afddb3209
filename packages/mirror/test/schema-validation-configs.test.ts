import { configSources } from '@trimaran/admin/configs'
import { expect, test } from 'vitest'
import { diffConfigs, translateConfigs } from '../src/plan/mirrored-configs.ts'

const [overrides, defaults] = [configSources.topic, configSources.default].map(
  configSource => values =>
    Object.entries(values).map(([name, value]) => ({ name, value, configSource })),
)
const confluent = 'confluent.value.schema.validation'
const redpanda = 'redpanda.value.schema.id.validation'
const strategy = 'confluent.value.subject.name.strategy'

test('the keys of a topic without validation are not copied, whatever their values', () => {
  const source = overrides({ [confluent]: 'false', [strategy]: 'com.example.Custom' })
  expect(translateConfigs('orders', source)).toMatchObject({ translations: [], problems: [] })
  expect(diffConfigs('orders', source, []).changes).toEqual([])
})

test('validation is copied under the name that the source has set, and is then in sync', () => {
  const set = { [confluent]: 'true', [strategy]: 'RecordNameStrategy' }
  const source = [...defaults({ [redpanda]: 'false' }), ...overrides(set)]
  const { configs, translations } = translateConfigs('orders', source)
  expect(configs).toEqual(set)
  expect(translations).toEqual([expect.stringContaining('runs the schema registry')])
  expect(diffConfigs('orders', source, overrides(set)).changes).toEqual([])
})

test('validation with a custom strategy is left out, and does not block the topic', () => {
  const source = overrides({ [confluent]: 'true', [strategy]: 'com.example.Custom' })
  const validationProblem = expect.stringContaining('com.example.Custom')
  expect(translateConfigs('orders', source)).toMatchObject({ problems: [], validationProblem })
  expect(diffConfigs('orders', source, [])).toEqual({
    changes: [],
    problems: [],
    validationProblem,
  })
})

test("Redpanda's name wins over Confluent's", () => {
  const source = overrides({ [confluent]: 'false', [redpanda]: 'true' })
  expect(translateConfigs('orders', source).configs).toEqual({ [redpanda]: 'true' })
})

test.each([[[]], [defaults({ [confluent]: 'false' })]])(
  'validation ends on the target when the source reports %j',
  source => {
    const { changes } = diffConfigs('orders', source, overrides({ [confluent]: 'true' }))
    expect(changes).toEqual([[confluent, null]])
  },
)
