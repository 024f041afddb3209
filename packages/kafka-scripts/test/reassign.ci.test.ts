import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { trimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'
import { sharedCluster, scratchDirectory } from '@trimaran/test-support/cli/fixtures'

/**
 * These tests expect what kafka-reassign-partitions of Kafka 4.3.1 prints about the same cluster.
 */

const { cluster, script: run } = await sharedCluster(3)
const directory = scratchDirectory()
beforeAll(async () => {
  await run('kafka-topics.sh', '--create --topic orders --replica-assignment 1:2,2:3')
})

const reassign = (line: string): Promise<Outcome> => run('kafka-reassign-partitions.sh', line)

function file(content: object): string {
  const path = join(directory, 'plan.json')
  writeFileSync(path, JSON.stringify(content))
  return path
}
const planFor = (topic: string, ...replicas: readonly (readonly number[])[]): string =>
  `--reassignment-json-file ${file({
    version: 1,
    partitions: replicas.map((ids, partition) => ({ topic, partition, replicas: ids })),
  })}`

test('a plan is proposed, after the current assignment', async () => {
  const topics = file({ topics: [{ topic: 'orders' }], version: 1 })
  const generate = `--generate --topics-to-move-json-file ${topics}`
  const { code, stdout } = await reassign(`${generate} --broker-list 1,3`)
  const [head, now, gap, title, proposed] = stdout.split('\n')
  expect([code, head, gap]).toEqual([0, 'Current partition replica assignment', ''])
  expect(now).toBe(
    '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2],"log_dirs":["/memory/data","/memory/data"]},{"topic":"orders","partition":1,"replicas":[2,3],"log_dirs":["/memory/data","/memory/data"]}]}',
  )
  expect(title).toBe('Proposed partition reassignment configuration')
  const { partitions } = JSON.parse(proposed ?? '')
  for (const { replicas } of partitions) expect(replicas.toSorted()).toEqual([1, 3])
})

test('a plan is executed, and throttles are cleared at the end', async () => {
  const plan = planFor('orders', [3, 2], [1, 2, 3])
  const { code, stdout, stderr } = await reassign(`--execute ${plan} --throttle 1000000`)
  expect(code).toBe(0)
  expect(stdout).toBe(
    `Current partition replica assignment

{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2],"log_dirs":["/memory/data","/memory/data"]},{"topic":"orders","partition":1,"replicas":[2,3],"log_dirs":["/memory/data","/memory/data"]}]}

Save this to use as the --reassignment-json-file option during rollback
Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.
The inter-broker throttle limit was set to 1000000 B/s
Successfully started partition reassignments for orders-0,orders-1
`,
  )
  expect(stderr).toBe('')
  const described = async (entity: string): Promise<string> =>
    (await run('kafka-configs.sh', `--describe ${entity}`)).stdout
  const lists = await described('--topic orders')
  expect(lists).toContain(' leader.replication.throttled.replicas=0:1,0:2,1:2,1:3 ')
  expect(lists).toContain(' follower.replication.throttled.replicas=0:3,1:1 ')
  expect(await described('--broker 3')).toContain(' follower.replication.throttled.rate=1000000 ')
  await expect.poll(async () => (await reassign('--list')).stdout).toMatch(/^No partition/)
  expect((await reassign(`--verify ${plan}`)).stdout).toBe(
    `Status of partition reassignment:
Reassignment of partition orders-0 is completed.
Reassignment of partition orders-1 is completed.

Clearing broker-level throttles on brokers 1,2,3
Clearing topic-level throttles on topic orders
`,
  )
  expect((await described('--topic orders')) + (await described('--broker 3'))).not.toContain(
    'throttled',
  )
  const other = planFor('orders', [1, 2])
  expect((await reassign(`--verify ${other} --preserve-throttles`)).stdout).toContain(
    'There is no active reassignment of partition orders-0, but replica set is 3,2 rather than 1,2.\n',
  )
  expect((await reassign(`--cancel ${other} --preserve-throttles`)).stdout).toContain(
    'None of the specified partition reassignments are active.',
  )
})

test('partitions of a dead node are reported without waiting', async () => {
  const scripts = (line: string): Promise<Outcome> => {
    const [name = '', ...args] = line.split(' ')
    return run(name, args.join(' '))
  }
  await scripts('kafka-topics.sh --create --topic halved --replica-assignment 3,2')
  await scripts('kafka-topics.sh --create --topic whole --replica-assignment 2:3')
  await scripts(
    'kafka-consumer-groups.sh --reset-offsets --group early --topic halved --to-latest --execute',
  )
  await cluster.stop(3)
  try {
    const describe = 'kafka-topics.sh --describe --topic halved'
    await expect
      .poll(async () => (await scripts(`${describe} --unavailable-partitions`)).stdout, {
        timeout: 20_000,
      })
      .toMatch(/Partition: 0\tLeader: none\tReplicas: 3\t/)
    expect((await scripts('kafka-topics.sh --describe --topic whole')).stdout).toMatch(
      /\tTopic: whole\tPartition: 0\tLeader: 2\tReplicas: 2,3\tIsr: 2\tElr: \d?\tLastKnownElr: \n/,
    )
    expect(await scripts('kafka-get-offsets.sh --topic halved')).toEqual({
      code: 0,
      stdout: 'halved:1:0\n',
      stderr: 'Skip getting offsets for topic-partition halved-0 due to error: it has no leader\n',
    })
    const reset = 'kafka-consumer-groups.sh --reset-offsets --group late --to-latest --execute'
    expect((await scripts(`${reset} --topic halved`)).stdout).toContain(
      'Error getting offsets of halved-0: there is no leader',
    )
    const described = await trimaran('groups', 'describe', 'early', '-b', cluster.bootstrapServers)
    expect(described.stdout).toMatch(/\nhalved +0 +0 +\? +\? /)
  } finally {
    await cluster.restart(3)
  }
})

test.each([
  ['nosuch', [[1]], 'Unable to find partition'],
  ['orders', [[9]], 'Unknown broker id 9'],
])('a plan for %s on %j is rejected on stdout', async (topic, replicas, message) => {
  const { code, stdout } = await reassign(`--execute ${planFor(topic, ...replicas)}`)
  expect(code).toBe(1)
  expect(stdout).toContain(message)
})

test.each([
  ['--execute --list', 'Command must include exactly one action'],
  ['--verify', 'Missing required argument "[reassignment-json-file]"'],
])('%s is rejected', async (line, message) => {
  expect((await reassign(line)).stderr).toContain(message)
})
