import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { commitOffsets, fetchCommitted } from '@trimaran/client'
import { fill, kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import type { Outcome } from '@trimaran/test-support/cli/local-cli'
import { sharedCluster, scratchDirectory } from '@trimaran/test-support/cli/fixtures'

/** These tests expect what the tools of Kafka 4.4.0 print about the same cluster. */

const { cluster, client } = await sharedCluster(3)
const directory = scratchDirectory()
beforeAll(async () => {
  for (const name of ['orders', 'app-counts-changelog', 'app-output'])
    await cluster.createTopic({ name, partitions: 2, replicationFactor: 2 })
  await fill(client, 'orders', 0, 100)
})

/** `line` begins with the name of the script. */
function run(line: string): Promise<Outcome> {
  const [name = '', ...args] = line.split(' ')
  return kafkaScript(name, ['--bootstrap-server', cluster.bootstrapServers, ...args])
}

async function ok(line: string): Promise<string> {
  const { code, stdout, stderr } = await run(line)
  expect([code, stderr]).toEqual([0, ''])
  return stdout
}

function file(name: string, content: unknown): string {
  const path = join(directory, name)
  writeFileSync(path, JSON.stringify(content))
  return path
}

test('the quorum is described in a summary and node by node', async () => {
  const status = await ok('kafka-metadata-quorum.sh describe --status')
  const leader = cluster.controller()
  expect(status).toMatch(/^ClusterId: {14}\S{22}\n/)
  expect(status).toContain(`\nLeaderId:               ${leader}\n`)
  expect(status).toMatch(
    /\nCurrentVoters: {10}\[\{"id": \d, "directoryId": "\S{22}", "endpoints": \["CONTROLLER:\/\/\S+:\d+"\]\}, \{/,
  )
  expect(status).toMatch(/\nCurrentObservers: {7}\[\]\n$/)
  const rows = (await ok('kafka-metadata-quorum.sh describe --replication --human-readable'))
    .trim()
    .split('\n')
    .map(row => row.split('\t').map(cell => cell.trim()))
  expect(rows[0]?.slice(0, 4)).toEqual(['NodeId', 'DirectoryId', 'LogEndOffset', 'Lag'])
  expect(rows.slice(1).map(row => row[6])).toEqual(['Leader', 'Follower', 'Follower'])
  expect(rows[1]?.[0]).toBe(String(leader))
  expect(rows[2]?.[4]).toMatch(/^\d+ ms ago$/)
})

test('a voter is removed, and added again with the properties file of its node', async () => {
  const id = cluster.nodeIds.find(nodeId => nodeId !== cluster.controller()) ?? 0
  const tool = 'kafka-metadata-quorum.sh'
  const remove = `${tool} remove-controller --controller-id ${id}`
  expect(await ok(`${remove} --dry-run`)).toMatch(/^DRY RUN of removing KRaft controller \d with/)
  expect(await ok(`${remove} --unregister`)).toMatch(
    /^Removed KRaft controller \d with directory id \S{22}\nUnregistered KRaft controller \d\n$/,
  )
  const observers = `{"id": ${id}, "directoryId": `
  await expect
    .poll(() => ok(`${tool} describe --status`), { timeout: 10_000 })
    .toContain(`CurrentObservers:       [${observers}`)
  const path = join(directory, 'controller.properties')
  writeFileSync(path, `node.id=${id}\nprocess.roles=broker,controller\n`)
  expect(await ok(`${tool} --command-config ${path} add-controller`)).toMatch(
    /^Added controller \d with directory id \S{22} and endpoints: CONTROLLER:\/\/\S+:\d+\n$/,
  )
  expect(await ok(`${tool} describe --status`)).toContain('CurrentObservers:       []')
})

test('the cluster id and brokers are listed', async () => {
  expect(await ok('kafka-cluster.sh cluster-id')).toMatch(/^Cluster ID: \S{22}\n$/)
  const [first = ''] = cluster.bootstrapServers.split(',')
  const short = await kafkaScript('kafka-cluster.sh', ['cluster-id', '-b', first])
  expect(short.stdout).toBe(await ok('kafka-cluster.sh cluster-id'))
  const lines = (await ok('kafka-cluster.sh list-endpoints')).split('\n')
  expect(lines[0]).toBe('ID         HOST      PORT       RACK       STATE      ENDPOINT_TYPE  ')
  expect(lines[1]).toMatch(/^1 {10}127\.0\.0\.1 \d+ +null {7}unfenced {3}broker {9}$/)
  const gone = await run('kafka-cluster.sh unregister --id 77')
  expect(gone).toMatchObject({ code: 1, stdout: '' })
})

test('api-versions lists the APIs of every broker', async () => {
  const stdout = await ok('kafka-cluster.sh api-versions')
  expect(stdout.match(/\tUnregisterController\(94\): 0 \[usable: 0\]/g)).toHaveLength(3)
})

test('voters and unknown controllers cannot be unregistered', async () => {
  const follower = cluster.nodeIds.find(id => id !== cluster.controller())
  for (const [id, reason] of [
    [cluster.controller(), 'is active'],
    [follower, 'is a voter'],
    [77, 'not currently registered'],
  ]) {
    const outcome = await run(`kafka-cluster.sh unregister-controller --id ${id}`)
    expect(outcome).toMatchObject({ code: 1, stderr: expect.stringContaining(reason) })
  }
})

test('scripts can connect to controllers instead of brokers', async () => {
  const status = await ok('kafka-metadata-quorum.sh describe --status')
  const [, place = ''] = /CONTROLLER:\/\/([^"]+)"/.exec(status) ?? []
  const request = async (name: string, ...args: readonly string[]): Promise<string> =>
    (await kafkaScript(name, [...args, '--bootstrap-controller', place])).stdout
  expect(await request('kafka-metadata-quorum.sh', 'describe', '--status')).toContain('LeaderId: ')
  expect(await request('kafka-cluster.sh', 'cluster-id')).toBe(
    await ok('kafka-cluster.sh cluster-id'),
  )
  const lines = (await request('kafka-cluster.sh', 'list-endpoints')).trimEnd().split('\n')
  expect(lines[0]).toBe('ID         HOST      PORT       RACK       ENDPOINT_TYPE  ')
  expect(lines.slice(1).map(line => line.trimEnd().split(/ +/).at(-1))).toEqual(
    cluster.nodeIds.map(() => 'controller'),
  )
  expect(await request('kafka-reassign-partitions.sh', '--list')).toContain('No partition reassign')
  const topics = ['--describe', '--entity-type', 'topics', '--bootstrap-controller', place]
  const { code, stderr } = await kafkaScript('kafka-configs.sh', topics)
  expect([code, stderr]).toEqual([
    1,
    expect.stringContaining('Controllers do not describe topics. Set --bootstrap-server'),
  ])
})

test('feature levels are described, and metadata.version cannot be changed', async () => {
  expect(await ok('kafka-features.sh describe')).toMatch(
    /\nFeature: kraft.version {29}SupportedMinVersion: 1 {16}SupportedMaxVersion: 1 {16}FinalizedVersionLevel: 1 {16}Epoch: \d+\nFeature: metadata.version {26}SupportedMinVersion: 3.3-IV3 {10}/,
  )
  expect(await run('kafka-features.sh downgrade --metadata 4.0')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(
      /^Could not downgrade metadata.version to 25\. .*It is fixed at 33/,
    ),
    stderr: expect.stringContaining('1 out of 1 operation(s) failed.'),
  })
})

test('a feature is disabled, and re-enabled by upgrading to its release', async () => {
  const level = async (): Promise<string | undefined> =>
    /share.version .*FinalizedVersionLevel: (\d)/.exec(await ok('kafka-features.sh describe'))?.[1]
  expect(await ok('kafka-features.sh disable --feature share.version --dry-run')).toBe(
    'share.version can be disabled.\n',
  )
  expect(await level()).toBe('1')
  expect(await ok('kafka-features.sh downgrade --feature share.version=0')).toBe(
    'share.version was downgraded to 0.\n',
  )
  expect(await level()).toBe('0')
  expect(await run('kafka-features.sh upgrade --release-version 4.4')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('share.version was upgraded to 2.\n'),
    stderr: expect.stringContaining('eligible.leader.replicas.version'),
  })
  expect(await level()).toBe('2')
})

test.for([
  ['upgrade', 'at least one feature'],
  ['upgrade --feature group.version', "Can't parse"],
  ['upgrade --feature group.version=1 --feature group.version=1', 'more than once'],
  ['upgrade --release-version 4.3 --feature group.version=1', 'with other feature flags'],
  ['version-mapping --release-version 9', "Unknown metadata.version '9'"],
  ['feature-dependencies --feature none=1', 'Unknown feature'],
])('kafka-features %s is rejected', async ([line, message]) => {
  expect(await run(`kafka-features.sh ${line}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(message ?? ''),
  })
})

test('version mappings and feature dependencies match Kafka', async () => {
  expect(await ok('kafka-features.sh version-mapping --release-version 4.1')).toBe(
    'metadata.version=27 (4.1)\nkraft.version=1\ntransaction.version=2\ngroup.version=1\neligible.leader.replicas.version=1\nshare.version=0\nstreams.version=0\n',
  )
  expect(
    await ok(
      'kafka-features.sh feature-dependencies --feature eligible.leader.replicas.version=1 --feature metadata.version=30',
    ),
  ).toBe(
    'eligible.leader.replicas.version=1 requires:\n    metadata.version=23 (4.0-IV1)\nmetadata.version=30 (4.3-IV0) has no dependencies.\n',
  )
})

test('partition sizes are printed as JSON on the last line', async () => {
  const stdout = await ok('kafka-log-dirs.sh --describe --topic-list orders --broker-list 1,2,3')
  const lines = stdout.trim().split('\n')
  expect(lines.slice(0, 2)).toEqual([
    'Querying brokers for log directories information',
    'Received log directory information from brokers 1,2,3',
  ])
  const { version, brokers } = JSON.parse(lines[2] ?? '')
  expect(version).toBe(1)
  const partitions = brokers.flatMap((broker: { logDirs: { partitions: object[] }[] }) =>
    broker.logDirs.flatMap(each => each.partitions),
  )
  expect(partitions).toHaveLength(4)
  expect(partitions).toContainEqual({
    partition: 'orders-1',
    size: 0,
    offsetLag: 0,
    isFuture: false,
  })
  const unknown = await run('kafka-log-dirs.sh --describe --broker-list 9')
  expect(unknown.stderr).toContain('The given brokers do not exist from --broker-list: 9.')
})

test('leaders are elected where that is needed', async () => {
  const elect = 'kafka-leader-election.sh --election-type preferred'
  expect(await ok(`${elect} --topic orders --partition 0`)).toBe(
    'Valid replica already elected for partitions orders-0\n',
  )
  expect(await ok(`${elect} --all-topic-partitions`)).toBe('')
  const path = file('elect.json', { partitions: [{ topic: 'nosuch', partition: 0 }] })
  const failed = await run(`${elect} --path-to-json-file ${path}`)
  expect(failed.code).toBe(1)
  expect(failed.stdout).toContain(
    'Error completing leader election (PREFERRED) for partition: nosuch-0: org.apache.kafka.common.errors.UnknownTopicOrPartitionException',
  )
  expect(failed.stderr).toContain('1 replica(s) could not be elected')
  expect(await ok('kafka-preferred-replica-election.sh --zookeeper zoo:2181')).toContain(
    'Successfully started preferred replica election for partitions',
  )
})

test('records before an offset are deleted', async () => {
  const partitions = [
    { topic: 'orders', partition: 0, offset: 5 },
    { topic: 'nosuch', partition: 0, offset: 1 },
  ]
  const path = file('delete.json', { partitions, version: 1 })
  expect(await ok(`kafka-delete-records.sh --offset-json-file ${path}`)).toBe(
    'Executing records delete operation\nRecords delete operation completed:\n' +
      'partition: orders-0\tlow_watermark: 5\n' +
      'partition: nosuch-0\terror: org.apache.kafka.common.errors.UnknownTopicOrPartitionException: This server does not host this topic-partition.\n',
  )
  const twice = file('twice.json', { partitions: [partitions[0], partitions[0]] })
  const rejected = await run(`kafka-delete-records.sh --offset-json-file ${twice}`)
  expect(rejected.stderr).toContain('contains duplicate topic partitions: orders-0')
})

test('an application of Kafka Streams is reset, and its internal topics are deleted', async () => {
  await commitOffsets(client, 'app', [{ topic: 'orders', partition: 0, offset: 50 }], {
    memberId: '',
    generationId: -1,
  })
  const reset = 'kafka-streams-application-reset.sh --application-id app --input-topics orders'
  const dry = await ok(`${reset} --dry-run`)
  expect(dry).toContain('Deleting inferred internal topics [app-counts-changelog]')
  expect(await fetchCommitted(client, 'app', null)).toEqual(new Map([['orders-0', 50]]))
  expect(await ok(`${reset} --to-offset 7`)).toContain('Topic: orders Partition: 0 Offset: 7\n')
  expect((await fetchCommitted(client, 'app', null)).get('orders-0')).toBe(7)
  expect(await ok('kafka-topics.sh --list --topic app.*')).toBe('app-output\n')
})

test('groups of every kind are listed', async () => {
  const lines = (await ok('kafka-groups.sh --list')).split('\n')
  expect(lines[0]).toBe(`${'GROUP'.padEnd(20)} ${'TYPE'.padEnd(20)} ${'PROTOCOL'.padEnd(20)}`)
  expect(await ok('kafka-groups.sh --list --share')).toBe(`${lines[0]}\n`)
})

test.each([
  ['kafka-acls.sh --list', '--add --allow-principal User:a --topic a', /no authorizer/i],
  ['kafka-delegation-tokens.sh --describe', '--create --max-life-time-period -1', /secret\.key/],
])('%s exits with 0 without security, and a change fails', async (list, change, why) => {
  expect(await run(list)).toMatchObject({ code: 0, stderr: expect.stringMatching(why) })
  const { code, stdout, stderr } = await run(`${list.split(' ')[0]} ${change}`)
  expect([code, stdout + stderr]).toEqual([1, expect.stringMatching(why)])
})

test('kafka-client-metrics.sh lists nothing, and the rest is not supported', async () => {
  expect((await ok('kafka-client-metrics.sh --list')).split('\n').length).toBeLessThanOrEqual(2)
  const { code, stderr } = await run('kafka-client-metrics.sh --alter --generate-name')
  expect(code).toBe(1)
  expect(stderr).toMatch(/^\S.* not (?:supported|collected)\b.*\n$/)
})
