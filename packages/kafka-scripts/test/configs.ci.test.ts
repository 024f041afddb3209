import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { fill } from '@trimaran/test-support/kafka-scripts/kafka-script'
import type { Outcome } from '@trimaran/test-support/cli/local-cli'
import { sharedCluster, scratchDirectory } from '@trimaran/test-support/cli/fixtures'

/** These tests expect what the tools of Kafka 4.3.1 print about the same cluster. */

const { cluster, client, script } = await sharedCluster(1)
const directory = scratchDirectory()
beforeAll(async () => {
  for (const name of ['orders', 'payments'])
    await cluster.createTopic({ name, partitions: 3, replicationFactor: 1 })
  await fill(client, 'orders', 0, 100)
})

const configs = (line: string): Promise<Outcome> => script('kafka-configs.sh', line)

test('settings of a topic are set, shown with their synonyms, and deleted', async () => {
  const file = join(directory, 'topic.properties')
  writeFileSync(file, 'segment.ms=100000\n')
  await configs(`--alter --topic orders --add-config-file ${file}`)
  const changes = '--add-config retention.ms=5000,cleanup.policy=[compact,delete]'
  expect(await configs(`--alter --topic orders ${changes}`)).toEqual({
    code: 0,
    stdout: 'Completed updating config for topic orders.\n',
    stderr: '',
  })
  expect((await configs('--describe --entity-type topics --entity-name orders')).stdout).toBe(
    `Dynamic configs for topic orders are:
  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:cleanup.policy=compact,delete, DEFAULT_CONFIG:log.cleanup.policy=delete}
  retention.ms=5000 sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:retention.ms=5000}
  segment.ms=100000 sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:segment.ms=100000}
`,
  )
  const all = (await configs('--describe --topic orders --all')).stdout
  expect(all).toContain('All configs for topic orders are:\n')
  expect(all).toContain('  flush.messages=9223372036854775807 sensitive=false synonyms={DEFAULT')
  await configs('--alter --topic orders --delete-config retention.ms,segment.ms,cleanup.policy')
  expect((await configs('--describe --entity-type topics')).stdout).toBe(
    'Dynamic configs for topic orders are:\nDynamic configs for topic payments are:\n',
  )
})

test('brokers have settings of their own and cluster-wide defaults', async () => {
  expect((await configs('--alter --broker 1 --add-config log.cleaner.threads=2')).stdout).toBe(
    'Completed updating config for broker 1.\n',
  )
  const defaults = '--entity-type brokers --entity-default'
  expect((await configs(`--alter ${defaults} --add-config message.max.bytes=9999999`)).stdout).toBe(
    'Completed updating default config for brokers in the cluster.\n',
  )
  const { stdout } = await configs('--describe --entity-type brokers')
  expect(stdout).toContain('Dynamic configs for broker 1 are:\n  log.cleaner.threads=2 sensitive')
  expect(stdout).toContain('Default configs for brokers in the cluster are:\n')
  expect(stdout).toContain(
    '  message.max.bytes=9999999 sensitive=false synonyms={DYNAMIC_DEFAULT_BROKER_CONFIG:message.max.bytes=9999999}\n',
  )
  expect((await configs('--describe --broker-defaults')).stdout).toContain('message.max.bytes')
})

test('an unknown entity is reported, and nothing is set', async () => {
  expect(await configs('--describe --topic nosuch')).toMatchObject({
    code: 0,
    stdout: "The topic 'nosuch' doesn't exist and doesn't have dynamic config.\n",
  })
  expect((await configs('--describe --broker 9')).stdout).toContain("The broker '9' doesn't exist")
  const rejected = await configs('--alter --topic nosuch --add-config retention.ms=1')
  expect(rejected).toMatchObject({ code: 1, stdout: '' })
  expect(rejected.stderr).toContain("Exception: The topic 'nosuch' does not exist.")
})

test.each([
  ['--alter --topic orders', 'At least one of --add-config, --add-config-file, or --delete-config'],
  ['--alter --topic orders --add-config x', 'all configs to be added must be in the format'],
  ['--alter --topic orders --add-config x=1', 'Unknown topic config name: x'],
  ['--describe', 'At least one entity type must be specified'],
  ['--describe --entity-type odd', 'Invalid entity type odd'],
  ['--alter --user eve --add-config retention.ms=1', 'Invalid config names: retention.ms'],
  ['--alter --user eve --add-config consumer_byte_rate=much', 'Cannot parse quota'],
  ['--alter --user-defaults --add-config SCRAM-SHA-256=[password=x]', 'require a single user'],
  ['--alter --user eve --add-config SCRAM-SHA-256=[iterations=9,password=x]', '4096 to 16384'],
  ['--alter --user eve --add-config SCRAM-SHA-256=[password=x],request_percentage=1', 'both'],
  ['--alter --group g --add-config x=1', 'Unknown group config name: x'],
  ['--describe --entity-type broker-loggers', 'An entity name must be specified'],
  ['--alter --broker-logger 1 --add-config nope=INFO', 'Invalid broker logger(s): nope'],
])('kafka-configs %s is rejected', async (line, message) => {
  const { code, stdout, stderr } = await configs(line)
  expect([code, stdout]).toEqual([1, ''])
  expect(stderr).toContain(message)
})

test('a log level is set and shown', async () => {
  expect((await configs('--alter --broker-logger 1 --add-config kafka.log=FATAL')).stdout).toBe(
    'Completed updating config for broker-logger 1.\n',
  )
  const { stdout } = await configs('--describe --entity-type broker-loggers --entity-name 1')
  expect(stdout).toMatch(/^Dynamic configs for broker-logger 1 are:\n/)
  expect(stdout).toContain('\n  kafka.log=FATAL sensitive=false synonyms={}\n')
})

test('a group can have configs before it exists', async () => {
  const shown = async (line: string): Promise<string> => (await configs(line)).stdout
  expect(await shown('--describe --group jobs')).toBe(
    "The group 'jobs' doesn't exist and doesn't have dynamic config.\n",
  )
  expect(await shown('--alter --group jobs --add-config share.delivery.count.limit=3')).toBe(
    'Completed updating config for group jobs.\n',
  )
  const described = [
    'Dynamic configs for group jobs are:',
    '  share.delivery.count.limit=3 sensitive=false synonyms={DYNAMIC_GROUP_CONFIG:share.delivery.count.limit=3, DEFAULT_CONFIG:group.share.delivery.count.limit=5}\n',
  ].join('\n')
  expect(await shown('--describe --entity-type groups --entity-name jobs')).toBe(described)
  expect(await shown('--describe --entity-type groups')).toBe(described)
  expect(await shown('--describe --group jobs --all')).toContain(
    '  share.auto.offset.reset=latest ',
  )
  await configs('--alter --group jobs --delete-config share.delivery.count.limit')
  expect(await shown('--describe --entity-type groups')).toBe('')
})

test('quotas and credentials are set, shown and deleted', async () => {
  const said = async (line: string) => (await configs(line)).stdout
  const pair = '--entity-type users --entity-default --entity-type clients --entity-name app'
  expect(await said('--describe --entity-type users')).toBe('')
  expect(await said('--alter --user eve --add-config producer_byte_rate=20000000')).toBe(
    'Completed updating config for user eve.\n',
  )
  await said('--alter --user eve --add-config SCRAM-SHA-256=[iterations=8192,password=a,b=c]')
  await said(`--alter ${pair} --add-config request_percentage=50`)
  expect(await said('--describe --entity-type users')).toBe(
    `Quota configs for user-principal 'eve' are producer_byte_rate=2.0E7
SCRAM credential configs for user-principal 'eve' are SCRAM-SHA-256=iterations=8192
`,
  )
  expect(await said('--describe --entity-type users --entity-type clients')).toBe(
    "Quota configs for the default user-principal, client-id 'app' are request_percentage=50.0\n",
  )
  await said('--alter --user eve --delete-config SCRAM-SHA-256')
  await said('--alter --user eve --delete-config producer_byte_rate')
  expect(await said('--describe --user eve')).toBe('')
})

test('an error does not repeat a password of the command line', async () => {
  const line = '--alter --broker 1 --add-config log.dirs=other,ssl.key.password=marked'
  const { code, stderr } = await configs(line)
  expect([code, stderr]).toEqual([1, expect.stringContaining('ssl.key.password=[hidden]')])
  expect(stderr).not.toContain('marked')
})

test.each([
  ['--topic orders', 'orders:0:100 orders:1:0 orders:2:0'],
  ['--topic orders --time -2 --partitions 0,2', 'orders:0:0 orders:2:0'],
  [
    '--time earliest --exclude-internal-topics --topic .*s --partitions 1',
    'orders:1:0 payments:1:0',
  ],
  ['--topic-partitions orders:0,pay.*:1-', 'orders:0:100 payments:1:0 payments:2:0'],
  ['--topic-partitions orders:-1', 'orders:0:100'],
  ['--topic orders --time 99999999999999', ''],
])('kafka-get-offsets %s', async (line, lines) => {
  const { code, stdout } = await script('kafka-get-offsets.sh', line)
  expect([code, stdout.trim().split('\n').join(' ')]).toEqual([0, lines])
})

test.each([
  ['--topic nosuch', 'Error occurred: Could not match any topic-partitions'],
  ['--topic orders --time soon', 'Error occurred: Malformed time argument soon.'],
  ['--topic a --topic-partitions a:1', '--topic-partitions cannot be used with --topic'],
])('kafka-get-offsets %s is rejected', async (line, message) => {
  const { code, stderr } = await script('kafka-get-offsets.sh', line)
  expect(code).toBe(1)
  expect(stderr).toContain(message)
})
