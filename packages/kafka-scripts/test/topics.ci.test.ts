import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'
import { kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import type { Outcome } from '@trimaran/test-support/cli/local-cli'
import { sharedCluster, closedPort } from '@trimaran/test-support/cli/fixtures'

/** These tests expect what the tools of Kafka 4.3.1 print about the same cluster. */

const { cluster, script } = await sharedCluster(3)

const topics = (line: string): Promise<Outcome> => script('kafka-topics.sh', line)

test('a topic is created, described, changed and deleted', async () => {
  const configs = '--config retention.ms=1000 --config cleanup.policy=compact,delete'
  expect(await topics(`--create --topic tuned --replica-assignment 2:3,3:1 ${configs}`)).toEqual({
    code: 0,
    stdout: 'Created topic tuned.\n',
    stderr: '',
  })
  const { stdout } = await topics('--describe --topic tuned')
  expect(stdout.replace(/TopicId: \S+/, 'TopicId: ID')).toBe(
    'Topic: tuned\tTopicId: ID\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: min.insync.replicas=1,cleanup.policy=compact,delete,retention.ms=1000\n' +
      '\tTopic: tuned\tPartition: 0\tLeader: 2\tReplicas: 2,3\tIsr: 2,3\tElr: \tLastKnownElr: \n' +
      '\tTopic: tuned\tPartition: 1\tLeader: 3\tReplicas: 3,1\tIsr: 3,1\tElr: \tLastKnownElr: \n',
  )
  const id = /TopicId: (\S+)/.exec(stdout)?.[1]
  expect((await topics(`--describe --topic-id ${id}`)).stdout).toBe(stdout)
  expect((await topics('--describe --unavailable-partitions')).stdout).toBe('')
  expect(await topics('--alter --topic tuned --partitions 3')).toMatchObject({ code: 0 })
  expect((await topics('--describe --topic tuned')).stdout).toContain('PartitionCount: 3')
  expect(await topics('--delete --topic tuned')).toEqual({ code: 0, stdout: '', stderr: '' })
  expect((await topics('--list --topic tuned')).stdout.trim()).toBe('')
})

test('settings are changed as the tools of 2.x did', async () => {
  await topics('--create --topic old')
  const changed = await topics('--alter --topic old --config retention.ms=5 --zookeeper zoo:2181')
  expect(changed).toMatchObject({ code: 0, stdout: 'Updated config for topic old.\n' })
  expect((await topics('--describe --topic old')).stdout).toContain('retention.ms=5')
  await topics('--alter --topic old --delete-config retention.ms')
  expect((await topics('--describe --topic old')).stdout).not.toContain('retention.ms')
})

test.each([
  ['--create --topic taken', "Topic 'taken' already exists.", 'TopicExistsException'],
  ['--create --topic new --config x', 'requirement failed: Invalid topic config', ''],
  ['--create --topic new --config x=1', 'Unknown topic config name: x', 'InvalidConfiguration'],
  ['--create --topic new --replication-factor 7', 'Unable to replicate the partition 7', ''],
  ['--alter --topic taken --partitions 1', 'Topic already has 1 partition(s).', ''],
  ['--delete --topic nosuch', "Topic 'nosuch' does not exist as expected", ''],
  ['--describe --topic nosuch', "Topic 'nosuch' does not exist as expected", ''],
])('%s reports why it fails', async (line, message, exception) => {
  await topics('--create --topic taken --if-not-exists')
  const { code, stdout, stderr } = await topics(line)
  expect(code).toBe(1)
  expect(stdout).toContain(`Error while executing topic command : ${message}`)
  expect(stderr).toContain(exception)
})

test.each([
  ['--list --describe', 'Command must include exactly one action'],
  ['--create', 'Missing required argument "[topic]"'],
  ['--create --topic a --nosuch', 'nosuch is not a recognized option'],
  [
    '--create --topic a --partitions 1 --replica-assignment 1:2',
    `Option "[replica-assignment]" can't be used with option "[partitions]"`,
  ],
])('%s is rejected', async (line, message) => {
  expect(await topics(line)).toMatchObject({ code: 1, stdout: '' })
  expect((await topics(line)).stderr).toContain(message)
})

test('--if-exists and --if-not-exists suppress their errors', async () => {
  await topics('--create --topic there')
  for (const line of [
    '--create --topic there --if-not-exists',
    '--delete --topic gone --if-exists',
    '--describe --topic gone --if-exists',
  ])
    expect(await topics(line)).toEqual({ code: 0, stdout: '', stderr: '' })
})

test('topics are found by expressions as Java reads them', async () => {
  for (const name of ['a-b', 'a-c']) await topics(`--create --topic ${name}`)
  expect((await topics(String.raw`--list --topic a\-b`)).stdout).toBe('a-b\n')
  expect((await topics('--list --topic "a-b,a-c"')).stdout).toBe('a-b\na-c\n')
  expect((await topics('--list --topic (')).stdout).toContain('( is an invalid regex.')
})

test('the API versions of every broker are listed', async () => {
  const args = ['--bootstrap-server', cluster.bootstrapServers]
  const { code, stdout } = await kafkaScript('kafka-broker-api-versions.sh', args)
  expect(code).toBe(0)
  const blocks = stdout.trimEnd().split('\n)')
  expect(blocks.map(block => block.trim().split('\n')[0])).toEqual([
    ...cluster.bootstrapServers
      .split(',')
      .map((address, at) => `${address} (id: ${at + 1} rack: null isFenced: false) -> (`),
    '',
  ])
  expect(blocks[2]).toContain('\n\tFetch(1): 4 to 18 [usable: 18],\n')
  expect(blocks[2]).toContain('\n\tOffsetDelete(47): 0 [usable: 0],\n')
  expect(blocks[2]).toContain('\n\tWriteTxnMarkers(27): ')
})

test('a broker that is down fails a health check immediately, while other scripts wait for it', async () => {
  const port = await closedPort()
  const args = ['--bootstrap-server', `127.0.0.1:${port}`]
  const check = await kafkaScript('kafka-broker-api-versions.sh', args)
  expect(check).toMatchObject({ code: 1, stdout: '' })
  expect(check.stderr).toContain(`Request METADATA failed on brokers [127.0.0.1:${port} (id: -1`)
  const listing = kafkaScript('kafka-topics.sh', [...args, '--list'])
  await using late = await startCluster({ nodes: 1, ports: [port] })
  expect(await listing).toMatchObject({ code: 0 })
  expect(late.bootstrapServers).toBe(`127.0.0.1:${port}`)
})
