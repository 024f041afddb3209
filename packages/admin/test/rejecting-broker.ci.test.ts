/** Tools keep working while TLS or SASL fails at one broker only. */
import { diagnose } from '../src/diagnosis.ts'
import { queryAllNodes } from '../src/query-all-nodes.ts'
import { ClusterClient } from '@trimaran/client'
import { errorCodes } from '@trimaran/protocol'
import {
  createCertificateAuthority,
  issueCertificate,
} from '../../security/src/test-certificates.ts'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { standInBroker } from '@trimaran/test-support/client/stand-in-broker'

vi.setConfig({ testTimeout: 30_000 })
const timeoutMs = 20_000
const authority = createCertificateAuthority()

function identity(validity = {}) {
  const issued = issueCertificate(authority, { subject: 'a', hosts: ['127.0.0.1'], ...validity })
  return { key: issued.key, cert: issued.certificate }
}

const startExpired = () =>
  standInBroker({}, identity({ notBefore: new Date(1e12), notAfter: new Date(1.1e12) }))

function startWithoutMechanism() {
  const response = { errorCode: errorCodes.UNSUPPORTED_SASL_MECHANISM, mechanisms: [] }
  return standInBroker({ SaslHandshake: () => response }, identity())
}

/** The metadata lists the faulty broker first, so that clients try it first. */
async function startNextTo(faulty) {
  const Metadata = () => ({
    brokers: [faulty, healthy].map(({ host, port }, nodeId) => ({
      nodeId,
      host,
      port,
      rack: null,
    })),
  })
  const healthy = await standInBroker({ Metadata }, identity())
  return healthy
}

function clientOf(...brokers) {
  const client = new ClusterClient({
    bootstrapServers: brokers.map(each => each.bootstrapServers).join(),
    queryTimeoutMs: timeoutMs,
    security: {
      tls: { context: { ca: authority.certificate } },
      sasl: { mechanism: 'PLAIN', username: 'alice', password: 'secret' },
    },
  })
  onTestFinished(() => client.close())
  return client
}

describe.each([
  ['an expired certificate', startExpired, /certificate has expired/],
  ['a disabled mechanism', startWithoutMechanism, /PLAIN/],
])('a broker with %s', (_, startFaulty, reason) => {
  test('does not fail requests that any broker can serve', async () => {
    const client = clientOf(await startNextTo(await startFaulty()))
    await client.metadata([])
    expect((await client.metadata([])).brokers).toHaveLength(2)
    await expect(client.broker(0)).rejects.toThrow(reason)
  })

  test('is a warning in the health report', async () => {
    const client = clientOf(await startNextTo(await startFaulty()))
    expect((await diagnose(client, { timeoutMs })).verdict).toMatchObject({
      status: 'unhealthy',
      rule: 'warning',
      why: expect.stringMatching(reason),
    })
  })

  test('is an error if no other broker responds', async () => {
    const faulty = await startFaulty()
    const options = { nodes: [{ ...faulty, nodeId: 0 }], timeoutMs }
    await expect(queryAllNodes(clientOf(faulty), async () => 1, options)).rejects.toThrow(reason)
  })
})

test('a bootstrap server with an expired certificate is skipped, and gets no password', async () => {
  const expired = await startExpired()
  const client = clientOf(expired, await startNextTo(expired))
  expect((await client.metadata([])).brokers).toHaveLength(2)
  expect(expired.heard).toEqual([])
})

test('a failed first authentication is not retried on the other bootstrap servers', async () => {
  const faulty = await startWithoutMechanism()
  const healthy = await startNextTo(faulty)
  await expect(clientOf(faulty, healthy).metadata([])).rejects.toThrow(/PLAIN/)
  expect(healthy.sockets).toEqual([])
})
