/** Commands, scripts and loads against a cluster with SASL_SSL, ACLs and short sessions. */
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { clientSecurityOf, withClient } from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import { runEndToEnd, runProduce } from '@trimaran/perf'
import { apis } from '@trimaran/protocol'
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { clusterNames } from '../src/completion/cluster-names.ts'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const password = 'marked;="word",'
const cluster = await startCluster({
  nodes: 1,
  config: {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'connections.max.reauth.ms': 2000,
    'delegation.token.secret.key': 'test',
  },
  security: {
    users: {
      admin: { password },
      nobody: { acls: [] },
      slow: { quotas: { producer_byte_rate: 100_000 } },
      viewer: {
        acls: [
          { allow: ['describe', 'describeConfigs'], topic: 'orders' },
          { allow: 'read', group: 'own' },
        ],
      },
    },
  },
})
afterAll(() => cluster.stop())
await cluster.createTopic({ name: 'orders' })

const brokers = cluster.bootstrapServers
const scratch = scratchDirectory()
const contexts = join(scratch, 'contexts.json')
function saved(name: string, text: string): string {
  const file = join(scratch, name)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
  return file
}
const fileOf = (user: string, more = '') =>
  saved(`${user}${more.length}.properties`, cluster.credentials(user).properties + more)
const admin = fileOf('admin')
const ca = saved('ca.pem', cluster.credentials('admin').ca)
const trusting = `-X security.protocol=SASL_SSL -X ssl.ca.location=${ca} -X sasl.mechanism=SCRAM-SHA-512`
const typed = `${trusting} -X sasl.username=admin -X sasl.password=${password}`
await command(`produce orders -b ${brokers} --command-config ${admin}`, 'first\n')

beforeEach(() => {
  vi.stubEnv('TRIMARAN_CONTEXTS_FILE', contexts)
  for (const name of ['CONTEXT', 'BOOTSTRAP_SERVER', 'CLUSTER_DIR'])
    vi.stubEnv(`TRIMARAN_${name}`, undefined)
  vi.spyOn(process, 'cwd').mockReturnValue(scratch)
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

async function run(line: string) {
  const isScript = line.startsWith('kafka-')
  const words = line.replace('@b', isScript ? `--bootstrap-server ${brokers}` : `-b ${brokers}`)
  const { code, stdout, stderr } = await command(`${isScript ? 'script ' : ''}${words}`, 'a\n')
  expect(stdout + stderr).not.toContain('marked')
  return { code, stdout, stderr }
}
const shows = (text: string) => ({ code: 0, stdout: expect.stringContaining(text), stderr: '' })

test.each([
  [`topics list @b ${typed}`, 'orders'],
  [`--command-config ${fileOf('admin', `bootstrap.servers=${brokers}`)} topics list`, 'orders'],
  [`consume orders @b -n 1 --from-beginning --group g --command-config ${admin}`, 'first'],
  [
    `perf produce orders @b -n 10 ${typed.replaceAll('-X ', '--producer-property ')}`,
    '10 records sent',
  ],
  [`perf consume orders @b -n 1 -g p --from-beginning --command-config ${admin}`, 'records read'],
  [`kafka-topics @b --describe --topic orders --command-config ${fileOf('viewer')}`, 'Leader: 1'],
  [`kafka-broker-api-versions @b --command-config ${admin}`, 'Produce(0)'],
  [
    `kafka-leader-election @b --election-type preferred --all-topic-partitions --admin.config ${admin}`,
    '',
  ],
  [
    `kafka-console-producer @b --topic orders ${typed.replaceAll('-X ', '--producer-property ')}`,
    '',
  ],
  [
    `kafka-verifiable-producer @b --topic orders --max-messages 1 --producer.config ${admin}`,
    '"acked":1',
  ],
  [
    `kafka-verifiable-consumer @b --topic orders --group-id v --max-messages 1 --consumer.config ${admin}`,
    'records_consumed',
  ],
  [
    `kafka-producer-perf-test @b --topic orders --num-records 2 --throughput -1 --record-size 9 --transactional-id t --producer.config ${admin}`,
    '2 records sent',
  ],
  [
    `kafka-consumer-perf-test @b --topic orders --num-records 1 --consumer.config ${admin}`,
    'start.time',
  ],
  [`kafka-e2e-latency ${brokers} latency 2 all 9 ${admin}`, 'Avg latency'],
])('%# authenticates', async (line, text) => {
  expect(await run(line)).toEqual(shows(text))
})

test("a script reads credentials from the JAAS file in KAFKA_OPTS, and a truststore from its properties' directory", async () => {
  const module = `org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password='${password}';`
  vi.stubEnv(
    'KAFKA_OPTS',
    `-Djava.security.auth.login.config=${saved('jaas', `KafkaClient { ${module} };`)}`,
  )
  saved('config/trusted.pem', readFileSync(ca, 'utf8'))
  const file = saved(
    'config/consumer.properties',
    `bootstrap.servers=${brokers}\nsecurity.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nssl.truststore.location=trusted.pem`,
  )
  expect(
    await run(
      `kafka-console-consumer --topic orders --from-beginning --max-messages 1 --consumer.config ${file}`,
    ),
  ).toEqual({ code: 0, stdout: 'first\n', stderr: 'Processed a total of 1 messages\n' })
})

test('completion authenticates, and so does MirrorMaker on both sides', async () => {
  expect(await clusterNames('topic', { bootstrapServer: brokers, commandConfig: admin })).toContain(
    'orders',
  )
  const file = fileOf('admin', `bootstrap.servers=${brokers}`)
  const line = `kafka-mirror-maker --include a --consumer.config ${file} --producer.config ${file}`
  expect((await run(line)).stderr).toContain('same cluster')
})

test('a delegation token authenticates', async () => {
  const security = await clientSecurityOf(cluster.credentials('admin').librdkafka)
  const { tokenId, hmac } = await withClient({ bootstrapServer: brokers, security }, client =>
    client.request(apis.createDelegationToken, {
      ownerPrincipalType: null,
      ownerPrincipalName: null,
      renewers: [],
      maxLifetimeMs: -1,
    }),
  )
  const jaas = `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="${tokenId}" password="${Buffer.from(hmac).toString('base64')}" tokenauth="true";`
  expect(await run(`topics list @b --command-config ${fileOf('admin', jaas)}`)).toEqual(
    shows('orders'),
  )
})

// A script that waited for its broker would do so for a minute.
describe.each(['topics list @b', 'kafka-console-producer @b --topic orders'])('%s', line => {
  test.each([
    ['security.protocol=PLAINTEXT', 'requires TLS. Set security.protocol'],
    ['security.protocol=SSL', 'is not trusted'],
    [`security.protocol=SSL -X ssl.ca.location=${ca}`, 'requires SASL authentication'],
    [`${typed.slice(3)}x`, 'Check the password of "admin"'],
    [`${typed.slice(3)} -X sasl.mechanism=PLAIN`, 'does not support PLAIN'],
  ])('fails immediately with one line (%#)', async (properties, text) => {
    const { code, stderr } = await run(
      `${line} ${`-X ${properties}`.replaceAll('-X ', '--command-property ')}`,
    )
    expect([code, stderr.trim().split('\n')]).toEqual([1, [expect.stringContaining(text)]])
  })
})

test.each([
  ['nobody', 'topics describe orders', 'topics: [orders]'],
  ['nobody', 'topics create new', 'new: '],
  ['nobody', 'configs describe topic orders', 'topics: [orders]'],
  ['nobody', 'groups describe g', 'group: g'],
  ['nobody', 'transactions describe t', 'transactional id: t'],
  ['nobody', 'quorum status', 'on the cluster'],
  ['viewer', 'produce orders', 'write to topic orders'],
  ['viewer', 'produce orders --acks 1', 'topics: [orders]'],
  ['viewer', 'consume orders --from-beginning', 'topics: [orders]'],
  ['viewer', 'consume orders --group g', 'group: g'],
  ['viewer', 'perf consume orders --from-beginning', 'orders-0'],
  ['viewer', 'perf produce orders -n 1 --producer-property acks=1', 'topics: [orders]'],
  ['viewer', 'groups reset own --topic orders --execute', 'topics: [orders]'],
  ['nobody', 'kafka-console-consumer --topic orders', 'topics: [orders]'],
  ['nobody', 'kafka-topics --create --topic new', 'topics: [new]'],
  ['viewer', 'kafka-topics --delete --topic orders', 'topics: [orders]'],
  [
    'viewer',
    'kafka-configs --alter --topic orders --add-config retention.ms=1',
    'topics: [orders]',
  ],
])('%s is denied %s, and the resource is named', async (user, line, text) => {
  const { code, stdout, stderr } = await run(`${line} @b --command-config ${fileOf(user)}`)
  expect(stdout + stderr).toContain(text)
  expect(code).not.toBe(0)
})

test('properties without effect are named, but not a line that may be part of a secret', async () => {
  const file = saved('odd', 'linger.ms=1\nsasl.mechanism=PLAIN\nMIIEvmarked\n')
  const { stderr } = await run(`topics list @b --command-config ${file}`)
  expect(stderr).toContain('Ignoring linger.ms, (invalid key).')
  expect(stderr).toContain('Ignored because security.protocol is PLAINTEXT: sasl.mechanism.')
})

test('a context uses its credentials only for its own brokers, and never prints them', async () => {
  expect((await run(`contexts create a @b ${trusting}`)).stderr).toContain(
    'requires a username and a password',
  )
  await run(`contexts create a @b ${typed}x --use`)
  expect(statSync(contexts).mode & 0o777).toBe(0o600)
  expect((await run('topics list')).stderr).toContain('Check the password')
  await run(`contexts alter a -X sasl.password=${password}`)
  expect(await run('topics list')).toEqual(shows('orders'))
  expect((await run('topics list @b')).stderr).toContain('requires TLS')
  expect((await run(`topics list -X bootstrap.servers=${brokers}`)).stderr).toContain(
    'requires TLS',
  )
  expect(await run('contexts list')).toEqual(shows('SASL_SSL, SCRAM-SHA-512'))
  expect(await run('contexts list --json')).toEqual(shows('SASL_SSL'))
  chmodSync(contexts, 0o644)
  expect((await run('topics list')).stderr).toContain(`chmod 600 ${contexts}`)
  writeFileSync(contexts, '{"contexts": {"sasl.password": marked}}')
  expect((await run('contexts list')).stderr).toContain('is not valid JSON')
  writeFileSync(contexts, '')
})

const loadOf = async (user: string) => ({
  bootstrapServers: brokers,
  security: await clientSecurityOf(cluster.credentials(user).librdkafka),
  topic: 'orders',
  recordSizeBytes: 1000,
})

test('a load reauthenticates on its existing connections when sessions expire', async () => {
  const report = await runEndToEnd({ ...(await loadOf('admin')), throughput: 50, numRecords: 125 })
  expect([report.records, report.errors]).toEqual([125, {}])
})

test('a throttled load pauses and resumes', async () => {
  const report = await runProduce({ ...(await loadOf('slow')), numRecords: 1500, maxInFlight: 1 })
  expect([report.records, report.errors]).toEqual([1500, {}])
  expect(report.throttledMs).toBeGreaterThan(0)
})
