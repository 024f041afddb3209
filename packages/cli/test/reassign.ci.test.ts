import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { commandFor } from '@trimaran/test-support/cli/in-process-cli'
import { startTrimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'
import {
  currentAssignments,
  parseBrokers,
  planJson,
  proposeAssignments,
  parsePlan,
} from '@trimaran/admin/reassign-plan'
import { readText } from '@trimaran/terminal/read-text'
import { sharedCluster, scratchDirectory } from '@trimaran/test-support/cli/fixtures'

const readPlan = file => parsePlan(readText(file), file)

const directory = scratchDirectory()
const { cluster } = await sharedCluster(4)

const trimaran = (...args: readonly string[]): Promise<Outcome> =>
  commandFor(cluster.bootstrapServers)(args, 'a\nb\nc\n')

const json = async (...args: readonly string[]): Promise<unknown> =>
  JSON.parse((await trimaran(...args, '--json')).stdout) as unknown

const replicasOf = async (topic: string): Promise<unknown> =>
  ((await json('topics', 'describe', topic)) as { replicas: number[]; leader: number }[]).map(
    ({ replicas, leader }) => ({ replicas, leader }),
  )

test('a partition is reassigned with its records, and the command waits for completion', async () => {
  await trimaran('topics', 'create', 'orders', '--replica-assignment', '1:2:3')
  await trimaran('produce', 'orders')
  const moved = await trimaran('reassign', 'orders', '--partition', '0', '--replicas', '4,2')
  expect(moved).toMatchObject({ code: 0, stderr: '' })
  expect(moved.stdout).toContain(
    '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}',
  )
  expect(moved.stdout).toContain('Moved orders-0 to 4,2.')
  expect(await replicasOf('orders')).toEqual([{ replicas: [4, 2], leader: 4 }])
  const read = await trimaran('consume', 'orders', '--from-beginning', '-e')
  expect(read.stdout).toBe('a\nb\nc\n')
  expect((await trimaran('reassign', '--list')).stdout).toBe('Nothing is being reassigned.\n')
})

test('a throttled reassignment respects its rate, completes with a higher one, and removes the throttle', async () => {
  await trimaran('topics', 'create', 'slow', '--replica-assignment', '1')
  for (const _batch of [1, 2]) await trimaran('produce', 'slow')
  const move = ['reassign', 'slow', '--partition', '0', '--replicas', '2']
  await trimaran(...move, '--throttle', '1', '--no-wait')
  expect(await trimaran(...move, '--verify')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('The throttle remains'),
  })
  const moved = await trimaran(...move, '--throttle', '1000000')
  expect(moved).toMatchObject({ code: 0, stderr: 'The throttle was removed.\n' })
  expect((await trimaran('configs', 'describe', 'topic', 'slow')).stdout).not.toContain('throttled')
  await trimaran('topics', 'delete', 'slow')
})

test('a plan is generated, executed and verified; one that waits for a dead broker is listed and cancelled', async () => {
  // The result of the cancellation depends on the leader of wide-0, so it is not left to chance.
  await trimaran('topics', 'create', 'wide', '--replica-assignment', '1:3,2:3,3:4')
  const plan = join(directory, 'plan.json')
  const generated = await trimaran('reassign', '--generate', 'wide', '--brokers', '1,2,4')
  expect(generated.code).toBe(0)
  writeFileSync(plan, generated.stdout)
  const executed = await trimaran('reassign', '--file', plan)
  expect(executed.code).toBe(0)
  expect(await replicasOf('wide')).toMatchObject([
    { replicas: [1, 2] },
    { replicas: [2, 4] },
    { replicas: [4, 1] },
  ])
  const verified = await trimaran('reassign', '--verify', '--file', plan)
  expect(verified.code).toBe(0)
  expect(verified.stdout).toContain('done')

  await cluster.kill(3)
  const one = ['wide', '--partition', '0', '--replicas', '1,3'] as const
  const waiting = startTrimaran(['reassign', ...one], {
    environment: { TRIMARAN_BOOTSTRAP_SERVER: cluster.bootstrapServers },
  })
  let output = ''
  waiting.child.stderr?.on('data', chunk => (output += String(chunk)))
  await vi.waitFor(
    () => expect(output).toBe('1 partition is waiting for node 3, which is down.\n'),
    10_000,
  )
  waiting.child.kill('SIGINT')
  expect(await waiting.ended).toMatchObject({
    code: 130,
    stderr: expect.stringContaining('The reassignments continue'),
  })
  const begun = await trimaran('reassign', ...one, '--no-wait')
  expect(begun).toMatchObject({ code: 0 })
  expect(begun.stdout).toContain(
    'wide-0 is moving to 1,3. Use --verify to check progress, or --cancel.',
  )
  expect(await json('reassign', '--list')).toEqual([
    { topic: 'wide', partition: 0, replicas: [1, 3, 2], adding: [3], removing: [2] },
  ])
  const moving = await trimaran('reassign', ...one, '--verify', '--json')
  expect(moving.code).toBe(4)
  expect(JSON.parse(moving.stdout)).toMatchObject([{ state: 'moving', missing: [3] }])
  const cancelled = await trimaran('reassign', '--cancel', 'wide')
  expect(cancelled).toMatchObject({
    code: 0,
    stdout: 'Cancelled the reassignment of wide-0.\n',
    stderr: '',
  })
  expect(await replicasOf('wide')).toMatchObject([{ replicas: [1, 2] }, {}, {}])
  expect((await trimaran('reassign', ...one, '--verify')).code).toBe(1)
  expect((await trimaran('reassign', '--cancel')).stdout).toBe('Nothing is being reassigned.\n')
  await cluster.restart(3)
})

test('a cancellation reports that it made the current leader the preferred one', async () => {
  await trimaran('topics', 'create', 'led', '--replica-assignment', '2:1')
  for (const _batch of [1, 2]) await trimaran('produce', 'led')
  const move = ['reassign', 'led', '--partition', '0', '--replicas']
  await trimaran(...move, '1,2')
  expect(await replicasOf('led')).toEqual([{ replicas: [1, 2], leader: 2 }])
  await trimaran(...move, '1,4', '--throttle', '1', '--no-wait')
  const { stderr } = await trimaran('reassign', '--cancel', 'led')
  expect(await replicasOf('led')).toEqual([{ replicas: [2, 1], leader: 2 }])
  expect(stderr).toContain('The replicas of led-0 are 2,1, so that node 2 remains its leader.')
  await trimaran('topics', 'delete', 'led')
})

test('an impossible reassignment is rejected with the reason and advice', async () => {
  await trimaran('topics', 'create', 'strict', '--replica-assignment', '1:2')
  const move = (replicas: string, ...more: readonly string[]): Promise<Outcome> =>
    trimaran('reassign', 'strict', '--partition', '0', '--replicas', replicas, ...more)
  const unknown = await move('1,9')
  expect(unknown.code).toBe(1)
  expect(unknown.stderr).toContain('strict-0: ')
  expect(unknown.stderr).toContain('no such broker is registered')
  const held = await move('1', '--disallow-replication-factor-change')
  expect(held.code).toBe(1)
  expect(held.stderr).toContain('The replication factor is changed from 2 to 1')
  const nothing = await trimaran('reassign', 'nothing', '--partition', '0', '--replicas', '1')
  expect(nothing).toMatchObject({ code: 1 })
  expect(nothing.stderr).toContain('There is no topic "nothing"')
  const absent = await trimaran('reassign', 'strict', '--partition', '7', '--replicas', '1')
  expect(absent.stderr).toContain('strict-7')
  for (const args of [
    ['strict'],
    ['--generate', 'strict', '--brokers', 'one'],
    ['--verify', '--cancel'],
    ['strict', '--file', 'plan.json'],
    ['strict', '--partition', '0', '--replicas', 'one'],
    ['strict', '--partition', '0', '--replicas', '1,1'],
  ]) {
    const wrong = await trimaran('reassign', ...args)
    expect([args, wrong.code]).toEqual([args, 2])
    expect(wrong.stderr).toMatch(/^error: ./)
  }
  expect((await trimaran('reassign', '--help')).stdout).toContain(
    'trimaran reassign --file plan.json',
  )
})

test.each([
  ['{', 'is not a reassignment file'],
  ['{}', 'it has no "partitions" array'],
  ['{"partitions":[{"partition":0,"replicas":[1]}]}', 'partitions[0] has no topic'],
  [
    '{"partitions":[{"topic":"a","partition":0,"replicas":["1"]}]}',
    'the replicas of partitions[0]',
  ],
  [
    '{"partitions":[{"topic":"a","partition":0,"replicas":[1]},{"topic":"a","partition":0,"replicas":[2]}]}',
    'a-0 is listed twice',
  ],
])('an invalid plan file is rejected: %s', (text, why) => {
  const file = join(directory, 'bad.json')
  writeFileSync(file, text)
  expect(() => readPlan(file)).toThrow(why)
})

test('an invalid topic name in a plan file is quoted in the error', async () => {
  const file = join(directory, 'spaces.json')
  writeFileSync(file, '{"partitions":[{"topic":" orders ","partition":0,"replicas":[1]}]}')
  const { code, stderr } = await trimaran('reassign', '--file', file)
  expect(code).toBe(1)
  expect(stderr).toContain('" orders " is not a valid topic name')
})

test('a plan covers all topics and brokers by default', async () => {
  const { partitions } = JSON.parse((await trimaran('reassign', '--generate')).stdout) as {
    readonly partitions: readonly { readonly topic: string; readonly replicas: number[] }[]
  }
  const topics = (await trimaran('topics', 'list')).stdout.trim().split('\n')
  expect(new Set(partitions.map(({ topic }) => topic))).toEqual(new Set(topics))
  expect(new Set(partitions.flatMap(({ replicas }) => replicas))).toEqual(new Set([1, 2, 3, 4]))
})

test('a proposal spreads leaders and followers evenly, across racks where possible', () => {
  const brokers = [1, 2, 3, 4].map(nodeId => ({
    nodeId,
    host: '',
    port: 0,
    rack: nodeId <= 2 ? 'a' : 'b',
  }))
  const current = Array.from({ length: 12 }, (_, partition) => ({
    topic: 'wide',
    partition,
    replicas: [1, 2],
  }))
  const proposed = proposeAssignments(current, [1, 2, 3, 4], { brokers })
  const count = (nth: number, id: number): number =>
    proposed.filter(({ replicas }) => replicas[nth] === id).length
  for (const id of [1, 2, 3, 4]) expect([count(0, id), count(1, id)]).toEqual([3, 3])
  const isApart = ([a = 0, b = 0]: readonly number[]): boolean => a <= 2 !== b <= 2
  expect(proposed.every(({ replicas }) => isApart(replicas))).toBe(true)
  expect(
    proposeAssignments(current, [3], { brokers }, 1).every(each => each.replicas.join() === '3'),
  ).toBe(true)
  expect(() => proposeAssignments(current, [1, 7], { brokers })).toThrow(
    'There is no live broker 7',
  )
  expect(() => proposeAssignments(current, [1], { brokers })).toThrow('needs 2 replicas')
  expect(parseBrokers('--brokers', '3,1')).toEqual([3, 1])
  expect(planJson(currentAssignments([]))).toBe('{"version":1,"partitions":[]}')
})
