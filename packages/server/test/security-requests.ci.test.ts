import { readFileSync } from 'node:fs'
import { concatBytes } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestClient, TestConnection } from '@trimaran/test-support/broker/client'
import { loadConfig } from '../../config/src/server-config.ts'
import { offerInitialSecurity } from '../src/node/security/initial-security.ts'
import { decodeEnvelope, encodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { Nodes } from './support/nodes.ts'
import { securityResponses } from './support/security-requests.ts'

const secured = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
  'delegation.token.secret.key': 'key',
}

async function start(
  nodeIds,
  { overrides = secured, onTheWay = (_from, _to, frame) => frame } = {},
) {
  const nodes = new Nodes()
  nodes.onTheWay = onTheWay
  const { properties } = loadConfig({ overrides })
  for (const nodeId of nodeIds)
    nodes.start(nodeId, nodeIds, { properties, controllerListenerName: 'CONTROLLER' })
  await nodes.run(3000)
  const { leaderId } = nodes.running.get(1).raft.status
  const [queried = leaderId, other] = nodeIds.filter(nodeId => nodeId !== leaderId)
  const call = async (as, api, version, request, more = {}) => {
    const connection = Object.assign(new TestConnection(), {
      securityProtocol: 'SASL_SSL',
      principal: `User:${as}`,
      ...more,
    })
    const response = new TestClient(nodes.running.get(queried), connection).call(
      api,
      version,
      request,
    )
    let hasResponse = false
    void response.finally(() => (hasResponse = true))
    while (!hasResponse) await nodes.run(5)
    return response
  }
  return { nodes, leaderId, queried, other, call }
}

const creations = [
  {
    resourceType: 2,
    resourceName: 'orders',
    resourcePatternType: 3,
    principal: 'User:alice',
    host: '*',
    operation: 3,
    permissionType: 3,
  },
]
const saltedPassword = Buffer.from('MARK'.repeat(8))
const upsertions = [
  { name: 'alice', mechanism: 1, iterations: 4096, salt: Buffer.from('salt'), saltedPassword },
]
const newToken = { renewers: [], maxLifetimeMs: -1 }

test('ACL, quota, user and token requests get the same responses as from Kafka 4.3.1', async () => {
  const { nodes, call } = await start([1, 2, 3])
  const kafka = readFileSync(`${import.meta.dirname}/security-responses.txt`, 'utf8')
    // Kafka throws at ANY or MATCH in a new ACL, and forgets the names in a denied request for
    // users.
    .replaceAll('errorCode:-1', 'errorCode:42')
    .replace('user:,', 'user:a,')
  expect(await securityResponses(call, () => nodes.clock.wallMs())).toEqual(
    kafka.trim().split('\n'),
  )
  expect(
    nodes.logged.find(({ phrase }) => phrase.startsWith('ACL matches no client')),
  ).toMatchObject({
    acl: 'ALLOW User:x READ TOPIC:LITERAL:odd example.org',
  })
})

test('a lagging broker has applied a change by the time of the response, and no secret is in a frame or the log', async () => {
  const { nodes, leaderId, other, call } = await start([1, 2, 3], {
    overrides: { ...secured, 'delegation.token.secret.key': 'MARK' },
  })
  const frames = []
  nodes.onTheWay = (from, to, frame) => {
    frames.push(frame)
    if (from !== leaderId || to !== other) return frame
    nodes.clock.after(100, () => nodes.receiver(to).frame(from, frame))
    return null
  }
  const image = () => nodes.running.get(other).image
  await call('admin', apis.createAcls, 3, { creations })
  expect(image().acls.size).toBe(1)
  await call('admin', apis.alterUserScramCredentials, 0, { deletions: [], upsertions })
  expect(image().scramCredentials.size).toBe(1)
  const { hmac } = await call('alice', apis.createDelegationToken, 3, newToken)
  expect(image().delegationTokens.size).toBe(1)
  await call('alice', apis.expireDelegationToken, 2, { hmac, expiryTimePeriodMs: -1 })
  expect(image().delegationTokens.size).toBe(0)
  const sent = Buffer.from(concatBytes(frames))
  expect([sent.includes('orders'), sent.includes('MARK'), sent.includes(hmac)]).toEqual([
    true,
    false,
    false,
  ])
  expect(nodes.logged).toContainEqual(
    expect.objectContaining({
      phrase: 'SCRAM credentials set',
      names: ['alice'],
      principal: 'User:admin',
    }),
  )
  expect(JSON.stringify(nodes.logged)).not.toContain('MARK')
})

test('a deletion whose response is lost in a controller failover succeeds', async () => {
  const { nodes, leaderId, call } = await start([1, 2, 3])
  await call('admin', apis.alterUserScramCredentials, 0, { deletions: [], upsertions })
  nodes.onTheWay = (_from, _to, frame) => {
    const envelope = decodeEnvelope(frame)
    if (
      envelope.kind !== 'response' ||
      envelope.call !== 'alterScramCredentials' ||
      !nodes.running.has(leaderId)
    )
      return frame
    nodes.clock.after(1, () => nodes.kill(leaderId))
    return null
  }
  const deletions = [{ name: 'alice', mechanism: 1 }]
  const { results } = await call('admin', apis.alterUserScramCredentials, 0, {
    deletions,
    upsertions: [],
  })
  expect([nodes.running.has(leaderId), results[0].errorCode]).toEqual([false, errorCodes.NONE])
})

test('while nodes use format 1, a change is rejected with a message and never reaches the controller', async () => {
  const calls = new Set()
  const onTheWay = (_from, _to, frame) => {
    const { call: kind, message } = decodeEnvelope(frame)
    calls.add(kind)
    if (message?.formatVersion === undefined) return frame
    return concatBytes(
      encodeEnvelope({ kind: 'quorum', message: { ...message, formatVersion: 0 } }),
    )
  }
  const { call } = await start([1, 2, 3], { onTheWay })
  const { results } = await call('admin', apis.createAcls, 3, { creations })
  expect(results).toEqual([
    {
      errorCode: errorCodes.UNSUPPORTED_VERSION,
      errorMessage: expect.stringContaining('all voters'),
    },
  ])
  expect(calls).not.toContain('createAcls')
})

test('delegation tokens require an authenticated client and the secret key', async () => {
  const { call } = await start([1])
  const codeOf = async more =>
    (await call('alice', apis.createDelegationToken, 3, newToken, more)).errorCode
  const unproved = [
    { securityProtocol: 'PLAINTEXT' },
    { securityProtocol: 'SSL', principal: 'User:ANONYMOUS' },
    { isTokenSession: true },
    { ceiling: new Set(['describe']) },
  ]
  for (const more of unproved)
    expect(await codeOf(more)).toBe(errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED)
  expect(await codeOf({ securityProtocol: 'SSL', listenerName: 'CONTROLLER' })).toBe(
    errorCodes.NONE,
  )
  const plain = await start([1], { overrides: {} })
  const listed = await plain.call('alice', apis.describeDelegationToken, 3, { owners: null })
  expect(listed.errorCode).toBe(errorCodes.DELEGATION_TOKEN_AUTH_DISABLED)
  const created = await plain.call('alice', apis.createAcls, 3, { creations })
  expect(created.results[0].errorCode).toBe(errorCodes.SECURITY_DISABLED)
})

test('the users of a node that is not the first controller are recorded, and only once', async () => {
  const { nodes, queried, other, call } = await start([1, 2, 3])
  const { initialSecurity } = loadConfig({ addScram: ['SCRAM-SHA-256=[name=alice,password=x]'] })
  const offer = async () => {
    const lines = []
    void offerInitialSecurity(
      nodes.running.get(queried),
      initialSecurity,
      (_level, _phrase, fields) => lines.push(fields),
    )
    await nodes.run(200)
    return [[...nodes.running.get(other).image.scramCredentials.keys()], lines]
  }
  expect(await offer()).toEqual([['alice'], [{ missingUsers: [] }]])
  await call('admin', apis.alterUserScramCredentials, 0, {
    deletions: [{ name: 'alice', mechanism: 1 }],
    upsertions: [],
  })
  expect(await offer()).toEqual([[], [{ missingUsers: ['alice'] }]])
})

test('UnregisterController rejects an unknown controller', async () => {
  const { call } = await start([1, 2, 3])
  const { errorCode } = await call('admin', apis.unregisterController, 0, { controllerId: 9 })
  expect(errorCode).toBe(errorCodes.CONTROLLER_ID_NOT_REGISTERED)
})

test('a DENY for a host name is reported once', async () => {
  const { nodes, call } = await start([1, 2, 3])
  for (const permissionType of [2, 3]) {
    await call('admin', apis.createAcls, 3, {
      creations: [{ ...creations[0], permissionType, host: 'app-1' }],
    })
    await call('alice', apis.metadata, 4, { topics: [], allowAutoTopicCreation: false })
  }
  expect(nodes.logged.filter(({ phrase }) => phrase.startsWith('DENY ACLs are not'))).toMatchObject(
    [{ count: 1, acl: 'DENY User:alice READ TOPIC:LITERAL:orders app-1' }],
  )
})
