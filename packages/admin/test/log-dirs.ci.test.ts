/** Two nodes with three log directories each. The tests run in order and share state. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { afterAll, expect, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const file = join(scratchDirectory(), 'plan.json')
const cluster = await startCluster({ nodes: 1, logDirs: 3 })
afterAll(() => cluster.stop())
const [first] = cluster.brokers
const [a, b, c] = cluster.logDirs.paths(1)
const waitOptions = { timeout: 20_000 }

const run = (line: string, input = '') => command(`${line} --bootstrap-server ${first}`, input)
async function ok(line: string, input = '') {
  const { code, stdout, stderr } = await run(line, input)
  if (code !== 0) throw new Error(`${line} exited with ${code}: ${stdout}${stderr}`)
  return stdout
}
const json = async (line: string) => JSON.parse(await ok(`${line} --json`))
const column = async (key: string, node = 1) =>
  (await json(`log-dirs --node ${node}`)).logDirs.map(each => each[key])
const moves = async () => (await json('log-dirs')).moves
const isThrottled = async () => (await ok('configs describe broker 1')).includes('log.dirs.io.max')
const reassign = 'reassign orders --partition 0 --replicas 1 --log-dirs'
function script(logDirs: unknown, replicas = [1]) {
  const partitions = [{ topic: 'orders', partition: 0, replicas, log_dirs: logDirs }]
  writeFileSync(file, JSON.stringify({ version: 1, partitions }))
  return `script kafka-reassign-partitions.sh --reassignment-json-file ${file}`
}

const records = `${'x'.repeat(1000)}\n`.repeat(1200)
await cluster.createTopic({ name: 'orders', partitions: 1 })
await ok('produce orders', records)
await ok(`${reassign} ${a}`)

test("Kafka's script starts, verifies and cancels a throttled move", async () => {
  const sizes = (await json('topics list --size')).topics
  expect(await ok(`${script([b])} --execute --replica-alter-log-dirs-throttle 1`)).toBe(
    `Current partition replica assignment

{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1],"log_dirs":["${a}"]}]}

Save this to use as the --reassignment-json-file option during rollback
Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.
The replica-alter-dir throttle limit was set to 1 B/s
Successfully started partition reassignment for orders-0
Successfully started moving log directory to ${b} for replica orders-0 with broker 1 \n`,
  )
  expect(await ok(`${script([b])} --verify`)).toMatch(/replica orders-0-1 is still in progress.\n$/)
  expect(await ok(`${script([c])} --verify`)).toContain(`moved to log dir ${b} instead of ${c}.`)
  expect(await isThrottled()).toBe(true)
  expect(await ok('script kafka-log-dirs.sh --describe')).toContain(
    `"isFuture":true}],"error":null,"logDir":"${b}"`,
  )
  expect(await column('replicaCount')).toEqual([1, 0, 0])
  expect((await json('topics list --size')).topics).toEqual(sizes)
  expect(await ok(`${script([b])} --cancel`)).toContain(`moving log directory to ${a} for`)
  expect(await ok(`${script([b])} --verify`)).toContain(
    `not being moved from log dir ${a} to ${b}.`,
  )
  expect(await isThrottled()).toBe(false)
})

test.each(['reassign --cancel orders', 'rebalance --cancel', `rebalance --cancel --drain 1:${a}`])(
  '%s cancels a move and removes its throttle',
  async line => {
    await ok(`${reassign} ${b} --log-dir-throttle 1 --no-wait`)
    expect((await run(`${reassign} ${b} --verify`)).code).toBe(4)
    expect(await ok('reassign --list')).toContain(b)
    expect(await ok(line)).toContain('Cancelled')
    expect([await moves(), await isThrottled()]).toEqual([[], false])
    expect((await run(`${reassign} ${b} --verify`)).code).toBe(1)
  },
)

test('a move completes once its throttle is raised', async () => {
  await ok(`${reassign} ${b} --log-dir-throttle 1 --no-wait`)
  await ok('reassign --log-dir-throttle 100000000')
  await expect.poll(moves, waitOptions).toEqual([])
  await ok(`${reassign} ${b} --verify`)
  expect(await isThrottled()).toBe(false)
  expect(await ok(`${script([b])} --verify`)).toContain('orders-0-1 completed successfully.')
})

test.each([
  [`${reassign} /none --log-dir-throttle 1`, 1, `which has ${a}, ${b}, ${c}`],
  [`${reassign} /a,/b`, 2, 'one entry per replica: 1, not 2'],
  ['reassign --log-dir-throttle 1', 1, 'nothing to throttle'],
  ['rebalance --drain /a', 2, 'such as 1:/disk2'],
  ['rebalance --drain 9:/a', 1, 'no broker 9'],
  ['rebalance --drain 1:/none', 1, 'not a log directory of node 1'],
  ['log-dirs --node 9', 1, 'no broker 9'],
])('%s is rejected', async (line, code, text) => {
  expect(await run(line)).toMatchObject({ code, stderr: expect.stringContaining(text) })
  expect(await isThrottled()).toBe(false)
})

test('a drain of the first directory says that it must be kept', async () => {
  const { stdout, stderr } = await run(`rebalance --drain 1:${a}`)
  expect(stderr).toContain(`${a} is the first log directory of node 1, and cannot be removed`)
  expect(stdout).toContain('Keep this directory')
  expect(stdout).not.toContain('discard')
  await ok(`rebalance --drain 1:${a} --cancel`)
})

test('a drain empties and cordons a directory, and a rebalance refills it', async () => {
  await cluster.createTopic({ name: 'empty', partitions: 7 })
  const before = await column('replicaCount')
  expect(await ok(`rebalance --drain 1:${b} --dry-run`)).toContain(`${before[1]} → 0`)
  expect(await column('replicaCount')).toEqual(before)
  expect(await json(`rebalance --drain 1:${b}/`)).toMatchObject({ isDrained: true })
  await ok(`rebalance --drain 1:${c} --unthrottled`)
  expect(await column('state')).toEqual(['online', 'cordoned', 'cordoned'])
  expect(await column('replicaCount')).toEqual([8, 0, 0])
  expect((await run(`${reassign} ${b}`)).stderr).toContain('is cordoned')
  expect((await run(`rebalance --drain 1:${a}`)).stderr).toContain('no online, uncordoned')

  await ok(`rebalance --drain 1:${b} --cancel`)
  const plan = await json('rebalance --log-dirs-only --dry-run')
  expect(plan.logDirMoves).not.toEqual([])
  writeFileSync(file, JSON.stringify(plan))
  await ok(`reassign --file ${file}`)
  expect(await column('replicaCount')).toEqual(plan.logDirs.map(({ after }) => after.replicas))

  await ok(`rebalance --drain 1:${c} --cancel`)
  await ok('rebalance')
  expect((await column('replicaCount')).toSorted()).toEqual([2, 3, 3])
  expect(await ok('rebalance')).toContain('already balanced')
  expect(await ok('configs describe broker 1')).not.toMatch(/cordoned|io\.max/)
})

test('a new replica is created in the directory that the plan names', async () => {
  await cluster.addNode()
  await ok(`${script(['any', cluster.logDirs.paths(2)[2]], [1, 2])} --execute`)
  expect(await column('replicaCount', 2)).toEqual([0, 0, 1])
  await ok(`reassign --file ${file}`)
})

test('a cancelled decommission keeps a cordon by path, even if the node is down', async () => {
  const remove = 'cluster remove 2 --drain-only --reduce-replication-factor'
  const states = () => expect.poll(async () => (await column('state', 2)).join(), waitOptions)
  await ok(`configs alter broker 2 --set cordoned.log.dirs=${cluster.logDirs.paths(2)[1]}`)
  await ok(remove)
  await ok(remove)
  await states().toBe('cordoned,cordoned,cordoned')
  for (let times = 0; times < 2; times++) {
    expect(await ok('cluster remove 2 --cancel')).toContain('keeps its own')
    await states().toBe('online,cordoned,online')
  }
  await cluster.stop(2)
  expect((await run('log-dirs')).code).toBe(4)
  expect((await run('cluster remove 2 --cancel')).stderr).toContain('cordon is unchanged')
  await cluster.restart(2)
  await states().toBe('online,cordoned,online')
})

test('a cancelled decommission removes * from a node that is down', async () => {
  await ok('configs alter broker 2 --set cordoned.log.dirs=*')
  await cluster.stop(2)
  expect(await ok('cluster remove 2 --cancel')).toContain('Node 2 is not cordoned')
  await cluster.restart(2)
  expect(await column('state', 2)).not.toContain('cordoned')
})

test('an offline directory is reported, and is neither a source nor a target', async () => {
  await ok(`${reassign} ${a}`)
  await cluster.logDirs.fail(1, b)
  await cluster.logDirs.fail(1, c)
  expect(await ok('log-dirs --replicas')).toMatch(/offline +- +-[^]*orders-0/)
  expect(await ok('script kafka-log-dirs.sh --describe')).toContain(
    `"error":"org.apache.kafka.common.errors.KafkaStorageException","logDir":"${c}"`,
  )
  for (const line of [`${reassign} ${c}`, `rebalance --drain 1:${c}`, 'rebalance'])
    expect(await run(line)).toMatchObject({ code: 1, stderr: expect.stringContaining('offline') })
  expect(await ok('consume orders --from-beginning --exit-at-end')).toBe(records)
})
