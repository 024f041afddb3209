import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { createTopics } from '@trimaran/admin/topics'
import { ClusterClient } from '@trimaran/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { start, until } from '@trimaran/test-support/testkit/clusters'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'
import { closedPort, scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const waitOptions = { timeout: 15_000 }
const directory = scratchDirectory()

async function up(options = {}) {
  const cluster = await start({ config: { 'offsets.topic.num.partitions': 1 }, ...options })
  const why = (...words: string[]) => command(['why', ...words, '-b', cluster.bootstrapServers])
  return { cluster, why }
}

test('it explains a topic, a partition, a node or one event, and --check reports health', async () => {
  const { cluster, why } = await up()
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  await cluster.createTopic({ name: 'orders-1' })
  await expect.poll(async () => (await why('--check')).code, waitOptions).toBe(0)
  expect((await why()).stdout).toMatch(
    /^The cluster is healthy\. It can tolerate the failure of any one node\.\n/,
  )

  const victim = cluster.nodeIds.find(id => id !== cluster.controller())
  const led = [0, 1, 2].find(partition => cluster.leaderOf('orders', partition) === victim)
  await cluster.stop(victim)
  await expect
    .poll(async () => (await why()).stdout, waitOptions)
    .toContain(`Node ${victim} was shut down.`)
  expect((await why('--check')).code).toBe(4)
  const { stdout } = await why(`orders:${led}`)
  expect(stdout).toContain(`Node ${victim} is not in sync.`)
  expect(stdout).toContain(`└ the leadership of orders-${led} moved from node ${victim} to node`)
  expect((await why('orders-1')).stdout).toContain('topic orders-1 was created')
  expect((await why('node', String(victim))).stdout).toContain(`node ${victim} was shut down`)

  const { incidents } = JSON.parse((await why('--json')).stdout)
  const moved = incidents[0].steps.find(({ event }) => event.kind === 'partition.leader')
  const reported = (await why('--event', moved.event.id)).stdout
  expect(reported).toMatch(new RegExp(`^Because +Node ${victim} was shut down`, 'm'))
  expect(reported).toMatch(/^Lost +Nothing committed\./m)

  await cluster.restart(victim)
  await expect.poll(async () => (await why('--check')).code, waitOptions).toBe(0)
  expect((await why('--since', '2099-01-01')).stdout).toContain(
    'The journal has no event in that period.',
  )
})

test('escape sequences in the names of groups and clients stay text, also in JSON', async () => {
  const { cluster, why } = await up({ nodes: 1 })
  const evil = 'a\u001b[2J\u009b\u202e\nb'
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers, clientId: evil })
  onTestFinished(() => client.close())
  await createTopics(client, [{ name: 'orders' }])
  await joinGroup(cluster, evil, 'orders')
  const outputs = [
    await why('--since', '1h'),
    await why('group', evil),
    await why('--json', '--since', '1h'),
  ]
  // oxlint-disable-next-line no-control-regex -- it looks for them
  for (const { stdout } of outputs) expect(stdout).not.toMatch(/[\u001b\u009b\u202e]/)
  expect(outputs[0].stdout).toContain(String.raw`by a\x1b[2J\x9b\u202e\nb at 127.0.0.1`)
  expect(outputs[1].stdout).toContain(String.raw`group a\x1b[2J\x9b\u202e\nb rebalanced`)
  const steps = JSON.parse(outputs[2].stdout).incidents.flatMap(each => each.steps)
  expect(steps.map(({ event }) => event.about.group)).toContain(evil)
})

test('a user without permissions sees no events or names', async () => {
  const users = { nobody: { acls: [] } }
  const { cluster, why } = await up({ nodes: 1, security: { protocol: 'SASL_PLAINTEXT', users } })
  await cluster.createTopic({ name: 'payroll' })
  const login = cluster
    .credentials('nobody')
    .properties.split('\n')
    .filter(line => line.includes('='))
  const { stdout, code } = await why('--since', '1h', ...login.flatMap(line => ['-X', line]))
  expect([code, stdout.includes('payroll')]).toEqual([0, false])
  expect(stdout).toContain('No problem was found in the resources you are authorized')
})

test('--watch prints what happens, until it is stopped', async () => {
  const { cluster, why } = await up({ nodes: 1 })
  const watching = why('--watch')
  const printed = () =>
    vi
      .mocked(process.stdout.write)
      .mock.calls.map(([text]) => String(text))
      .join('')
  await until(() => printed().includes('The cluster is healthy'))
  await cluster.createTopic({ name: 'late' })
  await until(() => printed().includes('topic late was created'))
  process.listeners('SIGINT').at(-1)('SIGINT')
  expect((await watching).stdout.match(/The cluster is healthy/g)).toHaveLength(1)
})

test("one node's files explain an incident, and list the missing journals", async () => {
  const own = join(directory, 'dead')
  const { cluster } = await up({ directory: own, inMemory: false })
  await cluster.stop()
  const { stdout, code } = await command(['why', '--check', '--dir', join(own, 'node-1')])
  expect(stdout).toContain('The journal shows no problems.')
  expect(stdout).toContain('the journals of nodes 2 and 3 could not be read')
  expect(code).toBe(4)
})

test('an invalid query gets an error message and exit code', async () => {
  const { cluster, why } = await up({ nodes: 1 })
  await cluster.createTopic({ name: 'orders' })
  mkdirSync(join(directory, 'empty'))
  const outcomes = [
    await why('order'),
    await why('orders-7'),
    await why('--event', 'm99999.0'),
    await why('orders', 'payments'),
    await why('node', 'two'),
    await why('--since', 'lately'),
    await command(['why', '--dir', join(directory, 'empty')]),
    await command(['why', '-b', `127.0.0.1:${await closedPort()}`]),
  ]
  expect(outcomes.map(({ code, stderr }) => `${code} ${stderr.slice(7, 37)}`)).toEqual([
    '1 Topic "order" does not exist o',
    '1 orders has partitions 0 to 0, ',
    '1 Event "m99999.0" was not found',
    '2 Specify one subject: TOPIC, TO',
    '2 the node id must be a whole nu',
    '2 --since must be a time such as',
    expect.stringMatching(/^1 There is no journal in /),
    expect.stringMatching(/^3 No broker can be reached/),
  ])
})
