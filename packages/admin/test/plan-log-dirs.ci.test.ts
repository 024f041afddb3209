import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { KafkaConnection } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { start } from '@trimaran/test-support/testkit/clusters'

const file = join(scratchDirectory(), 'plan.json')
const cli = `reassign --file ${file}`
const script = `script kafka-reassign-partitions.sh --reassignment-json-file ${file}`
const allActions = [cli, script].flatMap(tool =>
  ['execute', 'verify', 'cancel'].map(action => `${tool} --${action}`),
)
const warning = (text: string) => ({ code: 0, stderr: expect.stringContaining(text) })
/** Like Kafka's script, `kafka-reassign-partitions.sh` prints these errors to standard output. */
const failure = (line: string, cliCode: number, text: string) =>
  line.startsWith(cli)
    ? { code: cliCode, stderr: expect.stringContaining(text) }
    : { code: 1, stdout: expect.stringContaining(text) }

function writePlan(replicas: number[], logDirs: unknown) {
  const partitions = [{ topic: 'orders', partition: 0, replicas, log_dirs: logDirs }]
  writeFileSync(file, JSON.stringify({ version: 1, partitions }))
}

async function setUp(options) {
  const cluster = await start(options)
  const [first] = cluster.brokers
  const run = (line: string) => command(`${line} --bootstrap-server ${first}`)
  await run('script kafka-topics.sh --create --topic orders --replica-assignment 1')
  return { cluster, run }
}

test.each([
  [['/a', 'any'], 'one entry per replica'],
  ['/a', 'must be a list'],
  [[7], 'must be a list'],
  [[''], 'must be a list'],
])('log_dirs of %j is rejected', async (value, text) => {
  const { run } = await setUp({ nodes: 1 })
  writePlan([1], value)
  for (const line of allActions) expect(await run(line)).toMatchObject(failure(line, 2, text))
})

test('a plan and --log-dirs reject an unknown directory', async () => {
  const { run } = await setUp({ nodes: 1 })
  expect((await run('reassign orders --partition 0 --replicas 1 --log-dirs /other')).code).toBe(1)
  writePlan([1], ['/other'])
  for (const tool of [cli, script])
    expect(await run(`${tool} --execute`)).toMatchObject(failure(tool, 1, 'not a log directory'))
})

test('a plan with log_dirs fails if DescribeLogDirs is denied, but can be cancelled', async () => {
  const { run } = await setUp({ nodes: 1 })
  // An ACL would also deny ListPartitionReassignments.
  const request = Reflect.get(KafkaConnection.prototype, 'request')
  const denial = { errorCode: errorCodes.CLUSTER_AUTHORIZATION_FAILED, results: [] }
  const spy = vi.spyOn(KafkaConnection.prototype, 'request')
  spy.mockImplementation(function (this: KafkaConnection, api, ...rest) {
    return api === apis.describeLogDirs ? Promise.resolve(denial) : request.call(this, api, ...rest)
  })
  onTestFinished(() => spy.mockRestore())
  writePlan([1], ['/other'])
  for (const tool of [cli, script]) expect((await run(`${tool} --execute`)).code).toBe(1)
  for (const line of [`${cli} --cancel`, 'reassign --list'])
    expect(await run(line)).toMatchObject(warning('cannot be described'))
})

test('a rollback plan can name the only directory of a broker', async () => {
  const { cluster, run } = await setUp({ nodes: 2 })
  writePlan([2], cluster.logDirs.paths(2))
  expect(await run(cli)).toMatchObject({ code: 0, stderr: '' })
  expect((await run(`${script} --verify`)).code).toBe(0)
})

test.each([1, 2])('a broker is down, with %i directories per broker', async logDirs => {
  const { cluster, run } = await setUp({ nodes: 3, logDirs })
  const config = async () => (await run('configs describe broker 1')).stdout
  await cluster.stop(3)
  for (const tool of [script, cli]) {
    writePlan([1, 3], undefined)
    await run(`${cli} --no-wait --throttle 1000`)
    await expect.poll(config).toContain('throttled.rate')
    writePlan([1, 3], ['any', '/other'])
    expect(await run(`${cli} --no-wait`)).toMatchObject(failure(cli, 1, 'not available'))
    expect((await run(`${script} --verify`)).code).toBe(1)
    expect((await run(`${tool} --cancel`)).code).toBe(0)
    await expect.poll(config).not.toContain('throttled.rate')
  }
})

test('--verify does not report the directory of an unreachable broker as correct', async () => {
  const { cluster, run } = await setUp({ nodes: 3 })
  writePlan([1, 3], undefined)
  await run(cli)
  await cluster.stop(3)
  writePlan([1, 3], ['any', '/other'])
  expect((await run(`${cli} --verify`)).code).toBe(4)
  expect((await run(`${script} --verify`)).code).toBe(1)
})
