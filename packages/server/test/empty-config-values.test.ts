import { brokerConfig } from '@trimaran/broker'
import { loadConfig } from '@trimaran/config/server-config'
import { brokerConfigs, trimaranConfigs } from '@trimaran/metadata'
import { expect, test } from 'vitest'

test('the broker accepts the loaded configuration if any one value is empty', () => {
  const keys = [...brokerConfigs.keys(), ...trimaranConfigs.keys()]
  for (const key of keys.filter(each => !/^log\.dirs?$/.test(each))) {
    const { properties } = loadConfig({ overrides: { [key]: '' } })
    expect(brokerConfig(properties, { endpoints: [] }).rack, `${key}=`).toBe(null)
  }
})
