import { beforeAll, expect, test } from 'vitest'
import { ClusterClient } from '@trimaran/client'
import { closedPort, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { commandFor } from '@trimaran/test-support/cli/in-process-cli'
import { promptAssignment, storing, streamsMember } from '@trimaran/test-support/cli/streams-groups'
import { createStreamsGroups } from '@trimaran/test-support/kafka-scripts/streams-setting'
import { fetchStreamsGroupExplanation } from '../src/why/streams-group.ts'

const { cluster, client } = await sharedCluster(1, promptAssignment)
const trimaran = commandFor(cluster.bootstrapServers)
const linesOf = async (line: string) =>
  (await trimaran(line)).stdout.split('\n').map(each => each.trim().replace(/ +/g, ' '))

beforeAll(() => createStreamsGroups(cluster, client))

test('describe shows the processes with their active and standby tasks, and their lag', async () => {
  const live = await linesOf('groups describe live')
  expect(live[0]).toMatch(
    /^live: Stable, 1 member, ≤3 records behind \(streams group, epoch \d+\)$/,
  )
  expect(live).toContain('orders 0 2 5 3 first 127.0.0.1')
  expect(live).toContainEqual(
    expect.stringMatching(/^process-first \(first:7070\) first \S+ \d+ 0_0,0_1,1_0,1_1 - - - ≤3$/),
  )
  expect(JSON.parse((await trimaran('groups describe pair --json')).stdout)).toMatchObject({
    type: 'streams',
    topology: { sourceTopics: ['clicks'], internalTopics: ['pair-sums-changelog'] },
    members: expect.arrayContaining([
      expect.objectContaining({
        processId: 'process-second',
        owns: [],
        tasks: { active: [], standby: ['0_0'], warmup: [], revoking: [], pending: [] },
      }),
    ]),
  })
})

test('describe shows the tasks that are moving between members', async () => {
  const [old, added] = ['old', 'added'].map(id =>
    streamsMember(client, 'moving', storing(['orders'], []), id),
  )
  await old.awaitTasks()
  await added.join()
  const { state, members } = JSON.parse((await trimaran('groups describe moving --json')).stdout)
  const tasksOf = (id: string) => members.find(each => each.memberId === id).tasks
  expect(state).toBe('Reconciling')
  expect(tasksOf('added')).toMatchObject({ active: [], pending: [expect.any(String)] })
  expect(tasksOf('old').revoking).toEqual(tasksOf('added').pending)
  const why = async () => (await linesOf('why group moving')).join(' ')
  expect(await why()).toMatch(
    /began to rebalance .* ago\. Member \S+ at 127.0.0.1 has yet to revoke task 0_\d\./,
  )
  // StreamsGroupDescribe omits a task as soon as its owner has been asked to revoke it.
  await old.beat()
  expect((await why()).match(/Member .*?\. /g)).toEqual([
    expect.stringContaining('at 127.0.0.1 has yet to acknowledge the new assignment'),
  ])
  expect((await trimaran('why group live')).stdout).not.toContain('Streams group')
})

test('why names a static member that has stopped', async () => {
  const topology = storing(['orders'], [])
  const stopped = streamsMember(client, 'paused', topology, 'first', 'pod-0')
  await stopped.awaitTasks()
  await stopped.leave()
  await streamsMember(client, 'paused', topology, 'second').join()
  expect((await linesOf('why group paused')).join(' ')).toContain('pod-0 at 127.0.0.1 has stopped')
})

test('why still reports if no broker can describe the group', async () => {
  const bootstrapServers = `127.0.0.1:${await closedPort()}`
  const unreachable = new ClusterClient({ bootstrapServers, retryTimeoutMs: 0 })
  expect((await fetchStreamsGroupExplanation(unreachable, 'live', [])).sentences).toEqual([
    expect.stringContaining('The current state of the group is unknown: No broker can be reached'),
  ])
})

test.for([
  ['waiting', null, 'until these source topics exist: absent.'],
  ['uneven', storing(['orders'], ['clicks']), /wrong partition count .*clicks.* expected 2/],
  ['wide', storing(['orders'], ['wide-changelog'], 3), /could not be created .*wide-changelog/],
])('why and describe explain why the group %s is not ready', async ([id, topology, cause]) => {
  const member = topology && streamsMember(client, id, topology)
  const explanation = async (line: string) => {
    await member?.beat()
    return (await linesOf(line)).join(' ')
  }
  await expect.poll(() => explanation(`groups describe ${id}`), { timeout: 10_000 }).toMatch(cause)
  const why = await explanation(`why group ${id}`)
  expect(why).toMatch(cause)
  expect(why).toMatch(/The cluster is healthy.* gets no tasks/)
})

test('the cause is still known after the application has restarted', async () => {
  const member = streamsMember(client, 'restarted', storing(['orders'], ['clicks']))
  await member.join()
  await member.leave()
  await member.join()
  await expect
    .poll(async () => (await linesOf('groups describe restarted')).join(' '))
    .toContain('wrong partition count')
})

test('a streams group is listed with its lag, and is reset and deleted once it is empty', async () => {
  expect(await linesOf('groups list --lag')).toContain('idle1 streams Empty streams 1 4')
  const reset = (id: string) => trimaran(`groups reset ${id} --topic orders --to latest --execute`)
  expect((await reset('live')).stderr).toContain('has 1 member')
  await reset('idle1')
  expect(await linesOf('groups list --lag')).toContain('idle1 streams Empty streams 1 0')
  expect((await trimaran('groups delete live')).code).not.toBe(0)
  expect((await trimaran('groups delete idle1')).code).toBe(0)
  expect(cluster.groupIds()).not.toContain('idle1')
})
