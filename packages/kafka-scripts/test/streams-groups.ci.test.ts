import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import {
  promptAssignment,
  stoppedStreamsGroup,
  storing,
  streamsMember,
} from '@trimaran/test-support/cli/streams-groups'
import { fill } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { createStreamsGroups } from '@trimaran/test-support/kafka-scripts/streams-setting'
import { countingTopology } from '@trimaran/test-support/streams-member'
import { beforeAll, expect, test } from 'vitest'

const { cluster, client, script } = await sharedCluster(1, promptAssignment)
const run = (line: string) => script('kafka-streams-groups', line)
const topicsOf = (prefix: string) =>
  cluster
    .topicNames()
    .filter(name => name.startsWith(prefix))
    .toSorted()

beforeAll(() => createStreamsGroups(cluster, client))

/**
 * Kafka's tool orders rows by hash code. The coordinator's port and the epochs, which are followed
 * by more padding than other digits, depend on the run.
 */
const normalize = (line: string, output: string): string[] =>
  (/--(members|state) --verbose/.test(line)
    ? output.replaceAll(/ \d+ +/g, epoch => ' #'.padEnd(epoch.length))
    : output
  )
    .replace(/127\.0\.0\.1:\d+ \(1\) +/, address => 'COORDINATOR'.padEnd(address.length))
    .split('\n')
    .toSorted()

// Each case has the arguments, the standard output and the exit code. They run in this order.
const recorded = readFileSync(
  join(import.meta.dirname, '../testdata/kafka-streams-groups-4.4.0.txt'),
  'utf8',
)
const cases = Array.from(recorded.matchAll(/^\$ (.*)\n([^]*?)^exit (\d)$/gm), each => each.slice(1))

test("prints what Kafka 4.4's tool prints", async () => {
  expect(cases.length).toBeGreaterThan(25)
  for (const [line, output, exitCode] of cases) {
    const { code, stdout } = await run(line)
    const expected = normalize(line, output.replaceAll(/\|$/gm, ''))
    expect([line, code, normalize(line, stdout)]).toEqual([line, Number(exitCode), expected])
  }
  expect(topicsOf('idle')).toEqual([])
  expect(topicsOf('live')).toEqual(['live-counts-changelog', 'live-counts-repartition'])
})

// Kafka's tool waits for the absent partition until it times out.
test('shows the lag of a subtopology whose topics have different partition counts', async () => {
  await streamsMember(client, 'merge', storing(['clicks', 'orders'], [])).awaitTasks()
  const { stdout } = await run('--describe --group merge')
  expect(stdout.match(/(?<=^merge +)\S+ +\d +\d/gm).map(row => row.split(/ +/).join())).toEqual([
    'clicks,0,0',
    'orders,0,5',
    'orders,1,0',
  ])
})

test("never deletes an input topic or another application's topic", async () => {
  const input = 'shop-prices-changelog'
  const foreign = ['ledger-changelog', 'shop-eu-sums-changelog']
  await cluster.createTopic({ name: input, partitions: 1 })
  await fill(client, input, 0, 1)
  await stoppedStreamsGroup(client, 'shop-eu', storing([input], [foreign[1]]))
  await stoppedStreamsGroup(
    client,
    'shop',
    storing([input], [input, ...foreign, 'shop-own-changelog']),
  )
  const before = cluster.topicNames()
  for (const topic of [input, 'orders', ...foreign]) {
    const { code, stdout } = await run(
      `--reset-offsets --group shop --all-input-topics --to-latest --execute --delete-internal-topic shop-own-changelog --delete-internal-topic ${topic}`,
    )
    expect([code, stdout]).toEqual([1, expect.stringContaining(`'${topic}' is not an internal`)])
  }
  expect([cluster.topicNames(), cluster.lagOf('shop', input)]).toEqual([before, 1])

  const reset = `--application-id shop --input-topics ${input} --dry-run`
  expect((await script('kafka-streams-application-reset', reset)).stdout).toContain(
    'internal topics [shop-own-changelog]',
  )
  const { stdout } = await run('--delete --group shop --delete-all-internal-topics')
  for (const topic of foreign) expect(stdout).toContain(`'${topic}' is not inferred as internal`)
  await expect
    .poll(() => before.filter(topic => !cluster.topicNames().includes(topic)))
    .toEqual(['shop-own-changelog'])
})

test('the application reset keeps input topics that the command line omits', async () => {
  const [own, other] = ['bank-rates-changelog', 'bank-eu-rates-changelog']
  for (const name of [own, other]) await cluster.createTopic({ name, partitions: 1 })
  await stoppedStreamsGroup(client, 'bank', storing([own], ['bank-sums-changelog']))
  await stoppedStreamsGroup(client, 'bank-eu', storing([other], []))
  const { stdout } = await script('kafka-streams-application-reset', '--application-id bank')
  expect(stdout).toContain('internal topics [bank-sums-changelog]')
})

test('keeps the internal topics of a group that it does not reset', async () => {
  await stoppedStreamsGroup(client, 'kept', countingTopology('kept', 'orders'))
  for (const scope of ['--group kept --input-topic clicks', '--group live --all-input-topics'])
    expect(
      (await run(`--reset-offsets ${scope} --to-earliest --execute --delete-all-internal-topics`))
        .stdout,
    ).toContain('Error: ')
  expect([...topicsOf('kept'), ...topicsOf('live')]).toHaveLength(4)
})

test('the other group scripts tell a streams group from a consumer group', async () => {
  expect((await script('kafka-groups', '--list --streams')).stdout).toMatch(
    /^live +Streams +streams/m,
  )
  expect((await script('kafka-consumer-groups', '--list')).stdout).toBe('')
  expect((await script('kafka-consumer-groups', '--describe --group live')).stdout).toContain(
    'Group live is not a consumer group.',
  )
  await stoppedStreamsGroup(client, 'rewound', storing(['orders'], []), 5)
  const rewind = '--reset-offsets --group rewound --topic orders --to-earliest --execute'
  await script('kafka-consumer-groups', rewind)
  expect(cluster.lagOf('rewound')).toBe(5)
})

// Kafka's tool does not see the members, and deletes the topics of the running application.
test('kafka-streams-application-reset requires --force while a streams group has members', async () => {
  await streamsMember(
    client,
    'busy',
    countingTopology('busy', 'orders'),
    'first',
    'static',
  ).awaitTasks()
  const reset = (line: string) => script('kafka-streams-application-reset', line)
  expect(await reset('--application-id busy')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('still active'),
  })
  expect(topicsOf('busy')).toHaveLength(2)
  expect((await reset('--application-id busy --input-topics orders --force')).code).toBe(0)
  await expect.poll(() => [cluster.membersOf('busy'), topicsOf('busy')]).toEqual([0, []])
})
