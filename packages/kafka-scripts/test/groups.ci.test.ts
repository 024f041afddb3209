import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, beforeEach, expect, test } from 'vitest'
import { commitOffsets, fetchCommitted, GroupMember } from '@trimaran/client'
import { durationMs, parseDateTimeMs } from '../src/admin/times.ts'
import { fill, kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { sharedCluster, scratchDirectory } from '@trimaran/test-support/cli/fixtures'

/** These tests expect what the tools of Kafka 4.3.1 print about the same cluster. */

const { cluster, client } = await sharedCluster(1)
const directory = scratchDirectory()

beforeAll(async () => {
  for (const name of ['orders', 'payments'])
    await cluster.createTopic({ name, partitions: 2, replicationFactor: 1 })
  await fill(client, 'orders', 0, 100)
})

/** Returns what kafka-consumer-groups.sh prints. The call must succeed. */
async function groups(...args: readonly string[]): Promise<string> {
  const server = ['--bootstrap-server', cluster.bootstrapServers]
  const { code, stdout } = await kafkaScript('kafka-consumer-groups.sh', [...server, ...args])
  expect(code).toBe(0)
  return stdout
}
const nobody = { memberId: '', generationId: -1 }
const commit = (offset: number): Promise<void> =>
  commitOffsets(client, 'billing', [{ topic: 'orders', partition: 0, offset }], nobody)
beforeEach(() => commit(40))

test('groups are listed by name, with state and type on request', async () => {
  expect(await groups('--list')).toBe('billing\n')
  expect(await groups('--list', '--state', '--type')).toBe(
    `${'GROUP'.padEnd(25)} ${'TYPE'.padEnd(20)} STATE               \n` +
      `${'billing'.padEnd(25)} ${'Classic'.padEnd(20)} Empty               \n`,
  )
  expect(await groups('--list', '--state', 'stable')).not.toContain('billing')
})

test('a group without members is described by its offsets', async () => {
  expect(await groups('--describe', '--group', 'billing')).toBe(`
GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID
billing         orders          0          40              100             60              -               -               -
`)
  expect(await groups('--describe', '--all-groups', '--state')).toBe(`
GROUP           COORDINATOR (ID)          ASSIGNMENT-STRATEGY  STATE                #MEMBERS
billing         ${`${cluster.bootstrapServers}  (1)`.padEnd(25)} -                    Empty                0
`)
})

test('members are shown with what they read, and their group keeps its offsets', async () => {
  const member = new GroupMember(client, 'live', ['orders', 'payments'])
  await member.join()
  try {
    const lines = (await groups('--describe', '--group', 'live')).split('\n')
    expect(lines.map(line => line.split(/ +/).slice(0, 6).join(' '))).toEqual([
      '',
      'GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG',
      'live orders 0 - 100 -',
      'live orders 1 - 0 -',
      'live payments 0 - 0 -',
      'live payments 1 - 0 -',
      '',
    ])
    expect(await groups('--describe', '--group', 'live', '--members', '--verbose')).toMatch(
      /\nGROUP +CONSUMER-ID +HOST +CLIENT-ID +#PARTITIONS +CURRENT-EPOCH +CURRENT-ASSIGNMENT +TARGET-EPOCH +TARGET-ASSIGNMENT +\nlive +trimaran-cli-\S+ \/127.0.0.1 +trimaran-cli +4 +- +orders:0,1;payments:0,1 +- +- +\n$/,
    )
    const reset = ['--reset-offsets', '--to-earliest', '--all-topics', '--execute']
    expect(await groups('--group', 'live', ...reset)).toContain(
      "\nError: Assignments can only be reset if the group 'live' is inactive, but the current state is Stable.\n",
    )
    expect(await groups('--group', 'live', '--delete')).toContain(
      "* Group 'live' could not be deleted due to: org.apache.kafka.common.errors.GroupNotEmptyException: The group is not empty.",
    )
    expect(await groups('--group', 'live', '--delete-offsets', '--topic', 'orders')).toContain(
      'GroupSubscribedToTopicException',
    )
  } finally {
    await member.leave()
  }
  expect(await groups('--delete', '--group', 'live')).toBe(
    "Deletion of requested consumer groups ('live') was successful.\n",
  )
})

test.each([
  [['--to-earliest'], 0, 0],
  [['--to-latest'], 100, 0],
  [['--to-current'], 40, 0],
  [['--to-offset', '7'], 7, 0],
  [['--to-offset', '7000'], 100, 0],
  [['--to-datetime', '2020-01-01T00:00:00.000'], 0, 0],
  [['--by-duration', 'PT1H'], 0, 0],
  [['--by-duration', 'PT0S'], 100, 0],
])('offsets are reset with %s', async (scenario, first, second) => {
  const args = ['--reset-offsets', '--group', 'billing', '--topic', 'orders', ...scenario]
  const table = `
GROUP           TOPIC           PARTITION  NEW-OFFSET
billing         orders          0          ${first}
billing         orders          1          ${second}
`
  expect((await groups(...args, '--dry-run')).endsWith(table)).toBe(true)
  expect(await fetchCommitted(client, 'billing', null)).toEqual(new Map([['orders-0', 40]]))
  await groups(...args, '--execute')
  const all = new Map([
    ['orders-0', first],
    ['orders-1', second],
  ])
  expect(await fetchCommitted(client, 'billing', null)).toEqual(all)
  const forgotten = await groups('--delete-offsets', '--group', 'billing', '--topic', 'orders:1')
  expect(forgotten).toBe(
    'Request succeeded for deleting offsets from group billing.\n\n' +
      'TOPIC           PARTITION  STATUS         \norders          1          Successful     \n',
  )
})

test('a shift starts at the committed offset, and an exported file restores the offsets', async () => {
  const reset = ['--reset-offsets', '--group', 'billing', '--execute']
  const exported = await groups(...reset, '--all-topics', '--shift-by', '-10', '--export')
  expect(exported).toBe('orders,0,30\n\n')
  const file = join(directory, 'offsets.csv')
  writeFileSync(file, exported)
  await commit(90)
  await groups(...reset, '--from-file', file)
  expect(await fetchCommitted(client, 'billing', null)).toEqual(new Map([['orders-0', 30]]))
})

test('a missing group or topic prints an error and exits with 0, as in Kafka', async () => {
  expect(await groups('--describe', '--group', 'nosuch')).toBe(
    '\nError: Executing consumer group command failed due to org.apache.kafka.common.errors.GroupIdNotFoundException: Group nosuch not found.\n',
  )
  const reset = ['--reset-offsets', '--group', 'billing', '--to-earliest', '--dry-run']
  expect(await groups(...reset, '--topic', 'nosuch')).toContain(
    'This server does not host this topic-partition.',
  )
  expect(await groups(...reset, '--topic', 'orders:7')).toContain(
    'The partitions "orders-7" do not exist',
  )
})

test.each([
  ['', 'Command must include exactly one action'],
  ['--describe', 'Option [describe] takes one of these options'],
  ['--reset-offsets --group billing --topic orders', 'requires one of the following scenarios'],
  ['--reset-offsets --group billing --to-latest', 'One of the reset scopes should be defined'],
  [
    '--reset-offsets --group billing --all-topics --to-latest --to-earliest',
    `Option "[to-earliest]" can't be used with option "[to-latest]"`,
  ],
  ['--list --state odd', "Invalid state list 'odd'. Valid states are: "],
])('"%s" is rejected with exit code 1', async (line, message) => {
  const server = `--bootstrap-server ${cluster.bootstrapServers} ${line}`.trim()
  const outcome = await kafkaScript('kafka-consumer-groups', server.split(' '))
  expect(outcome).toMatchObject({ code: 1, stdout: '' })
  expect(outcome.stderr).toContain(message)
})

test('an expression is checked without a cluster', async () => {
  const verdictOn = async (text: string): Promise<string> =>
    (await kafkaScript('kafka-consumer-groups.sh', ['--validate-regex', text])).stdout
  expect(await verdictOn('a.*')).toBe('The regular expression `a.*` is valid.\n')
  expect(await verdictOn('a(?=b)')).toBe(
    'The regular expression `a(?=b)` is invalid: invalid or unsupported Perl syntax.\n',
  )
  expect(await verdictOn('(')).toContain('is invalid: ')
})

test('times default to UTC, and durations use Java syntax', () => {
  const noonMs = Date.UTC(2026, 0, 31, 12)
  const zones = [
    '12:00:00.000',
    '12:00',
    '12:00:00Z',
    '14:00:00.000+02:00',
    '14:00:00.000+0200',
    '14:00+02',
  ]
  expect(zones.map(time => parseDateTimeMs(`2026-01-31T${time}`))).toEqual(zones.map(() => noonMs))
  expect(() => parseDateTimeMs('yesterday')).toThrow('"yesterday" is not a time')
  expect(['PT1.5S', 'P1DT2H', '-PT1M', 'PT-1M'].map(durationMs)).toEqual([
    1500, 93_600_000, -60_000, -60_000,
  ])
  expect(() => durationMs('PT')).toThrow('"PT" is not a duration')
})
