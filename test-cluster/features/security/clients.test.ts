/**
 * Runs five clients against each kind of secured listener, so that each client uses several
 * mechanisms and each mechanism several clients.
 */
import { generateKeyPairSync, sign } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { buildGoPrograms } from '../../compatibility/compat/clients/go-programs.ts'
import { apache, hasApacheKafka } from '../../support/apache.ts'
import { logEntries } from '../../support/cli-cluster.ts'
import { kcatConsume, hasKcat, kcatProduce } from '../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import {
  cliMain,
  installed,
  isolatedEnvironment,
  Running,
  runOk,
  until,
} from '../../support/run.ts'

const firstPort = await allocatePorts()
const ports = {
  SSL: firstPort,
  SASL_PLAINTEXT: firstPort + 1,
  SASL_SSL: firstPort + 2,
  CONTROLLER: firstPort + 3,
}
const directory = mkdtempSync(join(tmpdir(), 'trimaran-secured-'))
function written(name: string, text: string): string {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}

const authority = createCertificateAuthority()
const ofNode = issueCertificate(authority, { subject: 'node', hosts: ['localhost'] })
const ofClient = issueCertificate(authority, { subject: 'shop' })
const caFile = written('ca.pem', authority.certificate)
const clientFile = written('client.pem', ofClient.key + ofClient.certificate)
const [user, password] = ['shop', 'a,b=c;d']
const provider = generateKeyPairSync('rsa', { modulusLength: 2048 })
const nowSeconds = Math.floor(Date.now() / 1000)
const claims = [
  { alg: 'RS256', kid: 'one' },
  {
    sub: user,
    iss: 'provider',
    aud: 'kafka',
    scope: 'all',
    iat: nowSeconds,
    exp: nowSeconds + 3600,
  },
]
  .map(part => Buffer.from(JSON.stringify(part)).toString('base64url'))
  .join('.')
const token = `${claims}.${sign('sha256', Buffer.from(claims), provider.privateKey).toString('base64url')}`
const keySet = JSON.stringify({
  keys: [{ ...provider.publicKey.export({ format: 'jwk' }), kid: 'one' }],
})
const modules = 'org.apache.kafka.common.security'

interface Way {
  readonly protocol: string
  /** It is empty on the SSL listener, where the certificate names the user. */
  readonly mechanism: string
  readonly broker: string
  /** Also the name of the group, and the value of the record. */
  readonly topic: string
}

function tlsOf({ protocol }: Way) {
  const own = protocol === 'SSL' && { key: ofClient.key, cert: ofClient.certificate }
  return protocol.endsWith('SSL') ? { ca: authority.certificate, ...own } : undefined
}

async function withKcat({ protocol, mechanism, broker, topic }: Way): Promise<string> {
  const options = Object.entries({
    'security.protocol': protocol,
    'ssl.ca.location': caFile,
    ...(mechanism === ''
      ? { 'ssl.key.location': clientFile, 'ssl.certificate.location': clientFile }
      : { 'sasl.mechanism': mechanism, 'sasl.username': user, 'sasl.password': password }),
  }).flatMap(([key, value]) => ['-X', `${key}=${value}`])
  await kcatProduce(broker, topic, `${topic}\n`, ...options)
  return (await kcatConsume(broker, topic, ...options)).map(({ text }) => text).join()
}

async function withKafkajs(way: Way): Promise<string> {
  const { mechanism, broker, topic } = way
  const login = { username: user, password, oauthBearerProvider: async () => ({ value: token }) }
  const kafka = new kafkajs.Kafka({
    brokers: [broker],
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: 10_000,
    ssl: tlsOf(way),
    sasl: mechanism === '' ? undefined : { mechanism: mechanism.toLowerCase(), ...login },
  })
  const [producer, consumer] = [
    kafka.producer(),
    kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 }),
  ]
  const read = Promise.withResolvers<string>()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: topic }] })
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => read.resolve(String(message.value)) })
  return read.promise.finally(() => Promise.all([producer.disconnect(), consumer.disconnect()]))
}

async function withPlatformatic(way: Way): Promise<string> {
  const { mechanism, broker, topic } = way
  const [tls, login] = [
    tlsOf(way),
    mechanism === 'OAUTHBEARER' ? { token } : { username: user, password },
  ]
  const options = {
    clientId: topic,
    bootstrapBrokers: [broker],
    retries: 10,
    ...(tls && { tls }),
    ...(mechanism && { sasl: { mechanism, ...login } }),
  }
  const producer = new Producer({ ...options, serializers: stringSerializers })
  const consumer = new Consumer({ ...options, groupId: topic, deserializers: stringDeserializers })
  try {
    await producer.send({ messages: [{ topic, value: topic }] })
    const stream = await consumer.consume({ topics: [topic], mode: 'earliest', maxWaitTime: 100 })
    return (await stream[Symbol.asyncIterator]().next()).value.value
  } finally {
    await Promise.all([producer.close(), consumer.close(true)])
  }
}

let goProgram: Promise<string> | undefined

async function withFranzGo({ protocol, mechanism, broker, topic }: Way): Promise<string> {
  goProgram ??= buildGoPrograms(directory, ['secured']).then(() => join(directory, 'secured'))
  const files = [protocol.endsWith('SSL') ? caFile : '', mechanism === '' ? clientFile : '']
  const login = [mechanism, user, mechanism === 'OAUTHBEARER' ? token : password]
  return (await runOk(await goProgram, [broker, topic, ...files, ...login])).stdout.trim()
}

async function withApache({ protocol, mechanism, broker, topic }: Way): Promise<string> {
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  const own =
    mechanism === ''
      ? ['ssl.keystore.type=PEM', `ssl.keystore.location=${clientFile}`]
      : [
          `sasl.mechanism=${mechanism}`,
          `sasl.jaas.config=${modules}.${module} required username="${user}" password="${password}";`,
        ]
  const lines = [
    `security.protocol=${protocol}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${caFile}`,
    ...own,
  ]
  const common = [
    '--bootstrap-server',
    broker,
    '--topic',
    topic,
    '--command-config',
    written(topic, lines.join('\n')),
  ]
  await apache('kafka-console-producer', common, `${topic}\n`)
  const first = [
    '--group',
    topic,
    '--from-beginning',
    '--max-messages',
    '1',
    '--timeout-ms',
    '60000',
  ]
  return (await apache('kafka-console-consumer', [...common, ...first])).stdout.trim()
}

const goIsThere = installed('go', ['version'], 'franz-go does not run')
const clients = [
  ['kcat', hasKcat, withKcat, 'SCRAM-SHA-256', 'SCRAM-SHA-512'],
  ['kafkajs', true, withKafkajs, 'PLAIN', 'OAUTHBEARER'],
  ['platformatic', true, withPlatformatic, 'SCRAM-SHA-512', 'OAUTHBEARER'],
  ['franz-go', goIsThere, withFranzGo, 'OAUTHBEARER', 'SCRAM-SHA-256'],
  ['apache', hasApacheKafka, withApache, 'SCRAM-SHA-512', 'PLAIN'],
] as const
const protocols = ['SSL', 'SASL_PLAINTEXT', 'SASL_SSL']
const topics = clients.flatMap(([name]) => protocols.map(protocol => `${name}-${protocol}`))

let node: Running
beforeAll(async () => {
  const jaas = `KafkaServer { ${modules}.plain.PlainLoginModule required user_${user}="${password}"; };`
  const env = isolatedEnvironment({
    KAFKA_LISTENERS: Object.entries(ports)
      .map(([name, port]) => `${name}://localhost:${port}`)
      .join(),
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:SSL',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'SSL',
    KAFKA_LOG_DIRS: join(directory, 'data'),
    KAFKA_SSL_KEYSTORE_LOCATION: written('node.pem', ofNode.key + ofNode.certificate),
    KAFKA_SSL_TRUSTSTORE_LOCATION: caFile,
    KAFKA_SSL_CLIENT_AUTH: 'required',
    KAFKA_SSL_PRINCIPAL_MAPPING_RULES: 'RULE:^CN=(.*)$/$1/',
    KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    KAFKA_OPTS: `-Djava.security.auth.login.config=${written('jaas.conf', jaas)}`,
    KAFKA_INITIAL_SCRAM_CREDENTIALS: [256, 512]
      .map(bits => `SCRAM-SHA-${bits}=[name=${user},password="${password}"]`)
      .join(';'),
    KAFKA_SASL_OAUTHBEARER_JWKS_ENDPOINT_URL: pathToFileURL(written('keys.json', keySet)).href,
    KAFKA_SASL_OAUTHBEARER_EXPECTED_ISSUER: 'provider',
    KAFKA_SASL_OAUTHBEARER_EXPECTED_AUDIENCE: 'kafka',
    // Only the correct principal is authorized.
    KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    KAFKA_SUPER_USERS: `User:${user}`,
    KAFKA_CREATE_TOPICS: topics.map(topic => `${topic}:1:1`).join(),
    KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
    KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '1',
  })
  node = new Running(process.execPath, [cliMain, 'start'], { env })
  await until('the node has its topics', async () => {
    node.assertAlive()
    return node.stdout.split('initial topic created').length > topics.length
  })
}, 120_000)

afterAll(async () => {
  await node?.kill()
  rmSync(directory, { recursive: true, force: true })
})

describe.each(clients)('%s', (name, isThere, writeAndRead, ...mechanisms) => {
  const ways = ['', ...mechanisms].map((mechanism, at) => [protocols[at], mechanism])
  test.skipIf(!isThere).each(ways)(
    'writes and reads on %s %s',
    { timeout: 600_000 },
    async (protocol, mechanism) => {
      const topic = `${name}-${protocol}`
      expect(
        await writeAndRead({ protocol, mechanism, topic, broker: `localhost:${ports[protocol]}` }),
      ).toBe(topic)
    },
  )
})

test('the node has had no authentication failure and has logged no error', () => {
  expect(
    logEntries(node.stdout).filter(({ level, msg }) => level >= 50 || /login/.test(msg)),
  ).toEqual([])
})
