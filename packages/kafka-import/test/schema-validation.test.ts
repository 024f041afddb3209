import { configKey } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { checkSchemaValidation } from '../src/schema-validation.ts'

test('an import warns if validated topics would have no registry', () => {
  const overrides = new Map([['confluent.value.schema.validation', 'true']])
  const image = {
    topicsByName: new Map(['plain', 'orders'].map(name => [name, {}])),
    configs: new Map([[configKey('topic', 'orders'), overrides]]),
  }
  const check = (...settings) =>
    checkSchemaValidation(image, { roles: { broker: true }, properties: new Map(settings) })
  expect(check()).toMatchObject([
    { level: 'warning', message: expect.stringContaining('topic orders.') },
  ])
  expect(check(['schema.registry.listener', 'http://127.0.0.1:8081'])).toEqual([])
})
