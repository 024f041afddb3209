/** The HTTP API's handling of names and quantities as people type them. */
import { createAcls } from '@trimaran/admin/acls'
import { alterQuotas } from '@trimaran/admin/quotas'
import { setCredential } from '@trimaran/admin/users'
import { aclOperations, aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { adminCluster, withAuthorizer } from './support/admin-cluster.ts'

const { client, api } = await adminCluster({
  ...withAuthorizer,
  'listener.name.other.sasl.enabled.mechanisms': 'SCRAM-SHA-512',
})
const rejection = (status: number, words: string) => ({
  status,
  error: expect.stringContaining(words),
})
const deny = {
  permission: 'deny',
  principal: 'bob',
  resourceType: 'topic',
  resourceName: 'payroll',
  operations: ['read'],
}
const prefixAdvice = 'use the name "payroll" with the pattern type Prefixed'

test.each([
  [{ principal: 'bob ' }, 'the name ends with a space; write "bob"'],
  [{ principal: 'User: bob' }, 'the name begins with a space; write "bob"'],
  [{ resourceName: 'payroll-secret ' }, 'write "payroll-secret"'],
  [{ resourceType: 'group', resourceName: 'payroll\u200B' }, 'invisible character'],
  [{ resourceName: 'payroll*' }, prefixAdvice],
  [{ resourceName: 'payroll*', patternType: 'prefixed' }, prefixAdvice],
  [{ resourceType: 'group', resourceName: 'payroll*' }, prefixAdvice],
  [{ resourceName: '*', patternType: 'prefixed' }, 'the name * with the pattern type Literal'],
  [{ host: '0.0.0.0' }, 'write * for all hosts'],
])('an ACL with %j is rejected with the intended form', async (change, advice) => {
  expect(await api.run('create-acl', { ...deny, ...change })).toEqual(rejection(400, advice))
})

test('an ACL that a Kafka client stored is marked, found by its mark and deleted', async () => {
  await createAcls(client, [
    {
      resourceType: resourceTypes.topic,
      resourceName: 'payroll*',
      patternType: patternTypes.prefixed,
      principal: 'User:bob',
      host: '*',
      operation: aclOperations.read,
      permissionType: aclPermissions.deny,
    },
  ])
  await expect.poll(async () => (await api.request('acls?search=prefixed')).total).toBe(1)
  const { rows, mistakes } = await api.request('acls?search=unlikely')
  expect(mistakes).toEqual([expect.stringContaining(prefixAdvice)])
  expect(await api.run('delete-acl', rows[0])).toEqual({ sentence: 'Deleted 1 ACL.' })
})

test("a user's ACLs include those for all users", async () => {
  for (const principal of ['ann', 'anna', '*']) await api.run('create-acl', { ...deny, principal })
  const principals = async () => (await api.request('acls?user=ann')).rows.map(row => row.principal)
  await expect.poll(async () => (await principals()).toSorted()).toEqual(['User:*', 'User:ann'])
})

test('a new user needs an unused name without mistakes, and a stored one is marked', async () => {
  const password = 'open-sesame'
  expect(await api.run('set-user', { name: 'bob ', password })).toEqual(rejection(400, 'space'))
  await setCredential(client, 'bob ', { mechanism: 'SCRAM-SHA-512', password, iterations: 4096 })
  await expect.poll(async () => (await api.request('users')).rows[0]?.mistake).toContain('space')
  expect(await api.run('set-user', { name: 'bob ', password, isNew: true })).toEqual(
    rejection(409, 'already exists'),
  )
  expect(await api.run('delete-user', { name: 'bob ' })).toHaveProperty('sentence')
})

test('only a SCRAM mechanism that no listener enables gets a warning', async () => {
  const warnings = async (mechanism: string) =>
    (await api.preview('set-user', { name: 'eve', mechanism })).warnings
  expect(await warnings('SCRAM-SHA-512')).toEqual([])
  expect(await warnings('SCRAM-SHA-256')).toEqual([expect.stringContaining('No listener')])
})

test('a quota accepts a unit, and its errors name the key', async () => {
  const set = (user: string, rate: string) =>
    api.preview('set-quotas', { entity: { user }, values: { producer_byte_rate: rate } })
  expect((await set('ann', '10 MB/s')).command).toContain('producer_byte_rate=10000000')
  expect((await set('ann', '0x10')).error).toMatch(/^producer_byte_rate: "0x10" is hexadecimal/)
  expect(await set('ann ', '1')).toEqual(rejection(400, 'write "ann"'))
})

test.each(['ann ', 'User:ann'])('the stored quota of "%s" is marked and deleted', async user => {
  await alterQuotas(client, { user }, [['producer_byte_rate', 5]])
  await expect
    .poll(async () => (await api.request('quotas?search=produce')).rows)
    .toMatchObject([{ entity: { user }, mistake: expect.stringContaining('write "ann"') }])
  expect(await api.run('delete-quotas', { entity: { user } })).toHaveProperty('sentence')
})
