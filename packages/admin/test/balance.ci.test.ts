/**
 * One cluster is scaled up and down over the Kafka protocol. The tests run in order and share
 * state.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { alterConfigs, brokerResource } from '../src/configs.ts'
import { registeredBrokers } from '../src/query-all-nodes.ts'
import { listReassignments } from '../src/reassignments/reassignments.ts'
import { throttledTopics } from '../src/reassignments/replication-throttles.ts'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test, vi } from 'vitest'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

const { cluster, client } = await sharedCluster(3, { 'offsets.topic.num.partitions': 5 })
const [first] = cluster.brokers
const scratch = scratchDirectory()
const run = (line: string, input = '') => command(`${line} -b ${first}`, input)
async function json(line: string) {
  const { stdout, stderr } = await run(`${line} --json`)
  if (stdout === '') throw new Error(`${line} printed no result: ${stderr}`)
  return JSON.parse(stdout)
}
const column = async (key: string) => (await json('cluster status')).nodes.map(node => node[key])
const movingCount = async () => (await listReassignments(client, null)).size
const rates = async () => (await run('configs describe broker 1')).stdout
const rejected = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) })
const waitOptions = { timeout: 20_000 }

const records = Array.from({ length: 2000 }, (_, at) => `${at}:${'x'.repeat(200)}`)
await cluster.createTopic({ name: 'orders', partitions: 10 })
await run('produce orders --key-separator :', records.join('\n'))
await run('consume orders --group billing --from-beginning -n 1')
await cluster.addNode()
await cluster.addNode()

async function killedWhileMoving(line: string, signal: NodeJS.Signals) {
  const { child, ended } = startTrimaran([...line.split(' '), '--throttle', '100', '-b', first])
  onTestFinished(() => void child.kill())
  await expect.poll(movingCount, waitOptions).toBeGreaterThan(0)
  child.kill(signal)
  return ended
}

test('a dry run shows the plan and changes nothing', async () => {
  const { stdout } = await run('rebalance --dry-run')
  expect(stdout).toMatch(/5 +- +0 → \d+ +0 → \d/)
  expect(stdout).toContain('at up to 50 MB/s per node.\nNothing was changed.')
  expect(await column('replicaOf')).toEqual([15, 15, 15, 0, 0])
})

test('a rebalance that was killed is finished by the next, which removes the throttle', async () => {
  await killedWhileMoving('rebalance', 'SIGKILL')
  expect(await rates()).toContain('leader.replication.throttled.rate')
  expect(await json('cluster remove 1 2 3 --cancel')).toMatchObject({ cancelledPartitions: 0 })
  expect(await run('rebalance')).toMatchObject({ code: 0 })
  expect(await column('replicaOf')).toEqual([9, 9, 9, 9, 9])
  expect(await column('leaderOf')).toEqual([3, 3, 3, 3, 3])
  expect(await throttledTopics(client, ['orders'])).toEqual([])
  expect(await rates()).not.toContain('throttled.rate')
  expect((await json('rebalance')).partitions).toEqual([])
}, 40_000)

test('a removal that cannot succeed is rejected before anything changes', async () => {
  expect(await run('cluster remove 3 4 5')).toMatchObject(rejected('--reduce-replication-factor'))
  const shrinking = await run('cluster remove 3 4 5 --reduce-replication-factor --dry-run')
  expect(shrinking.stdout).toContain('The replication factor drops for 15 partitions (')
  expect(await run('cluster remove 3 4 5 --reduce-replication-factor --dry-run')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('The replication factor drops for 15 partitions ('),
  })
  expect(await run('cluster remove 1 2 3')).toMatchObject(rejected('quorum add'))
  await run('topics create single --replica-assignment 5')
  await cluster.stop(5)
  expect(await run('cluster remove 5')).toMatchObject(rejected('only data may be on node 5'))
  expect(await run('cluster remove 4')).toMatchObject(rejected('Node 5 is down'))
  expect(await run('rebalance')).toMatchObject(rejected('Node 5 is down'))
  const status = await run('cluster status --check')
  expect(status).toMatchObject({ code: 4, stdout: expect.stringContaining('OFFLINE: 1 of 16') })
  expect(status.stdout).toMatch(/5 +down .*single-0 has no leader: it is waiting for node 5/s)
  expect(await column('isCordoned')).not.toContain(true)
  await cluster.restart(5)
  await expect.poll(async () => (await run('cluster status --check')).code, waitOptions).toBe(0)
}, 40_000)

test('a draining node gets no new partitions until the removal is cancelled', async () => {
  const { code, stderr } = await killedWhileMoving('cluster remove 4', 'SIGINT')
  expect([code, stderr]).toEqual([130, expect.stringContaining('--cancel')])
  expect((await run('cluster status')).stdout).toMatch(/4 +running, cordoned/)
  await cluster.createTopic({ name: 'late', partitions: 5 })
  const { partitions } = await client.topic('late')
  expect(partitions.flatMap(each => each.replicaNodes)).not.toContain(4)
  expect(await run('topics create wide --replication-factor 5')).toMatchObject(
    rejected('4 broker(s) are registered and not cordoned'),
  )
  await run('cluster remove 4 --cancel')
  expect(await movingCount()).toBe(0)
  expect(await column('isCordoned')).not.toContain(true)
  expect(await rates()).not.toContain('throttled.rate')
}, 40_000)

test('a cordon that names an unknown path is rejected', async () => {
  const [{ errorMessage }] = await alterConfigs(
    client,
    [brokerResource('1')],
    [['cordoned.log.dirs', '/data']],
  )
  expect(errorMessage).toContain("/data is not one of the broker's log directories")
})

test('nodes are drained, lose their vote, and are unregistered once they have stopped', async () => {
  await cluster.addVoter(4)
  expect((await run('cluster remove --above 3 --check')).code).toBe(4)
  expect(await json('cluster remove --above 3')).toMatchObject({ leavingVoters: [4], gone: [] })
  expect((await run('cluster remove --above 3 --check')).code).toBe(0)
  expect((await json('rebalance')).partitions.flatMap(each => each.replicas)).not.toContain(4)
  await cluster.stop(5)
  expect(await json('cluster remove 5 --drain-only')).toMatchObject({ gone: [] })
  expect((await run('cluster remove 4 5 --wait 0')).code).toBe(4)
  const waiting = json('cluster remove 4 5 --wait 30')
  await cluster.stop(4)
  expect(await waiting).toMatchObject({ movedPartitions: 0, gone: [4, 5] })
  expect((await registeredBrokers(client)).map(({ nodeId }) => nodeId)).toEqual([1, 2, 3])
  expect((await run('cluster remove --above 3 --wait 5')).code).toBe(0)
  const { stdout } = await run('consume orders --from-beginning -e --format %k:%v\\n')
  expect(stdout.trim().split('\n').toSorted()).toEqual(records.toSorted())
  await cluster.restart(4)
  expect(await column('isCordoned')).toEqual([false, false, false, false])
}, 40_000)

test('without a local cluster, the environment variable selects the brokers', async () => {
  vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', first)
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(scratch)
  onTestFinished(() => void [vi.unstubAllEnvs(), cwd.mockRestore()])
  expect((await command('cluster status')).stdout).toContain('every replica in sync')
})

test('the status is available without a quorum', async () => {
  await Promise.all([cluster.kill(2), cluster.kill(3)])
  await expect
    .poll(async () => (await run('cluster status')).stdout, waitOptions)
    .toContain('NO QUORUM: 1 of 3 voters is responding')
}, 40_000)

test('in a secured cluster, a user who does not see every topic cannot drain a node', async () => {
  const acls = [{ allow: 'all', cluster: true }]
  const secured = await startCluster({ nodes: 2, security: { users: { operator: { acls } } } })
  onTestFinished(() => secured.stop())
  await secured.createTopic({ name: 'hidden', partitions: 2, replicationFactor: 1 })
  const as = (user: string, line: string) => {
    const file = join(scratch, user)
    writeFileSync(file, secured.credentials(user).properties)
    return command(`${line} -b ${secured.bootstrapServers} --command-config ${file}`)
  }
  expect(await as('operator', 'cluster remove 2')).toMatchObject(rejected('hidden'))
  expect((await as('admin', 'cluster remove 2')).stdout).toContain('1 partition moved')
  expect((await as('admin', 'cluster status')).stdout).toMatch(/2 +running, cordoned .* 0 +0/)
}, 40_000)
