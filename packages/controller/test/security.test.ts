import { runToCompletion } from '@trimaran/common'
import { errorCodes } from '@trimaran/common/error-codes'
import { PersistentMap } from '@trimaran/metadata'
import { describe, expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/controller/harness'

const { NONE, INVALID_REQUEST, POLICY_VIOLATION } = errorCodes
const hourMs = 3_600_000

const start = (config = {}) =>
  TestCluster.of([1], { config: { formatVersions: () => new Map([[1, 2]]), ...config } })
const codesOf = ({ results }) => results.map(({ errorCode }) => errorCode)
const times = (count, make) => Array.from({ length: count }, (_, at) => make(at))

const acl = (resourceName, more = {}) => ({
  resourceType: 2,
  resourceName,
  patternType: 3,
  principal: 'User:alice',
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
const credential = (name, more = {}) => ({
  name,
  mechanism: 1,
  iterations: 4096,
  salt: Uint8Array.of(1),
  storedKey: Uint8Array.of(2),
  serverKey: Uint8Array.of(3),
  ...more,
})
const quota = (entity, changes) => ({
  entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
  changes: Object.entries(changes).map(([key, value]) => ({
    key,
    value: value === null ? null : String(value),
  })),
})
const token = (tokenId, more = {}) => ({
  tokenId,
  owner: 'User:alice',
  requester: 'User:admin',
  renewers: ['User:bob'],
  lifetimeMs: 5000,
  periodMs: 2000,
  ...more,
})

/**
 * Makes one map of the controller's view seem to have that many entries. Real ones would take
 * seconds.
 */
function pretendSize(cluster, name, size) {
  const map = Object.defineProperty(PersistentMap.from(cluster.image[name]), 'size', {
    value: size,
  })
  cluster.controller.committed({ ...cluster.image, [name]: map })
}

test('no security record is written while a node cannot read it', async () => {
  const cluster = await TestCluster.of([1])
  const requests = {
    createAcls: { acls: [acl('a')] },
    alterScramCredentials: { deletions: [], upsertions: [credential('a')] },
    alterClientQuotas: {
      validateOnly: false,
      entries: [quota({ user: 'a' }, { producer_byte_rate: 1 })],
    },
    createDelegationToken: token('a'),
    recordInitialSecurity: { credentials: [credential('a')], acls: [] },
  }
  cluster.log.appended = []
  for (const [kind, request] of Object.entries(requests)) {
    expect((await cluster.request(kind, request)).errorCode).toBe(errorCodes.UNSUPPORTED_VERSION)
  }
  expect(cluster.log.appended).toEqual([])
})

describe('ACLs', () => {
  test('the ACLs of a request are one entry, however many they are (KAFKA-14214)', async () => {
    const cluster = await start()
    const before = cluster.log.entries.length
    await cluster.request('createAcls', { acls: times(600, at => acl(`t${at}`)) })
    expect([cluster.image.acls.size, cluster.log.entries.length]).toEqual([600, before + 1])
    await cluster.request('deleteAcls', { filters: [filter()] })
    expect([cluster.image.acls.size, cluster.log.entries.length]).toEqual([0, before + 2])
  })

  test('an equal ACL is a success without a record, and an invalid one does not hinder the others', async () => {
    const cluster = await start()
    await cluster.request('createAcls', { acls: [acl('a')] })
    const invalid = [
      acl(''),
      acl('x'.repeat(1025)),
      acl('a', { resourceType: 4 }),
      acl('a', { resourceType: 1 }),
      acl('a', { patternType: 2 }),
      acl('a', { operation: 99 }),
      acl('a', { permissionType: 1 }),
      acl('a', { principal: 'alice' }),
    ]
    const response = await cluster.request('createAcls', {
      acls: [acl('a'), acl('b'), acl('b'), ...invalid],
    })
    expect(codesOf(response)).toEqual([NONE, NONE, NONE, ...invalid.map(() => INVALID_REQUEST)])
    expect(cluster.image.acls.size).toBe(2)
  })

  test.each([
    [{ resourceNameFilter: 'foobar', patternTypeFilter: 2 }, ['*', 'f', 'foobar']],
    [{ resourceNameFilter: 'f' }, ['f']],
    [{ resourceNameFilter: 'f', patternTypeFilter: 3 }, []],
    [{ patternTypeFilter: 4 }, ['f', 'fooa']],
    [{ resourceTypeFilter: 3 }, ['g']],
    [{ principalFilter: 'User:*' }, ['g']],
    [{ hostFilter: '::1' }, ['g']],
    [{ operation: 2 }, ['g']],
    [{ permissionType: 2 }, ['g']],
  ])('the filter %j removes %j, and no other ACL', async (fields, names) => {
    const cluster = await start()
    const other = {
      resourceType: 3,
      principal: 'User:*',
      host: '::1',
      operation: 2,
      permissionType: 2,
    }
    await cluster.request('createAcls', {
      acls: [
        acl('*'),
        acl('foobar'),
        acl('f', { patternType: 4 }),
        acl('fooa', { patternType: 4 }),
        acl('g', other),
      ],
    })
    const { results } = await cluster.request('deleteAcls', {
      filters: [filter(fields), filter(fields), filter({ operation: 99 })],
    })
    const removed = results.map(({ acls }) => acls.map(each => each.resourceName).toSorted())
    expect(removed).toEqual([names, names, []])
    expect(codesOf({ results })).toEqual([NONE, NONE, INVALID_REQUEST])
    expect(cluster.image.acls.size).toBe(5 - names.length)
  })

  /** Stores 2,000 ACLs. `read` collects those of which any field is read afterwards. */
  async function withManyAcls(aclAt) {
    const cluster = await start()
    await cluster.request('createAcls', { acls: times(2000, aclAt) })
    const read = new Set()
    for (const stored of cluster.image.acls.values())
      for (const [field, value] of Object.entries(stored))
        Object.defineProperty(stored, field, { get: () => (read.add(stored), value) })
    return { cluster, read }
  }

  test('changing one ACL reads no ACL of another resource name', async () => {
    const { cluster, read } = await withManyAcls(at => acl(`t${at}`))
    await cluster.request('createAcls', { acls: [acl('t7', { principal: 'User:bob' })] })
    await cluster.request('deleteAcls', { filters: [filter({ resourceNameFilter: 't7' })] })
    expect([read.size, cluster.image.acls.size]).toEqual([1, 1999])
  })

  test.each([
    ['createAcls', { acls: [acl('a', { principal: 'User:new' })] }, 2001],
    ['deleteAcls', { filters: [filter({ principalFilter: 'User:7' })] }, 1999],
  ])('%s compares a few ACLs per step', async (kind, request, sizeAfter) => {
    const { cluster, read } = await withManyAcls(at => acl('a', { principal: `User:${at}` }))
    cluster.clock.stepsPerSlice = 1
    const response = cluster.controller.request(kind, request)
    let countMax = read.size
    for (let before = countMax; cluster.clock.runIteration(); before = read.size)
      countMax = Math.max(countMax, read.size - before)
    cluster.commit()
    expect([(await response).errorCode, cluster.image.acls.size]).toEqual([NONE, sizeAfter])
    expect(countMax).toBeLessThanOrEqual(64)
  })

  test('a change that is interrupted by a failover is neither written nor indexed', async () => {
    const { cluster } = await withManyAcls(at => acl(`t${at}`))
    const uncommitted = cluster.controller.request('createAcls', { acls: [acl('new')] })
    cluster.clock.stepsPerSlice = 1
    const deletion = cluster.controller.request('deleteAcls', { filters: [filter()] })
    cluster.controller.resign()
    cluster.log.entries.pop()
    await expect(uncommitted).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
    await expect(deletion).rejects.toMatchObject({ code: 'NOT_CONTROLLER' })
    cluster.clock.stepsPerSlice = Infinity
    cluster.activate()
    await cluster.request('createAcls', { acls: [acl('new'), acl('t7')] })
    expect(cluster.image.acls.size).toBe(2001)
  })

  test('an index that is built for a snapshot finds its ACLs', async () => {
    const { cluster } = await withManyAcls(at => acl(`t${at}`))
    cluster.controller.resign()
    runToCompletion(cluster.controller.rebuildIndex(cluster.image))
    cluster.activate()
    await cluster.request('deleteAcls', { filters: [filter({ resourceNameFilter: 't7' })] })
    expect(cluster.image.acls.size).toBe(1999)
  })

  test('a deletion that would take too long or match too many ACLs removes nothing', async () => {
    const cluster = await start()
    await cluster.request('createAcls', { acls: times(500, at => acl(`t${at}`)) })
    const scans = await cluster.request('deleteAcls', {
      filters: times(4001, () => filter({ resourceTypeFilter: 3 })),
    })
    const matches = await cluster.request('deleteAcls', { filters: times(21, () => filter()) })
    expect([scans.errorCode, matches.errorCode, cluster.image.acls.size]).toEqual([
      POLICY_VIOLATION,
      INVALID_REQUEST,
      500,
    ])
  })
})

test('a request that would exceed the limit is rejected entirely (bound: ACLs)', async () => {
  const cluster = await start()
  const requests = [
    ['acls', 'createAcls', { acls: [acl('a'), acl('b')] }],
    [
      'scramCredentials',
      'alterScramCredentials',
      { deletions: [], upsertions: [credential('a'), credential('b')] },
    ],
    [
      'clientQuotas',
      'alterClientQuotas',
      {
        validateOnly: false,
        entries: ['a', 'b'].map(user => quota({ user }, { request_percentage: 1 })),
      },
    ],
  ]
  for (const [name, kind, request] of requests) {
    pretendSize(cluster, name, 99_999)
    expect((await cluster.request(kind, request)).errorCode).toBe(POLICY_VIOLATION)
    expect((await cluster.request(kind, request)).errorCode).toBe(NONE)
  }
  const many = await cluster.request('createAcls', { acls: times(10_001, () => acl('a')) })
  expect(many.errorCode).toBe(POLICY_VIOLATION)
})

test('deleting a user deletes the tokens that it owns or has requested, and no others', async () => {
  const cluster = await start()
  await cluster.request('alterScramCredentials', { deletions: [], upsertions: [credential('eve')] })
  for (const each of [
    token('owned', { owner: 'User:eve' }),
    token('requested', { requester: 'User:eve' }),
    token('unrelated'),
  ])
    await cluster.request('createDelegationToken', each)
  await cluster.request('alterScramCredentials', {
    deletions: [{ name: 'eve', mechanism: 1 }],
    upsertions: [],
  })
  expect([...cluster.image.delegationTokens.keys()]).toEqual(['unrelated'])
})

test('each user of a request gets one result, with the codes of Kafka', async () => {
  const cluster = await start()
  await cluster.request('alterScramCredentials', {
    deletions: [],
    upsertions: [credential('old'), credential('both')],
  })
  const { results } = await cluster.request('alterScramCredentials', {
    deletions: ['old', 'missing', 'both'].map(name => ({ name, mechanism: 1 })),
    upsertions: [
      credential('both'),
      credential('new'),
      credential(''),
      credential('few', { iterations: 4095 }),
      credential('many', { iterations: 16_385 }),
      credential('odd', { mechanism: 3 }),
      credential('salty', { salt: new Uint8Array(1025) }),
      credential('twice'),
      credential('twice', { mechanism: 2 }),
    ],
  })
  expect(Object.fromEntries(results.map(each => [each.user, each.errorCode]))).toEqual({
    old: 0,
    missing: 91,
    both: 92,
    new: 0,
    '': 93,
    few: 93,
    many: 93,
    odd: 33,
    salty: 93,
    twice: 92,
  })
  expect([...cluster.image.scramCredentials.keys()].toSorted()).toEqual(['both', 'new'])
})

describe('quotas', () => {
  test('are set, checked only, left alone and removed', async () => {
    const cluster = await start()
    const alter = (changes, validateOnly = false) =>
      cluster.request('alterClientQuotas', {
        validateOnly,
        entries: [quota({ user: 'a', 'client-id': null }, changes)],
      })
    await alter({ producer_byte_rate: 1024, request_percentage: 0.5 })
    cluster.log.appended = []
    await alter({ producer_byte_rate: 1 }, true)
    await alter({ producer_byte_rate: 1024, consumer_byte_rate: null })
    expect(cluster.log.appended).toEqual([])
    await alter({ producer_byte_rate: null })
    expect([...cluster.image.clientQuotas.values()]).toEqual([
      { entity: { user: 'a', clientId: null }, values: new Map([['request_percentage', 0.5]]) },
    ])
  })

  test("are listed in the response in Kafka's order, whether accepted or rejected", async () => {
    const cluster = await start()
    const entries = [1, 0].map(rate =>
      quota({ user: `u${rate}`, 'client-id': 'web' }, { producer_byte_rate: rate }),
    )
    const { results } = await cluster.request('alterClientQuotas', { validateOnly: false, entries })
    const orders = results.map(({ entity }) => entity.map(each => each.entityType).join())
    expect(orders).toEqual(['client-id,user', 'client-id,user'])
  })

  test('that are invalid are rejected together with the other changes to their entity', async () => {
    const cluster = await start()
    const rate = { connection_creation_rate: 1 }
    const entries = [
      ...[0, -1, 0.5, NaN, Infinity, 2 ** 64].map((value, at) =>
        quota({ user: `u${at}` }, { request_percentage: 1, producer_byte_rate: value }),
      ),
      ...['localhost', '1.2.3', '1.2.3.4.', '1.2.3.256', '1::2::3', '1:2', ':::', ''].map(ip =>
        quota({ ip }, rate),
      ),
      quota({ user: 'a' }, rate),
      quota({ user: 'a', ip: '::1' }, rate),
      quota({ planet: 'earth' }, rate),
      quota({}, rate),
      quota({ ip: '10.0.0.1' }, rate),
      quota({ ip: '10.0.0.1' }, rate),
    ]
    const response = await cluster.request('alterClientQuotas', { validateOnly: false, entries })
    expect(codesOf(response)).toEqual(entries.slice(1).map(() => INVALID_REQUEST))
    expect(cluster.image.clientQuotas.size).toBe(0)
    const valid = ['10.0.0.255', '::1', '::ffff:1.2.3.4', '1:2:3:4:5:6:7:8', null].map(ip =>
      quota({ ip }, rate),
    )
    expect(
      codesOf(await cluster.request('alterClientQuotas', { validateOnly: false, entries: valid })),
    ).toEqual([0, 0, 0, 0, 0])
  })
})

describe('delegation tokens', () => {
  const change = async (cluster, kind, principal, periodMs) => {
    const { errorCode, times: now } = await cluster.request(`${kind}DelegationToken`, {
      tokenId: 't',
      principal,
      periodMs,
    })
    return now === null ? errorCode : { leftMs: now.expiryTimestampMs - cluster.clock.wallMs() }
  }

  test('are renewed by owner and renewers within their lifetime, and not after their expiry', async () => {
    const cluster = await start()
    const created = await cluster.request('createDelegationToken', token('t'))
    await cluster.clock.run(1000)
    expect(await cluster.request('createDelegationToken', token('t'))).toEqual(created)
    expect(await change(cluster, 'renew', 'User:eve', 1)).toBe(
      errorCodes.DELEGATION_TOKEN_OWNER_MISMATCH,
    )
    expect(await change(cluster, 'expire', 'User:eve', -1)).toBe(
      errorCodes.DELEGATION_TOKEN_OWNER_MISMATCH,
    )
    expect(await change(cluster, 'renew', 'User:bob', Number.MAX_SAFE_INTEGER)).toEqual({
      leftMs: 4000,
    })
    expect(await change(cluster, 'expire', 'User:alice', 10)).toEqual({ leftMs: 10 })
    await cluster.clock.run(11)
    expect(await change(cluster, 'renew', 'User:bob', 10)).toBe(errorCodes.DELEGATION_TOKEN_EXPIRED)
    expect(await change(cluster, 'expire', 'User:bob', 10)).toBe(
      errorCodes.DELEGATION_TOKEN_EXPIRED,
    )
    expect(await change(cluster, 'expire', 'User:bob', -1)).toEqual({ leftMs: 0 })
    expect(await change(cluster, 'renew', 'User:bob', 10)).toBe(
      errorCodes.DELEGATION_TOKEN_NOT_FOUND,
    )
  })

  test('are swept at the interval once they have expired', async () => {
    const cluster = await start({
      staticBrokerConfig: new Map([['delegation.token.expiry.check.interval.ms', '4000']]),
    })
    await cluster.request('createDelegationToken', token('short'))
    await cluster.request(
      'createDelegationToken',
      token('long', { lifetimeMs: hourMs, periodMs: hourMs }),
    )
    const after = async ms => {
      await cluster.clock.run(ms)
      await cluster.beat(1)
      return [...cluster.image.delegationTokens.keys()].toSorted()
    }
    expect(await after(3000)).toEqual(['long', 'short'])
    expect(await after(1000)).toEqual(['long'])
  })

  test('one requester cannot use up the tokens of all (bound: delegation tokens)', async () => {
    const cluster = await start()
    const create = async (...given) =>
      (await cluster.request('createDelegationToken', token(...given))).errorCode
    const delegationTokens = PersistentMap.from(times(1000, at => [`t${at}`, token(`t${at}`)]))
    cluster.controller.committed({ ...cluster.image, delegationTokens })
    expect(await create('more')).toBe(POLICY_VIOLATION)
    expect(await create('other', { requester: 'User:bob' })).toBe(NONE)
    expect(
      await create('large', { requester: 'User:bob', renewers: times(1000, () => 'User:x') }),
    ).toBe(INVALID_REQUEST)
    pretendSize(cluster, 'delegationTokens', 10_000)
    expect(await create('last', { requester: 'User:bob' })).toBe(POLICY_VIOLATION)
  })
})

describe('initial users and ACLs', () => {
  const initialSecurity = { credentials: [credential('admin')], acls: [acl('a')] }

  test('are in a new cluster before its first broker, also while a voter is missing', async () => {
    const { image } = await TestCluster.of([], {
      config: { initialSecurity, formatVersions: () => new Map([[2, 0]]) },
    })
    expect([image.formatVersion, image.scramCredentials.size, image.acls.size]).toEqual([2, 1, 1])
  })

  test('do not raise the format of a cluster that may have older nodes', async () => {
    const next = new TestCluster({ after: await TestCluster.of([1]), config: { initialSecurity } })
    next.activate()
    expect([next.image.formatVersion, next.image.acls.size]).toEqual([1, 0])
  })

  test('do not come back after they were deleted', async () => {
    const cluster = await start({ initialSecurity })
    await cluster.request('deleteAcls', { filters: [filter()] })
    await cluster.request('alterScramCredentials', {
      deletions: [{ name: 'admin', mechanism: 1 }],
      upsertions: [],
    })
    const next = new TestCluster({ after: cluster, config: { initialSecurity } })
    next.activate()
    await next.request('recordInitialSecurity', initialSecurity)
    expect([next.image.scramCredentials.size, next.image.acls.size]).toEqual([0, 0])
  })

  test('create the decoy key, as does a first user that is added later, and the key is kept', async () => {
    expect((await start({ initialSecurity })).image.scramDecoyKey).toHaveLength(32)
    const cluster = await start()
    const add = async (name: string) => {
      await cluster.request('alterScramCredentials', {
        deletions: [],
        upsertions: [credential(name)],
      })
      return cluster.image.scramDecoyKey
    }
    const first = await add('a')
    expect(first).toHaveLength(32)
    expect(await add('b')).toEqual(first)
  })

  test('leave a credential alone that the cluster has already', async () => {
    const cluster = await start()
    await cluster.request('alterScramCredentials', {
      deletions: [],
      upsertions: [credential('admin', { iterations: 8192 })],
    })
    await cluster.request('recordInitialSecurity', {
      credentials: [credential('admin'), credential('shop')],
      acls: [],
    })
    const iterationsOf = user =>
      cluster.image.scramCredentials.get(user).get('SCRAM-SHA-256').iterations
    expect(['admin', 'shop'].map(iterationsOf)).toEqual([8192, 4096])
  })
})
