/**
 * Requests about ACLs, quotas, users and tokens. `../security-responses.txt` holds the responses of
 * a single Kafka 4.3.1 node with StandardAuthorizer, the super user `admin`, and
 * `delegation.token.secret.key=key`.
 */
import { createHmac } from 'node:crypto'
import { apis, versionRange } from '@trimaran/protocol'

const acl = (resourceName, more = {}) => ({
  resourceType: 2,
  resourceName,
  resourcePatternType: 3,
  principal: 'User:x',
  host: '*',
  operation: 3,
  permissionType: 3,
  ...more,
})
const filter = (more = {}) => ({
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
  ...more,
})
const user = (principalName, principalType = 'User') => ({ principalType, principalName })
const ofOwner = (ownerPrincipalName, ownerPrincipalType = 'User') => ({
  ownerPrincipalType,
  ownerPrincipalName,
})

async function acls(request) {
  const create = (label, ...creations) =>
    request(`create ${label}`, 'admin', 'createAcls', { creations })
  const describe = (label, fields) =>
    request(`describe ${label}`, 'admin', 'describeAcls', filter(fields))
  const remove = (label, ...filters) =>
    request(`delete ${label}`, 'admin', 'deleteAcls', { filters: filters.map(filter) })
  await create(
    'several',
    acl('foobar'),
    acl('foobar'),
    acl('foobar', { operation: 4 }),
    acl('*'),
    acl('f', { resourcePatternType: 4 }),
  )
  await create(
    'invalid and valid',
    acl(''),
    acl('c', { resourceType: 4 }),
    acl('g', { resourceType: 3 }),
  )
  const odd = {
    'no colon': { principal: 'x' },
    'no principal': { principal: '' },
    'other type': { principal: 'Group:x' },
    'no user': { principal: 'User:' },
    'host name': { host: 'example.org' },
    'no host': { host: '' },
    subnet: { host: '10.0.0.0/8' },
    'any type': { resourceType: 1 },
    'type 99': { resourceType: 99 },
    'pattern match': { resourcePatternType: 2 },
    'pattern 99': { resourcePatternType: 99 },
    'any operation': { operation: 1 },
    'operation 15': { operation: 15 },
    'operation 99': { operation: 99 },
    'permission 99': { permissionType: 99 },
  }
  for (const [label, fields] of Object.entries(odd)) await create(label, acl('odd', fields))
  await remove('the odd ones', { resourceNameFilter: 'odd' })
  await describe('all')
  await describe('what applies', { resourceNameFilter: 'foobar', patternTypeFilter: 2 })
  await describe('by name', { resourceNameFilter: 'f' })
  await describe('by empty name', { resourceNameFilter: '' })
  await describe('by operation all', { operation: 2 })
  await describe('type 99', { resourceTypeFilter: 99 })
  await remove('unknown codes', { resourceTypeFilter: 99 }, { operation: 99 })
  await remove(
    'overlapping',
    { resourceNameFilter: 'foobar' },
    { resourceTypeFilter: 2 },
    { hostFilter: 'none' },
  )
  await remove('the rest', {})
}

async function denials(send) {
  const entity = [{ entityType: 'user', entityName: 'eve' }]
  const requests = {
    describeAcls: filter(),
    createAcls: { creations: [acl('a')] },
    deleteAcls: { filters: [filter()] },
    describeClientQuotas: { components: [], strict: false },
    alterClientQuotas: { entries: [{ entity, ops: [] }], validateOnly: false },
    describeUserScramCredentials: { users: [{ name: 'a' }] },
    alterUserScramCredentials: { deletions: [{ name: 'a', mechanism: 1 }], upsertions: [] },
  }
  for (const [name, request] of Object.entries(requests))
    await send(`denied ${name}`, 'eve', name, request)
}

async function quotasAndUsers(request) {
  const ops = [{ key: 'producer_byte_rate', value: 1e9, remove: false }]
  const entries = [null, 'u'].map(entityName => ({
    entity: [{ entityType: 'user', entityName }],
    ops,
  }))
  await request('set quotas', 'admin', 'alterClientQuotas', { entries, validateOnly: false })
  for (const [matchType, match] of [
    [0, 'u'],
    [1, null],
    [2, null],
    [1, 'u'],
  ]) {
    const components = [{ entityType: 'user', matchType, match }]
    await request(`quotas by ${matchType} ${match}`, 'admin', 'describeClientQuotas', {
      components,
      strict: true,
    })
  }
  const upsertions = [
    {
      name: 'u',
      mechanism: 2,
      iterations: 8192,
      salt: Buffer.from('s'),
      saltedPassword: Buffer.alloc(64, 1),
    },
  ]
  await request('set user', 'admin', 'alterUserScramCredentials', { deletions: [], upsertions })
  await request('all users', 'admin', 'describeUserScramCredentials', { users: [] })
}

async function tokens(request) {
  const create = (label, as, more = {}) =>
    request(`token ${label}`, as, 'createDelegationToken', {
      renewers: [],
      maxLifetimeMs: -1,
      ...more,
    })
  const list = (label, as, owners = null) =>
    request(`tokens ${label}`, as, 'describeDelegationToken', { owners })
  const { hmac } = await create('own', 'alice', {
    renewers: [user('bob')],
    maxLifetimeMs: 48 * hourMs,
  })
  const renew = (label, as, renewPeriodMs, of = hmac) =>
    request(`renew ${label}`, as, 'renewDelegationToken', { hmac: of, renewPeriodMs })
  const expire = (label, as, expiryTimePeriodMs) =>
    request(`expire ${label}`, as, 'expireDelegationToken', { hmac, expiryTimePeriodMs })
  await create('for another, denied', 'eve', ofOwner('alice'))
  await create('with a group as renewer', 'alice', { renewers: [user('g', 'Group')] })
  for (const as of ['alice', 'bob', 'eve', 'admin']) await list(`as ${as}`, as)
  await list('of a renewer', 'admin', [user('bob')])
  await list('of nobody', 'admin', [])
  const creations = [13, 14].map(operation =>
    acl('User:carol', { resourceType: 7, principal: 'User:eve', operation }),
  )
  await request('allow tokens of carol', 'admin', 'createAcls', { creations })
  await create('for another, by admin', 'admin', { ...ofOwner('carol'), maxLifetimeMs: hourMs })
  await create('for another, allowed', 'eve', { ...ofOwner('carol'), maxLifetimeMs: 1000 * hourMs })
  await list('with DESCRIBE_TOKENS', 'eve')
  await renew('by a stranger', 'admin', hourMs)
  await renew('unknown', 'alice', hourMs, Buffer.alloc(64))
  await renew('by the renewer', 'bob', 2 * hourMs)
  await renew('too long', 'alice', 100 * hourMs)
  await renew('by default', 'alice', -1)
  await expire('by a stranger', 'eve', -1)
  await expire('later', 'bob', 100 * hourMs)
  await expire('now', 'alice', 0)
  await renew('expired', 'alice', hourMs)
  await expire('expired', 'alice', hourMs)
  await expire('at once', 'alice', -1)
  await expire('again', 'alice', -1)
}

const hourMs = 3_600_000

/**
 * Removes what differs between runs: error messages, IDs and list order. Times become hours from
 * now.
 */
function comparable(value, nowMs, key = '', parent = {}) {
  if (key === 'hmac')
    return value.length === 0
      ? ''
      : createHmac('sha512', 'key').update(parent.tokenId).digest().equals(value)
  if (key === 'tokenId') return value.length
  if (key.includes('Timestamp'))
    return value > 0 ? `${Math.round((value - nowMs) / hourMs) + 0}h` : value
  if (value === null || typeof value !== 'object') return value
  if (Array.isArray(value)) {
    const items = value.map(item => comparable(item, nowMs))
    const isOrdered = key === 'results' || key === 'filterResults'
    return isOrdered
      ? items
      : items.toSorted((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
  }
  const fields = Object.entries(value).filter(
    ([name]) => name !== 'errorMessage' && name !== 'throttleTimeMs',
  )
  return Object.fromEntries(
    fields.map(([name, item]) => [name, comparable(item, nowMs, name, value)]),
  )
}

/** `call` sends a request as a user. Returns one line per response. */
export async function securityResponses(call, nowMs) {
  const lines = []
  const send = async (label, as, name, request) => {
    const response = await call(as, apis[name], versionRange(apis[name].versions).max, request)
    lines.push(`${label} » ${JSON.stringify(comparable(response, nowMs())).replaceAll('"', '')}`)
    return response
  }
  for (const part of [acls, denials, quotasAndUsers, tokens]) await part(send)
  return lines
}
