import {
  aclOperations,
  apis,
  errorCodes,
  operationsByResourceType,
  resourceTypes,
} from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { describeAccessChange, planAccess } from '../src/declarative/access.ts'
import { applyAccess } from '../src/declarative/apply-access.ts'
import { findLockout, readCaller } from '../src/declarative/lockout.ts'
import { applyPlan, planCluster } from '../src/declarative/plan.ts'
import { parseClusterFile } from '../src/declarative/yaml-file.ts'
import { pairOperations, parseAclResources } from '../src/security/acl-text.ts'

/** Parses `allow ops alter cluster` or `deny * read orders 10.0.0.1`. */
function acl(text: string) {
  const [permission, user, operation, resource, host = '*'] = text.split(' ')
  const cluster = resource === 'cluster'
  const names = { cluster, topic: cluster ? [] : [resource], group: [], transactionalId: [] }
  const [pair] = pairOperations(parseAclResources(names, true), operation)
  return { ...pair, principal: `User:${user}`, host, permissionType: permission === 'deny' ? 2 : 3 }
}

const plan = (before: string[], after: string[]) =>
  planAccess({ acls: after.map(acl) }, { acls: before.map(acl) }, { acl: () => true })

test('DENY rules are added first and removed last', () => {
  const quotas = [{ entity: { user: 'b' }, values: { producer_byte_rate: 1 } }]
  const credentials = [{ mechanism: 'SCRAM-SHA-512' }]
  const changes = planAccess(
    {
      acls: ['allow b read t*', 'deny b read t1'].map(acl),
      quotas,
      users: [{ name: 'b', credentials }],
    },
    { acls: ['deny a read t1', 'allow a read t*'].map(acl), users: [{ name: 'a', credentials }] },
    { acl: () => true, user: () => true },
  )
  expect(changes.map(describeAccessChange)).toEqual([
    'add ACL: deny User:b read on topic t1',
    'add ACL: allow User:b read on topic t*',
    'set quota producer_byte_rate of user b to 1',
    'add the SCRAM-SHA-512 password of user b',
    'delete the SCRAM-SHA-512 password of user a',
    'delete ACL: allow User:a read on topic t*',
    'delete ACL: deny User:a read on topic t1',
  ])
})

test('a failure stops only the changes that would be unsafe without it', async () => {
  const status = (name: string) => ({
    errorCode: name === 'bad' ? errorCodes.INVALID_REQUEST : errorCodes.NONE,
    matchingAcls: [],
  })
  const client = {
    request: async (api, body) =>
      api === apis.createAcls
        ? { results: body.creations.map(each => status(each.resourceName)) }
        : { filterResults: body.filters.map(each => status(each.resourceNameFilter)) },
  }
  const changes = plan(
    ['allow c read bad', 'deny c read t', 'deny d read t'],
    ['deny a read bad', 'allow a read b*', 'allow * read b*', 'allow b read b*'],
  )
  const applied: string[] = []
  const onApplied = change => applied.push(describeAccessChange(change))
  expect(await applyAccess(client, changes, { onApplied })).toHaveLength(5)
  expect(applied).toEqual([
    'add ACL: allow User:b read on topic b*',
    'delete ACL: deny User:d read on topic t',
  ])
})

describe('after a failure', () => {
  const status = (isBad: boolean) => ({
    errorCode: isBad ? errorCodes.POLICY_VIOLATION : errorCodes.NONE,
    matchingAcls: [],
  })
  const client = {
    administer: async () => ({ responses: [{ name: 't1', ...status(true) }] }),
    async request(api, { creations, filters, upsertions, deletions }) {
      if (api === apis.createAcls) return { results: creations.map(() => status(true)) }
      if (api === apis.deleteAcls) return { filterResults: filters.map(() => status(false)) }
      const user = (upsertions?.[0] ?? deletions[0]).name
      return { results: [{ user, ...status(upsertions?.length > 0) }] }
    },
  }
  async function applied(changes) {
    const lines: string[] = []
    const onApplied = change => lines.push(describeAccessChange(change))
    await applyPlan(client, changes, { onApplied, passwordOf: () => 'secret' })
    return lines
  }

  test('a topic that was not deleted keeps its DENY rules', async () => {
    const rules = ['t1', 't*', '*', 't2', 't'].map(name => `deny a read ${name}`)
    const deletion = { kind: 'deleteTopic', topic: 't1', partitions: 1 }
    expect(await applied([deletion, ...plan(rules, [])])).toEqual([
      'delete ACL: deny User:a read on topic t2',
      'delete ACL: deny User:a read on topic t',
    ])
  })

  test('only the principal whose new ALLOW rule failed keeps its old ones', async () => {
    expect(await applied(plan(['allow a read t', 'allow b read t'], ['allow a read t*']))).toEqual([
      'delete ACL: allow User:b read on topic t',
    ])
  })

  test('only the user whose new credential failed keeps its old one', async () => {
    const user = (name: string, mechanism: string) => ({ name, credentials: [{ mechanism }] })
    const changes = planAccess(
      { users: [user('a', 'SCRAM-SHA-512')] },
      { users: [user('a', 'SCRAM-SHA-256'), user('b', 'SCRAM-SHA-256')] },
      { user: () => true },
    )
    expect(await applied(changes)).toEqual(['delete the SCRAM-SHA-256 password of user b'])
  })
})

describe('credentials', () => {
  const stored = [
    { mechanism: 'SCRAM-SHA-256', iterations: 8192 },
    { mechanism: 'SCRAM-SHA-512', iterations: 4096 },
  ]
  const lines = user =>
    planAccess(
      { users: [{ name: 'a', ...user }] },
      { users: [{ name: 'a', credentials: stored }] },
    ).map(describeAccessChange)

  test('a reset covers every stored mechanism, unless the file has no password', () => {
    expect(lines({ credentials: [{ mechanism: 'SCRAM-SHA-512' }], resetsPassword: true })).toEqual([
      'replace the SCRAM-SHA-256 password of user a, with 8192 iterations',
      'replace the SCRAM-SHA-512 password of user a, with 4096 iterations',
    ])
    expect(lines({ credentials: [], resetsPassword: true })).toEqual([])
  })

  test('the plan shows a change of the iterations', () => {
    expect(lines({ credentials: [{ mechanism: 'SCRAM-SHA-512', iterations: 8192 }] })).toEqual([
      'replace the SCRAM-SHA-512 password of user a, with 8192 iterations (was 4096)',
    ])
  })
})

describe('on Apache Kafka 3.9', () => {
  /** It hides the authorizer's settings, and allows this client everything. */
  const kafka = {
    security: { tls: { context: { cert: 'a certificate' } } },
    broker: async () => kafka,
    metadata: async names => ({ brokers: [], topics: names.map(name => ({ name, errorCode: 0 })) }),
    request: async () => ({
      errorCode: 0,
      clusterAuthorizedOperations: -1,
      results: [{ errorCode: 0, configs: [{ name: 'super.users', isSensitive: true }] }],
      resources: [],
      finalizedFeatures: [{ name: 'metadata.version', maxVersionLevel: 21 }],
      privateApiKeys: [],
    }),
  }

  test('a mistyped principal does not pass for a super user', async () => {
    const before = ['allow ops all cluster', 'allow ops all *']
    const caller = await readCaller(kafka, before.map(acl), 'User:typo')
    expect(findLockout(caller, before.map(acl), plan(before, []))).toContain('may be User:ops')
  })

  test('a topic that nobody may describe proves a stated super user', async () => {
    const before = ['allow ops all cluster', 'deny ops read t']
    const caller = await readCaller(kafka, before.map(acl), 'User:root')
    expect(findLockout(caller, before.map(acl), plan(before, []))).toBeNull()
  })

  test('a new subnet is reported before it is stored', async () => {
    const text = 'users: { a: { acls: [{ deny: read, topic: t, host: 10.0.0.0/8 }] } }'
    const { inactiveAcls } = await planCluster(kafka, parseClusterFile('f', text).desired)
    expect(inactiveAcls).toEqual([acl('deny a read t 10.0.0.0/8')])
  })
})

describe('the lockout check', () => {
  const all = operationsByResourceType[resourceTypes.cluster]
  const usual = {
    principal: 'User:ops',
    login: { user: 'ops', mechanism: 'SCRAM-SHA-512' },
    clusterOperations: [aclOperations.alter, aclOperations.describe],
    superUsers: new Set(),
    allowsIfNoAclFound: false,
    enforcesSubnets: true,
  }
  const open = { allowsIfNoAclFound: true, clusterOperations: all }
  const hidden = { allowsIfNoAclFound: null, clusterOperations: all }
  const [own, everyone] = ['allow ops alter cluster', 'allow * alter cluster']
  const check = (caller, before, after) =>
    findLockout({ ...usual, ...caller }, before.map(acl), plan(before, after), ['orders'])

  test.each([
    ['removing its ALLOW rule', {}, [own], []],
    ['a DENY rule for everyone', {}, [own], [own, 'deny * all cluster']],
    [
      'a DENY rule for an address that may be its own',
      {},
      [own],
      [own, 'deny ops alter cluster 10.0.0.0/8'],
    ],
    ['narrowing its ALLOW rule to one address', {}, [own], [`${own} 10.0.0.1`]],
    ["the cluster's first ACL", open, [], ['allow bob describe cluster']],
    ["a topic's first ACL", open, [], ['allow bob read orders']],
    [
      "the cluster's first ACL, if the settings are hidden",
      hidden,
      [],
      ['allow bob describe cluster'],
    ],
    ['a state between two requests', open, ['allow ops all cluster', 'deny bob all cluster'], []],
    ['its rule, if it has stated the wrong principal', { principal: 'User:typo' }, [own], []],
    ['a rule that may be its own', { principal: null }, [own, 'allow bob alter cluster'], [own]],
  ])('rejects %s', (_, caller, before, after) => {
    expect(check(caller, before, after)).toContain('would lose the permission')
  })

  test.each([
    ['replacing its ALLOW rule', {}, [own], [everyone]],
    ['a DENY rule for another user', {}, [everyone], [everyone, 'deny bob all cluster']],
    [
      'anything for a super user',
      { superUsers: new Set(['User:ops']) },
      [own],
      ['deny * all cluster'],
    ],
    [
      'anything for a caller that has more than its ACLs allow',
      hidden,
      [own],
      ['deny * all cluster'],
    ],
    [
      'a first ACL together with its own',
      open,
      [],
      ['deny bob all cluster', 'allow ops all cluster'],
    ],
    [
      "a topic's first ACL, if the caller may be a super user",
      hidden,
      [],
      ['allow bob read orders'],
    ],
  ])('accepts %s', (_, caller, before, after) => {
    expect(check(caller, before, after)).toBeNull()
  })

  test("rejects deleting the caller's own credential, but not its other one", () => {
    const remove = mechanism => [{ kind: 'removeCredential', user: 'ops', mechanism }]
    expect(findLockout(usual, [], remove('SCRAM-SHA-512'))).toContain('would lose the password')
    expect(findLockout(usual, [], remove('SCRAM-SHA-256'))).toBeNull()
  })
})
