import { beforeAll, expect, test } from 'vitest'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { fill, kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { commandFor } from '@trimaran/test-support/cli/in-process-cli'
import { handOver, joinShareGroup } from '@trimaran/test-support/cli/modern-groups'

const { cluster, client } = await sharedCluster(1)
const { bootstrapServers } = cluster
const trimaran = commandFor(bootstrapServers)
const script = async (name: string, line: string) => {
  const args = ['--bootstrap-server', bootstrapServers, ...line.split(' ')]
  const { stdout, stderr } = await kafkaScript(`kafka-${name}-groups`, args)
  return stderr + stdout
}
const words = (text: string) =>
  text
    .trim()
    .split('\n')
    .map(line => line.trim().replace(/ +/g, ' '))

beforeAll(async () => {
  await cluster.createTopic({ name: 'jobs', partitions: 2 })
  await fill(client, 'jobs', 1, 10)
  await script('share', '--reset-offsets --group idle --topic jobs --to-earliest --execute')
  await joinShareGroup(client, 'workers', 'jobs')
  await handOver(client, 'billing', 'jobs')
})

test("a consumer group shows each member's owned, revoking and pending partitions, and the rebalance reason", async () => {
  const lines = words((await trimaran('groups describe billing')).stdout)
  expect(lines[0]).toBe(
    'billing: Reconciling, 2 members, ≤10 records behind (consumer group, epoch 3)',
  )
  expect(lines).toContainEqual(expect.stringMatching(/^old 127.0.0.1 \S+ 2 jobs:0,1 jobs:1 -$/))
  expect(lines).toContainEqual(expect.stringMatching(/^new 127.0.0.1 \S+ 3 - - jobs:1$/))
  expect(lines.at(-1)).toMatch(/^Group billing is rebalancing, because \S+ joined, .* ago\.$/)
  const { members } = JSON.parse((await trimaran('groups describe billing --json')).stdout)
  expect(members).toContainEqual(
    expect.objectContaining({ memberId: 'new', waitsFor: [{ topic: 'jobs', partition: 1 }] }),
  )
})

test('explain() reports the same', () => {
  const lines = words(String(cluster.explain()))
  expect(lines).toContain('billing consumer Reconciling old jobs:0,1 jobs:1 -')
  expect(lines).toContain('billing consumer Reconciling new - - jobs:1')
  expect(lines).toContain('workers share Stable worker jobs:0,1 - -')
})

test('a share group has a lag, and is reset like any other', async () => {
  expect(words((await trimaran('groups list --lag')).stdout)).toContain(
    'idle share Empty share 1 10',
  )
  await trimaran('groups reset idle --topic jobs --partition 1 --by 4 --execute')
  expect(words((await trimaran('groups describe idle')).stdout).slice(1)).toEqual([
    'TOPIC PARTITION START END LAG',
    'jobs 0 0 0 0',
    'jobs 1 4 10 6',
  ])
  await trimaran('groups reset idle --all-topics --execute')
})

// The tests below expect the output of the Apache Kafka 4.3.1 tools for these groups.

test('kafka-consumer-groups shows epochs and targets, and no share group', async () => {
  expect(
    words(await script('consumer', '--describe --group billing --members --verbose')),
  ).toContainEqual(expect.stringMatching(/^billing old \/127.0.0.1 \S+ 2 2 jobs:0,1 3 jobs:0$/))
  expect(await script('consumer', '--describe --group billing --state --verbose')).toMatch(
    /\(1\) +uniform +Reconciling +3 +3 +2\n/,
  )
  expect(await script('consumer', '--list')).toBe('billing\n')
  expect(await script('consumer', '--describe --group workers')).toContain(
    'GroupIdNotFoundException: Group workers is not a consumer group.',
  )
})

test.each([
  ['--list --state', 'GROUP           STATE\nidle            Empty\nworkers         Stable\n'],
  [
    '--describe --group idle',
    `
GROUP           TOPIC           PARTITION  START-OFFSET  LAG
idle            jobs            0          0             0
idle            jobs            1          0             10
`,
  ],
  ['--describe --group idle --members', "\nShare group 'idle' has no active members.\n"],
  [
    '--describe --group workers --members --verbose',
    expect.stringMatching(
      /#PARTITIONS {2}MEMBER-EPOCH {2}ASSIGNMENT\nworkers +worker +\/127.0.0.1 +\S+ +2 +\d +jobs:0,1\n$/,
    ),
  ],
  [
    '--describe --group billing',
    '\nError: Executing share group command failed due to org.apache.kafka.common.errors.GroupIdNotFoundException: Group billing is not a share group.\n',
  ],
  [
    '--reset-offsets --group workers --topic jobs --to-earliest --execute',
    expect.stringContaining("Share group 'workers' is not empty."),
  ],
  [
    '--reset-offsets --group idle --topic jobs:1 --to-latest --dry-run',
    '\nGROUP           TOPIC           PARTITION  NEW-OFFSET\nidle            jobs            1          10\n',
  ],
  ['--reset-offsets --group idle --topic jobs:1 --to-offset 3 --execute --export', 'jobs,1,3\n\n'],
  ['--reset-offsets --group idle --topic jobs:1 --to-current --dry-run --export', 'jobs,1,3\n\n'],
  [
    '--delete-offsets --group workers --topic jobs',
    '\nError: The group is not empty.\n\nTOPIC           STATUS\njobs            Error: The group is not empty.\n',
  ],
  [
    '--delete-offsets --group idle --topic jobs --topic nothing',
    '\nTOPIC           STATUS\njobs            Successful\nnothing         Error: This server does not host this topic-partition.\n',
  ],
  [
    '--delete --group workers --group billing --group idle',
    `
Error: Deletion of some share groups failed:
* Group 'workers' could not be deleted due to: org.apache.kafka.common.errors.GroupNotEmptyException: Share group 'workers' is not EMPTY.
* Group 'billing' could not be deleted due to: java.lang.IllegalArgumentException: Group 'billing' is not a share group.

These share groups were deleted successfully: 'idle'
`,
  ],
])('kafka-share-groups %s', async (line, printed) => {
  expect(await script('share', line)).toEqual(printed)
})

test('naming an unusable dead-letter topic succeeds with a warning', async () => {
  const set = async (resource: string, setting: string) => {
    const outcome = await trimaran(
      `configs alter ${resource} --set errors.deadletterqueue.${setting}`,
    )
    expect(outcome.code).toBe(0)
    return outcome.stderr.match(/^warning: .*/m)?.[0] ?? null
  }
  const name = (topic: string) => set('group retries', `topic.name=${topic}`)
  expect(await name('failed')).toContain('topic.name.prefix')
  expect(await name('dlq.jobs')).toContain('does not exist')
  await cluster.createTopic({ name: 'dlq.jobs', partitions: 1 })
  expect(await name('dlq.jobs')).toContain('group.enable=true')
  await set('topic dlq.jobs', 'group.enable=true')
  expect(await name('dlq.jobs')).toBeNull()
  await set('broker default', 'auto.create.topics.enable=true')
  expect(await name('dlq.later')).toBeNull()
  expect(await name('')).toBeNull()
})
