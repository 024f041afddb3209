/**
 * The delegation token pairs of request-order.test.ts, which require an authenticated client.
 *
 * To compare with Kafka, set TRIMARAN_TOKEN_ORDER_BOOTSTRAP to a SASL_PLAINTEXT listener of a new
 * cluster with the `config` and the PLAIN `login` below. Kafka's brokers apply metadata changes
 * asynchronously, so the reads are repeated there.
 */
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { ClusterClient, type KafkaConnection } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { type LocalCluster, startCluster } from 'trimaran'

const external = process.env['TRIMARAN_TOKEN_ORDER_BOOTSTRAP']
const config = { 'delegation.token.secret.key': 'the secret key of this test' }
const login = { mechanism: 'PLAIN', username: 'app', password: 'app-password' } as const
const hourMs = 3_600_000
let cluster: LocalCluster | undefined
let client: ClusterClient
let node: KafkaConnection

const describeTokens = () => node.requestVersion(apis.describeDelegationToken, 3, { owners: null })

const renew = (hmac: Uint8Array, renewPeriodMs: number) =>
  node.requestVersion(apis.renewDelegationToken, 2, { hmac, renewPeriodMs })

const expire = (hmac: Uint8Array, expiryTimePeriodMs: number) =>
  node.requestVersion(apis.expireDelegationToken, 2, { hmac, expiryTimePeriodMs })

/** Sends the read without awaiting the write. `tokensAfter` receives the response to the write. */
async function expectOrder<Written extends { readonly errorCode: number }>(
  write: Promise<Written>,
  tokensAfter: (written: Written) => object[],
): Promise<Written> {
  const [written, seen] = await Promise.all([write, describeTokens()])
  expect(written.errorCode).toBe(errorCodes.NONE)
  const expected = { errorCode: errorCodes.NONE, tokens: tokensAfter(written) }
  const check = (response: object) => expect(response).toMatchObject(expected)
  if (external === undefined) check(seen)
  else await vi.waitFor(async () => check(await describeTokens()), 30_000)
  return written
}

function createToken() {
  const owner = { ownerPrincipalType: null, ownerPrincipalName: null }
  const request = { ...owner, renewers: [], maxLifetimeMs: -1 }
  const creating = node.requestVersion(apis.createDelegationToken, 3, request)
  return expectOrder(creating, ({ tokenId }) => [{ tokenId }])
}

beforeAll(async () => {
  const { mechanism, username, password } = login
  const users = { [username]: { password } }
  const security = { protocol: 'SASL_PLAINTEXT', mechanism, users } as const
  if (external === undefined) cluster = await startCluster({ config, security })
  const bootstrapServers = external ?? cluster.bootstrapServers
  client = new ClusterClient({ bootstrapServers, security: { sasl: login } })
  // A node that forwards the write to the controller learns of its result last.
  const nodeId = cluster?.nodeIds.find(id => id !== cluster.controller())
  node = await (nodeId === undefined ? client.anyBroker() : client.broker(nodeId))
}, 60_000)

afterAll(async () => {
  await client.close()
  await cluster?.stop()
})

test('a description follows the creation, renewal and expiry of a token', async () => {
  const { hmac, expiryTimestampMs: createdMs } = await createToken()
  const withExpiry = ({ expiryTimestampMs }) => [{ expiryTimestamp: expiryTimestampMs }]
  const renewed = await expectOrder(renew(hmac, 2 * hourMs), withExpiry)
  const expiring = await expectOrder(expire(hmac, hourMs), withExpiry)
  // A stale description could match unless each write changes the expiry time.
  expect(new Set([createdMs, renewed.expiryTimestampMs, expiring.expiryTimestampMs]).size).toBe(3)
  await expectOrder(expire(hmac, -1), () => [])
})

test('a renewal does not overtake the removal of its token', async () => {
  const { hmac } = await createToken()
  expect(await Promise.all([expire(hmac, -1), renew(hmac, hourMs)])).toMatchObject([
    { errorCode: errorCodes.NONE },
    { errorCode: errorCodes.DELEGATION_TOKEN_NOT_FOUND },
  ])
})
