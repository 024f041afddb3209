import { createServer, type AddressInfo } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { apis, errorCodes } from '@trimaran/protocol'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { describe, expect, onTestFinished, test } from 'vitest'
import { KafkaConnection, withClient, type ClientSecurity } from '../src/index.ts'
import { says, standInBroker, textOf } from '@trimaran/test-support/client/stand-in-broker'

const authority = createCertificateAuthority()
const stranger = createCertificateAuthority()
const certified = (options = {}, issuer = authority) => {
  const hosts = ['127.0.0.1']
  const { key, certificate } = issueCertificate(issuer, { subject: 'a', hosts, ...options })
  return { key, cert: certificate }
}
const trust = { ca: authority.certificate }
const tls = { context: trust }
const plain = { mechanism: 'PLAIN', username: 'alice', password: 'marked-word' } as const
const question = { topics: [], allowAutoTopicCreation: false }

const request = ({ bootstrapServers }: { bootstrapServers: string }, security?: ClientSecurity) =>
  withClient({ bootstrapServer: bootstrapServers, security }, client => client.metadata([]))

/** A client that retried would do so for 30 s, and the test would time out. */
async function failureOf(...args: Parameters<typeof request>): Promise<string> {
  const { message } = await request(...args).then(
    () => new Error('served'),
    error => error,
  )
  expect(message).not.toMatch(/\n|marked-word/)
  return message
}

async function connect(broker: { host: string; port: number }, security?: ClientSecurity) {
  const connection = await KafkaConnection.connect({ ...broker, clientId: 'test', security })
  onTestFinished(() => connection.close())
  return connection
}

describe('TLS', () => {
  test('an untrusted, mismatched or expired certificate is rejected before a password is sent', async () => {
    const past = { notBefore: new Date(1e12), notAfter: new Date(1.1e12) }
    for (const [identity, line] of [
      [certified({}, stranger), /is not trusted \(.+\)\. Add .* ssl\.truststore\.location/],
      [
        certified({ hosts: ['kafka-1'] }),
        /does not match the host name .*Connect with a name listed in the certificate/,
      ],
      [certified(past), /is expired or not yet valid \(certificate has expired\)/],
    ] as const) {
      const broker = await standInBroker({}, identity)
      expect(await failureOf(broker, { tls, sasl: plain })).toMatch(line)
      expect([broker.heard, broker.sockets.length]).toEqual([[], 1])
    }
  })

  test('without host name verification, the CA is still verified', async () => {
    const security = { tls: { context: trust, verifies: 'authority' } } as const
    await request(await standInBroker({}, certified({ hosts: ['kafka-1'] })), security)
    const foreign = await standInBroker({}, certified({}, stranger))
    expect(await failureOf(foreign, security)).toMatch('is not trusted')
  })

  test.each(['TLSv1.2', 'TLSv1.3'] as const)(
    'mTLS succeeds with a client certificate, and a missing or untrusted one is reported (%s)',
    async maxVersion => {
      const options = { ...certified(), ...trust, requestCert: true, maxVersion }
      const broker = await standInBroker({}, options)
      await request(broker, { tls: { context: { ...trust, ...certified() } } })
      for (const own of [{}, certified({}, stranger)]) {
        const security = { tls: { context: { ...trust, ...own } } }
        expect(await failureOf(broker, security)).toMatch(/certificate.*ssl\.keystore\.location/)
      }
    },
  )
})

describe('a security protocol mismatch', () => {
  async function listener(onData: (socket) => void) {
    const server = createServer(socket =>
      socket.on('error', () => {}).on('data', () => onData(socket)),
    )
    await new Promise<void>(settle => server.listen(0, '127.0.0.1', settle))
    onTestFinished(() => void server.close())
    return { bootstrapServers: `127.0.0.1:${(server.address() as AddressInfo).port}` }
  }

  test('is reported for a TLS listener, whether it disconnects with or without an alert', async () => {
    const alert = Buffer.from('15030300020250', 'hex')
    for (const broker of [
      await standInBroker({}, certified()),
      await listener(each => each.end(alert)),
    ]) {
      for (const security of [{}, { sasl: plain }])
        expect(await failureOf(broker, security)).toMatch(/requires TLS\. Set security\.protocol/)
    }
  })

  test('is reported for a plaintext listener, and no password is sent', async () => {
    const broker = await standInBroker()
    expect(await failureOf(broker, { tls, sasl: plain })).toMatch('does not use TLS')
    expect(broker.heard.map(({ name }) => name)).toEqual(['ApiVersions'])
  })

  test('is reported for a SASL listener, with the enabled mechanisms', async () => {
    const broker = await standInBroker({
      Metadata: (_, socket) => (socket.destroy(), {}),
      SaslHandshake: () => ({ errorCode: 33, mechanisms: ['SCRAM-SHA-512'] }),
    })
    expect(await failureOf(broker)).toMatch(
      /requires SASL authentication.*SASL_PLAINTEXT.*enabled: SCRAM-SHA-512/,
    )
    expect(await failureOf(broker, { sasl: plain })).toMatch(
      /does not support PLAIN.*SCRAM-SHA-512/,
    )
  })

  test('is reported for a listener without SASL, while a broken connection is retried', async () => {
    let requestCount = 0
    const broker = await standInBroker({
      Metadata: (_, socket) => (requestCount++ === 0 && socket.destroy(), {}),
      SaslHandshake: () => ({ errorCode: errorCodes.ILLEGAL_SASL_STATE, mechanisms: [] }),
    })
    expect((await request(broker)).brokers).toHaveLength(1)
    expect(await failureOf(broker, { sasl: plain })).toMatch('does not use SASL')
  })

  test('is not reported for a proxy without a backend', async () => {
    const proxy = await listener(socket => socket.destroy())
    for (const security of [{}, { tls }])
      expect(await failureOf(proxy, security)).toMatch('No broker can be reached')
  })
})

describe('SASL authentication', () => {
  test('is not retried after a rejection', async () => {
    const errorMessage = 'Authentication failed: Invalid username or password'
    const broker = await standInBroker({
      SaslAuthenticate: () => ({ ...says(''), errorCode: 58, errorMessage }),
    })
    expect(await failureOf(broker, { sasl: plain })).toMatch(
      `failed: ${errorMessage}. Check the password of "alice"`,
    )
    expect(broker.heard.slice(2).map(({ body }) => textOf(body))).toEqual(['\0alice\0marked-word'])
  })

  test('is repeated before the session expires, with no request in flight and in request order', async () => {
    const broker = await standInBroker({
      SaslAuthenticate: () => ({ ...says(''), sessionLifetimeMs: 1400 }),
      Metadata: ({ topics }) => sleep(topics[0].name === 'slow' ? 1200 : 0, {}),
    })
    const connection = await connect(broker, { sasl: plain })
    const about = (name: string) =>
      connection.request(apis.metadata, { ...question, topics: [{ name }] })
    const slow = about('slow')
    await sleep(1130)
    await Promise.all([slow, about('a'), about('b')])
    const [, , login, first, handshake] = broker.heard
    expect(broker.heard.slice(3).map(({ name, body }) => body.topics?.[0].name ?? name)).toEqual([
      'slow',
      'SaslHandshake',
      'SaslAuthenticate',
      'a',
      'b',
    ])
    expect(handshake.atMs - first.atMs).toBeGreaterThan(1195)
    expect(handshake.atMs - login.atMs).toBeGreaterThan(1000)
    expect(broker.sockets).toHaveLength(1)
  })
})

describe('a throttle time', () => {
  test('delays the next request but not the response, and causes no timeout (KIP-219)', async () => {
    const broker = await standInBroker({ Metadata: () => ({ throttleTimeMs: 600 }) })
    const connection = await connect(broker)
    await connection.request(apis.metadata, question)
    await connection.request(apis.metadata, question, 400)
    const [, first, second] = broker.heard
    expect(second.atMs - first.atMs).toBeGreaterThan(595)
  })

  test('does not delay closing the connection', async () => {
    const broker = await standInBroker({ Metadata: () => ({ throttleTimeMs: 600_000 }) })
    const connection = await connect(broker)
    await connection.request(apis.metadata, question)
    const held = [
      connection.request(apis.metadata, question),
      connection.sendWithoutResponse(apis.metadata, question),
    ]
    connection.close()
    await Promise.all(
      held.map(each => expect(each).rejects.toThrow('the client closed the connection')),
    )
    expect(broker.heard).toHaveLength(2)
  })
})
