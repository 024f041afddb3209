import { expect, test } from 'vitest'
import { createSettingsLookup } from '../src/settings.ts'

test('a listener-prefixed key takes precedence, even if its value is empty', () => {
  const properties = new Map([
    ['ssl.client.auth', 'required'],
    ['listener.name.sasl_ssl.ssl.client.auth', ''],
  ])
  expect(createSettingsLookup(properties, 'OTHER', 'SASL_SSL')('ssl.client.auth')).toEqual({
    key: 'listener.name.sasl_ssl.ssl.client.auth',
    value: '',
  })
  expect(createSettingsLookup(properties, 'OTHER')('ssl.client.auth')?.value).toBe('required')
  expect(createSettingsLookup(properties)('ssl.protocol')).toBeUndefined()
})
