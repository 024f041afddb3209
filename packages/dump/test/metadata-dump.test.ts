import { decodeRecords, encodeRecords } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { itemLine } from '../src/item-lines.ts'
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

test('the dump shows the incomplete replicas of a partition', () => {
  const change = { kind: 'partitionChange', topicId: 'ordersAAAAAAAAAAAAAAAA', partition: 0 }
  const [record] = decodeRecords(encodeRecords([{ ...change, incompleteReplicas: [2, 3] }]))
  const item = { kind: 'metadata', offset: 7, epoch: 1, record: withoutSecrets(record) }
  expect(itemLine(item)).toContain('"incompleteReplicas":[2,3]')
})
