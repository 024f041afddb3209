import { AssertionError } from '@trimaran/common'
import { Delta, emptyImage, quotaEntityKey } from '@trimaran/metadata'
import { decodeSnapshot, encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { expect, test } from 'vitest'
import { securityRecords, securityRemovals } from './security-records.ts'

const maps = ['acls', 'scramCredentials', 'clientQuotas', 'delegationTokens']

function after(base, records) {
  const delta = new Delta(base)
  for (const record of records) delta.replay(record)
  return delta.apply(base.endOffset + 1)
}

const secured = after(emptyImage, securityRecords)

test('ACLs, credentials, quotas and tokens survive a snapshot, whose bytes do not depend on their history', () => {
  const loaded = decodeSnapshot(encodeSnapshot(secured), 1)
  expect(maps.map(name => loaded[name].size)).toEqual([1, 1, 2, 1])
  for (const name of maps) expect([...loaded[name]]).toEqual([...secured[name]])
  expect(loaded.initialized).toEqual(['acls'])
  const reversed = after(emptyImage, securityRecords.toReversed())
  expect(encodeSnapshot(reversed)).toEqual(encodeSnapshot(secured))
})

test('each map is the same object until it changes', () => {
  const next = after(secured, securityRemovals.slice(0, 1))
  expect(maps.filter(name => next[name] !== secured[name])).toEqual(['acls'])
})

test('a user without credentials and an entity without quotas leave the image', () => {
  const next = after(secured, securityRemovals)
  expect(maps.map(name => next[name].size)).toEqual([0, 0, 0, 0])
})

test('removing something that does not exist is inconsistent with the image', () => {
  for (const record of securityRemovals.filter(({ kind }) => kind !== 'clientQuota')) {
    expect(() => after(emptyImage, [record])).toThrow(AssertionError)
  }
})

test('different entities have different keys, whatever their names hold', () => {
  const names = [undefined, null, '', 'null', '<default>', 'a","clientId":"b', 'a', 'b']
  const keys = names.flatMap(user => names.map(clientId => quotaEntityKey({ clientId, user })))
  expect(new Set(keys).size).toBe(names.length ** 2)
})
