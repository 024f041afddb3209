/** A6: a user without permissions calls every version of every API on both listeners. */
import { runToCompletion } from '@trimaran/common'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { aclOperations, apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { focused } from '../focus.ts'
import { drawSwarm, createRandomStreams } from '../swarm.ts'
import { AccessCluster, admin, versionsOf } from './access-cluster.ts'
import { adminCalls, toAclCreation, idleAcl } from './admin-calls.ts'
import { formatCallName, type RequestTargets, type Call } from './call.ts'
import { dataCalls } from './data-calls.ts'
import { judge } from './judge.ts'
import { ReferenceAuthorizer } from './reference-authorizer.ts'

const calls = [...dataCalls, ...adminCalls]
const settings = { superUsers: new Set([admin.principal]), allowsIfNoAclFound: false }
const stranger = { principal: 'User:mallory', host: '10.0.0.1' }
const known = { groups: ['secret-group'], transactionalIds: ['secret-id'] }

const streams = createRandomStreams(1)
const swarm = focused(drawSwarm(streams, 1, false), 'access')
const lone = [
  'default.replication.factor',
  'min.insync.replicas',
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  'transaction.state.log.min.isr',
].map(key => [key, '1'])
/**
 * One node is every leader and coordinator, so any request that passes authorization takes effect.
 */
const cluster = new AccessCluster({
  streams,
  swarm: { ...swarm, properties: new Map([...swarm.properties, ...lone]) },
  settings,
  log: () => {},
})
const [server] = cluster.nodes
const run = task => cluster.run(60_000, task)

const about = (prefix: 'secret' | 'absent', version: number): RequestTargets => ({
  version,
  topics: [{ name: `${prefix}-topic`, id: server.node.image.topicsByName.get('secret-topic')?.id }],
  groups: [`${prefix}-group`],
  transactionalIds: [`${prefix}-id`],
  nodeId: 1,
})

async function asAdmin(name: string, version: number, changes = {}) {
  const call = calls.find(each => formatCallName(each) === name)
  const request = { ...call.request(about('secret', version)), ...changes }
  const { response } = await cluster.exchange(
    cluster.connect(server, admin),
    call.api,
    version,
    request,
  )
  await cluster.pause(300)
  return response
}

/** Creates records, offsets, a member, an open transaction, an ACL and a token as another user. */
beforeAll(() =>
  run(async () => {
    await cluster.start()
    await asAdmin('CreateTopics', 7)
    await asAdmin('Produce', 9)
    await asAdmin('FindCoordinator of a group', 3)
    await asAdmin('FindCoordinator of a transactionalId', 3)
    await asAdmin('OffsetCommit', 8)
    await asAdmin('InitProducerId with a transactional id', 3)
    await asAdmin('AddPartitionsToTxn', 3)
    const records = encodeBatch({
      producerId: 0,
      producerEpoch: 0,
      baseSequence: 0,
      isTransactional: true,
      records: [{ key: null, value: null, headers: [], timestampMs: server.wallMs }],
    })
    const topicData = [{ name: 'secret-topic', partitionData: [{ index: 0, records }] }]
    await asAdmin('Produce with a transactional id', 9, { topicData })
    await asAdmin('CreateAcls', 3, { creations: [toAclCreation(idleAcl(aclOperations.read))] })
    await asAdmin('CreateDelegationToken for another user', 3)
  }),
)
afterAll(() => cluster[Symbol.dispose]())

function state() {
  const { image, broker } = server.node
  return structuredClone({
    metadataEnd: image.endOffset,
    logs: Array.from(broker.partitions(), each => [
      `${each.topicName}-${each.partition}`,
      each.logStartOffset,
      each.logEndOffset,
    ]),
    groups: runToCompletion(broker.groups.listGroupsInSteps({ statesFilter: [], typesFilter: [] })),
    transaction: broker.transactions.coordinator.describe('secret-id'),
    sessions: broker.metrics.registry.prometheusText().match(/^\w*fetch_?session.*/gim),
  })
}

test('the cluster has state to protect', () => {
  const { logs, groups, transaction, sessions } = state()
  expect(logs).toContainEqual(['secret-topic-0', 0, 2])
  expect(groups.groups).toMatchObject([{ groupId: 'secret-group' }])
  expect(transaction).toMatchObject({ transactionState: 'Ongoing' })
  expect(sessions).not.toBeNull()
  expect([server.node.image.acls.size, server.node.image.delegationTokens.size]).toEqual([1, 1])
})

describe.for([
  ['a broker', false],
  ['a controller', true],
] as const)('on the listener of %s', ([, isAtController]) => {
  const connect = (visitor = stranger) => cluster.connect(server, visitor, isAtController)
  const served = () => run(() => cluster.served(connect()))

  test('every api has a row in the tables of calls', async () => {
    const all = await served()
    const withoutRow = all.filter(({ apiKey }) => !calls.some(({ api }) => api.key === apiKey))
    expect(all.length).toBeGreaterThan(10)
    expect(withoutRow).toEqual([])
  })

  async function tryCall(call: Call, version: number, visitor) {
    const request = (prefix: 'secret' | 'absent') =>
      cluster.exchange(connect(visitor), call.api, version, call.request(about(prefix, version)))
    const oracle = new ReferenceAuthorizer([], settings, visitor)
    const { image } = server.node
    const [secret, absent] = [await request('secret'), await request('absent')]
    judge(call, { ...about('secret', version), oracle, image, isAtController }, known, secret)
    const textOf = ({ response }) => JSON.stringify(response).replaceAll('absent-', 'secret-')
    expect(textOf(secret), `${formatCallName(call)} v${version}`).toBe(textOf(absent))
  }

  test.for([
    ['a user without ACLs', stranger],
    ['a super user below an empty ceiling', { ...admin, ceiling: new Set() }],
  ])(
    '%s changes nothing and learns nothing, not even which names exist (A6)',
    async ([, visitor]) => {
      const all = await served()
      const before = state()
      for (const call of calls) {
        await run(async () => {
          for (const version of versionsOf(all, call)) await tryCall(call, version, visitor)
          await cluster.pause(20)
        })
        expect(state(), `after ${formatCallName(call)}`).toEqual(before)
      }
    },
  )
})

test('a denied produce with acks 0 closes the connection', async () => {
  const request = { ...dataCalls[0].request(about('secret', 9)), acks: 0 }
  const before = state()
  const connection = cluster.connect(server, stranger)
  expect(await run(() => cluster.exchange(connection, apis.produce, 9, request))).toBeNull()
  expect(state()).toEqual(before)
})

test('a starting controller serves only super users until it has loaded the ACLs', async () => {
  const request = { endpointType: 2, includeClusterAuthorizedOperations: false }
  const send = visitor =>
    cluster.exchange(cluster.connect(server, visitor, true), apis.describeCluster, 1, request)
  const [early, ofAdmin, late] = await run(async () => {
    server.crash('process')
    server.start()
    const first = await Promise.all([send(stranger), send(admin)])
    await cluster.until(() => server.node.broker.isRegisteredAndUnfenced)
    return [...first, await send(stranger)]
  })
  expect(early).toBeNull()
  expect(ofAdmin.response.errorCode).toBe(errorCodes.NONE)
  expect(late.response.errorCode).toBe(errorCodes.CLUSTER_AUTHORIZATION_FAILED)
})
