import { expect, test } from 'vitest'
import { redactSettings } from '../src/processes/settings.ts'

test('settings are shown, except the values of passwords and of unknown keys', async () => {
  const settings = {
    'log.level': 'debug',
    'num.io.threads': '4',
    'ssl.key.password': 'secret',
    'ssl.key.pasword': 'secret',
    'zookeeper.ssl.keystore.password': 'secret',
  }
  expect(await redactSettings(settings)).toEqual({
    'log.level': 'debug',
    'num.io.threads': '4',
    'ssl.key.password': '[hidden]',
    'ssl.key.pasword': '[hidden]',
    'zookeeper.ssl.keystore.password': '[hidden]',
  })
})
