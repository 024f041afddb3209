import { expect, test } from 'vitest'
import { finishMirrors } from '../../src/cutover/recover.ts'

test('finish names the topics that remain unconfirmed before it requests consent', async () => {
  const topics = [
    { name: 'moved', state: 'suspended', details: '' },
    { name: 'copying', state: 'unconfirmed', details: '' },
  ]
  const target = {
    retry: attempt => attempt(),
    anyBroker: async () => ({ versionOf: () => 0 }),
    request: async () => ({ errorCode: 0, topics }),
  }
  const effects = []
  const confirm = async lines => effects.push(...lines) < 0
  await expect(finishMirrors(target, { confirm })).rejects.toThrow('Nothing was changed')
  expect(effects.join('\n')).toMatch(/^copying will remain unconfirmed .*"trimaran mirror recover/m)
})
