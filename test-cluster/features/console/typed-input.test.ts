/** The HTTP API's handling of names and quantities as people type them. */
import { createAcls } from '@trimaran/admin/acls'
import { alterQuotas } from '@trimaran/admin/quotas'
import { setCredential } from '@trimaran/admin/users'
import { aclOperations, aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import { testConsole } from '@trimaran/test-support/console/console-api'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { until } from '../../support/run.ts'
import { adminCluster, commit, fill, withAuthorizer } from './support/admin-cluster.ts'

const { cluster, client, api } = await adminCluster({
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

describe('a name that differs from an existing one only in case or spaces', () => {
  beforeAll(async () => {
    await cluster.createTopic({ name: 'salaries' })
    await api.run('set-user', { name: 'gil', password: 'secret' })
    await until(
      'the user gil',
      async () => (await api.request('users', { search: 'gil' })).total === 1,
    )
  })
  const exact = { ...deny, principal: 'gil', resourceName: 'salaries' }
  const user = expect.stringContaining('but the user "gil" exists')
  const topic = expect.stringContaining('but the topic "salaries" exists')

  test.each([
    [{}, []],
    [{ principal: 'nobody', resourceName: 'future' }, []],
    [{ resourceName: 'sal', patternType: 'prefixed' }, []],
    [{ resourceType: 'group', resourceName: 'Salaries' }, []],
    [{ principal: 'Gil', resourceName: 'Salaries' }, [user, topic]],
    [{ resourceName: 'Sal', patternType: 'prefixed' }, [topic]],
  ])('is pointed out in the preview of an ACL with %j', async (change, warnings) => {
    expect((await api.preview('create-acl', { ...exact, ...change })).warnings).toEqual(warnings)
  })

  test('is pointed out by the permission check, whose "No" looks like a working Deny', async () => {
    const input = { principal: 'gil ', resourceType: 'topic', resourceName: 'salaries ' }
    expect((await api.request('acls/check', input)).warnings).toEqual([user, topic])
  })

  test('is pointed out in the preview of a quota', async () => {
    const input = { entity: { user: 'Gil' }, values: { producer_byte_rate: 1000 } }
    expect((await api.preview('set-quotas', input)).warnings).toEqual([user])
  })
})

test.each([
  [
    'consumer_byte_rate',
    1_048_576_000_000,
    'to 1 TB/s (1,048,576,000,000 bytes per second) per node',
  ],
  ['request_percentage', 50, 'to 50 % of a thread per node'],
  ['controller_mutation_rate', 0.5, 'to 0.5 per second per node'],
])('the preview of the quota %s names its unit', async (key, value, words) => {
  const input = { entity: { 'client-id': 'units' }, values: { [key]: value } }
  expect((await api.preview('set-quotas', input)).sentences).toEqual([
    expect.stringContaining(words),
  ])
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

test('a new password for one mechanism warns that the other still accepts the old one', async () => {
  expect(await api.run('set-user', { name: 'ida', password: 'old' })).toEqual({
    sentence: 'Added the user ida.',
  })
  const input = { name: 'ida', mechanism: 'SCRAM-SHA-512' }
  await expect
    .poll(async () => (await api.preview('set-user', input)).warnings)
    .toEqual([
      expect.stringMatching(/^Clients that use SCRAM-SHA-512 with the old password will fail/),
      'The password for SCRAM-SHA-256 is unchanged, so it stays valid for clients and the console.',
    ])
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

test('the script that deletes an unusual quota names the client properties', async () => {
  const entity = { user: 'User:eve' }
  await alterQuotas(client, entity, [['producer_byte_rate', 5]])
  const settings = { commandConfig: 'client.properties' }
  const secured = await testConsole({ bootstrapServers: cluster.bootstrapServers, settings })
  await expect
    .poll(async () => (await secured.api.preview('delete-quotas', { entity })).command)
    .toMatch(/kafka-configs .*--command-config client\.properties/)
  await api.run('delete-quotas', { entity })
})

describe('a table filter', () => {
  beforeAll(async () => {
    await cluster.createTopic({ name: 'Ledger', partitions: 1 })
    await fill(client, 'Ledger')
    await commit(client, 'auditor', 'Ledger', 10)
    await begin(client, 'booking', 'Ledger')
    await (await begin(client, 'closing', 'Ledger')).commit()
    const credential = { mechanism: 'SCRAM-SHA-512', password: 'secret', iterations: 4096 } as const
    for (const name of ['cy ', 'dee']) await setCredential(client, name, credential)
    for (const user of ['cy ', null])
      await alterQuotas(client, { user }, [['request_percentage', 5]])
    const resource = { resourceType: 'transactional-id', resourceName: 'tx' }
    await api.run('create-acl', { ...deny, ...resource, operations: ['write'] })
  })

  test.each([
    ['groups', 'No active consumers', [{ id: 'auditor' }]],
    ['groups', 'audit ledger classic', [{ id: 'auditor' }]],
    ['groups', 'sum', []],
    ['groups', 'auditor stalled', []],
    ['transactions', 'open', [{ transactionalId: 'booking' }]],
    ['transactions', 'Committed', [{ transactionalId: 'closing' }]],
    ['transactions', 'ledger-0 ', [{ transactionalId: 'booking' }]],
    ['users', 'unlikely to match', [{ name: 'cy ' }]],
    ['users', ' dee sha-512', [{ name: 'dee' }]],
    ['quotas', 'unlikely to match', [{ entity: { user: 'cy ' } }]],
    ['quotas', 'default request time', [{ entity: { user: null } }]],
    ['acls', 'transactional id deny any', [{ resourceName: 'tx' }]],
    ['topics', 'ledger in sync', [{ name: 'Ledger' }]],
    ['topics', 'sync', []],
  ])('of %s reads "%s" as the table shows it', async (list, text, rows) => {
    const input = { [list === 'topics' ? 'filter' : 'search']: text }
    await expect.poll(() => api.request(list, input), { timeout: 5000 }).toMatchObject({ rows })
  })

  test('ignores case and surrounding spaces in the other lists', async () => {
    const { topics } = await api.request('moves/choices', { search: ' ledger ' })
    expect(topics.rows).toEqual(['Ledger'])
    for (const list of ['clients', 'clients/rates'])
      expect((await api.request(list, { search: ' anonymous ' })).total).toBeGreaterThan(0)
  })
})

test('a reset names the partitions whose skipped records it cannot count', async () => {
  await cluster.createTopic({ name: 'half-read', partitions: 3 })
  for (const partition of [0, 1]) await fill(client, 'half-read', { partition })
  await commit(client, 'half-reader', 'half-read', 4)
  onTestFinished(async () => void (await api.run('delete-group', { group: 'half-reader' })))
  const warningsOf = async (to: string) =>
    (await api.preview('reset-group', { group: 'half-reader', to })).warnings
  expect(await warningsOf('latest')).toEqual([
    'The group will skip 6 unread records.',
    expect.stringContaining('no committed offset in half-read-1. It will skip all records'),
  ])
  expect(await warningsOf('earliest')).toEqual([])
})
