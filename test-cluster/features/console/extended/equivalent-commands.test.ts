/**
 * Each action is run twice from the same state: by the API, and as the command of its preview in a
 * shell.
 */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createAcls, deleteAcls, describeAcls } from '@trimaran/admin/acls'
import { brokerResource, describeConfigs, topicResource } from '@trimaran/admin/configs'
import { describeAllGroups } from '@trimaran/admin/group-snapshot'
import { RequestRound } from '@trimaran/admin/request-round'
import { alterQuotas, describeQuotas } from '@trimaran/admin/quotas'
import { alterReassignments, listReassignments } from '@trimaran/admin/reassignments'
import { removeThrottle, setThrottles } from '@trimaran/admin/replication-throttles'
import { createTopics, parseAssignment } from '@trimaran/admin/topics'
import { findBlockingTransactions } from '@trimaran/admin/transaction-snapshot'
import { deleteCredential, describeUsers, setCredential } from '@trimaran/admin/users'
import { accessRoutes } from '@trimaran/console/access/routes'
import { clientRoutes } from '@trimaran/console/clients/routes'
import { groupRoutes } from '@trimaran/console/groups/routes'
import { reassignmentRoutes } from '@trimaran/console/reassignments/routes'
import { aclOperations, aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { begin, hang } from '@trimaran/test-support/testkit/transactions'
import { adminCluster, commit, fill, withAuthorizer } from '../support/admin-cluster.ts'

const { cluster, client, api } = await adminCluster(withAuthorizer)
const main = join(import.meta.dirname, '../../../../packages/cli/src/main.ts')

/** A name that looks like an option and contains shell and terminal metacharacters. */
const odd = `-x 'a' "b" $HOME \\ !* \x1b[31m\u202e;`
const password = 'open sesame'
const firstMs = Date.UTC(2026, 0, 1)

async function inShell(command: string): Promise<void> {
  const script = `set -o pipefail; trimaran() { "$NODE" "$MAIN" "$@"; }\n${command}`
  const running = promisify(execFile)('bash', ['-c', script], {
    env: { ...process.env, NODE: process.execPath, MAIN: main },
  })
  running.child.stdin?.end(password)
  await running
}

async function state() {
  const round = new RequestRound(client)
  const topics = (await client.metadata(['orders', 'audit'])).topics.toSorted((a, b) =>
    a.name!.localeCompare(b.name!),
  )
  const throttlesOf = async (broker, resource) =>
    (await describeConfigs(broker, [resource]))[0].configs
      .filter(each => each.name.includes('throttled'))
      .map(each => each.value)
  return {
    topics: (await client.metadata(null)).topics
      .filter(each => !each.isInternal)
      .map(each => `${each.name} ${each.partitions.length}`)
      .sort(),
    settings: (await describeConfigs(client, ['audit', '-new'].map(topicResource))).map(
      ({ configs }) =>
        configs.filter(each => each.configSource === 1).map(each => [each.name, each.value]),
    ),
    partitions: topics.map(each =>
      each.partitions.map(({ replicaNodes, leaderId }) => [replicaNodes, leaderId]),
    ),
    moving: [...(await listReassignments(client, null)).values()],
    rates: await Promise.all(
      [1, 2, 3].map(async id => throttlesOf(await client.broker(id), brokerResource(String(id)))),
    ),
    lists: await throttlesOf(client, topicResource('orders')),
    groups: (await describeAllGroups(round)).groups.map(each => [
      each.groupId,
      each.partitions?.map(({ offset }) => offset),
    ]),
    holds: (await findBlockingTransactions(round, topics)).blockingTransactions.map(
      each => each.startOffset,
    ),
    acls: await describeAcls(client),
    users: await describeUsers(client),
    quotas: await describeQuotas(client, [], false),
  }
}

async function startAfresh(): Promise<void> {
  await removeThrottle(client)
  await cluster.reset()
  await deleteAcls(client, [{}])
  for (const { name, credentials } of await describeUsers(client))
    for (const { mechanism } of credentials) await deleteCredential(client, name, mechanism)
  for (const { entity, values } of await describeQuotas(client, [], false))
    await alterQuotas(
      client,
      entity,
      Object.keys(values).map(key => [key, null]),
    )
  const assignments = parseAssignment('1:2,1:2')
  await createTopics(client, [
    { name: 'orders', assignments },
    { name: 'audit', assignments },
  ])
  await fill(client, 'orders', { firstMs })
}

async function groups(): Promise<void> {
  await fill(client, 'orders', { partition: 1, firstMs })
  await commit(client, odd, 'orders', 8, 8)
}
const large = () => fill(client, 'orders', { count: 40, valueBytes: 100_000 })
const toNode3 = { topic: 'orders', partition: 0, replicas: [1, 3] }
async function slowMove(): Promise<void> {
  await large()
  await setThrottles(client, [toNode3], 1000)
  await alterReassignments(client, [toNode3])
}
const preferNode2 = () =>
  alterReassignments(
    client,
    ['orders', 'audit'].map(topic => ({ topic, partition: 0, replicas: [2, 1] })),
  )

const acl = {
  principal: 'User:ann',
  host: '*',
  resourceName: 'a*',
  patternType: 'literal',
  permission: 'deny',
  operation: 'describe',
}
/** Deleting one of these must leave the others. */
const similarAcls = (type: keyof typeof resourceTypes, principal: string) => () =>
  createAcls(
    client,
    [aclPermissions.allow, aclPermissions.deny].flatMap(permissionType =>
      [patternTypes.literal, patternTypes.prefixed].map(patternType => ({
        ...acl,
        principal,
        resourceType: resourceTypes[type],
        operation: aclOperations.describe,
        permissionType,
        patternType,
      })),
    ),
  )
const quotas = () =>
  alterQuotas(client, { user: null, 'client-id': odd }, [
    ['producer_byte_rate', 1000],
    ['request_percentage', 5],
  ])
const entity = { user: null, 'client-id': odd }

const cases: [action: string, input: object, prepare?: () => Promise<unknown>][] = [
  [
    'create-topic',
    {
      topic: '-new',
      partitions: 2,
      settings: { 'cleanup.policy': 'compact,delete', 'retention.ms': '-1' },
    },
  ],
  ['delete-topic', { topic: '-new' }, () => createTopics(client, [{ name: '-new' }])],
  [
    'add-partitions',
    { topics: ['-new', 'more'], partitions: 3 },
    () => createTopics(client, [{ name: '-new' }, { name: 'more' }]),
  ],
  [
    'change-settings',
    { of: 'topic', name: '-new', settings: { 'retention.ms': '-1', 'segment.ms': null } },
    () => createTopics(client, [{ name: '-new', configs: [['segment.ms', '99000']] }]),
  ],
  ['reset-group', { group: odd, by: -3 }, groups],
  [
    'reset-group',
    { group: odd, topic: 'orders', partition: 1, to: '2026-01-01T02:00:04+02:00' },
    groups,
  ],
  ['delete-group', { group: odd }, groups],
  ['abort-transaction', { id: odd }, () => begin(client, odd, 'orders')],
  [
    'abort-hanging',
    { topic: 'orders', partition: 0, startOffset: 10 },
    () => hang(client, 'orders'),
  ],
  ['spread-topics', { topics: ['orders', 'audit'], nodes: [3, 1, 2], replicationFactor: 1 }],
  ['move-partitions', { moves: [toNode3], throttle: 1000 }, large],
  ['move-partitions', { moves: [toNode3, { topic: 'audit', partition: 1, replicas: [3] }] }],
  ['cancel-moves', { topic: 'orders', partition: 0 }, slowMove],
  ['throttle-moves', { throttle: 2000 }, slowMove],
  ['throttle-moves', { throttle: null }, slowMove],
  ['elect-preferred', { topic: 'audit' }, preferNode2],
  ['elect-preferred', {}, preferNode2],
  [
    'create-acl',
    {
      permission: 'allow',
      principal: odd,
      resourceType: 'group',
      resourceName: odd,
      patternType: 'prefixed',
      operations: ['read', 'describe-configs'],
      host: '::1',
      exact: true,
    },
  ],
  [
    'create-acl',
    { permission: 'deny', principal: '*', resourceType: 'cluster', operations: ['all'] },
  ],
  [
    'delete-acl',
    { ...acl, resourceType: 'transactional-id' },
    similarAcls('transactionalId', 'User:ann'),
  ],
  [
    'delete-acl',
    { ...acl, principal: 'Group:ops', resourceType: 'delegation-token' },
    similarAcls('delegationToken', 'Group:ops'),
  ],
  ['set-user', { name: odd, password, mechanism: 'SCRAM-SHA-256', iterations: 5000 }],
  [
    'delete-user',
    { name: odd },
    () => setCredential(client, odd, { mechanism: 'SCRAM-SHA-512', password, iterations: 4096 }),
  ],
  ['set-quotas', { entity, values: { producer_byte_rate: 2_500_000, request_percentage: 12.5 } }],
  ['delete-quotas', { entity, keys: ['request_percentage'] }, quotas],
]

test('every action on groups, transactions, reassignments and access has a case', () => {
  const paths = Object.keys({
    ...groupRoutes,
    ...clientRoutes,
    ...reassignmentRoutes,
    ...accessRoutes,
  })
  const covered = new Set(cases.map(([action]) => `actions/${action}`))
  expect(paths.filter(path => path.startsWith('actions/') && !covered.has(path))).toEqual([])
})

/** Waits for metadata to propagate to the brokers, and for small reassignments to complete. */
async function settledState() {
  let last = ''
  const isSame = async (): Promise<boolean> => last === (last = JSON.stringify(await state()))
  await expect.poll(isSame, { interval: 400, timeout: 20_000 }).toBe(true)
  return JSON.parse(last)
}

test.each(cases)(
  'the command of %s does the same (case %#)',
  { timeout: 90_000 },
  async (action, input, prepare) => {
    await startAfresh()
    await prepare?.()
    const before = await settledState()
    const { command, confirm, error } = await api.preview(action, input)
    expect([error, await state()]).toEqual([undefined, before])
    expect(await api.run(action, input, confirm)).toMatchObject({ sentence: expect.any(String) })
    const after = await settledState()
    expect(after).not.toEqual(before)

    await startAfresh()
    await prepare?.()
    expect(await settledState()).toEqual(before)
    expect([...command].filter(each => each < ' ' || each === '\u202e')).toEqual([])
    await inShell(command)
    await expect.poll(state, { interval: 200, timeout: 10_000 }).toEqual(after)
  },
)
