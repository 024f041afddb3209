import { expect, test } from 'vitest'
import { withoutSecrets } from '../src/metadata-dump.ts'

test.each([
  ['broker', 'listener.name.ssl.ssl.keystore.password', '[hidden]'],
  ['broker', 'of.a.plugin', '[hidden]'],
  ['broker', 'min.insync.replicas', '2'],
  ['topic', 'retention.ms', '2'],
])('the dump shows the %s setting %s as %s', (resourceType, key, value) => {
  const record = { kind: 'config', resourceType, resourceName: '1', key, value: '2' }
  expect(withoutSecrets(record)).toEqual({ ...record, value })
})
