/**
 * Tests `cluster kill --leader-of` and `chaos run` against an automatically discovered `cluster up`
 * cluster.
 */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterView } from '@trimaran/local-cluster/processes/cluster-view'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { startTrimaran, type Outcome, type Running } from '@trimaran/test-support/cli/local-cli'

const port = await allocatePorts()

vi.setConfig({ testTimeout: 120_000 })
const waitOptions = { timeout: 60_000 }
const cwd = scratchDirectory()

const start = (line: string, input = ''): Running => startTrimaran(line.split(' '), { cwd, input })
const trimaran = (line: string, input = ''): Promise<Outcome> => start(line, input).ended
const view = async (): Promise<ClusterView> =>
  JSON.parse((await trimaran('cluster status --json')).stdout) as ClusterView
const states = async (): Promise<string[]> => (await view()).nodes.map(({ state }) => state)
const whole = ['running', 'running', 'running']

async function leaderOf(partition: number): Promise<number | undefined> {
  const orders = (await view()).topics.find(({ name }) => name === 'orders')
  return orders?.partitions.find(each => each.partition === partition)?.leader
}

beforeAll(async () => {
  const up = await trimaran(`cluster up -d -p ${port}`)
  if (up.code !== 0) throw new Error(up.stderr)
  await trimaran('topics create orders --partitions 3 --replication-factor 3')
  await trimaran('produce orders --partition 1', 'a\n')
  await trimaran('produce orders --partition 2', 'b\nc\n')
})
afterAll(() => trimaran('cluster down'))

test.each([
  ['', 2, 'by id or with --leader-of'],
  [' 1 --leader-of orders', 2, 'either a node id or --leader-of, not both'],
  [' --leader-of orders:x', 2, 'such as orders:0'],
  [' --leader-of ordres', 1, 'There is no topic "ordres"'],
  [' --leader-of orders:3', 1, 'orders has partitions 0 to 2'],
])('cluster kill%s is rejected', async (args, code, words) => {
  expect(await trimaran(`cluster kill${args}`)).toEqual({
    code,
    stdout: '',
    stderr: expect.stringContaining(words),
  })
})

test('a topic without a partition selects the leader of its largest partition', async () => {
  const before = await leaderOf(2)
  const { stdout } = await trimaran('cluster kill --leader-of orders')
  expect(stdout.split('\n')).toEqual([
    `Killed node ${before}, the leader of orders-2 (2 records).`,
    `Node ${await leaderOf(2)} is the new leader and has 2 records.`,
    `To restart the node: trimaran cluster restart ${before}`,
    '',
  ])
  await trimaran(`cluster restart ${before}`)
})

test('a partition that cannot fail over is reported, and then has no leader to kill', async () => {
  await trimaran('topics create single --replica-assignment 2')
  const { stdout } = await trimaran('cluster kill --leader-of single:0 --json')
  const led = { topic: 'single', partition: 0, records: 0, newLeader: null }
  expect(JSON.parse(stdout)).toEqual({ id: 2, state: 'down', pid: null, led })
  expect((await trimaran('cluster kill --leader-of single:0')).stderr).toContain(
    'single-0 has no running leader',
  )
})

test('chaos run uses the local cluster, and restores it after a Ctrl-C that npm forwards', async () => {
  const running = start('chaos run --rate 20')
  await expect.poll(running.output, waitOptions).toMatch(/kill node \d/)
  running.child.kill('SIGINT')
  await expect.poll(running.output, { ...waitOptions, interval: 5 }).toContain('Interrupted')
  running.child.kill('SIGINT')
  const { code, stdout } = await running.ended
  expect(stdout).toMatch(/^Cluster +3 processes of "cluster up" in \.trimaran\/cluster\n/)
  expect(stdout).toContain('leader-kill for 20 s')
  expect(stdout).toContain('Node 2 is down; restoring it before the run.')
  expect(stdout).toContain('Every promise was kept. Nothing was lost.')
  expect(stdout.split('\n').filter(line => line.length > 80)).toEqual([])
  expect(code).toBe(0)
  expect(await states()).toEqual(whole)
})

test('a run without options kills the leader three times at least', async () => {
  const { stdout } = await trimaran('chaos run --rate 20 --json')
  const { progress, ...run } = JSON.parse(stdout) as { progress: { faults: number } }
  expect(run).toMatchObject({ kept: true, scenario: 'leader-kill', cluster: { kind: 'local' } })
  expect(progress.faults).toBeGreaterThanOrEqual(3)
})

test('a run that is terminated immediately still restarts the node that it killed', async () => {
  const running = start('chaos run --rate 20')
  await expect.poll(running.output, { ...waitOptions, interval: 5 }).toMatch(/kill node \d/)
  running.child.kill('SIGINT')
  running.child.kill('SIGTERM')
  expect(await running.ended).toMatchObject({ code: 130 })
  await expect.poll(states, waitOptions).toEqual(whole)
})

test('a run with only --scenario uses a temporary cluster for 60 s, and suggests --here', async () => {
  const running = start('chaos run --scenario leader-kill --rate 20')
  await expect.poll(running.output, waitOptions).toContain('leader-kill for 60 s')
  running.child.kill('SIGINT')
  expect((await running.ended).stdout).toMatch(/^Cluster +temporary, [^]*Use --here to test/)
})

test('where no cluster runs, chaos run starts a temporary one and says so', async () => {
  const empty = join(cwd, 'empty')
  mkdirSync(empty)
  const running = startTrimaran(['chaos', 'run'], { cwd: empty })
  await expect.poll(running.output, waitOptions).toContain('Scenario')
  running.child.kill('SIGINT')
  expect((await running.ended).stdout).toMatch(/temporary, [^]*No cluster was found running/)
})
